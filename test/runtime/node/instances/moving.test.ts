/** Instances that several processes share. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { InstanceFault } from '../../../../runtime/node/instances/table.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import { Database } from './database.ts';
import { day, lasting, openShop, spec } from './shop.ts';

/** The first has the instance `a`. */
async function twoShops() {
  const database = new Database();
  const first = await openShop(database.storage());
  const second = await openShop(database.storage());
  await first.start('a');
  await first.pass(0);
  return { database, first, second };
}

describe('a process that does not own an instance', () => {
  it('gets the result of every method from the owner', async () => {
    const { orders, start, ask, inMemory } = (await twoShops()).second;
    expect([await start(7, 25), await start(7), await ask(7, 'get')]).toEqual([true, false, 0]);
    expect([await orders.retry(7), await orders.stop(7), await orders.retry(7)]).toEqual([false, true, true]);
    expect(inMemory()).toBe(0);
    await ask(7, 'end');
    expect(await orders.wait(7)).toMatchObject({ id: 7, status: 'finished', variables: { share: 4 } });
    const ended = { code: 'INSTANCE_ENDED', message: 'the instance "7" of order has finished' };
    await expect(ask(7, 'get')).rejects.toMatchObject(ended);
    expect([await orders.delete(7), await orders.delete(7)]).toEqual([true, false]);
  });

  it('passes on that its caller has given up', async () => {
    const { first, second } = await twoShops();
    const controller = new AbortController();
    const outcome = Promise.allSettled([second.ask('a', 'hold', controller.signal)]);
    await settle();
    controller.abort(new Error('enough'));
    await first.pass(1000);
    expect(first.inMemory()).toBe(0);
    await outcome;
  });

  it('repeats a wait whose reply is lost, but no call', async () => {
    const { database, second } = await twoShops();
    database.losesReply = true;
    await expect(second.ask('a', 'end')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
    database.losesReply = true;
    await expect(second.orders.wait('a')).resolves.toMatchObject({ status: 'finished' });
  });

  it('leaves its deadline to the owner', async () => {
    const { database, second } = await twoShops();
    await database.move('b');
    await second.pass(day);
    expect([await second.statusOf('a'), second.warnings]).toEqual(['waiting', []]);
  });
});

describe('an instance that moves', () => {
  it('takes its deadline and its waiters along, and leaves the others in place', async () => {
    const { database, first, second } = await twoShops();
    await first.start('b');
    const statuses: string[] = [];
    for (const { orders } of [first, second])
      orders.wait('a').then(({ status }) => statuses.push(status), String);
    await settle();
    await database.move('a');
    expect(first.node.inspect()).toMatchObject([{ self: 'b' }]);
    await second.pass(day);
    expect(statuses).toEqual(['finished', 'finished']);
  });

  it('gives its task two seconds', async () => {
    const { database, first } = await twoShops();
    await first.ask('a', 'pay');
    await settle();
    const moved = database.move('a');
    await first.pass(1999);
    expect(first.payments).toMatchObject([{ signal: { aborted: false } }]);
    await first.pass(1);
    expect(first.payments).toMatchObject([{ signal: { aborted: true } }]);
    await moved;
  });

  it('leaves at once if the share is lost, and only its unread calls are repeated', async () => {
    const { database, first, second } = await twoShops();
    const outcomes = Promise.allSettled(['hold', 'pay', 'get'].map((op) => first.ask('a', op)));
    await settle();
    const moved = database.move('a', true);
    await settle();
    expect(first.inMemory()).toBe(0);
    await moved;
    expect(await outcomes).toMatchObject([
      { reason: { code: 'INSTANCE_IN_DOUBT' } },
      { value: 0 },
      { value: 1 },
    ]);
    expect(second.payments).toEqual([]);
  });

  it('cannot share a variable of the process', async () => {
    const node = await testNode({ storage: new Database().storage() });
    const stock = rt.newLocalSharedVariable(1);
    const takers = await node.instances('taker', spec.newATake, {
      params: () => ({ stock, own: rt.newDummy() }),
    });
    await expect(takers.start('a')).rejects.toThrow('stock is a variable of this process');
  });
});

describe('a commit that the database', () => {
  it('refuses parks the instance at its stored state, and starts no task', async () => {
    const { database, first } = await twoShops();
    database.refusal = new InstanceFault('a constraint is violated');
    await expect(first.ask('a', 'pay')).rejects.toMatchObject({ code: 'INSTANCE_ENDED' });
    await settle();
    const error = 'a constraint is violated';
    expect(await first.orders.get('a')).toMatchObject({ status: 'failed', label: 'wait', error });
    expect([first.failures, first.payments]).toEqual([[['a', error]], []]);
  });

  it('refuses at the start stores nothing', async () => {
    const { database, first } = await twoShops();
    database.refusal = new InstanceFault('a constraint is violated');
    await expect(first.start('b')).rejects.toMatchObject({ code: 'INSTANCE_FAULT' });
    expect([await first.statusOf('b'), await first.start('b')]).toEqual([undefined, true]);
  });

  it('loses is in doubt, and the stored deadline still comes', async () => {
    const { database, first } = await twoShops();
    database.refusal = new Error('the connection has ended');
    await expect(first.ask('a', 'pay')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
    await first.pass(day);
    expect([await first.statusOf('a'), first.failures, first.payments]).toEqual(['finished', [], []]);
  });
});

describe('a forwarded error', () => {
  it('keeps its class, its fields and its cause', async () => {
    const { first, second } = await twoShops();
    const [local, forwarded] = await Promise.all(
      [first, second].map(({ start }) => start('b', 0).catch((error) => error)),
    );
    expect(forwarded).toBeInstanceOf(rt.ArchetypeError);
    expect(forwarded.cause).toBeInstanceOf(rt.TlaEvaluationError);
    expect(forwarded).toEqual(local);
  });

  it('arrives although a field or its cause is circular', async () => {
    const database = new Database();
    const error = new RangeError('no such tenant');
    Object.assign(error, { cause: error, tenants: rt.toValue([1, 2]) });
    await openShop(database.storage(), {
      params: () => {
        throw error;
      },
    });
    const forwarded = await (await openShop(database.storage())).start('a').catch((thrown) => thrown);
    expect([forwarded.constructor, rt.fromValue(forwarded.tenants)]).toEqual([RangeError, [1, 2]]);
  });
});

const cart = (await loadCompiled(
  'cart',
  String.raw`---- MODULE cart ----
  EXTENDS Resources
  CONSTANT Most
  (* --mpcal cart {
    \* @values ACart.lines: [Nat -> STRING]
    \* @reads ACart.api: Calls([Nat -> STRING])
    \* @writes ACart.api: Replies(0..Most)
    archetype ACart(ref api, lines) variables count = 0; {
      fill: while (TRUE) with (c = api) { lines := c.request; count := count + 1; api := [id |-> c.id, reply |-> count]; }
    }
    archetype ATeller(ref out) { tell: out := 1; rest: await FALSE; }
    process (Cart = "a") == instance ACart(NewEndpoint({<<"tea">>}, 1), <<>>) mapping @1 via Endpoint;
  } *)
  ====`,
)) as {
  newACart: (bindings: { self: rt.Plain; params: { api: rt.Endpoint; lines: unknown } }) => rt.MPCalContext;
  newATeller: typeof spec.newAOrder;
};

async function openCarts(database: Database, options: object) {
  const node = await testNode({ storage: database.storage() });
  return node.instances('cart', cart.newACart, { params: () => ({}) as { api: rt.Endpoint }, ...options });
}

const tea = new Map([[1, 'tea']]);

it("a call is in doubt if its reply does not fit the caller's type, since it has had its effect", async () => {
  const database = new Database();
  const owner = await openCarts(database, { constants: { Most: 9 } });
  const caller = await openCarts(database, { constants: { Most: 1 } });
  await owner.start('a', { lines: tea });
  expect(await caller.call('a', 'api', tea)).toBe(1);
  await expect(caller.call('a', 'api', tea)).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  expect(await owner.get('a')).toMatchObject({ variables: { count: 2 } });
});

it.each([
  { isLost: false, warnings: [] },
  { isLost: true, warnings: [{ code: 'INSTANCE_OUTPUTS_LATE' }] },
])('a move waits for the consumer of its outputs, or warns: %o', async ({ isLost, warnings }) => {
  const database = new Database();
  const node = await testNode({ storage: database.storage() });
  let finish = (): void => undefined;
  const consumer = (): Promise<void> => new Promise((resolve) => (finish = resolve));
  const tellers = await node.instances('teller', cart.newATeller, {
    params: () => ({ out: rt.newOutputChannel({ consumer }) }),
  });
  await tellers.start('a');
  await settle();
  let hasMoved = false;
  const moving = database.move('a', isLost).then(() => (hasMoved = true));
  await settle();
  expect(hasMoved).toBe(isLost);
  finish();
  await moving;
  expect(node.warnings).toMatchObject(warnings);
});

describe('between two versions', () => {
  const refused = { code: 'INSTANCE_VERSION' };
  const migrate = (stored: rt.StoredState) => ({ ...stored, variables: { ...stored.variables, paid: 7 } });
  const beside = async (convert?: object) => {
    const database = new Database();
    const newer = await openShop(database.storage(), { version: 3, convert });
    await newer.start('a');
    return { newer, old: await openShop(database.storage()) };
  };

  it('no input or result passes unconverted', async () => {
    const { newer, old } = await beside({ 2: {} });
    await expect(old.start('b')).rejects.toMatchObject(refused);
    await expect(old.ask('a', 'end')).rejects.toMatchObject(refused);
    expect([await newer.statusOf('b'), await old.orders.stop('a')]).toEqual([undefined, true]);
    await expect(old.orders.wait('a')).rejects.toMatchObject(refused);
  });

  it('convert translates the input, the request and the reply', async () => {
    const input = () => ({ order: { cents: 50 } });
    const request = () => ({ op: 'end' });
    const { newer, old } = await beside({ 1: { input, request, reply: (...given: unknown[]) => given } });
    expect([await old.start('b'), await old.ask('b', 'get')]).toEqual([true, [0, 'api']]);
    expect(await newer.orders.wait('b')).toMatchObject({ version: 3, variables: { share: 2 } });
  });

  it('an empty conversion passes everything, and a failing one says whether the request had an effect', async () => {
    const { old: same } = await beside({ 1: {} });
    expect([await same.start('b'), await same.ask('b', 'get')]).toEqual([true, 0]);
    const { old } = await beside({ 1: { input: () => ({}), reply: () => 0.5 } });
    await expect(old.start('b')).rejects.toMatchObject(refused);
    await expect(old.ask('a', 'get')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  });

  it('a conversion may pass on a function on 1..n, which it gets as an array', async () => {
    const database = new Database();
    const constants = { Most: 9 };
    const same = (given: unknown): unknown => given;
    await openCarts(database, { constants, version: 2, convert: { 1: { input: same, request: same } } });
    const old = await openCarts(database, { constants });
    expect([await old.start('a', { lines: tea }), await old.call('a', 'api', tea)]).toEqual([true, 1]);
  });

  it('an async conversion fails its request, and leaves no rejection unhandled', async () => {
    const late = (): Promise<never> => Promise.reject(new Error('late'));
    const { old } = await beside({ 1: { input: late, request: late } });
    const { old: other } = await beside({ 1: { reply: late } });
    for (const send of [() => old.start('b'), () => old.ask('a', 'get'), () => other.ask('a', 'get')])
      await expect(send()).rejects.toThrow('convert failed: it must not be async');
  });

  it.each([
    { convert: { 2: {} } },
    { convert: { 1: { inputs: String } } },
    { convert: String },
    { share: false },
  ])('the option %o is refused', (options) =>
    expect(openShop(lasting(), { version: 2, ...options })).rejects.toThrow(rt.ContextConfigError),
  );

  it('a result of a withdrawn version reaches an old process in the form of the owner', async () => {
    const database = new Database();
    const withdrawn = await openShop(database.storage(), { version: 2 });
    await withdrawn.start('a');
    await withdrawn.ask('a', 'end');
    await withdrawn.orders.wait('a');
    await openShop(database.storage(), { version: 3, migrate, convert: { 1: {} } });
    const old = await openShop(database.storage());
    await database.move('a');
    expect(await old.orders.wait('a')).toMatchObject({ version: 3, variables: { paid: 7 } });
  });

  it('wait migrates an older result, and get shows it as stored', async () => {
    const old = await openShop();
    await old.start('a');
    await old.ask('a', 'end');
    await old.node.close();
    const { orders } = await openShop(old.storage, { version: 2, migrate });
    expect(await orders.wait('a')).toMatchObject({ version: 2, variables: { paid: 7 } });
    expect(await orders.get('a')).toMatchObject({ version: 1, variables: { paid: 0 } });
  });

  it('an older program neither wakes, parks nor deletes a newer instance', async () => {
    const newer = await openShop(lasting(), { version: 2 });
    await Promise.all(['due', 'ended', 'stopped'].map((id) => newer.start(id)));
    await Promise.all([newer.ask('ended', 'end'), newer.orders.stop('stopped')]);
    await newer.pass(0);
    const stored = await newer.orders.list();
    await newer.node.close();
    const { orders, ask, failures } = await openShop(newer.storage, { retentionMilliseconds: 1 }, 2 * day);
    await expect(ask('due', 'get')).rejects.toMatchObject(refused);
    await expect(orders.retry('stopped')).rejects.toMatchObject(refused);
    await expect(orders.wait('ended')).rejects.toMatchObject(refused);
    const [due, ...ended] = stored;
    const error = expect.stringContaining('has version 2, but the program has version 1');
    expect([await orders.list(), failures]).toEqual([[{ ...due, error }, ...ended], []]);
  });

  it('an instance that a rollback has left behind has an error until its program is back', async () => {
    const newer = await openShop(lasting(), { version: 2 });
    await newer.start('a');
    await newer.pass(0);
    const stored = await newer.orders.get('a');
    await newer.node.close();
    const old = await openShop(newer.storage);
    expect(await old.orders.get('a')).toMatchObject({ status: 'waiting', error: expect.any(String) });
    await old.node.close();
    expect(await (await openShop(newer.storage, { version: 2 })).orders.get('a')).toEqual(stored);
  });

  it.each([
    ['throws', () => JSON.parse('{') as never],
    ['gives a state that does not fit', (stored: rt.StoredState) => ({ ...stored, variables: {} })],
  ])('wait says so if migrate %s', async (_, wrong) => {
    const old = await openShop();
    await old.start('a');
    await old.ask('a', 'end');
    await old.node.close();
    const { orders, warnings } = await openShop(old.storage, { version: 2, migrate: wrong });
    const asStored = { status: 'finished', version: 1, error: expect.stringContaining('migrate') };
    expect([await orders.wait('a'), await orders.wait('a')]).toMatchObject([asStored, asStored]);
    expect(warnings).toMatchObject([refused]);
  });

  it('with convert, an old process can wait for a newer instance', async () => {
    const resultWith = async (conversion: object): Promise<unknown> => {
      const { newer, old } = await beside({ 1: conversion });
      const ended = old.orders.wait('a').catch((error: unknown) => error);
      await newer.ask('a', 'end');
      return ended;
    };
    expect(await resultWith({})).toMatchObject({ status: 'finished', version: 3, variables: { share: 20 } });
    const result = ({ share }: { share: number }) => ({ percent: share });
    expect(await resultWith({ result })).toMatchObject({ version: 1, variables: { percent: 20 } });
    expect(await resultWith({ result: () => 7 })).toMatchObject(refused);
  });
});

it('a failure that could not be stored is not reported as an end', async () => {
  const { database, first } = await twoShops();
  const refusal = new InstanceFault('the server is read-only');
  Object.defineProperty(database, 'refusal', { get: () => refusal, set: () => {} });
  await expect(first.ask('a', 'end')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  expect([await first.statusOf('a'), first.failures]).toEqual(['waiting', []]);
});
