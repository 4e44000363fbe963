import { connect } from 'node:http2';
import type { ClientHttp2Stream } from 'node:http2';
import type { TestContext } from 'vitest';
import { FrameReader, prefixBytes, withPrefix } from '../../../systems/raftkvs/etcd/frames.ts';
import { pathOf, WatchRequest, WatchResponse } from '../../../systems/raftkvs/etcd/messages.ts';
import type { WatchCreateRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../systems/raftkvs/etcd/protobuf.ts';

/** A Watch stream on a connection of its own. It reads only when the test asks for a response. */
export class WatchCall {
  readonly stream: ClientHttp2Stream;
  private readonly frames = new FrameReader(Infinity);
  private readonly chunks: AsyncIterator<Buffer, undefined>;
  private readonly messages: Buffer[] = [];

  constructor({ onTestFinished }: TestContext, address: string) {
    const session = connect(`http://${address}`).on('error', () => undefined);
    onTestFinished(() => session.destroy());
    const headers = { ':method': 'POST', ':path': pathOf('Watch'), 'content-type': 'application/grpc' };
    this.stream = session.request(headers).on('error', () => undefined);
    this.chunks = this.stream[Symbol.asyncIterator]();
  }

  send(request: Draft<WatchRequest>): void {
    this.stream.write(withPrefix(WatchRequest.encode(request, prefixBytes)));
  }

  create(createRequest: Draft<WatchCreateRequest>): Promise<WatchResponse> {
    this.send({ createRequest });
    return this.next();
  }

  async next(): Promise<WatchResponse> {
    while (this.messages.length === 0) {
      const { value } = await this.chunks.next();
      if (value === undefined) throw new Error('the stream has ended');
      this.messages.push(...this.frames.read(value));
    }
    return WatchResponse.decode(this.messages.shift() as Buffer);
  }

  /** Asks for progress, and returns the responses up to its answer, which is the last. */
  async untilProgress(): Promise<WatchResponse[]> {
    this.send({ progressRequest: {} });
    const responses = [await this.next()];
    while (responses.at(-1)?.watchId !== -1n) responses.push(await this.next());
    return responses;
  }
}

/** A watch's events, each in the form `put a=2 was 1`. */
export function eventsOf(responses: readonly WatchResponse[], id: bigint): string[] {
  return responses
    .flatMap(({ watchId, events }) => (watchId === id ? events : []))
    .map(({ type, kv, prevKv }) => {
      const was = prevKv === undefined ? '' : ` was ${prevKv.value}`;
      return `${type === 0 ? `put ${kv?.key}=${kv?.value}` : `delete ${kv?.key}`}${was}`;
    });
}
