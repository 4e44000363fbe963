/**
 * Workflows of three tasks, beside DBOS on one PostgreSQL server of its own. DBOS_DIR names a folder in which
 * @dbos-inc/dbos-sdk is installed. The processes take turns, so that other load hits all of them.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import pg from 'pg';
import { startPostgres } from '../../test/postgres-server.ts';
import { starterIn } from './instances/measured.ts';
import type { Measured, Starter } from './instances/measured.ts';
import type { HostRow, Setup } from './instances/program.ts';
import { publish, tableHead, tableRow } from './page.ts';

const { values } = parseArgs({
  options: { turns: { type: 'string' }, callers: { type: 'string' }, only: { type: 'string' } },
});
const turns = Number(values.turns ?? 7);
const warmUpTurns = 5;
const milliseconds = 1000;
assert.ok(Number.isInteger(turns) && turns > 0, '--turns takes a whole number');
/** Its default, and a larger one. The faster one counts. */
const poolSizes = [10, 40];

const given = process.env['DBOS_DIR'];
const dbosFolder = given === undefined ? undefined : resolve(given);
const manifest =
  dbosFolder && readFileSync(join(dbosFolder, 'node_modules/@dbos-inc/dbos-sdk/package.json'), 'utf8');
const peer = manifest && `DBOS ${(JSON.parse(manifest) as { version: string }).version}`;
if (peer === undefined) console.error('DBOS_DIR is not set, so DBOS is left out.');

const hostRows = {
  none: undefined,
  insert: { writes: ['insert into results values ($1)'] },
  'two inserts': { writes: ['insert into results values ($1)', 'insert into notes values ($1)'] },
  'read, insert': {
    read: 'select sold as found from stock where item = abs(hashint4($1) % 50)',
    writes: ['insert into results values ($1, $2)'],
  },
  shared: { writes: ['update stock set sold = sold + 1 where item = abs(hashint4($1) % 50)'] },
} satisfies Record<string, HostRow | undefined>;
const tables = `create table results (number integer primary key, found integer); create table notes (number integer);
  create table stock (item integer primary key, sold integer); insert into stock select generate_series(0, 49), 0`;

interface Load {
  readonly row: keyof typeof hostRows;
  readonly isFar: boolean;
  readonly callers: readonly number[];
  readonly processes: number;
}

const loads: readonly Load[] = [
  { row: 'none', isFar: false, callers: [1, 100], processes: 1 },
  { row: 'insert', isFar: true, callers: [100], processes: 2 },
  { row: 'two inserts', isFar: true, callers: [100], processes: 1 },
  { row: 'read, insert', isFar: true, callers: [100], processes: 1 },
  { row: 'read, insert', isFar: true, callers: [100], processes: 2 },
  { row: 'shared', isFar: true, callers: [100], processes: 1 },
  { row: 'shared', isFar: true, callers: [100], processes: 2 },
];

/** Processes that share a database and the callers. */
type Team = readonly Measured[];
type Figures = Readonly<Record<'rate' | 'cpu', number>>;

const median = (numbers: number[]): number => numbers.sort((a, b) => a - b)[numbers.length >> 1] ?? NaN;
const whole = (number: number | undefined): string =>
  number === undefined ? '-' : Math.round(number).toLocaleString('en');

/** Delays each direction by a millisecond. */
async function startLine(port: number): Promise<Server> {
  const carry = (from: Socket, to: Socket): void => {
    from.on('data', (bytes) => setTimeout(() => to.write(bytes), 1));
    from.on('error', () => {}).on('close', () => to.destroy());
  };
  const line = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port, noDelay: true });
    carry(near, far);
    carry(far, near);
  });
  await new Promise<void>((done) => line.listen(0, '127.0.0.1', done));
  return line;
}

async function sql(url: string, text: string): Promise<void> {
  const client = new pg.Client(url);
  await client.connect();
  await client.query(text).finally(() => client.end());
}

async function turnOf(team: Team, callers: number): Promise<Figures> {
  const command = { operation: 'workflow', callers: Math.ceil(callers / team.length), milliseconds } as const;
  const results = await Promise.all(team.map((process) => process.run(command)));
  const count = results.reduce((sum, one) => sum + one.count, 0);
  return {
    rate: (1000 * count) / Math.max(...results.map((one) => one.milliseconds)),
    cpu: (1000 * results.reduce((sum, one) => sum + one.cpuMilliseconds, 0)) / count,
  };
}

async function figuresOf(teams: readonly Team[], callers: number): Promise<Figures[]> {
  const results = teams.map((): Figures[] => []);
  for (let turn = -warmUpTurns; turn < turns; turn += 1)
    for (const [index, team] of teams.entries()) {
      const result = await turnOf(team, callers);
      if (turn >= 0) results[index]?.push(result);
    }
  return results.map((all) => ({
    rate: median(all.map(({ rate }) => rate)),
    cpu: median(all.map(({ cpu }) => cpu)),
  }));
}

let databaseCount = 0;

async function rowsOf(
  { row, isFar, callers, processes }: Load,
  start: Starter,
  url: string,
): Promise<string[]> {
  const teams: Measured[][] = [];
  const addTeam = async (setup: Pick<Setup, 'role' | 'dbos'>): Promise<void> => {
    const team: Measured[] = [];
    teams.push(team);
    databaseCount += 1;
    const name = `load_${databaseCount}`;
    const place = new URL(`/${name}`, url).href;
    await sql(url, `create database ${name}`);
    await sql(place, tables);
    while (team.length < processes)
      team.push(await start({ ...setup, place, row: hostRows[row], firstNumber: 1e8 * team.length }));
  };
  try {
    await addTeam({ role: 'workflows' });
    if (dbosFolder !== undefined)
      for (const poolSize of poolSizes)
        await addTeam({ role: 'dbos', dbos: { folder: dbosFolder, poolSize } });
    const lines: string[] = [];
    for (const count of values.callers === undefined ? callers : [Number(values.callers)]) {
      const [{ rate, cpu }, ...others] = (await figuresOf(teams, count)) as [Figures, ...Figures[]];
      const [other] = others.sort((a, b) => b.rate - a.rate);
      const ratio = other ? (rate / other.rate).toFixed(1) : '-';
      const numbers = [isFar ? 2 : 0, processes, count, rate, other?.rate].map(whole);
      lines.push(tableRow([row, ...numbers, ratio, whole(cpu), whole(other?.cpu)]));
    }
    return lines;
  } finally {
    await Promise.all(teams.flat().map((process) => process.kill()));
  }
}

const chosen = loads.filter(({ row }) => row === (values.only ?? row));
assert.ok(chosen.length > 0, `--only takes one of these: ${Object.keys(hostRows).join('; ')}`);
const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-workflows-'));
const server = await startPostgres({ max_connections: 300 });
const line = await startLine(server.port);
try {
  const start = await starterIn(folder);
  const far = Object.assign(new URL(server.url), { port: (line.address() as AddressInfo).port }).href;
  const heads = ["host's row", 'added ms', 'processes', 'callers', 'workflows per second', peer ?? 'DBOS'];
  const lines = [...tableHead([...heads, 'ratio', 'µs of CPU each', 'DBOS'])];
  console.log(lines.join('\n'));
  for (const load of chosen) {
    const rows = await rowsOf(load, start, load.isFar ? far : server.url);
    console.log(rows.join('\n'));
    lines.push(...rows);
  }
  if (peer !== undefined && Object.keys(values).length === 0) publish('workflows', lines);
} finally {
  line.close();
  await server.close();
  rmSync(folder, { recursive: true });
}
