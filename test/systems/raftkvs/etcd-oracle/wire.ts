/** Calls etcd's API with the protocol definitions of the package etcd3, which are independent of ours. */
import { createRequire } from 'node:module';
import { Client, credentials, status } from '@grpc/grpc-js';
import type { ClientDuplexStream } from '@grpc/grpc-js';
import protobuf from 'protobufjs';
import { rewritten } from './steps.ts';
import type { Field, Message } from './steps.ts';

const definitions = new protobuf.Root()
  .loadSync(createRequire(import.meta.url).resolve('etcd3/proto/rpc.proto'), { keepCase: true })
  .resolveAll() as protobuf.Root;

const bytesFields: ReadonlySet<string> = new Set(['key', 'range_end', 'value', 'keys']);

function recoded(value: Field, from: BufferEncoding, to: BufferEncoding): Field {
  if (Array.isArray(value)) return value.map((item: Field) => recoded(item, from, to));
  // In a request, `keys` is a flag.
  return typeof value === 'string' ? Buffer.from(value, from).toString(to) : value;
}

function encoded(type: protobuf.Type, message: Message): Buffer {
  const plain = rewritten(message, (name, value) =>
    bytesFields.has(name) ? recoded(value, 'latin1', 'base64') : value,
  );
  return type.encode(type.fromObject(plain)).finish() as Buffer;
}

function decoded(type: protobuf.Type, bytes: Buffer): Message {
  return rewritten(type.toObject(type.decode(bytes), { longs: String, bytes: String }), (name, value) => {
    if (!value || value === '0') return undefined;
    return bytesFields.has(name) ? recoded(value, 'base64', 'latin1') : value;
  });
}

function methodOf(service: string, name: string) {
  const method = definitions.lookupService(`etcdserverpb.${service}`).methods[name] as protobuf.Method;
  return [
    `/etcdserverpb.${service}/${name}`,
    (request: Message) => encoded(method.resolvedRequestType as protobuf.Type, request),
    (bytes: Buffer) => decoded(method.resolvedResponseType as protobuf.Type, bytes),
  ] as const;
}

/** These are no answers, so two stores that both give one do not agree. */
const breakdowns = [status.INTERNAL, status.UNAVAILABLE, status.DEADLINE_EXCEEDED];

const patienceMilliseconds = 20_000;

export class Wire {
  private readonly client: Client;

  constructor(address: string) {
    this.client = new Client(address, credentials.createInsecure(), {
      'grpc.enable_http_proxy': 0,
      'grpc.enable_channelz': 0,
      'grpc.enable_retries': 0,
    });
  }

  call(service: string, name: string, request: Message): Promise<Message> {
    const deadline = Date.now() + patienceMilliseconds;
    return new Promise((resolve, reject) =>
      this.client.makeUnaryRequest(...methodOf(service, name), request, { deadline }, (error, answer) => {
        if (error === null) resolve(answer as Message);
        else if (breakdowns.includes(error.code)) reject(error);
        else resolve({ code: error.code, details: error.details });
      }),
    );
  }

  open(service: string, name: string): Stream {
    return new Stream(this.client.makeBidiStreamRequest(...methodOf(service, name)));
  }

  close(): void {
    this.client.close();
  }
}

export class Stream {
  private readonly call: ClientDuplexStream<Message, Message>;
  private readonly responses: AsyncIterator<Message>;

  constructor(call: ClientDuplexStream<Message, Message>) {
    this.call = call.on('error', () => undefined);
    this.responses = call[Symbol.asyncIterator]();
  }

  send(request: Message): void {
    this.call.write(request);
  }

  /** Rejects if the stream ends or stays silent. */
  async next(): Promise<Message> {
    const timer = setTimeout(() => this.call.destroy(new Error('no response')), patienceMilliseconds);
    const { done, value } = await this.responses.next().finally(() => clearTimeout(timer));
    if (done) throw new Error('the stream has ended');
    return value;
  }

  close(): void {
    this.call.cancel();
  }
}
