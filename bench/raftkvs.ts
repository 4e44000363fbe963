import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { Authority } from '../test/certificates.ts';
import { endurance, enduranceText } from './raftkvs/endurance.ts';
import { etcdVersion, startEtcd } from './raftkvs/etcd.ts';
import type { EtcdCluster } from './raftkvs/etcd.ts';
import { grpcClient, leaderAmong } from './raftkvs/grpc-client.ts';
import { separately } from './raftkvs/load.ts';
import { publish } from './page.ts';
import type { Cluster } from './raftkvs/cluster.ts';
import { measure, planFlags, planOf, positive } from './raftkvs/measure.ts';
import type { Plan } from './raftkvs/measure.ts';
import { startRaftkvs } from './raftkvs/ours.ts';
import type { OurCluster } from './raftkvs/ours.ts';
import { cpuSeconds } from './raftkvs/processes.ts';
import { topOfProfiles } from './raftkvs/profile.ts';
import { comparisonLines, ratiosOf, ratioTable, rowTable, table, tlsLines } from './raftkvs/report.ts';
import type { Row } from './raftkvs/report.ts';

const usage = `Measures raftkvs, and etcd if it is on the PATH: three server processes and one client process on loopback, every write synced.

  npx tsx bench/raftkvs.ts [options]

  --clients 1,10,100   concurrent clients, each in a closed loop
  --workloads put,get  also A to F of YCSB
  --ways separate,library,grpc
                       a connection of our library for each client, one for all, or etcd's API
  --duration 6         seconds measured per row, in three rounds after a warm-up
  --warm-up 2          seconds before measuring
  --keys 10000         different keys
  --value-bytes 100    bytes per value
  --no-etcd            raftkvs only
  --tls                instead: raftkvs with mutual TLS against plain TCP
  --idle               instead: CPU of idle servers over 20 s, after 25 s of rest
  --endurance 200000   instead: memory and disk over so many puts, then a restart
  --profile            also where the servers' CPU time goes
  --help               prints this

Results go to standard output and, as JSON, to bench/results/.
A run with etcd and without options, or with only --tls, also updates docs/reference/performance.md.`;

interface Options extends Plan {
  readonly ways: readonly WayName[];
  readonly profile: boolean;
}

/** The ways in which clients reach the stores. The first has the most log entries, so it warms the servers up best. */
const ways = {
  separate: {
    section: 'raftkvs with separate connections',
    caption: 'a connection for each client: our library, and a gRPC client for etcd',
    ours: (cluster: OurCluster, count: number) => separately(count, () => cluster.guest()),
    etcd: (url: string, count: number) => separately(count, () => grpcClient(url)),
  },
  library: {
    section: 'raftkvs',
    caption: 'the same, with one connection',
    ours: (cluster: OurCluster) => Promise.resolve(cluster.client),
    etcd: grpcClient,
  },
  grpc: {
    section: 'raftkvs over gRPC',
    caption: 'one connection of the same gRPC client for both',
    ours: async ({ urls }: OurCluster) => grpcClient(await leaderAmong(urls)),
    etcd: grpcClient,
  },
};

type WayName = keyof typeof ways;

function wayNamed(name: string): WayName {
  if (Object.hasOwn(ways, name)) return name as WayName;
  throw new RangeError(`--ways expects some of ${Object.keys(ways).join(', ')}, but got ${name}`);
}

/** Only the library is measured with fewer than the most clients. */
async function measureWay(
  name: WayName,
  ours: OurCluster,
  etcd: EtcdCluster | undefined,
  plan: Plan,
): Promise<Row[]> {
  const count = Math.max(...plan.clients);
  const views: Cluster[] = [{ ...ours, client: await ways[name].ours(ours, count) }];
  try {
    if (etcd !== undefined)
      views.push({ ...etcd, client: await ways[name].etcd(await leaderAmong(etcd.urls), count) });
    return await measure(views, name === 'library' ? plan : { ...plan, clients: [count] });
  } finally {
    for (const { client } of views) if (client !== ours.client) await client.close();
  }
}

