/** The background work on stored instances: deadlines, retention, and the look after a change of the program. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Sweep } from '../../../../runtime/node/instances/sweep.ts';
import type { TimedId } from '../../../../runtime/node/instances/table.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { edited, loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import type { Factory } from '../fixtures.ts';
import { day, lasting, openShop } from './shop.ts';

/** Runs `change` after the next page of an index has been read, and before its reader gets it. */
function duringPage(storage: rt.MemoryStorage, index: string, change: () => Promise<unknown>): Promise<void> {
  const page = storage.page.bind(storage);
  return new Promise((resolve, reject) => {
    storage.page = async (prefix, after, limit) => {
      const entries = await page(prefix, after, limit);
      if (!prefix.includes(index) || entries.length === 0) return entries;
      storage.page = page;
      await change().then(() => resolve(), reject);
      return entries;
    };
  });
}

describe('an instance that changes while an index is read', () => {
  it.each(['stopped', 'finished', 'waiting'])(
    'outlives the retention of its id, if it has started again and is %s',
    async (status) => {
      const storage = lasting();
      const { orders, start, ask, pass, statusOf } = await openShop(storage, { retentionMilliseconds: 5000 });
      await start('a');
      await ask('a', 'end');
      const changed = duringPage(storage, 'time:finished', async () => {
        await orders.delete('a');
        await start('a');
        if (status === 'stopped') await orders.stop('a');
        if (status === 'finished') await ask('a', 'end');
        await pass(1000);
      });
      await pass(5000);
      await changed;
      await pass(0);
      expect(await statusOf('a')).toBe(status);
    },
  );

  it.each([
    ['its deadline', 'time:waiting', {}],
    ['a new program', 'group:waiting', { constants: { Patience: 5 } }],
  ])('is not resumed for %s once it is stopped', async (_, index, options) => {
    const storage = lasting();
    const first = await openShop(storage);
    await first.start('a');
    await first.pass(0);
    await first.node.close();
    const changed = duringPage(storage, index, async () => (await opening).orders.stop('a'));
    const opening = openShop(storage, options, index === 'time:waiting' ? day : 0);
    await changed;
    const { pass, statusOf } = await opening;
    await pass(0);
    expect(await statusOf('a')).toBe('stopped');
  });

  it('is left out of a list that it no longer fits, and the page is still full', async () => {
    const storage = lasting();
    const { orders, start, pass } = await openShop(storage);
    await Promise.all(['a', 'b', 'c', 'd'].map((id) => start(id)));
    await pass(0);
    const changed = duringPage(storage, 'group:waiting', () => orders.stop('a'));
    expect(await orders.list({ status: 'waiting', limit: 2 })).toMatchObject([{ id: 'b' }, { id: 'c' }]);
    await changed;
  });
});

it('a deadline is tried again each second while the index cannot be read, with one warning', async () => {
  const storage = lasting();
  const { start, pass, statusOf, warnings } = await openShop(storage);
  const page = storage.page.bind(storage);
  for (const [outage, id] of ['a', 'b'].entries()) {
    await start(id);
    await pass(1000);
    storage.page = () => Promise.reject(new Error('no answer'));
    await pass(day);
    await pass(1000);
    storage.page = page;
    expect(await statusOf(id)).toBe('waiting');
    await pass(1000);
    expect([await statusOf(id), warnings.slice(outage)]).toMatchObject([
      'finished',
      [{ code: 'STORAGE_UNUSABLE' }],
    ]);
  }
});

