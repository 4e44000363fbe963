/** A cluster of built raftkvs servers, for the subjects whose names begin with `raftkvs`. */
import { fileURLToPath } from 'node:url';
import { connect } from '../../systems/raftkvs/index.ts';
import type { ConnectOptions, RaftkvsStore } from '../../systems/raftkvs/index.ts';
import { LocalCluster } from '../../systems/raftkvs/local-cluster.ts';
import type { LocalClusterOptions } from '../../systems/raftkvs/local-cluster.ts';
import { repeat, until } from './load.ts';
import type { DesignedGrowth, Site } from './subject.ts';

export interface Cluster {
  readonly servers: LocalCluster;
  /** A connection that stays open. */
  readonly store: RaftkvsStore;
  /** Opens another connection, which the caller closes. */
  connect(options?: ConnectOptions): Promise<RaftkvsStore>;
  /** Makes a turnover of some work. It also replaces all that a server remembers, and waits until each has applied all. */
  turnoverOf(work: () => Promise<void>): () => Promise<void>;
}

const server = fileURLToPath(new URL('../../dist/systems/raftkvs/server.js', import.meta.url));

/** The smallest that a server allows. Small changes would take many turnovers to fill it, so a few large ones do. */
const historyBytes = 8e6;
const fillerBytes = 1e6;
/** A leader remembers its latest keys for watches, up to 8 MiB. Nine of these replace them all. */
const longKey = 'filler'.padEnd(fillerBytes, '.');
const longKeysToForget = 9;
const snapshotEntries = 16;

const bytesPerGuest = 2_500;

/**
 * The heap that servers may gain if this many guests leave in each turnover. A connection uses a guest for each request
 * that it has under way.
 */
export function growthByGuests(count: number): DesignedGrowth {
  return {
    measure: 'heap',
    place: 'server.js',
    perTurnover: count * bytesPerGuest,
    cause:
      'a server remembers clients that have left, up to a limit (docs/raftkvs/README.md#guests-and-configured-clients)',
  };
}

/** The seed chooses the number of servers. Their logs are short, so that each turnover has snapshots. */
export async function startCluster(site: Site, options: Partial<LocalClusterOptions> = {}): Promise<Cluster> {
  const servers = await LocalCluster.start({
    numServers: site.choose('servers:', [3, 1]),
    numClients: 1,
    serverProgram: [server],
    nodeArguments: site.nodeArguments,
    ...options,
    settings: {
      dataDir: site.directory,
      history: `${historyBytes / 1e6}MB`,
      snapshotEntries,
      // An election changes what a server holds, so a busy machine must cause none.
      leaderElection: { timeout: '5s', timeoutOffset: '1s' },
      ...options.settings,
    },
  });
  site.atEnd(() => servers.stop());
  const open = (more?: ConnectOptions): Promise<RaftkvsStore> =>
    connect(servers.config, { clientIds: [], ...more });
  const store = await open();
  site.atEnd(() => store.close());
  await store.get('first');

  const settle = (): Promise<void> =>
    until(async () => {
      const statuses = await servers.statuses();
      const last = Math.max(...statuses.map(({ logLength }) => logLength));
      return statuses.every(({ commitIndex }) => commitIndex === last);
    });
  const turnoverOf = (work: () => Promise<void>) => async (): Promise<void> => {
    // An overwrite weighs both its values.
    await repeat(historyBytes / fillerBytes / 2 + 1, 1, () => store.put('filler', site.noise(fillerBytes)));
    await repeat(longKeysToForget, 1, () => store.put(longKey, ''));
    await work();
    // Large entries in the log, or an old history in the snapshot, would make the heap swing and hide small leaks.
    await repeat(2 * snapshotEntries, 1, () => store.put('small', ''));
    await settle();
  };
  return { servers, store, connect: open, turnoverOf };
}
