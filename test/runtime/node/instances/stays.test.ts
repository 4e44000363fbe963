/** How an instance enters and leaves memory at awkward moments, and with unusual resources. */
import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { settle, testNode } from '../fixtures.ts';
import { lasting, openShop, spec } from './shop.ts';

it.each([
  [252, 'waiting'],
  [253, 'failed'],
  [256, 'failed'],
])('an instance with a value of %i levels is %s, and the storage goes on', async (levels, status) => {
  const node = await testNode({ storage: lasting() });
  const nests = await node.instances('nest', spec.newANest, { params: () => ({}), onFailure() {} });
  await nests.start('a', { levels: levels - 1 });
  await settle();
  expect([await nests.list(), node.warnings]).toMatchObject([[{ status }], []]);
});

it.each(['start', 'call', 'retry'] as const)(
  'a %s that races with close leaves no instance in memory',
  async (op) => {
    for (let ticks = 0; ticks < 8; ticks += 1) {
      const { node, orders, start, ask, pass, inMemory } = await openShop();
      if (op !== 'start') await start('a');
      if (op === 'retry') await orders.stop('a');
      await pass(1000);
      const requests = {
        start: () => start('a'),
        call: () => ask('a', 'get'),
        retry: () => orders.retry('a'),
      };
      const outcome = Promise.allSettled([requests[op]()]);
      for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
      await node.close();
      expect([ticks, inMemory()]).toEqual([ticks, 0]);
      await outcome;
    }
  },
);

it('an instance that has added an element to a shared map is waiting', async () => {
  const node = await testNode({ storage: lasting() });
  const tallies = rt.newIncrementalMap(() => rt.newLocalSharedVariable(0));
  const all = await node.instances('tally', spec.newATally, {
    params: () => ({ api: node.endpoint(), tallies }),
  });
  await all.start('a');
  await settle();
  expect(await all.counts()).toMatchObject({ waiting: 1 });
});

it.each([
  ['does not bind', {}],
  ['creates before a mistake', { levels: 1 }],
])('a resource that params %s is closed', async (_, bound) => {
  const node = await testNode({ storage: lasting() });
  const unbound: rt.Endpoint[] = [];
  const params = (): object => {
    unbound.push(node.endpoint());
    return bound;
  };
  const nests = await node.instances('nest', spec.newANest, { params });
  await Promise.allSettled([nests.start('a', { levels: 0 })]);
  await node.close();
  const outcome = Promise.race([unbound[0]?.call(1), settle()]);
  await expect(outcome).rejects.toMatchObject({ code: 'RESOURCE_CLOSED' });
});

it("the node forgets an instance's nested archetype when it leaves", async () => {
  const node = await testNode({ storage: lasting() });
  const inner: rt.NestedFactory = (api, own) => spec.newAKeep({ self: 0, params: { api, own } });
  const params = () => ({ api: node.endpoint(), own: node.nested(inner) });
  const keepers = await node.instances('keeper', spec.newAKeep, { params });
  await keepers.start('a');
  await keepers.stop('a');
  expect(node.inspect()).toEqual([]);
});

it('running instances come back if the program goes on after a deadlock', async () => {
  const listeners = new Set<() => void>();
  const onStandstill = (listener: () => void) => {
    listeners.add(listener);
    return () => void listeners.delete(listener);
  };
  const node = await testNode({ storage: lasting(), environment: { ...rt.nodeEnvironment(), onStandstill } });
  const stock = await node.persistent('stock', 0);
  const takers = await node.instances('taker', spec.newATake, {
    params: () => ({ stock, own: rt.newDummy() }),
  });
  await takers.start('a');
  const waited = takers.wait('a');
  await settle();
  for (const listener of [...listeners]) listener();
  await expect(waited).rejects.toBeInstanceOf(rt.DeadlockError);
  await takers.start('b');
  await expect.poll(() => node.inspect()).toHaveLength(2);
});
