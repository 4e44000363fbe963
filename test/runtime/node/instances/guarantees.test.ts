/** The guarantees of the manual's page on instances about the disk, signals, ids and statuses. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { lasting, openShop, spec } from './shop.ts';

describe('until the change is on disk', () => {
  it.each(['stop', 'retry', 'delete'] as const)('%s does not resolve', async (method) => {
    const storage = lasting();
    const { orders, start, pass } = await openShop(storage);
    await start('a');
    await pass(1000);
    if (method === 'retry') await orders.stop('a');
    storage.holdSyncs();
    const result = orders[method]('a');
    const early = await Promise.race([result, settle()]);
    storage.releaseSyncs();
    expect([early, await result]).toEqual([undefined, true]);
  });

  it.each([
    ['end', 'finished'],
    ['divide', 'failed'],
  ])('nobody learns that the request %s has left an instance %s', async (op, status) => {
    const storage = lasting();
    const { orders, start, ask, failures, statusOf } = await openShop(storage);
    await start('a');
    const waits = [orders.wait('a')];
    await settle();
    storage.holdSyncs();
    const call = Promise.allSettled([ask('a', op)]);
    await settle();
    waits.push(orders.wait('a'));
    const early = [await Promise.race([...waits, call, settle()]), await statusOf('a'), ...failures];
    storage.releaseSyncs();
    expect(early).toEqual([undefined, 'waiting']);
    expect(await Promise.all(waits)).toMatchObject(waits.map(() => ({ status, deadline: undefined })));
  });
});

it('a wait ends when its signal aborts, and other waits go on', async () => {
  const { orders, start } = await openShop();
  const controller = new AbortController();
  await start('a');
  const impatient = orders.wait('a', { signal: controller.signal });
  const patient = orders.wait('a');
  await settle();
  controller.abort(new Error('enough'));
  await expect(Promise.race([impatient, settle()])).rejects.toThrow('enough');
  await orders.stop('a');
  expect(await Promise.race([patient, settle()])).toMatchObject({ status: 'stopped' });
});

it.each([
  ['end', 'finished', ['stop', 'retry']],
  ['divide', 'failed', ['stop']],
] as const)('after %s, an instance stays %s at %j', async (op, status, methods) => {
  const { orders, start, ask, statusOf } = await openShop();
  await start('a');
  await Promise.allSettled([ask('a', op)]);
  for (const method of methods)
    expect([await orders[method]('a'), await statusOf('a')]).toEqual([false, status]);
});

it('an instance whose state does not fit is reported once, and stays parked if it is stopped', async () => {
  const storage = lasting();
  const lives: unknown[] = [];
  for (const [life, version] of [1, 2, 2, 1].entries()) {
    const { node, orders, start, pass, failures, statusOf } = await openShop(storage, { version });
    await start('a');
    if (life === 2) await orders.stop('a');
    await pass(0);
    lives.push(`${await statusOf('a')} ${failures.length}`);
    await node.close();
  }
  expect(lives).toEqual(['waiting 0', 'failed 1', 'stopped 0', 'stopped 0']);
});

it('a value parameter that the state of an instance lacks is a difference', async () => {
  const first = await openShop();
  await first.start('a');
  await first.pass(0);
  await first.node.close();
  const migrate = ({ variables: { order: _, ...variables }, ...rest }: rt.StoredState) => ({
    ...rest,
    variables,
  });
  const { failures } = await openShop(first.storage, { version: 2, migrate });
  expect(failures).toEqual([['a', expect.stringContaining('it has no value for the variable order')]]);
});

it('the limit of an id counts bytes', async () => {
  const { start } = await openShop();
  await expect(start('é'.repeat(256))).resolves.toBe(true);
  await expect(start('é'.repeat(257))).rejects.toMatchObject({ code: 'RESOURCE_BAD_VALUE' });
});

it('a list has 100 instances by default, and none of another name', async () => {
  const { node, orders, start } = await openShop();
  const others = await node.instances('order:row', spec.newANest, { params: () => ({}) });
  await others.start('x', { levels: 0 });
  await Promise.all(Array.from({ length: 101 }, (_, id) => start(id)));
  await settle();
  expect(await orders.list()).toHaveLength(100);
  await expect(orders.list({ after: 98 })).resolves.toMatchObject([{ id: 99 }]);
  expect([await orders.counts(), await others.counts()]).toMatchObject([{ waiting: 101 }, { waiting: 1 }]);
});

const waits = (await loadCompiled(
  'waits',
  `---- MODULE waits ----
  EXTENDS Naturals, Resources
  (* --mpcal waits {
    \\* @values ARead.self: Nat
    \\* @values ARead.seen: [STRING -> Nat]
    archetype ARead(ref it) variables seen = <<>>; { read: await it = 5000; }
    archetype AStart(ref it) { start: it := 1; rest: await FALSE; }
    archetype ALast(ref api, ref it) { last: with (c = api) { it := 1; }; }
    archetype ARetry(ref it, ref clock) variables result; {
      try: call Retry(ref it, ref clock, 1, 0, 500, ref result);
      next: skip;
    }
    archetype ATail(ref it, ref clock) variables result; { try: call Retry(ref it, ref clock, 1, 0, 1, ref result); }
  } *)
  ====`,
)) as Record<`newA${'Read' | 'Start' | 'Last' | 'Retry' | 'Tail'}`, Factory>;

/** Starts the instance 1. `shared` is an endpoint from outside `params`. */
async function started(factory: Factory, bind: (node: rt.SystemNode, shared: rt.Resource) => object) {
  const environment = { ...rt.nodeEnvironment(), clock: new ManualClock() };
  const node = await testNode({ storage: lasting(), environment });
  const shared = node.endpoint();
  const all = await node.instances('one', factory, {
    params: () => bind(node, shared) as { api: rt.Endpoint },
  });
  await all.start(1);
  await settle();
  return all;
}

