/**
 * Three servers of systems/orders share a database, and are replaced one by one with a version that has another unit.
 * Meanwhile they, their connections and the database fail in turn. A seed repeats the setting and the faults.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFailed, onTestFinished, vi } from 'vitest';
import type { Order } from '../../../generated/orders/orders.ts';
import { openPostgresReader } from '../../../runtime/postgres/tables/reader.ts';
import { instanceOf } from '../../../runtime/node/instances/rows.ts';
import { shardCount, shardOf } from '../../../runtime/postgres/shards.ts';
import { seededRandom } from '../../seeded-random.ts';
import { expectSettled } from '../../systems/orders/shop.ts';
import { oneOf, startCluster } from './faults/cluster.ts';
import type { Cluster, Site } from './faults/cluster.ts';
import { accounts, unitsPerCent, wrongAccounts } from './faults/ledger.ts';
import { strikesOn } from './faults/strikes.ts';

const seed = Number(process.env['SEED'] ?? 1);
const faults = Number(process.env['FAULTS'] ?? process.env['COUNT'] ?? 5);
const orders = Number(process.env['ORDERS'] ?? 60 * faults);

const deadlockDetected = '40P01';

/** An id in each shard. Starting one again needs an answer from its owner, and changes nothing. */
const probes = [...new Map(Array.from({ length: 1000 }, (_, n) => [shardOf(`p${n}`), `p${n}`])).values()];

const orderOf = (id: string, version = 1): Order => ({
  item: 'tea',
  cents: (100 + (Number(/\d+/u.exec(id)) % 9000)) * unitsPerCent(version),
});

interface Answer {
  readonly status: number;
  readonly reply: unknown;
  /** The codes with which earlier attempts were refused. */
  readonly refusals: readonly string[];
}

interface Outcome {
  readonly id: string;
  readonly op: string | undefined;
  readonly start: Answer;
  readonly signal: Answer | undefined;
}

it(
  `all of ${orders} orders end in a deployment and ${faults} faults, and the books agree (seed ${seed})`,
  { timeout: 120_000 + 20_000 * faults },
  async () => {
    // Timing decides the order of the draws from `noise`.
    const plan = seededRandom(seed);
    const noise = seededRandom(seed + 1);
    const cluster = await startCluster(seed, Math.min(2000 + 200 * faults, 8000));
    const { shop, sites, sql } = cluster;
    const test = { isOver: false };
    const diary: string[] = [];
    onTestFinished(() => void (test.isOver = true));
    onTestFailed(() => console.log(`${diary.join('\n')}\n${shop.errors.slice(-5000)}`));
    shop.isAnswered = () => sleep(50 * noise()).then(() => noise() < 0.9);
    const commands = vi.spyOn(shop.books, 'apply').mock.calls;

    /** Starts an order, or sends it `op`. Repeats that until it is answered, and never after that. */
    const send = async (through: readonly Site[], id: string, op?: string): Promise<Answer> => {
      const refusals: string[] = [];
      for (; !test.isOver; await sleep(Math.min(100 * refusals.length, 1000))) {
        const { server } = oneOf(through, noise);
        const sent = op
          ? server.send('POST', id, { op })
          : server.send('PUT', id, orderOf(id, server.version));
        const [status, reply] = await sent.catch(() => [503, { code: 'no answer' }] as const);
        if (status !== 503) return { status, reply, refusals };
        refusals.push((reply as { code: string }).code);
      }
      return { status: 503, reply: undefined, refusals };
    };
    const customer = async (number: number): Promise<Outcome> => {
      const id = `order-${number}`;
      const op = ['confirm', 'cancel', undefined][number % 3];
      await sleep(1500 * noise());
      const start = await send(sites, id);
      return { id, op, start, signal: op === undefined ? undefined : await send(sites, id, op) };
    };
    /** The time until all shards answer, and no account stays locked. */
    const recovery = async (victim?: Site): Promise<number> => {
      const began = performance.now();
      const others = sites.filter((site) => site !== victim);
      const newest = others.filter(({ server }) =>
        others.every((other) => other.server.version <= server.version),
      );
      const touches = Array.from(
        { length: accounts },
        (_, n) => `begin; select from accounts where number = ${n} for update; rollback;`,
      );
      // While it waits for a row, it has a place in that row's queue. So PostgreSQL may end it to resolve a deadlock of others.
      const touchAll = (): Promise<unknown> =>
        sql(touches.join('')).catch((error: unknown) => {
          if ((error as { code?: string }).code !== deadlockDetected) throw error;
          return touchAll();
        });
      const answers = Promise.all(probes.map((id) => send(newest, id)));
      const late = sleep(30_000, 'late', { ref: false });
      if ((await Promise.race([answers.then(touchAll), late])) === 'late') {
        const sessions =
          await sql(`select pid, application_name, state, wait_event, pg_blocking_pids(pid), left(query, 60)
          from pg_stat_activity where state <> 'idle'`);
        expect.fail(
          `No recovery without ${victim?.name}:\n${sessions.map((row) => Object.values(row).join(' | ')).join('\n')}`,
        );
      }
      expect((await answers).filter(({ status }) => status > 201)).toEqual([]);
      return Math.round(performance.now() - began);
    };

    expect(probes).toHaveLength(shardCount);
    await recovery();
    const customers: Promise<Outcome>[] = [];
    const times: Record<string, number[]> = {};
    const kinds = Object.entries(strikesOn(cluster, plan));
    for (let round = 0; round < faults; round += 1) {
      // On a slow machine, the orders would pile up without a limit.
      await Promise.all(customers.slice(0, -300));
      while (customers.length < ((round + 1) * orders) / faults) customers.push(customer(customers.length));
      await sleep(200 + 600 * plan());
      for (const site of sites.filter((_, at) => round === Math.floor(((at + 1) * faults) / 4))) {
        diary.push(`version 2 at ${site.name}`);
        expect(await shop.stop(site.server.child, 'SIGTERM')).toBe(0);
        await site.start(2);
      }
      // Each seed goes on where the one before has stopped, so that short runs add up.
      const [kind, strike] = kinds.at(((seed - 1) * faults + round) % kinds.length) as (typeof kinds)[number];
      await strike(async (victim) => {
        diary.push(victim === undefined ? kind : `${kind} at ${victim.name}`);
        (times[kind] ??= []).push(await recovery(victim));
      });
      if (round % 10 === 9) console.log(`${round + 1} faults so far`);
    }
    console.log('Milliseconds until all instances answered again:', JSON.stringify(times));

    await audit(cluster, await Promise.all(customers));
    expect(commands.filter(([, { key, order }]) => order.cents !== orderOf(key).cents)).toEqual([]);
    expect(sites.map(({ server }) => server.child.exitCode ?? server.child.signalCode)).toEqual([
      null,
      null,
      null,
    ]);
    expect(Math.max(...(times['kill'] ?? []))).toBeLessThan(5000);
  },
);

