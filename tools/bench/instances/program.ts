/** The measured process. It runs without tsx, whose memory and start would count, so it may import only types of ours. */
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { setTimeout } from 'node:timers/promises';
import type * as Pg from 'pg';
import type * as Runtime from '../../../runtime/index.ts';
import type * as Postgres from '../../../runtime/postgres/index.ts';

export interface Setup {
  /** The URLs of the built modules. */
  readonly modules: Readonly<Record<'runtime' | 'postgres' | 'spec', string>>;
  readonly role: 'sleepers' | 'workflows' | 'dbos';
  /** A data directory, or the URL of a database. */
  readonly place: string;
  readonly dbos?: { readonly folder: string; readonly poolSize: number };
  /** The SQL that each workflow runs with its result. */
  readonly row?: HostRow | undefined;
  /** Processes that share a database need different numbers for their workflows. */
  readonly firstNumber?: number;
}

/** Each statement is awaited before the next. `$1` is the workflow's result. */
export interface HostRow {
  /** Its column `found` becomes `$2` of the writes. */
  readonly read?: string;
  readonly writes: readonly string[];
}

export type Operation = 'start' | 'call' | 'get' | 'workflow';

export type Command =
  | { readonly idleMilliseconds: number }
  /** Repeats an operation until either limit. `call` and `get` choose among the first `among` instances. */
  | {
      readonly operation: Operation;
      readonly callers: number;
      readonly count?: number;
      readonly milliseconds?: number;
      readonly among?: number;
    };

export interface Measurement {
  readonly count: number;
  readonly milliseconds: number;
  readonly cpuMilliseconds: number;
  readonly residentMegabytes: number;
  readonly peakMegabytes: number;
  /** The number of waiting instances, after an idle time. */
  readonly waiting: number | undefined;
}

type Factory = (bindings: { self: string; params: object }) => Runtime.MPCalContext;
type Operations = Partial<Record<Operation, (among: number) => Promise<void>>> & {
  waiting?(): Promise<number>;
};

/** The part of @dbos-inc/dbos-sdk that is used here. */
interface Dbos {
  setConfig(config: object): void;
  launch(): Promise<void>;
  registerWorkflow<F>(workflow: F, config: { name: string }): F;
  runStep<T>(step: () => Promise<T>, config: { name: string }): Promise<T>;
  withNextWorkflowID<T>(id: string, run: () => Promise<T>): Promise<T>;
}

const setup = JSON.parse(process.argv[2] as string) as Setup;
const increment = (number: number): Promise<number> => Promise.resolve(number + 1);
/** Ids come in no order, as random ones would. The factor is odd, so no two are equal. */
const idOf = (number: number): string => `order-${(Math.imul(number, 0x9e3779b1) >>> 0).toString(16)}`;
let started = setup.firstNumber ?? 0;
let chosen = 0;
const anyBelow = (limit: number): number => (chosen = (chosen + 7919) % limit);

async function store(
  client: Postgres.Transaction,
  { read, writes }: HostRow,
  result: unknown,
): Promise<void> {
  const values = [result];
  if (read !== undefined) values.push((await client.query(read, [result])).rows[0]?.['found']);
  for (const text of writes) await client.query(text, values);
}

async function ours(): Promise<Operations> {
  const { modules, place, role, row } = setup;
  const runtime = (await import(modules.runtime)) as typeof Runtime;
  const spec = (await import(modules.spec)) as Record<
    'newASleeper' | 'newAWorkflow' | 'newABooking',
    Factory
  >;
  const storage = place.startsWith('postgres')
    ? await ((await import(modules.postgres)) as typeof Postgres).openPostgresStorage(place)
    : undefined;
  const node = await runtime.openNode({ self: 'bench', ...(storage ? { storage } : { directory: place }) });
  if (role === 'workflows') {
    const rows = row && storage?.statements((sql, number) => store(sql, row, number));
    const flows = await node.instances('workflow', rows ? spec.newABooking : spec.newAWorkflow, {
      params: () => ({ work: node.task(increment), ...(rows && { rows }) }),
    });
    return {
      async workflow() {
        const number = started++;
        await flows.start(idOf(number), { number });
        assert.equal((await flows.wait(idOf(number))).variables['number'], number + 3);
      },
    };
  }
  const sleepers = await node.instances('sleeper', spec.newASleeper, {
    params: () => ({ api: node.endpoint(), clock: node.clock }),
  });
  return {
    async start() {
      const number = started++;
      assert.ok(await sleepers.start(idOf(number), { total: number * 1000 }));
    },
    async call(among) {
      const number = anyBelow(among);
      assert.equal(Math.floor(Number(await sleepers.call(idOf(number), 'api', 1)) / 1000), number);
    },
    get: async (among) => assert.ok(await sleepers.get(idOf(anyBelow(among)))),
    waiting: async () => (await sleepers.counts()).waiting,
  };
}

async function dbos({ folder, poolSize }: NonNullable<Setup['dbos']>): Promise<Operations> {
  const { DBOS } = createRequire(`${folder}/`)('@dbos-inc/dbos-sdk') as { DBOS: Dbos };
  const { Pool } = createRequire(`${folder}/`)('pg') as typeof Pg;
  const { row, place } = setup;
  const pool = new Pool({ connectionString: place, max: poolSize });
  // This is the cheapest way for DBOS. A crash can repeat the statement, which a transaction of its own would prevent.
  const last = async (number: number): Promise<number> => {
    if (row !== undefined) await store(pool as Postgres.Transaction, row, number + 1);
    return number + 1;
  };
  const workflow = DBOS.registerWorkflow(
    async (given: number) => {
      let number = given;
      for (let step = 0; step < 3; step += 1)
        number = await DBOS.runStep(() => (step < 2 ? increment : last)(number), { name: 'work' });
      return number;
    },
    { name: 'workflow' },
  );
  DBOS.setConfig({
    name: 'bench',
    systemDatabaseUrl: setup.place,
    systemDatabasePoolSize: poolSize,
    enableOTLP: false,
    tracingEnabled: false,
    logLevel: 'error',
  });
  await DBOS.launch();
  return {
    async workflow() {
      const number = started++;
      // Awaiting the workflow itself is the cheapest way to its result. A handle would add to its work.
      assert.equal(await DBOS.withNextWorkflowID(idOf(number), () => workflow(number)), number + 3);
    },
  };
}

const operations = await (setup.dbos === undefined ? ours() : dbos(setup.dbos));

async function measure(command: Command): Promise<Measurement> {
  const start = performance.now();
  const cpuBefore = process.cpuUsage();
  let done = 0;
  if ('idleMilliseconds' in command) await setTimeout(command.idleMilliseconds);
  else {
    const { callers, count = Infinity, milliseconds = Infinity, among = started } = command;
    const operation = operations[command.operation];
    assert.ok(operation);
    const caller = async (): Promise<void> => {
      while (done < count && performance.now() - start < milliseconds) {
        done += 1;
        await operation(among);
      }
    };
    await Promise.all(Array.from({ length: callers }, caller));
  }
  const { user, system } = process.cpuUsage(cpuBefore);
  return {
    count: done,
    milliseconds: performance.now() - start,
    cpuMilliseconds: (user + system) / 1000,
    residentMegabytes: process.memoryUsage.rss() / 1e6,
    peakMegabytes: (process.resourceUsage().maxRSS * 1024) / 1e6,
    waiting: 'idleMilliseconds' in command ? await operations.waiting?.() : undefined,
  };
}

process.on('message', (command: Command) => void measure(command).then((result) => process.send?.(result)));
process.on('disconnect', () => process.exit());
process.send?.('ready');
