import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { builtProgram } from '../built-program.ts';
import type * as Raftkvs from '../../../systems/raftkvs/index.ts';
import { freePorts, LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import type { Authority } from '../../../test/certificates.ts';
import { tlsSection } from '../../../test/systems/raftkvs/secure-cluster.ts';
import type { Cluster } from './cluster.ts';
import type { StoreClient } from './load.ts';

export interface OurCluster extends Cluster {
  readonly servers: LocalCluster;
  /** Those of etcd's API, if it was asked for. */
  readonly urls: readonly string[];
  /** Opens a further connection. */
  guest(): Promise<StoreClient>;
}

interface Extras {
  readonly nodeArguments?: readonly string[];
  /** With this, the servers use TLS and check the clients' role. */
  readonly authority?: Authority | undefined;
  readonly servesEtcd?: boolean;
  /** Uses etcd's election timeout and heartbeat. */
  readonly hasEtcdTimeouts?: boolean;
}

const etcdTimeouts = {
  leaderElection: { timeout: '1s', timeoutOffset: '1s' },
  appendEntriesSendInterval: '100ms',
};

function clientOf(store: Raftkvs.RaftkvsClient): StoreClient {
  return {
    put: (_client, key, value) => store.put(key, value),
    get: (_client, key) => store.get(key),
    list: (_client, from, limit) => store.list({ from, limit }),
    close: () => store.close(),
  };
}

/** Three raftkvs servers on loopback with the shipped settings, data synced to disk, and one connection for all clients. */
export async function startRaftkvs(
  numClients: number,
  { nodeArguments = [], authority, servesEtcd = false, hasEtcdTimeouts = false }: Extras = {},
): Promise<OurCluster> {
  const serverProgram = builtProgram('server');
  if (serverProgram === undefined)
    throw new Error('dist/ is missing or older than the sources: run make build first');
  // Load the built client, as users do. tsx would rewrite the sources.
  const library = pathToFileURL(join(dirname(serverProgram[0] ?? ''), 'index.js')).href;
  const { connect } = (await import(library)) as typeof Raftkvs;
  const access = { certificates: { 'client-1': 'write' } };
  const settings = authority === undefined ? {} : { tls: tlsSection(authority, 3), access };
  const addresses = (await freePorts(servesEtcd ? 3 : 0)).map((port) => `127.0.0.1:${port}`);
  const servers = await LocalCluster.start({
    numServers: 3,
    numClients,
    settings: { ...settings, ...(hasEtcdTimeouts && etcdTimeouts) },
    nodeArguments,
    serverProgram,
    serverFlags: (id) => (servesEtcd ? ['--etcd', addresses[id - 1] ?? ''] : []),
  });
  try {
    await servers.leader();
    const store = await connect(servers.config, { tls: authority?.issue('client-1') });
    return {
      name: authority === undefined ? 'raftkvs' : 'TLS',
      servers,
      pids: servers.running.map((id) => servers.pid(id)),
      client: clientOf(store),
      urls: addresses.map((address) => `http://${address}`),
      guest: async () => clientOf(await connect(servers.config, { clientIds: [] })),
      stop: async () => {
        await store.close();
        await servers.stop();
      },
    };
  } catch (error) {
    await servers.stop();
    throw error;
  }
}