/** Compares the customers' answers, the stored orders, the provider's books and the host's tables. */
async function audit({ postgres, shop, sql }: Cluster, outcomes: readonly Outcome[]): Promise<void> {
  const open = `select id, status, label, error from mpcal_ts.instances where status in ('running', 'waiting') limit 5`;
  await expect.poll(() => sql(open), { timeout: 50_000, interval: 250 }).toEqual([]);
  // A later process may have resumed a parked order, so the table does not tell.
  expect(shop.errors.match(/^Parked: .*/gmu)).toBeNull();
  const reader = await openPostgresReader(postgres.url, {});
  onTestFinished(() => reader.close());
  const table = reader.instances.get('order');
  expect(await table?.counts()).toEqual({
    running: 0,
    waiting: 0,
    failed: 0,
    stopped: 0,
    finished: orders + shardCount,
  });
  const stored = new Map((await table?.list({ limit: Infinity }))?.map((row) => [row.id, instanceOf(row)]));
  const entries = await sql(
    `select id, string_agg(step || ' ' || cents, ', ' order by step) steps from journal group by id`,
  );
  const journal = new Map(entries.map(({ id, steps }) => [id, steps]));
  const tally: Record<string, number> = {};
  for (const { id, op, start, signal } of outcomes) {
    const { variables = {}, version } = stored.get(id) ?? {};
    const state = String(variables['state']);
    const told = JSON.stringify({ id, start, signal });
    expect(variables['order'], id).toEqual(orderOf(id, version));
    expectSettled(shop.books, id, orderOf(id), state);
    const steps = variables['deadline'] === 0 ? [state] : ['paid', state];
    expect(journal.get(id), id).toBe(steps.map((step) => `${step} ${orderOf(id).cents}`).join(', '));
    expect(mayHaveActed(start) ? [200, 201] : [201], told).toContain(start.status);
    if (signal !== undefined && signal.status !== 200)
      expect(signal, told).toMatchObject({
        status: 409,
        reply: { error: expect.stringContaining('has finished') },
      });
    if (signal?.reply === 'shipping') expect(state, told).toBe('shipped');
    else if (op !== 'confirm' || signal?.reply === 'refunding' || !mayHaveActed(signal))
      expect(state, told).toBe('refunded');
    for (const key of [state, `ended in version ${version}`, ...start.refusals, ...(signal?.refusals ?? [])])
      tally[key] = (tally[key] ?? 0) + 1;
  }
  console.log('Orders, and repeated requests:', JSON.stringify(tally));
  expect(await sql(wrongAccounts)).toEqual([]);
  expect(tally['shipped']).toBeGreaterThan(orders / 10);
}

/** False if the manual says of each refused attempt that it has had no effect. */
function mayHaveActed(answer: Answer | undefined): boolean {
  const harmless = ['INSTANCE_VERSION', 'RESOURCE_CLOSED', 'STORAGE_UNUSABLE'];
  return answer?.refusals.some((code) => !harmless.includes(code)) === true;
}
