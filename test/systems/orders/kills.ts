import { setTimeout as sleep } from 'node:timers/promises';
import type { Instance } from 'mpcal-ts/runtime';
import { expect } from 'vitest';
import { seededRandom } from '../../seeded-random.ts';
import { expectSettled, Shop } from './shop.ts';
import type { Server } from './shop.ts';

interface Plan {
  readonly seed: number;
  readonly servers: number;
  readonly orders: number;
  readonly kills: number;
}

/** Kills and restarts servers while customers order at any of them. Every order must end as its customer was told. */
export async function shopUnderKills(plan: Plan, env: Readonly<Record<string, string>> = {}): Promise<void> {
  const random = seededRandom(plan.seed);
  const shop = await Shop.create({ PATIENCE: '10000', ...env });
  shop.isAnswered = () => sleep(50 * random()).then(() => random() < 0.8);
  const servers = await Promise.all(Array.from({ length: plan.servers }, () => shop.startServer()));
  const anyServer = (): Server => servers[Math.floor(servers.length * random())] as Server;

  /** Repeats a request until it is answered, and never after that. */
  const send = async (method: string, id: string, body?: object): Promise<unknown> => {
    for (; ; await sleep(50)) {
      const sent = anyServer().send(method, id, body);
      const [status, reply] = await sent.catch(() => [503] as const);
      if (status !== 503) return reply;
    }
  };

  const customer = async (number: number) => {
    const id = `order-${number}`;
    const order = { item: 'tea', cents: 1 + number };
    const op = ['confirm', 'cancel', undefined][number % 3];
    await sleep(250 * random());
    await send('PUT', id, order);
    return { id, order, op, reply: op && (await send('POST', id, { op })) };
  };

  const customers: ReturnType<typeof customer>[] = [];
  for (let round = 1; round <= plan.kills; round += 1) {
    while (customers.length < (round * plan.orders) / plan.kills) customers.push(customer(customers.length));
    await sleep(100 + 700 * random());
    const victim = anyServer();
    await shop.stop(victim.child, 'SIGKILL');
    servers[servers.indexOf(victim)] = await shop.startServer();
  }

  for (const { id, order, op, reply } of await Promise.all(customers)) {
    const get = async () => (await send('GET', id)) as Instance;
    await expect.poll(get, { timeout: 60_000 }).toMatchObject({ status: 'finished' });
    const state = (await get()).variables['state'];
    expectSettled(shop.books, id, order, state);
    if (reply === 'shipping') expect(state).toBe('shipped');
    if (reply === 'refunding' || op !== 'confirm') expect(state).toBe('refunded');
  }
  expect([...shop.books.entries.values()].some(({ parcels }) => parcels > 0)).toBe(true);
  const codes = await Promise.all(servers.map(({ child }) => shop.stop(child, 'SIGTERM')));
  expect(codes, shop.errors).toEqual(servers.map(() => 0));
}