async function compare(options: Options, withEtcd: boolean): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  try {
    const profiles = join(directory, 'profiles');
    mkdirSync(profiles);
    const nodeArguments = options.profile ? ['--cpu-prof', `--cpu-prof-dir=${profiles}`] : [];
    const version = withEtcd ? etcdVersion() : undefined;
    const servesEtcd = options.ways.includes('grpc');
    const ours = await startRaftkvs(Math.max(...options.clients), { nodeArguments, servesEtcd });
    let etcd: EtcdCluster | undefined;
    const results = new Map<WayName, readonly Row[]>();
    try {
      if (version !== undefined) etcd = await startEtcd(directory);
      for (const name of options.ways) results.set(name, await measureWay(name, ours, etcd, options));
    } finally {
      await Promise.all([ours.stop(), etcd?.stop()]);
    }
    for (const [name, rows] of results) {
      process.stdout.write(`\n${ways[name].caption}\n${rowTable(rows)}\n`);
      if (version === undefined) continue;
      process.stdout.write(`\n${ratioTable(ratiosOf(rows, 'raftkvs', 'etcd'))}\n`);
      if (process.argv.length === 2) publish(ways[name].section, comparisonLines(rows, version));
    }
    process.stdout.write(`\n${version ?? 'Without etcd: it is not on the PATH, or was not asked for.'}\n`);
    if (options.profile) process.stdout.write(`\nCPU of the servers\n${topOfProfiles(profiles, 40)}\n`);
    save('raftkvs', { options, etcd: version ?? null, rows: Object.fromEntries(results) });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

async function compareTls(options: Options): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'bench-'));
  const clusters: Cluster[] = [];
  try {
    for (const authority of [undefined, new Authority(directory)])
      clusters.push(await startRaftkvs(Math.max(...options.clients), { authority }));
    const rows = await measure(clusters, options);
    process.stdout.write(`\n${rowTable(rows)}\n\n${tlsLines(rows).join('\n')}\n`);
    if (process.argv.length === 3) publish('tls', tlsLines(rows));
    save('raftkvs-tls', { options, rows });
  } finally {
    await Promise.all(clusters.map((cluster) => cluster.stop()));
    rmSync(directory, { recursive: true, force: true });
  }
}

/** V8 shrinks the heap of a quiet process once, within the settling time. */
const [settlingSeconds, idleSeconds] = [25, 20];

async function idle(): Promise<void> {
  const cluster = await startRaftkvs(1);
  try {
    await cluster.client.put(0, 'key', 'value');
    await sleep(settlingSeconds * 1000);
    const before = cluster.pids.map((pid) => cpuSeconds([pid]));
    await sleep(idleSeconds * 1000);
    const roles = new Map((await cluster.servers.statuses()).map(({ id, role }) => [id, role]));
    const rows = cluster.pids.map((pid, index) => {
      const percent = (100 * (cpuSeconds([pid]) - (before[index] ?? 0))) / idleSeconds;
      return { id: index + 1, role: roles.get(index + 1) ?? 'unknown', percent };
    });
    const cells = rows.map(({ id, role, percent }) => [String(id), role, `${percent.toFixed(2)}%`]);
    process.stdout.write(`${table(['server', 'role', 'of a core'], cells)}\n`);
    save('raftkvs-idle', { seconds: idleSeconds, rows });
  } finally {
    await cluster.stop();
  }
}

async function endure(total: number, { keyCount, valueBytes }: Options): Promise<void> {
  const result = await endurance(total, keyCount, valueBytes);
  process.stdout.write(enduranceText(result));
  save('raftkvs-endurance', result);
}

function sleep(milliseconds: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, milliseconds));
}

function save(name: string, result: object): void {
  const directory = new URL('./results/', import.meta.url);
  mkdirSync(directory, { recursive: true });
  const machine = { node: process.version, cores: cpus().length, model: cpus()[0]?.model ?? 'unknown' };
  const content = { at: new Date().toISOString(), machine, ...result };
  writeFileSync(new URL(`${name}.json`, directory), `${JSON.stringify(content, undefined, 2)}\n`);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      ...planFlags,
      'value-bytes': { type: 'string', default: '100' },
      ways: { type: 'string', default: Object.keys(ways).join(',') },
      'no-etcd': { type: 'boolean', default: false },
      tls: { type: 'boolean', default: false },
      idle: { type: 'boolean', default: false },
      endurance: { type: 'string' },
      profile: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  const options: Options = {
    ...planOf(values, positive('value-bytes', values['value-bytes'])),
    ways: values.ways.split(',').map(wayNamed),
    profile: values.profile,
  };
  if (values.help) process.stdout.write(`${usage}\n`);
  else if (values.tls) await compareTls(options);
  else if (values.idle) await idle();
  else if (values.endurance !== undefined) await endure(positive('endurance', values.endurance), options);
  else await compare(options, !values['no-etcd']);
}

await main();
