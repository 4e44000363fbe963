import { newMemoryStorage, openNode } from 'mpcal-ts/runtime';
import { expect, it, onTestFinished } from 'vitest';
import type { Command } from '../../../generated/orders/orders.ts';
import { Books } from '../../../systems/orders/books.ts';
import { deliver } from '../../../systems/orders/feed.ts';
import { openOrders } from '../../../systems/orders/host.ts';

const tea = '{"item": "tea", "cents": 450}';
const confirm = '{"op": "confirm"}';

async function openShop() {
  const books = new Books();
  const provider = {
    charge: async (command: Command) => books.apply('charge', command),
    ship: async (command: Command) => books.apply('ship', command),
    refund: () => Promise.reject(new Error('no order is refunded')),
  };
  const node = await openNode({ self: 'shop', storage: newMemoryStorage() });
  onTestFinished(() => node.close());
  return { books, node, orders: await openOrders(node, provider, 3_600_000) };
}

it('a repeated message is acknowledged, and changes nothing', async () => {
  const { books, orders } = await openShop();
  for (let round = 0; round < 2; round += 1) {
    expect(await deliver(orders, 'order', 'a', tea)).toBe('acknowledge');
    expect(await deliver(orders, 'signal', 'a', confirm)).toBe('acknowledge');
  }
  expect(books.entries.get('a')?.requests).toEqual(['charge', 'ship']);
});

it('a message comes again if its order has not started, is stopped, or its node has closed', async () => {
  const { node, orders } = await openShop();
  expect(await deliver(orders, 'signal', 'a', confirm)).toBe('redeliver');
  await deliver(orders, 'order', 'a', tea);
  await orders.stop('a');
  expect(await deliver(orders, 'signal', 'a', confirm)).toBe('redeliver');
  await node.close();
  expect(await deliver(orders, 'order', 'b', tea)).toBe('redeliver');
});

it.each([
  ['order', 'a', '{'],
  ['order', 'a', confirm],
  ['signal', 'a', tea],
  ['order', '', tea],
] as const)('the %s for "%s" with the body %s is rejected', async (kind, id, json) => {
  const { orders } = await openShop();
  expect([await deliver(orders, kind, id, json), await orders.list()]).toEqual(['reject', []]);
});
