import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { seededRandom } from '../../../../runtime/testing/seeded-random.ts';
import { settle, testNode } from '../fixtures.ts';
import { day, lasting, openShop, spec } from './shop.ts';

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

describe('a waiting instance', () => {
  it('leaves memory, and comes back at its deadline', async () => {
    const { start, pass, statusOf, inMemory } = await openShop();
    await start('a');
    await pass(5000);
    await start('b');
    await pass(day - 5001);
    expect([inMemory(), await statusOf('a')]).toEqual([0, 'waiting']);
    await pass(1);
    expect([await statusOf('a'), await statusOf('b')]).toEqual(['finished', 'waiting']);
    await pass(5000);
    expect(await statusOf('b')).toBe('finished');
  });

  it('leaves at once among many, and is not read at a restart', async () => {
    const first = await openShop();
    await Promise.all(range(400).map((id) => first.start(id)));
    await first.pass(0);
    expect(first.inMemory()).toBe(256);
    await first.node.close();
    const { orders, pass, inMemory } = await openShop(first.storage, {}, 5);
    expect(inMemory()).toBe(0);
    await pass(day);
    await Promise.all(range(400).map((id) => orders.wait(id)));
    expect(await orders.counts()).toMatchObject({ waiting: 0, finished: 400 });
  });

  it('gets the deadline of a changed constant', async () => {
    const first = await openShop();
    await first.start('a');
    await first.pass(0);
    await first.node.close();
    const { orders, pass, statusOf } = await openShop(first.storage, { constants: { Patience: 5000 } });
    expect((await orders.get('a'))?.deadline).toBe(5000);
    await pass(1000);
    await pass(4000);
    expect(await statusOf('a')).toBe('finished');
  });

  it('stays in memory if a resource of its own would forget something', async () => {
    const node = await testNode({ storage: lasting() });
    const keepers = await node.instances('keeper', spec.newAKeep, {
      params: () => ({ api: node.endpoint(), own: rt.newLocalSharedVariable(3) }),
    });
    await keepers.start('a');
    await settle();
    expect(await keepers.counts()).toMatchObject({ running: 1 });
  });
});

describe('a running instance', () => {
  it('resumes by itself after a crash', async () => {
    const storage = lasting();
    const first = await openShop(storage);
    await first.start('a');
    await first.ask('a', 'pay');
    await first.pass(5000);
    expect(first.inMemory()).toBe(1);
    const { orders, payments } = await openShop(storage.crash());
    expect(await orders.get('a')).toMatchObject({ status: 'waiting', variables: { paid: 1 } });
    expect(payments).toEqual([]);
    first.payments[0]?.end();
    void first.node.close().catch(() => undefined);
    await first.pass(20_000);
  });

  it('commits together with a variable that all share', async () => {
    const storage = lasting();
    const open = async () => {
      const node = await testNode({ storage });
      const stock = await node.persistent('stock', 2);
      const params = () => ({ stock, own: rt.newDummy() });
      return { node, stock, takers: await node.instances('taker', spec.newATake, { params }) };
    };
    const first = await open();
    await Promise.all(range(3).map((id) => first.takers.start(id)));
    await first.takers.wait(1);
    await first.node.close();
    const { stock, takers } = await open();
    expect([stock.value, await takers.counts()]).toMatchObject([0, { finished: 2, running: 1 }]);
  });

  it('takes its result in a grace period, and starts no other task', async () => {
    const { node, storage, start, ask, pass, payments } = await openShop();
    await Promise.all([start('a'), start('b')]);
    await ask('a', 'pay');
    await pass(1000);
    const closed = node.close({ graceMilliseconds: 60_000 });
    await ask('b', 'pay');
    await pass(0);
    payments[0]?.end();
    await closed;
    expect(payments.map(({ id }) => id)).toEqual(['a']);
    const next = await openShop(storage);
    expect(next.payments.map(({ id }) => id)).toEqual(['b']);
    expect(await next.ask('a', 'get')).toBe(1);
  });
});

describe('a finished instance', () => {
  it('leaves nothing in the node, not even the tasks that its map has created', async () => {
    const node = await testNode({ storage: lasting() });
    const params = () => ({ work: rt.newIncrementalMap(() => node.task(() => 1)) });
    const fans = await node.instances('fan', spec.newAFan, { params });
    const before = node['kept']['references'].length;
    await fans.start('a');
    await fans.wait('a');
    await settle();
    expect([node.inspect(), node['kept']['references'].length]).toEqual([[], before]);
  });

  it('is deleted after the retention, also across a restart', async () => {
    const options = { retentionMilliseconds: 10_000 };
    const first = await openShop(lasting(), options);
    for (const id of ['a', 'b']) {
      await first.start(id);
      await first.ask(id, 'end');
      await first.pass(5000);
    }
    expect([await first.statusOf('a'), await first.statusOf('b')]).toEqual([undefined, 'finished']);
    await first.node.close();
    const { pass, statusOf } = await openShop(first.storage, options, 14_999);
    expect(await statusOf('b')).toBe('finished');
    await pass(1);
    expect(await statusOf('b')).toBe(undefined);
  });
});

