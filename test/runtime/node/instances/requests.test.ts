import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { settle, testNode } from '../fixtures.ts';
import { day, lasting, openShop, spec } from './shop.ts';

describe('start', () => {
  it('resolves once the instance is on disk', async () => {
    const storage = lasting();
    const { start } = await openShop(storage);
    const results: boolean[] = [];
    storage.holdSyncs();
    const both = Promise.all([1, 2].map(async () => results.push(await start('a'))));
    await settle();
    expect(results).toEqual([]);
    storage.releaseSyncs();
    await both;
    expect(results).toEqual([true, false]);
  });

  it('does nothing the second time, in memory, on disk and after the end', async () => {
    const { orders, start, ask, pass } = await openShop();
    await start('a', 5);
    for (const step of [() => pass(0), () => pass(1000), () => ask('a', 'end')]) {
      await step();
      expect(await start('a', 50)).toBe(false);
      expect((await orders.get('a'))?.variables['order']).toEqual({ cents: 5 });
    }
  });

  it.each([
    [{ order: { cents: -1 } }, '.order.cents', '-1'],
    [{ order: { cents: 1.5 } }, '.order.cents', '1.5'],
    [{}, '.order', 'is missing'],
    [{ order: { cents: 1 }, ordr: 1 }, '.ordr', 'Did you mean order?'],
    [null, '', 'must be an object'],
  ])('refuses %j with its path', async (input, path, text) => {
    const { orders } = await openShop();
    const error: unknown = await orders.start('a', input as object).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'TlaValueError', path, message: expect.stringContaining(text) });
    expect(await orders.list()).toEqual([]);
  });

  it.each(['', 'a\0b', '\uD800', 'x'.repeat(513), 1.5, undefined, ['a']])('refuses the id %j', async (id) => {
    const { start } = await openShop();
    await expect(start(id as string)).rejects.toMatchObject({ code: 'RESOURCE_BAD_VALUE' });
  });

  it('stores nothing if the initial values fail', async () => {
    const { orders, start, failures, inMemory } = await openShop();
    await expect(start('a', 0)).rejects.toThrow('initial values');
    expect([await orders.list(), failures, inMemory()]).toEqual([[], [], 0]);
    expect(await start('a')).toBe(true);
  });
});

describe('call', () => {
  it('reaches an instance in memory and on disk, by its id as text', async () => {
    const { orders, start, ask, pass, inMemory } = await openShop();
    await start(7);
    expect(await ask(7, 'get')).toBe(0);
    await pass(1000);
    expect(inMemory()).toBe(0);
    expect(await ask('7', 'get')).toBe(0);
    expect((await orders.get('7'))?.id).toBe(7);
  });

  it('writes nothing for a call that changes nothing', async () => {
    const storage = lasting();
    const { start, ask, pass } = await openShop(storage);
    await start('a');
    await pass(1000);
    const before = storage.syncedBatches;
    await ask('a', 'get');
    await pass(1000);
    expect(storage.syncedBatches).toBe(before);
  });

  it('refuses a wrong request, endpoint or id', async () => {
    const { orders, start, ask } = await openShop();
    await expect(ask('a', 'eat')).rejects.toMatchObject({ name: 'TlaValueError', path: '.op' });
    await expect(ask('a', 'get')).rejects.toMatchObject({ code: 'INSTANCE_UNKNOWN' });
    await start('a');
    await expect(orders.call('a', 'apo' as 'api', { op: 'get' })).rejects.toThrow('Did you mean api?');
  });

  it('keeps the instance in memory until it has been answered or given up', async () => {
    const { start, ask, pass, inMemory } = await openShop();
    const controller = new AbortController();
    await start('a');
    const held = ask('a', 'hold', controller.signal);
    await pass(5000);
    expect(inMemory()).toBe(1);
    controller.abort(new Error('enough'));
    await expect(held).rejects.toThrow('enough');
    await pass(1000);
    expect(inMemory()).toBe(0);
  });

  it('is rejected when the instance ends without an answer', async () => {
    const { start, ask } = await openShop();
    await start('a');
    const outcomes = await Promise.allSettled(['hold', 'end', 'get'].map((op) => ask('a', op)));
    const ended = { reason: { code: 'INSTANCE_ENDED', message: 'the instance "a" of order has finished' } };
    expect(outcomes).toMatchObject([ended, { value: 0 }, ended]);
    await expect(ask('a', 'get')).rejects.toMatchObject(ended.reason);
  });

  it('is in doubt if the node closes after the spec has read it', async () => {
    const { node, orders, start, ask } = await openShop();
    await start('a');
    const outcomes = Promise.allSettled([
      ask('a', 'hold'),
      ask('a', 'pay'),
      ask('a', 'get'),
      orders.wait('a'),
    ]);
    await settle();
    await node.close();
    const closed = { reason: { code: 'RESOURCE_CLOSED' } };
    expect(await outcomes).toMatchObject([{ reason: { code: 'INSTANCE_IN_DOUBT' } }, {}, closed, closed]);
    await expect(orders.list()).rejects.toMatchObject(closed.reason);
    await expect(orders.counts()).rejects.toMatchObject(closed.reason);
    await orders.closed;
  });
});

