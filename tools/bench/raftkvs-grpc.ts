import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { prefixBytes, withPrefix } from '../../systems/raftkvs/etcd/frames.ts';
import { methods, pathOf } from '../../systems/raftkvs/etcd/messages.ts';
import { publish, tableHead, tableRow } from './page.ts';
import type { Cluster } from './raftkvs/cluster.ts';
import { startEtcd } from './raftkvs/etcd.ts';
import { grpcClient, leaderAmong } from './raftkvs/grpc-client.ts';
import { median, positive } from './raftkvs/measure.ts';
import { startRaftkvs } from './raftkvs/ours.ts';
import { cpuSeconds, requireProgram } from './raftkvs/processes.ts';
import { peerLine } from './raftkvs/report.ts';

const usage = `Measures the gRPC throughput of raftkvs and etcd, with three servers each. etcd and h2load must be on the PATH.

  npx tsx tools/bench/raftkvs-grpc.ts [options]

  --duration 2   seconds of a turn
  --turns 3      turns of each store for a row

A run without options also updates docs/reference/performance.md.`;

type Store = Cluster & { readonly urls: readonly string[] };

const scenes = [
  { name: 'put 256 B', method: 'Put', valueBytes: 256, connections: 10, streams: 10 },
  { name: 'get 256 B', method: 'Range', valueBytes: 256, connections: 10, streams: 10 },
  { name: 'put 256 B', method: 'Put', valueBytes: 256, connections: 1, streams: 1 },
  { name: 'get 256 B', method: 'Range', valueBytes: 256, connections: 1, streams: 1 },
  { name: 'put 8 KB', method: 'Put', valueBytes: 8192, connections: 4, streams: 5 },
] as const;

type Scene = (typeof scenes)[number];

interface Turn {
  readonly perSecond: number;
  readonly serverMicroseconds: number;
}

const { values } = parseArgs({
  options: {
    duration: { type: 'string', default: '2' },
    turns: { type: 'string', default: '3' },
    help: { type: 'boolean', default: false },
  },
});
const turnMilliseconds = Math.ceil(1000 * positive('duration', values.duration));
const turns = positive('turns', values.turns);

/** Repeats a request for one turn. Returns the number of answers, and the bytes of their bodies. */
async function h2load(url: string, scene: Scene, body: Buffer): Promise<{ calls: number; bytes: number }> {
  const file = join(directory, 'body');
  writeFileSync(file, body);
  const flags = [
    ...['-D', `${turnMilliseconds}ms`, '-c', String(scene.connections), '-m', String(scene.streams)],
    ...['-d', file, '-H', 'content-type: application/grpc', '-H', 'te: trailers'],
  ];
  const { stdout } = await promisify(execFile)('h2load', [...flags, url + pathOf(scene.method)], {
    timeout: turnMilliseconds + 20_000,
  });
  const [, calls, bytes] = / ([1-9]\d*) succeeded, 0 failed.*\((\d+)\) data/su.exec(stdout) ?? [];
  if (calls === undefined) throw new Error(`h2load reports failed calls, or no answer:\n${stdout}`);
  return { calls: Number(calls), bytes: Number(bytes) };
}

async function runTurn({ name, urls, pids }: Store, scene: Scene): Promise<Turn> {
  const { method, valueBytes } = scene;
  const pair = { key: `key${valueBytes}`, value: randomBytes(valueBytes / 2).toString('hex') };
  const body = withPrefix(methods[method].request.encode(pair, prefixBytes));
  const url = await leaderAmong(urls);
  const client = await grpcClient(url);
  try {
    const revision = await client.putAll([pair]);
    const cpuBefore = cpuSeconds(pids);
    const { calls, bytes } = await h2load(url, scene, body);
    const serverMicroseconds = (1e6 * (cpuSeconds(pids) - cpuBefore)) / calls;
    // h2load ignores gRPC's status. So the revision must confirm the puts, and the bytes the gets.
    const confirmed = method === 'Put' ? (await client.putAll([pair])) - revision - 1 : bytes / valueBytes;
    if (confirmed < calls) throw new Error(`${name} refused calls of "${scene.name}"`);
    return { perSecond: (1000 * calls) / turnMilliseconds, serverMicroseconds };
  } finally {
    await client.close();
  }
}

/** The stores take turns in alternating order, so that a change in the machine's speed affects both. */
async function rowOf(scene: Scene): Promise<string> {
  const sides = stores.map((store) => ({ store, results: [] as Turn[] }));
  for (let turn = 0; turn < turns; turn += 1)
    for (const { store, results } of turn % 2 === 0 ? sides : sides.toReversed())
      results.push(await runTurn(store, scene));
  const cells = (['perSecond', 'serverMicroseconds'] as const).flatMap((name) => {
    const [ours = NaN, etcd = NaN] = sides.map(({ results }) => median(results.map((turn) => turn[name])));
    return [
      ...[ours, etcd].map((figure) => Math.round(figure).toLocaleString('en')),
      (ours / etcd).toFixed(2),
    ];
  });
  return tableRow([scene.name, String(scene.connections * scene.streams), ...cells]);
}

if (values.help) {
  process.stdout.write(`${usage}\n`);
  process.exit(0);
}
const version = requireProgram('etcd', 'etcd-server');
requireProgram('h2load', 'nghttp2-client');
const directory = mkdtempSync(join(tmpdir(), 'bench-'));
const stores: Store[] = [];
try {
  const ours = await startRaftkvs(1, { servesEtcd: true, hasEtcdTimeouts: true });
  stores.push(ours);
  stores.push(await startEtcd(directory));
  // V8 needs the longer warm-up.
  for (const scene of scenes.slice(0, 2)) for (const store of [...stores, ours]) await runTurn(store, scene);
  const heads = [
    'load',
    'callers',
    'raftkvs, per second',
    'etcd',
    'ratio',
    "servers' CPU, µs",
    'etcd',
    'ratio',
  ];
  const lines = [...tableHead(heads)];
  for (const scene of scenes) lines.push(await rowOf(scene));
  lines.push('', peerLine(version));
  process.stdout.write(`${lines.join('\n')}\n`);
  if (process.argv.length === 2) publish('raftkvs under h2load', lines);
} finally {
  await Promise.all(stores.map((store) => store.stop()));
  rmSync(directory, { recursive: true, force: true });
}