const endless = (): Promise<never> => new Promise(() => undefined);

it.each<[string, ...Parameters<typeof started>]>([
  ['polls the clock', waits.newARead, (node) => ({ it: node.clock })],
  ['reads an idle task', waits.newARead, (node) => ({ it: node.task(endless) })],
  ['reads a shared endpoint', waits.newARead, (_, shared) => ({ it: shared })],
  ['has a task under way', waits.newAStart, (node) => ({ it: node.task(endless) })],
  ['has not read a result', waits.newAStart, (node) => ({ it: node.task(() => 1) })],
  ['has a timer', waits.newAStart, (node) => ({ it: node.timer(100) })],
])('an instance stays running if it %s', async (_, factory, bind) => {
  expect(await (await started(factory, bind)).get(1)).toMatchObject({
    status: 'running',
    deadline: undefined,
  });
});

it('an instance that no time can wake has no deadline, and its id and variables have their types', async () => {
  const all = await started(waits.newARead, (node) => ({ it: node.endpoint() }));
  const { status, deadline, variables } = (await all.get(1)) ?? {};
  expect([status, deadline, variables]).toEqual(['waiting', undefined, { seen: {} }]);
  await expect(all.start('a')).rejects.toThrow(rt.TlaValueError);
});

it('an instance that pauses in Retry shows the line at which it goes on', async () => {
  const refuse = () => Promise.reject(new Error('busy'));
  const all = await started(waits.newARetry, (node) => ({ it: node.task(refuse), clock: node.clock }));
  expect(await all.list({ label: 'Retry(it).retryPause' })).toMatchObject([
    { status: 'waiting', place: 'waits.tla:11', deadline: 500, variables: { result: { error: 'busy' } } },
  ]);
});

it('an instance is not finished while its last call of a procedure runs', async () => {
  const storage = lasting();
  const node = await testNode({ storage, scheduler: { sliceMilliseconds: 0, sectionsPerTurn: 1 } });
  const params = () => ({ it: node.task(() => 1), clock: node.clock });
  const all = await node.instances('tail', waits.newATail, { params });
  const [, instance] = await Promise.all([all.start(1), all.wait(1)]);
  expect(instance).toMatchObject({ status: 'finished', label: 'Done' });
});

it('a finished instance rejects its calls while its last task still runs', async () => {
  const all = await started(waits.newALast, (node) => ({ api: node.endpoint(), it: node.task(endless) }));
  await expect(Promise.race([all.call(1, 'api', 0), settle()])).rejects.toMatchObject({
    code: 'INSTANCE_ENDED',
  });
  expect([await all.stop(1), await all.get(1)]).toMatchObject([false, { status: 'finished' }]);
});

it('a shared resource stays open when an instance leaves, and closes with the node', async () => {
  const node = await testNode({ storage: lasting() });
  const api = rt.newEndpoint();
  const params = () => ({ api, own: rt.newLocalSharedVariable(3) });
  const keepers = await node.instances('keeper', spec.newAKeep, { params });
  for (const id of ['a', 'b']) {
    await keepers.start(id);
    await expect(api.call(0)).resolves.toBe(3);
    await settle();
  }
  await node.close();
  await expect(api.call(0)).rejects.toMatchObject({ code: 'RESOURCE_CLOSED' });
});

it('instances that open during a grace period start no task', async () => {
  const { node, start, ask, payments } = await openShop();
  await start('a');
  await ask('a', 'pay');
  await settle();
  const closed = node.close({ graceMilliseconds: 60_000 });
  const inputs: unknown[] = [];
  const params = () => ({ it: node.task((input) => inputs.push(input)) });
  await (await node.instances('late', waits.newAStart, { params })).start(1);
  await settle();
  payments[0]?.end();
  await closed;
  expect(inputs).toEqual([]);
});

it('the name of instances is free again after their options were refused', async () => {
  const node = await testNode({ storage: lasting() });
  const params = () => ({ api: node.endpoint(), own: rt.newDummy() });
  await expect(node.instances('keeper', spec.newAKeep, { params, version: -1 })).rejects.toThrow('version');
  await expect(node.instances('keeper', spec.newAKeep, { params })).resolves.toBeDefined();
});
