/** Serves etcd's v3 API, in gRPC and in JSON. */
import { createHash } from 'node:crypto';
import type { Address } from 'mpcal-ts/runtime';
import { canonicalAddress, parseAddress } from '../../shared/address.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { lineOf, listen, openGateway } from '../gateway/front.ts';
import type { Api, ApiOptions } from '../gateway/front.ts';
import type { Gateway } from '../gateway/gateway.ts';
import type { RunningServer } from '../server/running-server.ts';
import { reviewMilliseconds } from './call.ts';
import { clusterService } from './cluster.ts';
import { Dispatcher } from './dispatcher.ts';
import { kvService } from './kv.ts';
import { leaseService } from './leases.ts';
import { EtcdPort } from './port.ts';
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

/** Serves etcd's API for a running server. Rejects with RAFTKVS_CANNOT_START if the address cannot be used. */
export async function serveEtcd(
  config: RaftkvsConfig,
  server: RunningServer,
  options: EtcdOptions,
): Promise<Api> {
  const { logger, timeoutMilliseconds } = options;
  const missing = server.localReads().missingOperators.join(', ');
  if (missing !== '')
    logger.warn(
      { event: 'etcd-serializable' },
      `serializable reads need a majority, because the module has removed these operators or changed their parameters: ${missing}`,
    );
  const gateway = openGateway(config, server, options);
  const backend = backendOf(server, gateway);
  const line = lineOf(config, server, logger);
  const dispatcher = new Dispatcher(servicesOf(backend, options), backend, line, options);
  const port = new EtcdPort(server.security, (exchange) => dispatcher.accept(exchange));
  await listen(port.listener, { flag: 'etcd', title: 'etcd' }, server, gateway, options);
  const reviews = setInterval(() => dispatcher.review(), reviewMilliseconds);
  const url = urlOf(config, server.id, options);
  server.advertiseEtcd(url);
  logger.info({ event: 'etcd', url }, `serves the etcd API at ${url}`);
  const close = async (): Promise<void> => {
    await Promise.all([dispatcher.stop(), port.close(timeoutMilliseconds + 100)]);
    clearInterval(reviews);
    await gateway.close();
  };
  let closing: Promise<void> | undefined;
  return { close: () => (closing ??= close()) };
}

function backendOf(server: RunningServer, gateway: Gateway): Backend {
  let name = '';
  let clusterId = '';
  let latest = 0;
  return {
    server,
    gateway,
    // A pack cannot be withdrawn for one of its callers, and without a leader many will give up.
    execute: (operation, caller) =>
      gateway.execute(operation, caller && { caller, goesAlone: server.glance().leader === null }),
    get revision() {
      return latest;
    },
    header: (revision) => {
      latest = Math.max(latest, revision);
      const { cluster, term } = server.glance();
      if (cluster !== name) {
        name = cluster;
        clusterId = createHash('sha256').update(cluster).digest('hex').slice(0, 16);
      }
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
