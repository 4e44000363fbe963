/**
 * Workflows of three tasks, beside DBOS on one PostgreSQL server of its own. DBOS_DIR names a folder in which
 * @dbos-inc/dbos-sdk is installed. The processes take turns, so that other load hits all of them.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { startPostgres } from '../test/postgres-server.ts';
import { starterIn } from './instances/measured.ts';
import type { Measured } from './instances/measured.ts';
import type { Measurement } from './instances/program.ts';
import { publish, tableHead, tableRow } from './page.ts';

const { values } = parseArgs({ options: { turns: { type: 'string' }, callers: { type: 'string' } } });
const [turns, warmUpTurns, milliseconds] = [Number(values.turns ?? 9), 3, 1000];
assert.ok(Number.isInteger(turns) && turns > 0, '--turns takes a whole number');
/** Its default, and a larger one. The faster one counts. */
const poolSizes = [10, 40];

const given = process.env['DBOS_DIR'];
const dbosFolder = given === undefined ? undefined : resolve(given);
const manifest =
  dbosFolder && readFileSync(join(dbosFolder, 'node_modules/@dbos-inc/dbos-sdk/package.json'), 'utf8');
const peer = manifest && `DBOS ${(JSON.parse(manifest) as { version: string }).version}`;
if (peer === undefined) console.error('DBOS_DIR is not set, so DBOS is left out.');

const median = (numbers: number[]): number => numbers.sort((a, b) => a - b)[numbers.length >> 1] ?? NaN;

async function rowOf(processes: readonly Measured[], callers: number): Promise<string> {
  const results = processes.map((): Measurement[] => []);
  for (let turn = -warmUpTurns; turn < turns; turn += 1)
    for (const [index, process] of processes.entries()) {
      const result = await process.run({ operation: 'workflow', callers, milliseconds });
      if (turn >= 0) results[index]?.push(result);
    }
  const [ours, ...others] = results.map((all) => ({
    rate: median(all.map((one) => (1000 * one.count) / one.milliseconds)),
    cpu: median(all.map((one) => (1000 * one.cpuMilliseconds) / one.count)),
  }));
  const best = others.sort((a, b) => b.rate - a.rate)[0];
  const whole = (number: number | undefined): string =>
    number === undefined ? '-' : Math.round(number).toLocaleString('en');
  const ratio = ours && best ? (ours.rate / best.rate).toFixed(1) : '-';
  return tableRow([
    String(callers),
    whole(ours?.rate),
    whole(best?.rate),
    ratio,
    whole(ours?.cpu),
    whole(best?.cpu),
  ]);
}

const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-workflows-'));
const server = await startPostgres();
const processes: Measured[] = [];
try {
  const start = await starterIn(folder);
  processes.push(await start({ role: 'workflows', place: server.url }));
  if (dbosFolder !== undefined)
    for (const poolSize of poolSizes) {
      // DBOS creates this database.
      const place = new URL(`/dbos${poolSize}`, server.url).href;
      processes.push(await start({ role: 'dbos', place, dbos: { folder: dbosFolder, poolSize } }));
    }
  const lines = [
    ...tableHead(['callers', 'workflows per second', peer ?? 'DBOS', 'ratio', 'µs of CPU each', 'DBOS']),
  ];
  for (const callers of values.callers === undefined ? [1, 100] : [Number(values.callers)])
    lines.push(await rowOf(processes, callers));
  console.log(lines.join('\n'));
  if (peer !== undefined && Object.keys(values).length === 0) publish('workflows', lines);
} finally {
  await Promise.all(processes.map((process) => process.kill()));
  await server.close();
  rmSync(folder, { recursive: true });
}