describe('a new version', () => {
  const migrate = (stored: rt.StoredState): rt.StoredState => {
    if (stored.self === 'bad') throw new Error('not this one');
    return { ...stored, variables: { ...stored.variables, paid: 9 } };
  };
  async function stored(): Promise<rt.Storage> {
    const { node, storage, start, pass } = await openShop();
    await Promise.all([start('bad'), start('good')]);
    await pass(0);
    await node.close();
    return storage;
  }

  it('migrates each waiting instance without a call, and parks one that it cannot', async () => {
    const { orders, failures, node, storage } = await openShop(await stored(), { version: 2, migrate });
    expect(await orders.list()).toMatchObject([
      { status: 'failed', error: expect.stringContaining('not this one'), variables: { paid: 0 } },
      { status: 'waiting', variables: { paid: 9 } },
    ]);
    expect(failures).toHaveLength(1);
    await expect(orders.retry('bad')).rejects.toMatchObject({ code: 'STORED_STATE_DIFFERS' });
    await node.close();
    const mended = await openShop(storage, { version: 2, migrate: (state: rt.StoredState) => state });
    expect(await mended.orders.counts()).toMatchObject({ waiting: 2 });
  });

  it('is rolled back by starting the old program', async () => {
    const wrong = await openShop(await stored(), { version: 2 });
    expect(await wrong.orders.counts()).toMatchObject({ failed: 2 });
    await wrong.node.close();
    expect(await (await openShop(wrong.storage)).orders.counts()).toMatchObject({ waiting: 2 });
  });

  it('is never given to the migrate of an older one', async () => {
    const newer = await openShop(await stored(), { version: 3, migrate: (state: rt.StoredState) => state });
    await newer.node.close();
    const { orders, ask } = await openShop(newer.storage, { version: 2, migrate });
    expect(await orders.counts()).toMatchObject({ waiting: 2 });
    await expect(ask('good', 'get')).rejects.toThrow('Run the newer program');
  });
});

it('goes on with the others if one row is damaged', async () => {
  const first = await openShop();
  await Promise.all([first.start('a'), first.start('b')]);
  await first.pass(0);
  await first.node.close();
  await first.storage.write([{ kind: 'put', key: 'instances:order:row:a', value: new Uint8Array(9) }]);
  const { warnings, statusOf } = await openShop(first.storage, {}, day);
  expect([warnings, await statusOf('b')]).toMatchObject([[{ code: 'STORAGE_CORRUPT' }], 'finished']);
});

it.each(range(6))(
  'keeps its indexes right under random requests, and ends every order (seed %i)',
  async (seed) => {
    const random = seededRandom(seed);
    const pick = <T>(among: readonly T[]): T => among[Math.floor(random() * among.length)] as T;
    let shop = await openShop();
    const requests: Promise<unknown>[] = [];
    let now = 0;
    for (let step = 0; step < 200; step += 1) {
      const id = pick(range(5));
      const op = pick([
        'start',
        'start',
        'get',
        'pay',
        'divide',
        'hold',
        'end',
        'stop',
        'retry',
        'delete',
        'wait',
      ]);
      const isMethod = op === 'stop' || op === 'retry' || op === 'delete' || op === 'wait';
      const request = op === 'start' ? shop.start(id) : isMethod ? shop.orders[op](id) : shop.ask(id, op);
      requests.push(
        request.then(String, (error: rt.ResourceError) => expect(error.code).toMatch(/^INSTANCE_|_CLOSED$/)),
      );
      if (random() < 0.2) shop.payments.shift()?.end();
      if (random() < 0.15) await shop.pass(-now + (now += pick([0, 1000, day / 3])));
      if (random() > 0.02) continue;
      await shop.node.close();
      shop = await openShop(shop.storage, {}, now);
    }
    await shop.pass(0);
    const { orders, node } = shop;
    const all = await orders.list();
    for (const [status, count] of Object.entries(await orders.counts())) {
      const listed = await orders.list({ status: status as rt.InstanceStatus });
      expect([listed, count]).toEqual([all.filter((one) => one.status === status), listed.length]);
    }
    await node.close();
    await Promise.all(requests);
    const last = await openShop(shop.storage, {}, now + 2 * day);
    for (const payment of last.payments) payment.end();
    await last.pass(0);
    expect([await last.orders.counts(), shop.warnings]).toMatchObject([{ running: 0, waiting: 0 }, []]);
  },
);
