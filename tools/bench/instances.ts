/**
 * A million waiting instances, on LevelDB and on a PostgreSQL server of its own. One process starts them all and is
 * killed. A second one then takes over.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startPostgres } from '../../test/postgres-server.ts';
import { starterIn } from './instances/measured.ts';
import type { Measured, Starter } from './instances/measured.ts';
import { publish, tableHead, tableRow } from './page.ts';

const { values } = parseArgs({ options: { count: { type: 'string' }, only: { type: 'string' } } });
const total = Number(values.count ?? 1_000_000);
assert.ok(Number.isInteger(total / 100) && total >= 10_000, '--count takes a multiple of 100, from 10000');
assert.ok([undefined, 'leveldb', 'postgres'].includes(values.only), '--only takes leveldb or postgres');
const callers = 100;
/** The operations in one measurement. */
const sample = total / 100;

type Figures = Map<string, string>;

async function timeOperations(process: Measured, among: number, figures: Figures): Promise<void> {
  for (const operation of ['start', 'call', 'get'] as const) {
    const times: number[] = [];
    for (let turn = 0; turn < 5; turn += 1) {
      const { milliseconds, count } = await process.run({ operation, callers, count: sample / 5 });
      times.push((1000 * milliseconds) / count);
    }
    const median = times.sort((a, b) => a - b)[2] ?? NaN;
    figures.set(`µs per \`${operation}\`, with ${among.toLocaleString('en')}`, median.toFixed(0));
  }
}

async function idle(process: Measured, when: string, figures: Figures): Promise<void> {
  // The last instances leave memory.
  await process.run({ idleMilliseconds: 5000 });
  const found = await process.run({ idleMilliseconds: 20_000 });
  assert.equal(found.waiting, total);
  figures.set(`${when}: resident MB`, found.residentMegabytes.toFixed(0));
  figures.set(`${when}: most resident MB`, found.peakMegabytes.toFixed(0));
  figures.set(`${when}: idle, % of a core`, ((100 * found.cpuMilliseconds) / found.milliseconds).toFixed(2));
}

async function figuresOf(start: Starter, place: string): Promise<Figures> {
  const figures: Figures = new Map();
  const first = await start({ role: 'sleepers', place });
  for (const [from, to] of [
    [0, total / 10],
    [total / 10, total],
  ] as const) {
    const { milliseconds, count } = await first.run({
      operation: 'start',
      callers,
      count: to - from - sample,
    });
    console.error(`started ${count} in ${(milliseconds / 1000).toFixed(1)} s`);
    await timeOperations(first, to, figures);
  }
  await idle(first, 'after all starts', figures);
  await first.kill();
  const killed = performance.now();
  const second = await start({ role: 'sleepers', place });
  await second.run({ operation: 'call', callers: 1, count: 1, among: total });
  figures.set('seconds from the kill to the first answer', ((performance.now() - killed) / 1000).toFixed(2));
  await idle(second, 'after the restart', figures);
  await second.kill();
  return figures;
}

const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-instances-'));
try {
  const start = await starterIn(folder);
  const columns = new Map<string, Figures>();
  if (values.only !== 'postgres') columns.set('LevelDB', await figuresOf(start, join(folder, 'data')));
  if (values.only !== 'leveldb') {
    const server = await startPostgres();
    columns.set('PostgreSQL', await figuresOf(start, server.url).finally(() => server.close()));
  }
  const all = [...columns.values()];
  const lines = [
    ...tableHead(['measure', ...columns.keys()]),
    ...[...(all[0]?.keys() ?? [])].map((name) => tableRow([name, ...all.map((one) => one.get(name) ?? '')])),
  ];
  console.log(lines.join('\n'));
  if (values.count === undefined && values.only === undefined) publish('instances', lines);
} finally {
  rmSync(folder, { recursive: true });
}
