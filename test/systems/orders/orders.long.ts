import { fileURLToPath } from 'node:url';
import { openNode, ResourceError } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import type { World } from 'mpcal-ts/testing';
import { expect, it } from 'vitest';
import { Receipt } from '../../../generated/orders/orders.ts';
import type { Answer, Command, Order, Signal } from '../../../generated/orders/orders.ts';
import { Books, limitCents, soldOutItem } from '../../../systems/orders/books.ts';
import type { Action } from '../../../systems/orders/books.ts';
import { openOrders } from '../../../systems/orders/host.ts';
import { campaign, runDemo } from '../../simulation/hosts.ts';
import { expectSettled } from './shop.ts';

const pathOf = (path: string): string =>
  fileURLToPath(new URL(`../../../specs/orders/${path}`, import.meta.url));
const model = (patience: number) => ({
  spec: pathOf('orders.tla'),
  config: pathOf('models/MC.cfg'),
  constants: ['Attempts = 3', 'Pause = 500', `Patience = ${patience}`],
  ids: ['Ids'],
});
const tea = { item: 'tea', cents: 450 };

/** The provider loses this share of the requests, and as many answers. A few requests arrive after their time limit. */
function startShop(world: World, patience: number, losses: number) {
  const books = new Books();
  const mishap = (): void => {
    if (world.random() < losses) throw new Error('the connection broke');
  };
  const serve = async (action: Action, command: Command): Promise<Answer> => {
    await world.sleep(world.random() < losses / 2 ? 20_000 * world.random() : 20 * world.random());
    mishap();
    const answer = books.apply(action, command);
    await world.sleep(20 * world.random());
    mishap();
    return answer;
  };
  const provider = world.start('provider', () => ({ serve }), { faults: [] });
  const ask = (action: Action) => (command: Command) => provider.call((one) => one.serve(action, command));
  const client = {
    charge: ask('charge'),
    ship: ask('ship'),
    refund: async (command: Command) => Receipt.parse(await ask('refund')(command)),
  };
  const shop = world.start('shop', async () =>
    openOrders(await openNode({ self: 'shop', directory: 'data' }), client, patience),
  );
  return { books, shop };
}

const { seeds, limit } = campaign(25);
const sometimes =
  seeds.length < 25 ? [] : ['crash', 'retryPause', 'stopped', 'shipped', 'refunded', 'declined'];

it("every order ends, and the provider's books agree", limit, async () => {
  const customers: readonly (readonly [id: string, order: Order, op?: Signal['op']])[] = [
    ['a', tea, 'confirm'],
    ['b', tea, 'cancel'],
    ['c', tea],
    ['d', { ...tea, item: soldOutItem }, 'confirm'],
    ['e', { ...tea, cents: limitCents + 1 }, 'confirm'],
  ];
  const options = { ...model(3000), seeds, sometimes, progressMilliseconds: 300_000 };
  await simulate(options, async (world) => {
    const { books, shop } = startShop(world, 3000, 0.2);
    const shopping = customers.map(async ([id, order, op]) => {
      await world.sleep(1000 * world.random());
      await shop.retry((orders) => orders.start(id, { order }));
      if (world.random() < 0.3) {
        // To the spec, this is a restart of one instance.
        await world.sleep(40 * world.random());
        world.sometimes('stopped', await shop.retry((orders) => orders.stop(id)));
        await shop.retry((orders) => orders.retry(id));
      }
      await world.sleep(4000 * world.random());
      const reply =
        op &&
        (await shop
          .retry((orders) => orders.call(id, 'api', { op }))
          .catch((error: unknown) => {
            if (!(error instanceof ResourceError && error.code === 'INSTANCE_ENDED')) throw error;
          }));
      const { status, variables } = await shop.retry((orders) => orders.wait(id));
      const state = variables['state'];
      expect(status).toBe('finished');
      if (reply === 'shipping' && id === 'a') expect(state).toBe('shipped');
      if (reply === 'refunding' || id !== 'a') expect(state).not.toBe('shipped');
      world.sometimes(String(state));
      return () => expectSettled(books, id, order, state);
    });
    const audits = await Promise.all(shopping);
    // Requests that have timed out may still arrive.
    await world.sleep(21_000);
    for (const audit of audits) audit();
  });
});

it('an order is refunded after 30 days, although the server restarts every week', async () => {
  const day = 86_400_000;
  const options = { ...model(30 * day), seeds: 1, faults: [] };
  await simulate(options, async (world) => {
    const { books, shop } = startShop(world, 30 * day, 0);
    await shop.call((orders) => orders.start('a', { order: tea }));
    for (let week = 1; week <= 4; week += 1) {
      await world.sleep(7 * day);
      await shop.crash({ milliseconds: 1000 });
    }
    const { variables } = await shop.retry((orders) => orders.wait('a'));
    expect(world.nowMilliseconds / day).toBeCloseTo(30);
    expect([variables['state'], books.entries.get('a')?.requests]).toEqual([
      'refunded',
      ['charge', 'refund'],
    ]);
  });
});

it('the demo ships two orders and refunds one', async () => {
  expect((await runDemo('orders')).slice(-3)).toEqual([
    '  a: 450 cents charged, 0 refunded, 1 shipped; requests: charge, charge, ship',
    '  b: 1200 cents charged, 0 refunded, 1 shipped; requests: charge, charge, ship',
    '  c: 3000 cents charged, 3000 refunded, 0 shipped; requests: charge, refund',
  ]);
});