it.each([5, 10, 15])('a sweep that is visiting time 10 finds a new entry at %i', async (time) => {
  const clock = new ManualClock();
  let index: TimedId[] = [{ id: 'b', time: 10 }];
  const visited: string[] = [];
  const sweep = new Sweep({
    clock: rt.newClock({ environment: { ...rt.nodeEnvironment(), clock } }),
    delayMilliseconds: 0,
    read: (after = { id: '', time: 0 }) =>
      Promise.resolve(
        index.filter((one) => (one.time === after.time ? one.id > after.id : one.time > after.time)),
      ),
    visit(ids) {
      visited.push(...ids);
      index = ids.includes('b') ? [{ id: 'a', time }] : [];
      for (const entry of index) sweep.note(entry.time);
      return Promise.resolve();
    },
    warn: (error) => expect.fail(String(error)),
  });
  sweep.note(10);
  for (const milliseconds of [10, 5]) {
    clock.advance(milliseconds);
    await settle();
  }
  expect(visited).toEqual(['b', 'a']);
});

const text = `---- MODULE nap ----
  EXTENDS Naturals
  CONSTANT Delay(_)
  Extra == 0
  (* --mpcal nap {
    procedure Doze(ref clock, ref until) { doze: await clock >= until + Delay(self) + Extra; return; }
    archetype ANap(ref clock) variables since = 0, unset; { nap: call Doze(ref clock, ref since); }
  } *)
  ====`;
const factoryOf = async (source: string) =>
  ((await loadCompiled('nap', source)) as { newANap: Factory }).newANap;
const newANap = await factoryOf(text);
const newALongerNap = await factoryOf(edited(text, '== 0', '== 7'));

describe('instances that wait in a procedure', () => {
  /** More than fit the first page of a sweep. */
  const ids = [1, 2, 3, 4, 5, 6];
  const usual = (): number => 5000;

  async function stored(storage: rt.Storage, factory: Factory, delay: () => number) {
    const environment = { ...rt.nodeEnvironment(), clock: new ManualClock() };
    const node = await testNode({ storage, environment });
    const options = { constants: { Delay: delay }, params: () => ({ clock: node.clock }) };
    const naps = await node.instances('nap', factory, options);
    for (const id of ids) await naps.start(id);
    environment.clock.advance(0);
    await settle();
    return naps.list().finally(() => node.close());
  }

  it('are waiting, although the archetype has no label left', async () => {
    expect((await stored(lasting(), newANap, usual))[0]).toMatchObject({
      id: 1,
      status: 'waiting',
      label: 'Doze(clock).doze',
      place: 'nap.tla:6',
      deadline: 5000,
      variables: { since: 0 },
    });
  });

  it.each([
    ['constant operator', newANap, () => 300, 300],
    ['closure', newANap, Object.assign(() => 300, { toString: () => String(usual) }), 300],
    ['definition', newALongerNap, usual, 5007],
  ])('get the deadline of a changed %s', async (_, factory, delay, deadline) => {
    const storage = lasting();
    await stored(storage, newANap, usual);
    expect(await stored(storage, factory, delay)).toMatchObject(ids.map((id) => ({ id, deadline })));
  });

  // A wait that calls such an operator is computed again at every start.
  it('notice a changed definition without a constant operator', async () => {
    const fixed = edited(text, 'Delay(self)', '5000');
    const storage = lasting();
    await stored(storage, await factoryOf(fixed), usual);
    const longer = await factoryOf(edited(fixed, '== 0', '== 7'));
    expect(await stored(storage, longer, usual)).toMatchObject(ids.map((id) => ({ id, deadline: 5007 })));
  });
});

it.each([
  [10_000, [6, 6, 6]],
  [10_001, [4, 4, 6]],
])('due instances resume a page a second only above 10,000 in memory: %i', async (size, expected) => {
  const { orders, start, pass } = await openShop();
  await Promise.all([...'abcdef'].map((id) => start(id)));
  await pass(1000);
  // So many real instances would take seconds to start.
  const { stays } = orders['share']['stayManager'];
  Object.defineProperty(stays, 'size', { value: size, configurable: true });
  await pass(day - 1000);
  const finished = [];
  for (const ticks of [0, 49, 1]) {
    for (let tick = 0; tick < ticks; tick += 1) await pass(20);
    finished.push((await orders.counts()).finished);
  }
  Reflect.deleteProperty(stays, 'size');
  await pass(20);
  expect(finished).toEqual(expected);
});