describe('a failure', () => {
  it.each([
    ['divide', 'AOrder.wait of process "a" failed'],
    ['grow', 'the variable any cannot be stored'],
  ])('by %s parks that instance at its last commit', async (op, text) => {
    const { node, orders, storage, start, ask, failures, pass } = await openShop();
    await Promise.all([start('a'), start('b')]);
    const waited = orders.wait('a');
    await expect(ask('a', op)).rejects.toMatchObject({ code: 'INSTANCE_ENDED' });
    const error = expect.stringContaining(text);
    expect(await waited).toMatchObject({ status: 'failed', label: 'wait', error, variables: { share: 20 } });
    await pass(0);
    expect(failures).toEqual([['a', error]]);
    expect(await ask('b', 'get')).toBe(0);
    await node.close();

    const next = await openShop(storage, {}, 2 * day);
    expect([await next.statusOf('a'), await next.statusOf('b'), next.failures]).toEqual([
      'failed',
      'finished',
      [],
    ]);
    expect(await next.orders.retry('a')).toBe(true);
    expect(await next.orders.wait('a')).toMatchObject({ status: 'finished', error: undefined });
  });

  it('is a warning without onFailure, and so is a mistake in onFailure', async () => {
    for (const onFailure of [undefined, () => Promise.reject(new Error('no pager: by zero'))]) {
      const { start, ask, warnings, pass } = await openShop(lasting(), { onFailure });
      await start('a');
      await ask('a', 'divide').catch(() => undefined);
      await pass(0);
      expect(warnings).toHaveLength(1);
    }
  });

  it('of the disk ends all instances, and acknowledges nothing', async () => {
    const storage = lasting();
    const { node, orders, start, ask } = await openShop(storage);
    await start('a');
    await settle();
    storage.failNextWrite(new Error('disk full'));
    await expect(start('b')).rejects.toThrow('disk full');
    await expect(orders.closed).rejects.toMatchObject({ code: 'DURABILITY_LOST' });
    expect(node.warnings).toContainEqual(expect.objectContaining({ code: 'DURABILITY_LOST' }));
    await expect(ask('a', 'get')).rejects.toThrow('disk full');
    await expect(node.close()).rejects.toThrow('disk full');
  });
});

describe('stop, retry and delete', () => {
  it('aborts the task of a stopped instance, which reads "interrupted" when it goes on', async () => {
    const { orders, start, ask, pass, payments, statusOf } = await openShop();
    await start('a');
    await ask('a', 'pay');
    await pass(0);
    expect(await orders.get('a')).toMatchObject({
      status: 'running',
      label: 'Pay(pay).hear',
      place: 'shop.tla:8',
    });
    expect([await orders.retry('a'), await orders.stop('a'), await orders.stop('a')]).toEqual([
      false,
      true,
      false,
    ]);
    expect(payments[0]?.signal.aborted).toBe(true);
    await expect(ask('a', 'get')).rejects.toThrow('was stopped');
    await pass(day / 2);
    expect(await statusOf('a')).toBe('stopped');
    await orders.retry('a');
    expect([await ask('a', 'get'), payments.length]).toEqual([1, 1]);
  });

  it('lets the deadline of a stopped instance pass', async () => {
    const { orders, start, pass, statusOf } = await openShop();
    await start('a');
    await pass(1000);
    const waited = orders.wait('a');
    await orders.stop('a');
    await pass(2 * day);
    expect([(await waited).status, await statusOf('a')]).toEqual(['stopped', 'stopped']);
  });

  it.each([0, 1000])('deletes every trace of an instance that has waited %i ms', async (waited) => {
    const { orders, storage, start, pass, inMemory } = await openShop();
    await start('a');
    await pass(waited);
    const outcome = Promise.allSettled([orders.wait('a')]);
    expect([await orders.delete('a'), await orders.delete('a'), inMemory()]).toEqual([true, false, 0]);
    expect(await outcome).toMatchObject([{ reason: { code: 'INSTANCE_UNKNOWN' } }]);
    expect(await storage.entries('instances:')).toEqual([]);
    for (const op of ['stop', 'retry'] as const)
      await expect(orders[op]('a')).rejects.toThrow('does not exist');
    expect(await start('a', 50)).toBe(true);
  });
});

