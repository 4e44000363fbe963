/** Speaks to the etcd API below any gRPC library, so that a test can send what no library would. */
import { connect } from 'node:http2';
import type { ClientHttp2Session, ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import { onTestFinished } from 'vitest';
import { prefixBytes, withPrefix } from '../../../systems/raftkvs/etcd/frames.ts';
import { freePorts, LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import { until } from './cluster.ts';
import { EtcdClient } from './etcd-api.ts';
import { programArguments } from './run-program.ts';

export function framed(message: Buffer): Buffer {
  return withPrefix(Buffer.concat([Buffer.alloc(prefixBytes), message]));
}

export function dial(address: string): ClientHttp2Session {
  return connect(`http://${address}`, { maxSessionMemory: 1_000, maxSendHeaderBlockLength: 1_000_000 }).on(
    'error',
    () => undefined,
  );
}

export function openCall(
  session: ClientHttp2Session,
  path: string,
  headers?: OutgoingHttpHeaders,
): ClientHttp2Stream {
  const usual = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
  return session.request({ ...usual, ...headers }, { endStream: false }).on('error', () => undefined);
}

/** Resolves to the status and its text, such as `0` or `3 etcdserver: ...`. Without one, it is `HTTP 415` or `closed`. */
export function outcomeOf(stream: ClientHttp2Stream): Promise<string> {
  return new Promise((resolve) => {
    const read = ({
      ':status': http = 200,
      'grpc-status': code,
      'grpc-message': text = '',
    }: Readonly<Record<string, string | string[] | number | undefined>>): void => {
      if (code !== undefined) resolve(`${String(code)} ${decodeURIComponent(String(text))}`.trim());
      else if (http !== 200) resolve(`HTTP ${String(http)}`);
    };
    stream.on('response', read).on('trailers', read);
    stream.on('close', () => resolve('closed')).resume();
  });
}

/** Starts a server process with the API, and stops it at the end of the test. */
export async function startWithEtcd(
  nodeArguments: readonly string[] = [],
): Promise<{ readonly cluster: LocalCluster; readonly address: string; readonly client: EtcdClient }> {
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const cluster = await LocalCluster.start({
    numServers: 1,
    numClients: 1,
    nodeArguments,
    serverProgram: programArguments('server'),
    serverFlags: () => ['--etcd', address, '--etcd-timeout', '1m'],
  });
  const client = new EtcdClient(address);
  onTestFinished(() => cluster.stop());
  onTestFinished(() => client.close());
  await cluster.leader(120_000);
  await until('the etcd API', () =>
    client.call('Range', { key: 'a' }).then(
      () => true,
      () => false,
    ),
  );
  return { cluster, address, client };
}
