import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { publish, tableHead, tableRow } from './page.ts';
import { startEtcd } from './raftkvs/etcd.ts';
import { grpcClient, leaderAmong } from './raftkvs/grpc-client.ts';
import { separately } from './raftkvs/load.ts';
import type { StoreClient } from './raftkvs/load.ts';
import { median, positive } from './raftkvs/measure.ts';
import { startRaftkvs } from './raftkvs/ours.ts';
import { memoryMegabytes, requireProgram, waitUntil } from './raftkvs/processes.ts';
import { peerLine } from './raftkvs/report.ts';
import { steadyLoad } from './raftkvs/steady.ts';
import type { Figures } from './raftkvs/steady.ts';

const usage = `Measures the latency of steady writes to a large store, and its restarts, beside etcd, which must be on the PATH.

  npx tsx tools/bench/raftkvs-tails.ts [options]

  --pairs 300000   pairs of 115 bytes, stored first
  --duration 20    seconds of steady writes, after a tenth of that as a warm-up
  --rate 1200      writes per second
  --runs 3         runs of each store, in turns. Each figure is their median.

A run without options, or with only --pairs 1000000, also updates docs/reference/performance.md.`;

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '300000' },
    duration: { type: 'string', default: '20' },
    rate: { type: 'string', default: '1200' },
    runs: { type: 'string', default: '3' },
    help: { type: 'boolean', default: false },
  },
});
const pairs = Math.ceil(positive('pairs', values.pairs));
const seconds = positive('duration', values.duration);
const rate = positive('rate', values.rate);
const runs = Math.ceil(positive('runs', values.runs));
const connections = 8;

/** Multiplication by this odd number scatters the keys, and keeps them distinct. */
const keyOf = (pair: number): string =>
  `key/${(Math.imul(pair, 2654435761) >>> 0).toString(16).padStart(11, '0')}`;
const valueOf = (pair: number, write = 0): string => `${pair}-${write}`.padEnd(100, 'x');

/** Hands all pairs to concurrent callers of `store`, in batches. */
async function storeAll(
  callers: number,
  batch: number,
  store: (some: readonly number[]) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const caller = async (): Promise<void> => {
    while (next < pairs) await store(Array.from({ length: Math.min(batch, pairs - next) }, () => next++));
  };
  await Promise.all(Array.from({ length: callers }, caller));
}

async function overwrite(pids: readonly number[], open: () => Promise<StoreClient>): Promise<Figures> {
  const client = await separately(connections, open);
  const put = (write: number): Promise<void> => {
    const pair = randomInt(pairs);
    return client.put(write % connections, keyOf(pair), valueOf(pair, write));
  };
  try {
    await steadyLoad(rate, seconds / 10, put);
    const latencies = await steadyLoad(rate, seconds, put);
    return { ...latencies, 'largest server, resident MB': Math.max(...pids.map(memoryMegabytes)) };
  } finally {
    await client.close();
  }
}

/** True if a new connection reads the last pair in time. */
async function reads(opening: Promise<StoreClient>, limitMilliseconds: number): Promise<boolean> {
  const client = await opening.catch(() => undefined);
  const value = await Promise.race([
    client?.get(0, keyOf(pairs - 1)).catch(() => undefined),
    setTimeout(limitMilliseconds, undefined, { ref: false }),
  ]);
  await client?.close();
  return value?.startsWith(`${pairs - 1}-`) === true;
}

interface Restartable<Server> {
  readonly all: readonly Server[];
  readonly leader: Server;
  readonly kill: (server: Server) => Promise<unknown>;
  readonly start: (server: Server) => void;
  readonly isServerUp: (server: Server) => Promise<boolean>;
  readonly isClusterUp: () => Promise<boolean>;
}

async function restarts<Server>(cluster: Restartable<Server>): Promise<Figures> {
  const time = async (servers: readonly Server[], isUp: () => Promise<boolean>): Promise<number> => {
    await Promise.all(servers.map(cluster.kill));
    const begin = performance.now();
    servers.forEach(cluster.start);
    await waitUntil('serving the data after a restart', 60_000, isUp);
    return performance.now() - begin;
  };
  const follower = cluster.all.find((server) => server !== cluster.leader) as Server;
  return {
    'restart of a follower, ms': await time([follower], () => cluster.isServerUp(follower)),
    'restart of all, ms': await time(cluster.all, cluster.isClusterUp),
  };
}

