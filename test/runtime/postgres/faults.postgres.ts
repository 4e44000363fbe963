/** Three servers of systems/orders share a database while they, their connections and the database fail in turn. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { openPostgresReader } from '../../../runtime/postgres/reader.ts';
import { instanceOf } from '../../../runtime/node/instances/rows.ts';
import { shardCount, shardOf } from '../../../runtime/postgres/shards.ts';
import { startPostgres } from '../../postgres-server.ts';
import { seededRandom } from '../../seeded-random.ts';
import { edited } from '../../specs/compiled-spec.ts';
import { expectSettled, Shop } from '../../systems/orders/shop.ts';
import type { Server } from '../../systems/orders/shop.ts';
import { testDatabase } from './database.ts';
import { startRelay } from './relay.ts';
import type { Relay } from './relay.ts';

const seed = Number(process.env['SEED'] ?? 1);
const faults = Number(process.env['FAULTS'] ?? 5);
const orders = Number(process.env['ORDERS'] ?? 300);
const order = { item: 'tea', cents: 100 };

/** An id in each shard. Starting one again needs an answer from its owner, and changes nothing. */
const probes = [...new Map(Array.from({ length: 1000 }, (_, n) => [shardOf(`p${n}`), `p${n}`])).values()];

async function startCluster() {
  // We restart no server but our own. A given one only loses its sessions.
  const own = process.env['DATABASE_URL'] ? undefined : await startPostgres();
  onTestFinished(() => own?.close());
  const database = testDatabase(own?.url);
  const shop = await Shop.create({ PATIENCE: '8000' });
  const [bundle, opening] = [join(shop.folder, 'server.js'), 'openPostgresStorage(DATABASE_URL'];
  const inSchema = `${opening}, ${JSON.stringify({ schema: database.schema })}`;
  writeFileSync(bundle, edited(readFileSync(bundle, 'utf8'), opening, inSchema));
  const relays = await Promise.all([0, 1, 2].map(() => startRelay(database.url)));
  onTestFinished(async () => void (await Promise.all(relays.map((relay) => relay.close()))));
  const start = ({ url }: Relay): Promise<Server> => {
    shop['env']['DATABASE_URL'] = url;
    return shop.startServer();
  };
  return { own, database, shop, relays, start, servers: await Promise.all(relays.map(start)) };
}

it(
  `all of ${orders} orders end in ${faults} faults, and the books agree (seed ${seed})`,
  { timeout: 60_000 + 20_000 * faults },
  async () => {
    const random = seededRandom(seed);
    const { own, database, shop, relays, start, servers } = await startCluster();
    const pick = (): number => Math.floor(3 * random());
    const test = { isOver: false };
    onTestFinished(() => void (test.isOver = true));
    shop.isAnswered = () => sleep(50 * random()).then(() => random() < 0.9);

    /** Repeats a request until it is answered, and never after that. */
    const send = async (choose: () => number, ...request: Parameters<Server['send']>) => {
      for (; !test.isOver; await sleep(100)) {
        const [status, reply] = await (servers[choose()] as Server)
          .send(...request)
          .catch(() => [503] as const);
        if (status !== 503) return { status, reply };
      }
      return { status: 503, reply: undefined };
    };
    const customer = async (number: number) => {
      const [id, op] = [`order-${number}`, ['confirm', 'cancel', undefined][number % 3]];
      await sleep(2500 * random());
      expect([200, 201]).toContain((await send(pick, 'PUT', id, order)).status);
      const answer = op === undefined ? undefined : await send(pick, 'POST', id, { op });
      expect([undefined, 200, 409]).toContain(answer?.status);
      return { id, op, reply: answer?.reply };
    };
    /** The time until all shards answer by way of a server. */
    const recovery = async (through: number): Promise<number> => {
      const began = performance.now();
      await Promise.all(probes.map((id) => send(() => through, 'PUT', id, order)));
      return Math.round(performance.now() - began);
    };

    const strikes: Record<string, (victim: number, recovered: () => Promise<void>) => Promise<void>> = {
      async kill(victim, recovered) {
        await shop.stop((servers[victim] as Server).child, 'SIGKILL');
        await recovered();
        servers[victim] = await start(relays[victim] as Relay);
      },
      async pause(victim, recovered) {
        servers[victim]?.child.kill('SIGSTOP');
        await recovered();
        servers[victim]?.child.kill('SIGCONT');
      },
      async restart(_, recovered) {
        await (own?.stop(random() < 0.5 ? 'immediate' : 'fast') ?? database.terminate());
        await own?.start();
        await recovered();
      },
      async 'silent cut'(victim, recovered) {
        relays[victim]?.hold();
        await recovered();
        relays[victim]?.mend();
      },
      async cut(victim, recovered) {
        relays[victim]?.cut();
        await recovered();
      },
    };

    expect(probes).toHaveLength(shardCount);
    await recovery(0);
    const customers: ReturnType<typeof customer>[] = [];
    const times: Record<string, number[]> = {};
    const kinds = Object.entries(strikes);
    for (let round = 0; round < faults; round += 1) {
      while (customers.length < ((round + 1) * orders) / faults) customers.push(customer(customers.length));
      await sleep(500 + 1000 * random());
      const [[kind, strike], victim] = [kinds[round % kinds.length] as (typeof kinds)[number], pick()];
      await strike(victim, async () => void (times[kind] ??= []).push(await recovery((victim + 1) % 3)));
    }
    console.log('Milliseconds until all instances answered again:', JSON.stringify(times));

    const outcomes = await Promise.all(customers);
    const open = `select id, status, label, error from ${database.at}.instances where status <> 'finished' limit 5`;
    await expect.poll(() => database.sql(open), { timeout: 50_000, interval: 250 }).toEqual([]);
    const reader = await openPostgresReader(database.url, { schema: database.schema });
    onTestFinished(() => reader.close());
    const table = reader.instances.get('order');
    const rows = (await table?.list({ limit: Infinity })) ?? [];
    const states = new Map(rows.map((row) => [row.id, instanceOf(row).variables['state']]));
    for (const { id, op, reply } of outcomes) {
      const state = states.get(id);
      expectSettled(shop.books, id, order, state);
      if (reply === 'shipping') expect(state).toBe('shipped');
      if (reply === 'refunding' || op !== 'confirm') expect(state).not.toBe('shipped');
    }
    expect(await table?.counts()).toEqual({
      running: 0,
      waiting: 0,
      failed: 0,
      stopped: 0,
      finished: orders + shardCount,
    });
    expect([...states.values()].filter((state) => state === 'shipped').length).toBeGreaterThan(orders / 10);
    expect(servers.map(({ child }) => child.exitCode)).toEqual([null, null, null]);
    expect(Math.max(...(times['kill'] ?? []))).toBeLessThan(5000);
  },
);
