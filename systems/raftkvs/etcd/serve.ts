/**
 * Serves etcd's v3 API. gRPC runs directly on node:http2: a call through @grpc/grpc-js costs as much as etcd spends on a
 * whole read, and that library lets a host neither sort callers into TLS and plain, nor bound the memory of requests.
 */
import { createHash } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import { createSecureServer, createServer, getPackedSettings } from 'node:http2';
import type { ServerHttp2Session } from 'node:http2';
import type { Address } from 'mpcal-ts/runtime';
import { canonicalAddress, parseAddress } from '../../shared/address.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { capacityOf, listen, mostConnections, openGateway } from '../gateway/front.ts';
import type { Api, ApiOptions } from '../gateway/front.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { RunningServer } from '../server/running-server.ts';
import type { Socket } from '../server/security.ts';
import { clusterService } from './cluster.ts';
import { Dispatcher } from './dispatcher.ts';
import { greet } from './greeting.ts';
import { kvService } from './kv.ts';
import { leaseService } from './leases.ts';
import type { Backend, Service } from './service.ts';
import { watchService } from './watch.ts';
import type { WatchSettings } from './watch.ts';

export interface EtcdOptions extends ApiOptions {
  /** The `host:port` that clients dial, if it differs from `address`. */
  readonly advertisedAddress?: string | undefined;
  /** For tests. */
  readonly watches?: Partial<WatchSettings>;
}

/** Each service adds its methods here. All others answer UNIMPLEMENTED. */
function servicesOf(backend: Backend, { watches }: EtcdOptions): Service {
  return {
    ...kvService(backend),
    ...leaseService(backend),
    ...watchService(backend, watches),
    ...clusterService(backend),
  };
}

const http2Options = {
  // The capacity bounds memory. Node's limit would refuse other calls while one large response is on its way.
  maxSessionMemory: 4_096,
  // A client may cancel any number of calls. Node 20 has no such options.
  streamResetBurst: 100_000,
  streamResetRate: 10_000,
  settings: { maxConcurrentStreams: 16_384, maxHeaderListSize: 16 * 1024 },
};

const connectionWindowBytes = 4 * 1024 * 1024;

/** A connection may be idle for as long as its peer lives. */
const tcpKeepAliveMilliseconds = 60_000;

/** Serves etcd's API for a running server. Rejects with RAFTKVS_CANNOT_START if the address cannot be used. */
export async function serveEtcd(
  config: RaftkvsConfig,
  server: RunningServer,
  options: EtcdOptions,
): Promise<Api> {
  const { logger, timeoutMilliseconds } = options;
  const gateway = openGateway(config, server, options);
  const service = servicesOf(backendOf(server, gateway), options);
  const dispatcher = new Dispatcher(service, server, capacityOf(server), logger);
  /** A connection has no session until its greeting ends. */
  const connections = new Map<Socket, ServerHttp2Session | undefined>();
  // A closed session only ends its half of the socket, and waits for the peer without a limit.
  const closeAllConnections = (): void =>
    [...connections.values(), ...connections.keys()].forEach((each) => each?.destroy());
  // A session shows only a proxy of its socket, and TLS knows a caller by the socket itself.
  let latest: Socket;
  /** Puts the greeting before the listener with which node:http2 starts a session. */
  const greeting = <Kind extends EventEmitter>(port: Kind, event: string): Kind => {
    const [startSession] = port.listeners(event) as [(socket: Socket) => void];
    return port.off(event, startSession).on(event, (socket: Socket) => {
      connections.set(socket, undefined);
      socket.once('close', () => connections.delete(socket));
      greet(socket, getPackedSettings(http2Options.settings), () =>
        startSession.call(port, (latest = socket)),
      );
    });
  };
  const port = server.security.createServer(
    () => greeting(createServer(http2Options), 'connection'),
    (tls) =>
      Object.assign(greeting(createSecureServer({ ...tls, ...http2Options }), 'secureConnection'), {
        closeAllConnections,
      }),
  );
  port.on('session', (session: ServerHttp2Session) => {
    connections.set(latest, session);
    serveSession(session, latest, dispatcher);
  });
  port.maxConnections = mostConnections;
  await listen(port, { flag: 'etcd', title: 'etcd' }, server, gateway, options);
  const reviews = setInterval(() => dispatcher.review(), 1_000);
  const url = urlOf(config, server.id, options);
  server.advertiseEtcd(url);
  logger.info({ event: 'etcd', url }, `serves the etcd API at ${url}`);
  const close = async (): Promise<void> => {
    const closed = new Promise((resolve) => port.close(resolve));
    dispatcher.endStreams();
    for (const [socket, session] of connections)
      if (session === undefined) socket.destroy();
      else session.close();
    const deadline = setTimeout(closeAllConnections, timeoutMilliseconds + 100);
    await closed;
    clearTimeout(deadline);
    clearInterval(reviews);
    await gateway.close();
  };
  let closing: Promise<void> | undefined;
  return { close: () => (closing ??= close()) };
}

function serveSession(session: ServerHttp2Session, socket: Socket, dispatcher: Dispatcher): void {
  socket.setKeepAlive(true, tcpKeepAliveMilliseconds);
  session.once('remoteSettings', () => {
    if (!session.destroyed) session.setLocalWindowSize(connectionWindowBytes);
  });
  session.on('stream', (stream, headers) => {
    if (!stream.destroyed && !stream.closed) dispatcher.accept(socket, stream, headers);
    else stream.on('error', () => undefined);
  });
}

function backendOf(server: RunningServer, gateway: Gateway): Backend {
  let [name, clusterId] = ['', ''];
  return {
    server,
    gateway,
    execute: (operation) => gateway.run((_store, operations) => operations.execute(operation)),
    header: (revision) => {
      const { cluster, term } = server.glance();
      if (cluster !== name)
        [name, clusterId] = [cluster, createHash('sha256').update(cluster).digest('hex').slice(0, 16)];
      return { clusterId, memberId: server.id, revision, raftTerm: term };
    },
  };
}

/** Nobody can dial a wildcard, so the host of the server's mailbox replaces it. */
function urlOf(config: RaftkvsConfig, id: number, { address, advertisedAddress }: EtcdOptions): string {
  const { host, port } = parseAddress(advertisedAddress ?? address) as Address;
  const own = parseAddress(config.servers.get(id)?.mailboxAddr ?? '')?.host ?? host;
  const place = canonicalAddress({ host: ['', '0.0.0.0', '::'].includes(host) ? own : host, port });
  // In the mode allow, clients may not have their credentials yet.
  return `${config.tls === undefined || config.tls.mode === 'allow' ? 'http' : 'https'}://${place}`;
}
