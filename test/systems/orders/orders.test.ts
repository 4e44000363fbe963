import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openNode } from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { newAOrder } from '../../../generated/orders/orders.ts';
import { limitCents, soldOutItem } from '../../../systems/orders/books.ts';
import { itInBulk } from '../../bulk.ts';
import { Shop } from './shop.ts';

const tea = { item: 'tea', cents: 450 };
const confirm = { op: 'confirm' };
const cancel = { op: 'cancel' };

itInBulk('the server ships, refunds and declines orders, and refuses bad requests', async () => {
  const shop = await Shop.create();
  const { child, send, reaches } = await shop.startServer();
  const orders = { a: tea, b: tea, c: { ...tea, item: soldOutItem }, d: { ...tea, cents: limitCents + 1 } };
  for (const [id, order] of Object.entries(orders)) expect(await send('PUT', id, order)).toEqual([201, '']);
  expect(await send('PUT', 'a', { ...tea, cents: 1 })).toEqual([200, '']);
  expect(await send('POST', 'a', confirm)).toEqual([200, 'shipping']);
  expect(await send('POST', 'b', cancel)).toEqual([200, 'refunding']);
  expect(await send('POST', 'c', confirm)).toEqual([200, 'shipping']);
  const ended = [409, { error: expect.stringContaining('has finished'), code: 'INSTANCE_ENDED' }];
  for (const id of Object.keys(orders)) expect(await send('POST', id, cancel)).toEqual(ended);
  await Promise.all([reaches('a', 'shipped'), reaches('b', 'refunded'), reaches('c', 'refunded')]);
  await reaches('d', 'declined');

  const refused = (field: string) => [400, { error: [{ path: [field] }] }];
  expect(await send('PUT', 'e', { ...tea, cents: 0.3 })).toMatchObject(refused('cents'));
  expect(await send('POST', 'a', { op: 'hurry' })).toMatchObject(refused('op'));
  expect(await send('PUT', 'e', '{')).toEqual([400, expect.stringContaining('Malformed JSON')]);
  expect(await send('PUT', 'e', { ...tea, item: 'x'.repeat(5000) })).toContain(413);
  for (const id of ['x'.repeat(513), 'a\0b']) {
    const badId = [
      400,
      { error: expect.stringContaining('the id of an instance'), code: 'RESOURCE_BAD_VALUE' },
    ];
    expect([await send('PUT', id, tea), await send('GET', id)]).toEqual([badId, badId]);
  }
  expect(await send('POST', 'e', confirm)).toEqual([
    404,
    { error: expect.stringContaining('does not exist'), code: 'INSTANCE_UNKNOWN' },
  ]);
  expect(await send('GET', 'e')).toContain(404);

  expect(Object.fromEntries(shop.books.entries)).toEqual({
    a: { chargedCents: 450, refundedCents: 0, parcels: 1, requests: ['charge', 'ship'] },
    b: { chargedCents: 450, refundedCents: 450, parcels: 0, requests: ['charge', 'refund'] },
    c: { chargedCents: 450, refundedCents: 450, parcels: 0, requests: ['charge', 'ship', 'refund'] },
    d: { chargedCents: 0, refundedCents: 0, parcels: 0, requests: ['charge'] },
  });
  expect([await shop.stop(child, 'SIGINT'), shop.errors]).toEqual([0, '']);
});

itInBulk('a kill repeats the call to the provider, and SIGTERM lets it end', async () => {
  const shop = await Shop.create();
  let server = await shop.startServer();
  await Promise.all([shop.holdAnswer(), server.send('PUT', 'a', tea)]);
  await shop.stop(server.child, 'SIGKILL');

  server = await shop.startServer();
  await server.reaches('a', 'paid');
  const [answer] = await Promise.all([shop.holdAnswer(), server.send('POST', 'a', confirm)]);
  const exit = once(server.child, 'exit');
  server.child.kill('SIGTERM');
  // An order that starts during the grace period is stored, and charged after the restart.
  await server.send('GET', 'a');
  expect(await server.send('PUT', 'b', tea)).toEqual([201, '']);
  answer();
  expect([await exit, shop.errors]).toEqual([[0, null], '']);

  server = await shop.startServer();
  await Promise.all([server.reaches('a', 'shipped'), server.reaches('b', 'paid')]);
  expect(Object.fromEntries(shop.books.entries)).toEqual({
    a: { chargedCents: 450, refundedCents: 0, parcels: 1, requests: ['charge', 'charge', 'ship'] },
    b: { chargedCents: 450, refundedCents: 0, parcels: 0, requests: ['charge'] },
  });
});

itInBulk('a signal for an order of a newer version gets status 503, with its code', async () => {
  const shop = await Shop.create();
  const node = await openNode({ self: 'shop', directory: join(shop.folder, 'data') });
  const task = { work: async () => 'done' as const };
  const newer = await node.instances('order', newAOrder, {
    version: 2,
    constants: { Attempts: 3, Pause: 500, Patience: 3_600_000 },
    params: () => ({ charge: task, ship: task, refund: task }),
  });
  await newer.start('a', { order: tea });
  await node.close();
  const { send } = await shop.startServer();
  expect(await send('POST', 'a', confirm)).toMatchObject([503, { code: 'INSTANCE_VERSION' }]);
  expect(shop.books.entries.size).toBe(0);
});

it('the host has at most 50 lines, no cast and no Value', () => {
  const read = (name: string) =>
    readFileSync(new URL(`../../../systems/orders/${name}`, import.meta.url), 'utf8');
  const text = read('host.ts') + read('server.ts');
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(50);
  expect(text).not.toMatch(/\b(as|Value|any)\b/u);
});
