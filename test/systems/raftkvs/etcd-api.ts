/** Serves the etcd API in a test's process, and calls it through @grpc/grpc-js, which shares no code with the server. */
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import type { ChannelCredentials, ChannelOptions, ClientDuplexStream } from '@grpc/grpc-js';
import type { TestContext } from 'vitest';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { MethodName, RequestOf, ResponseOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft, Message } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { serveEtcd } from '../../../systems/raftkvs/etcd/serve.ts';
import type { EtcdOptions } from '../../../systems/raftkvs/etcd/serve.ts';
import type { Api } from '../../../systems/raftkvs/gateway/front.ts';
import type { RunningServer } from '../../../systems/raftkvs/server/bootstrap.ts';
import { freeAddresses, silentLogger } from './cluster.ts';
import type { TestCluster } from './cluster.ts';

type Headers = Readonly<Record<string, string>>;

/** A client of etcd or of raftkvs. Keys and values are in their stored form, and a buffer is sent as it is. */
export class EtcdClient {
  private readonly client: Client;

  constructor(
    address: string,
    security: ChannelCredentials = credentials.createInsecure(),
    options?: ChannelOptions,
  ) {
    this.client = new Client(address, security, {
      'grpc.enable_http_proxy': 0,
      'grpc.enable_channelz': 0,
      'grpc.enable_retries': 0,
      'grpc.use_local_subchannel_pool': 1,
      'grpc.max_receive_message_length': -1,
      ...options,
    });
  }

  /** Rejects with an error that has gRPC's `code` and `details`. */
  call<Name extends MethodName>(
    name: Name,
    request: Draft<RequestOf<Name>> | Buffer,
    headers: Headers = {},
  ): Promise<ResponseOf<Name>> {
    return new Promise((resolve, reject) => {
      this.client.makeUnaryRequest(
        pathOf(name),
        ...codecOf(name),
        request,
        metadataOf(headers),
        (error, response) => (error === null ? resolve(response as ResponseOf<Name>) : reject(error)),
      );
    });
  }

  /** The caller must handle the event `error`, or read the stream with `for await`. */
  stream<Name extends 'Watch' | 'LeaseKeepAlive'>(
    name: Name,
    headers: Headers = {},
  ): ClientDuplexStream<Draft<RequestOf<Name>> | Buffer, ResponseOf<Name>> {
    return this.client.makeBidiStreamRequest(pathOf(name), ...codecOf(name), metadataOf(headers));
  }

  close(): void {
    this.client.close();
  }
}

function codecOf<Name extends MethodName>(
  name: Name,
): [(request: Draft<RequestOf<Name>> | Buffer) => Buffer, (bytes: Buffer) => ResponseOf<Name>] {
  const { request, response } = methods[name] as unknown as Record<'request' | 'response', Message<unknown>>;
  return [
    (message) => (Buffer.isBuffer(message) ? message : request.encode(message)),
    (bytes) => response.decode(bytes) as ResponseOf<Name>,
  ];
}

function metadataOf(headers: Headers): Metadata {
  const metadata = new Metadata();
  for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
  return metadata;
}

export interface TestEtcd extends Api {
  readonly address: string;
  readonly client: EtcdClient;
}

/** Serves the API for one server of a cluster until the end of the test. */
export async function serveEtcdDuring(
  { onTestFinished }: Pick<TestContext, 'onTestFinished'>,
  cluster: Pick<TestCluster, 'config' | 'servers'>,
  id = 1,
  options: Partial<EtcdOptions> = {},
): Promise<TestEtcd> {
  const address = options.address ?? (await freeAddresses()).mailboxAddr;
  const defaults = { address, timeoutMilliseconds: 20_000, logger: silentLogger() };
  const api = await serveEtcd(cluster.config, cluster.servers.get(id) as RunningServer, {
    ...defaults,
    ...options,
  });
  const client = new EtcdClient(address);
  onTestFinished(() => {
    client.close();
    return api.close();
  });
  return { address, client, close: () => api.close() };
}

/** Matches the error of a call that has failed with one of etcd's texts. */
export function etcdRefusal(code: number, text: string): object {
  return { code, details: `etcdserver: ${text}` };
}