async function measureEtcd(directory: string): Promise<Figures> {
  const cluster = await startEtcd(directory);
  const [first = ''] = cluster.urls;
  try {
    const client = await grpcClient(first);
    await storeAll(connections, 100, (some) =>
      client.putAll(some.map((pair) => ({ key: keyOf(pair), value: valueOf(pair) }))),
    );
    await client.close();
    const writes = await overwrite(cluster.pids, async () => grpcClient(await leaderAmong(cluster.urls)));
    const times = await restarts({
      all: cluster.urls,
      leader: await leaderAmong(cluster.urls),
      kill: (url) => cluster.kill(url),
      start: (url) => cluster.restart(url),
      isServerUp: (url) => reads(grpcClient(url), 1000),
      isClusterUp: () => reads(grpcClient(first), 1000),
    });
    return { ...writes, ...times };
  } finally {
    // After SIGTERM, the leader would spend seconds on finding a successor.
    for (const url of cluster.urls) await cluster.kill(url);
    await cluster.stop();
  }
}

interface OurRun {
  readonly figures: Figures;
  /** These describe the time of the overwrites. */
  readonly hadSnapshot: boolean;
  readonly hadElection: boolean;
}

async function measureOurs(): Promise<OurRun> {
  const cluster = await startRaftkvs(1, { hasEtcdTimeouts: true });
  const { servers } = cluster;
  try {
    const client = await cluster.guest();
    await storeAll(1000, 1, ([pair = 0]) => client.put(0, keyOf(pair), valueOf(pair)));
    await client.close();
    const before = await servers.leader();
    const writes = await overwrite(cluster.pids, () => cluster.guest());
    const after = await servers.leader();
    const times = await restarts({
      all: servers.running,
      leader: after.id,
      kill: (id) => servers.stopServer(id, 'SIGKILL'),
      start: (id) => servers.startServer(id),
      isServerUp: (id) => servers.isReady(id),
      isClusterUp: () => servers.leader(60_000).then(() => reads(cluster.guest(), 30_000)),
    });
    return {
      figures: { ...writes, ...times },
      hadSnapshot: after.snapshotIndex > before.snapshotIndex,
      hadElection: after.term > before.term,
    };
  } finally {
    await cluster.stop();
  }
}

if (values.help) {
  process.stdout.write(`${usage}\n`);
  process.exit(0);
}
const version = requireProgram('etcd', 'etcd-server');
const etcdRuns: Figures[] = [];
const ourRuns: OurRun[] = [];
for (let run = 0; run < runs; run += 1) {
  const scratch = mkdtempSync(join(tmpdir(), 'bench-'));
  etcdRuns.push(await measureEtcd(scratch).finally(() => rmSync(scratch, { recursive: true, force: true })));
  ourRuns.push(await measureOurs());
}
const snapshots = ourRuns.filter(({ hadSnapshot }) => hadSnapshot).length;
const elections = ourRuns.filter(({ hadElection }) => hadElection).length;
const note = `Runs: ${runs}. During the overwrites, raftkvs had a snapshot in ${snapshots} of them, and an election in ${elections}.`;
const rows = Object.keys(ourRuns[0]?.figures ?? {}).map((name) => {
  const ours = median(ourRuns.map(({ figures }) => figures[name] ?? NaN));
  const etcd = median(etcdRuns.map((figures) => figures[name] ?? NaN));
  const cells = [ours, etcd].map((figure) => figure.toLocaleString('en', { maximumSignificantDigits: 3 }));
  return tableRow([name, ...cells, (ours / etcd).toFixed(2)]);
});
const lines = [
  ...tableHead(['measure', 'raftkvs', 'etcd', 'ratio']),
  ...rows,
  '',
  `${note} ${peerLine(version)}`,
];
process.stdout.write(`${lines.join('\n')}\n`);
if (process.argv.length === 2) publish('raftkvs tails', lines);
if (process.argv.slice(2).join(' ') === '--pairs 1000000') publish('raftkvs tails with a million', lines);