describe('list and counts', () => {
  it('filters by label and status, and pages in the order of the ids', async () => {
    const { orders, start, ask, pass } = await openShop();
    const ids = ['10', '2', "a'); --", 'a:b', 'a~0041', 'é', '😀', '\uFFFF'];
    await Promise.all(ids.map((id) => start(id)));
    await Promise.all([ask('2', 'end'), ask('é', 'pay'), orders.stop('a:b')]);
    await pass(0);
    const listed = async (query: rt.InstanceQuery) => (await orders.list(query)).map(({ id }) => id);
    expect(await listed({})).toEqual(ids);
    expect(await listed({ after: 'a:b', limit: 2 })).toEqual(['a~0041', 'é']);
    expect(await listed({ label: 'wait', after: '10', limit: 4 })).toEqual([
      "a'); --",
      'a:b',
      'a~0041',
      '😀',
    ]);
    expect(await listed({ label: 'AOrder.wait', status: 'stopped' })).toEqual(['a:b']);
    expect(await listed({ status: 'running' })).toEqual(['é']);
    expect(await orders.counts()).toEqual({ running: 1, waiting: 5, failed: 0, stopped: 1, finished: 1 });
    expect(await orders.get('10')).toMatchObject({ status: 'waiting', deadline: day });
    await expect(listed({ status: 'done' as never })).rejects.toThrow('must be one of');
  });
});

describe('mistakes in the host', () => {
  it.each([
    [{ constants: {} }, 'no value for constant Patience'],
    [{ params: {} }, 'params must be a function'],
    [{ retention: 5 }, 'retention is not an option'],
    [{ retentionMilliseconds: -1 }, 'retentionMilliseconds is -1'],
  ])('refuses %j at once', async (options, text) => {
    await expect(openShop(lasting(), options)).rejects.toThrow(text);
  });

  const shared = rt.newTask(() => 1);
  it.each([
    [() => ({ api: rt.newEndpoint(), pay: shared, clock: rt.newClock() }), 'Create it inside params'],
    [() => ({ order: 5 }), 'Give a value parameter to start'],
    [() => ({ pay: () => 1 }), 'Wrap a function in node.task'],
    [() => ({ pay: Promise.resolve() }), 'Await it beforehand'],
    [() => ({ pay: undefined }), 'A ref parameter needs one'],
    [() => Promise.resolve({}), 'must not be async'],
    [() => ({}), 'reference parameter api is not bound'],
  ])('refuses a start with wrong resources (%#)', async (params, text) => {
    const { start, orders } = await openShop(lasting(), { params });
    await expect(start('a')).rejects.toThrow(text);
    expect(await orders.list()).toEqual([]);
  });

  it('refuses a time limit that call and wait would ignore', async () => {
    const { orders, start } = await openShop();
    const options = { timeout: 5 } as never;
    await start('a');
    await expect(orders.wait('a', options)).rejects.toThrow('wait: timeout is not an option. Use signal.');
    await expect(orders.call('a', 'api', { op: 'get' }, options)).rejects.toThrow('call: timeout is not');
  });

  it('refuses a second use of the name, and a node without storage', async () => {
    const { node } = await openShop();
    const open = (on: rt.SystemNode) => on.instances('order', spec.newAKeep, { params: () => ({}) });
    await expect(open(node)).rejects.toThrow('open already');
    await expect(open(await testNode({}))).rejects.toThrow('needs storage');
  });
});

it('a call that is given up before its turn does not bring the instance into memory', async () => {
  const { start, ask, pass, inMemory } = await openShop();
  await start('a');
  await pass(1000);
  const caller = new AbortController();
  const call = ask('a', 'end', caller.signal);
  caller.abort(new Error('given up'));
  await expect(call).rejects.toThrow('given up');
  await pass(0);
  expect(inMemory()).toBe(0);
});
