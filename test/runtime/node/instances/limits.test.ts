/** Limits on the calls that run at once. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Admission } from '../../../../runtime/node/instances/admission.ts';
import { ManualClock } from '../../../../runtime/testing/index.ts';
import { loadCompiled } from '../../../specs/compiled-spec.ts';
import { settle, testNode } from '../fixtures.ts';
import { lasting } from './shop.ts';
import type { spec } from './shop.ts';

const fortyTasks = Array.from({ length: 40 }, (_, at) => `works[${at + 1}]`);
const text = `---- MODULE limits ----
  EXTENDS Naturals, Resources
  (* --mpcal limits {
    archetype AOne(ref work, ref clock) variables result; { ask: await clock >= 5000; work := self; hear: result := work; }
    archetype AHold(ref work, ref clock) { wait: either { work := self; goto wait } or { await clock >= 5000 }; }
    archetype ALoop(ref work) variables result; { ask: work := self; hear: result := work; goto ask; }
    procedure Ask(ref work) variables result; { ask: work := self; hear: result := work; return; }
    archetype ATwice(ref work) { first: call Ask(ref work); second: call Ask(ref work); }
    archetype ARestless(ref work, ref clock) variables result; {
      ask: either { work := self } or { await clock >= 1000000 };
      hear: result := work; goto ask;
    }
    archetype APicky(ref work, ref clock) variables due = 0; {
      plan: due := clock + 5000;
      wait: await clock >= due;
      \\* @fair
      pick: either { goto plan } or { work := self };
    }
    archetype AEasy(ref work, ref clock) variables due = 0; {
      pick: await clock >= due; due := clock + 5000; either { goto pick } or { work := self };
    }
    archetype ABatch(ref work) variables left = 50, result; {
      ask: while (left > 0) { work := self; hear: result := work; left := left - 1 }
    }
    archetype AWide(ref works[_]) {
      all: ${fortyTasks.map((task) => `${task} := self;`).join(' ')}
      hear: ${fortyTasks.map((task) => `await ${task}.ok;`).join(' ')}
      more: works[40] := self;
      last: await works[40].ok;
    }
    archetype AIdle(ref work) { pick: either { goto pick } or { work := self } }
    archetype ARivals(ref work, ref clock) variables due = 0, isOpen = FALSE, result; {
      plan: due := clock + 5000;
      wait: await clock >= due; isOpen := ~isOpen;
      \\* @fair
      pick: either { await isOpen; work := self } or { work := "poll"; hear: result := work; goto plan } or { goto plan };
    }
    archetype AFan(ref works[_]) { all: works[1] := 1; works[2] := 2; works[3] := 3; last: await works[3].ok; }
    variables task = NewTask({Ok(TRUE)}), tasks = [n \\in 1..3 |-> NewTask({Ok(TRUE)})], time = NewClock(5000),
      many = [n \\in 1..40 |-> NewTask({Ok(TRUE)})];
    process (One = 1) == instance AOne(ref task, ref time) mapping task via Task mapping time via Clock;
    process (Hold = 3) == instance AHold(NewTask({Ok(TRUE)}), ref time) mapping @1 via Task mapping time via Clock;
    process (Loop = 4) == instance ALoop(NewTask({Ok(TRUE)})) mapping @1 via Task;
    process (Twice = 5) == instance ATwice(NewTask({Ok(TRUE)})) mapping @1 via Task;
    process (Restless = 6) == instance ARestless(NewTask({Ok(TRUE)}), ref time) mapping @1 via Task mapping time via Clock;
    process (Picky = 7) == instance APicky(NewTask({Ok(TRUE)}), ref time) mapping @1 via Task mapping time via Clock;
    process (Easy = 8) == instance AEasy(NewTask({Ok(TRUE)}), ref time) mapping @1 via Task mapping time via Clock;
    process (Idle = 9) == instance AIdle(NewTask({Ok(TRUE)})) mapping @1 via Task;
    process (Rivals = 10) == instance ARivals(NewTask({Ok(TRUE)}), ref time) mapping @1 via Task mapping time via Clock;
    process (Batch = 11) == instance ABatch(NewTask({Ok(TRUE)})) mapping @1 via Task;
    process (Wide = 12) == instance AWide(ref many[_]) mapping many[_] via Task;
    process (Fan = 2) == instance AFan(ref tasks[_]) mapping tasks[_] via Task;
  } *)
  ====`;
type Name =
  | 'One'
  | 'Hold'
  | 'Fan'
  | 'Loop'
  | 'Twice'
  | 'Batch'
  | 'Restless'
  | 'Picky'
  | 'Easy'
  | 'Idle'
  | 'Rivals'
  | 'Wide';
const compiled = (await loadCompiled('limits', text)) as Record<`newA${Name}`, typeof spec.newAFan>;
const { newAOne, newAHold, newAFan, newAWide } = compiled;
const { newALoop, newATwice, newABatch, newARestless, newAPicky, newAEasy, newAIdle, newARivals } = compiled;

async function openDesk(storage: rt.Storage = lasting()) {
  const clock = new ManualClock();
  const node = await testNode({ storage, environment: { ...rt.nodeEnvironment(), clock } });
  const called: unknown[] = [];
  const open: (() => void)[] = [];
  const work = (input: unknown): Promise<void> => new Promise((end) => open.push(end) && called.push(input));
  const pass = async (milliseconds: number): Promise<void> => {
    await settle();
    clock.advance(milliseconds);
    await settle();
  };
  const endAll = (): Promise<void> => {
    for (const end of open.splice(0)) end();
    return pass(0);
  };
  const startAll = async (name: string, count: number, settings: object) => {
    const all = await node.instances(name, newAOne, { params: () => ({ work: { work, ...settings } }) });
    await Promise.all(Array.from({ length: count }, (_, id) => all.start(id)));
    return all;
  };
  return { node, storage, called, open, work, pass, endAll, startAll };
}

it('due instances keep to the limit, wait outside memory, and each calls once', async () => {
  const { node, called, open, pass, endAll, startAll } = await openDesk();
  const all = await startAll('one', 150, { concurrency: 10 });
  await pass(2000);
  await pass(3000);
  for (let round = 0; round < 15; round += 1) {
    expect(open).toHaveLength(10);
    expect(node.inspect().length).toBeLessThanOrEqual(52);
    await endAll();
  }
  expect([new Set(called).size, (await all.counts()).finished]).toEqual([150, 150]);
});

it('an instance that waits outside memory comes back only once, and keeps its turn', async () => {
  const { node, called, work, pass, endAll } = await openDesk();
  await pass(5000);
  const ids = [...Array(80).keys()];
  let stays = 0;
  const params = () => ((stays += 1), { work: { work, concurrency: 10 } });
  const all = await node.instances('one', newAOne, { params });
  await Promise.all(ids.map((id) => all.start(id)));
  await pass(0);
  stays = 0;
  for (let round = 0; round < 8; round += 1) await endAll();
  // The queue has room for 52 calls.
  expect([called, stays]).toEqual([ids, 80 - 52]);
});

describe('while the queue stays full', () => {
  const ids = [...Array(80).keys()];

  /** Starts an instance for each id, which all share one call at a time. */
  async function openCrowded(factory: typeof newALoop) {
    const desk = await openDesk();
    const params = () => ({ work: { work: desk.work, concurrency: 1, group: 'all' } });
    const all = await desk.node.instances('crowd', factory, { params });
    await Promise.all(ids.map((id) => all.start(id)));
    await desk.pass(0);
    const endCalls = async (count: number): Promise<void> => {
      for (let call = 0; call < count; call += 1) await desk.endAll();
    };
    return { ...desk, all, params, endCalls };
  }

  it('instances that call in a loop take turns, and most stay on disk', async () => {
    const { node, called, endCalls } = await openCrowded(newALoop);
    await endCalls(35 * ids.length);
    expect(new Set(called).size).toBe(ids.length);
    expect(node.inspect().length).toBeLessThanOrEqual(40);
  });

  it('a workflow of 50 calls waits on disk only once', async () => {
    const { all, called, endCalls } = await openCrowded(newABatch);
    while (!called.includes(79)) await endCalls(1);
    expect(await all.get(40)).toMatchObject({ status: 'finished' });
  });

  it('an instance that has waited on disk makes its second call without another such wait', async () => {
    const { all, called, endCalls } = await openCrowded(newATwice);
    while (!called.includes(79)) await endCalls(1);
    expect(await all.get(34)).toMatchObject({ status: 'finished' });
  });

  it('instances that stay in memory do not keep another on disk for ever', async () => {
    const { node, called, params, endCalls } = await openCrowded(newARestless);
    await (await node.instances('quiet', newALoop, { params })).start('quiet');
    await endCalls(2_000 + 2 * ids.length);
    expect(called).toContain('quiet');
  });

  it.each([
    ['a fair branch joins the queue, although another branch is enabled', newAPicky, true],
    ['a plain branch joins the queue if the other one changes nothing', newAIdle, true],
    ['a plain branch leaves its step to the other branch', newAEasy, false],
  ])('%s', async (_, factory, hasCalled) => {
    const { node, called, params, pass, endCalls } = await openCrowded(newALoop);
    await (await node.instances('late', factory, { params })).start('late');
    for (let seconds = 0; seconds < 30; seconds += 1) await pass(1000);
    await endCalls(ids.length);
    expect(called.includes('late')).toBe(hasCalled);
  });

  it('a call in another branch does not use up the turn of a fair one', async () => {
    const { node, called, params, pass, endCalls } = await openCrowded(newALoop);
    await (await node.instances('late', newARivals, { params })).start('late');
    for (let round = 0; round < 12; round += 1) {
      await pass(5000);
      await endCalls(ids.length);
    }
    expect(called).toContain('late');
  });
});

it('an instance that repeats its state may join a full queue 32 more times', () => {
  const admission = new Admission(() => undefined);
  let calls = 0;
  for (; admission.isValid && calls < 5_000; calls += 1) admission.use('A.ask', 'the same');
  expect(calls).toBe(1 + 32);
});

it('40 calls in one step count as one, so a workflow still waits on disk only once', async () => {
  const { node, called, work, pass, endAll } = await openDesk();
  const all = await node.instances('wide', newAWide, { params: () => ({ works: { work, concurrency: 1 } }) });
  await Promise.all([0, 1, 2, 3, 4, 5].map((id) => all.start(id)));
  await pass(0);
  while (!called.includes(5)) await endAll();
  expect(await all.get(2)).toMatchObject({ status: 'finished' });
});

it('a loop that never repeats its state may join a full queue 1,000 times', () => {
  const admission = new Admission(() => undefined);
  let calls = 0;
  for (; admission.isValid && calls < 5_000; calls += 1) admission.use('A.ask', calls);
  expect(calls).toBe(1_000);
});

it('a full queue makes no instance miss the deadline of another branch', async () => {
  const { node, called, work, pass } = await openDesk();
  const all = await node.instances('hold', newAHold, { params: () => ({ work: { work, concurrency: 1 } }) });
  await Promise.all(Array.from({ length: 50 }, (_, id) => all.start(id)));
  await pass(5000);
  expect([called.length, (await all.counts()).finished]).toEqual([1, 50]);
});

it('an instance that waits outside memory can be stopped and deleted, and a restart does not interrupt it', async () => {
  const first = await openDesk();
  await first.pass(5000);
  const before = await first.startAll('one', 40, { concurrency: 1 });
  await first.pass(0);
  expect([await before.stop(34), await before.delete(35)]).toEqual([true, true]);
  await first.endAll();
  await first.node.close();
  expect(first.called).toEqual([0, 1]);
  const { called, pass, startAll } = await openDesk(first.storage);
  const all = await startAll('one', 0, {});
  await pass(5000);
  expect(called).toEqual([37, 38, 39]);
  expect((await all.get(36))?.variables).toEqual({ result: { ok: false, error: 'interrupted' } });
});

it.each([
  [undefined, 4],
  ['bank', 2],
])('two names with the group %s run %i calls', async (group, count) => {
  const { open, pass, startAll } = await openDesk();
  for (const name of ['one', 'two']) await startAll(name, 3, { concurrency: 2, group });
  await pass(5000);
  expect(open).toHaveLength(count);
});

it('a time limit begins with the function, and frees its place', async () => {
  const { called, pass, startAll } = await openDesk();
  await pass(5000);
  const all = await startAll('one', 3, { concurrency: 1, timeoutMilliseconds: 100 });
  await pass(100);
  expect([called, (await all.counts()).finished]).toEqual([[0, 1], 1]);
});

it('a waiting call does not start once the process has lost its instances', async () => {
  const { storage, called, pass, endAll, startAll } = await openDesk();
  await pass(5000);
  await startAll('one', 2, { concurrency: 1 });
  await pass(0);
  Object.assign(storage, { isLeased: () => false, write: () => Promise.reject(new Error('replaced')) });
  await endAll();
  expect(called).toEqual([0]);
});

it('one section of node.start may start more calls than the limit', async () => {
  const { node, called, work, pass, endAll } = await openDesk();
  await node.start(newAFan, { self: 2, params: { works: { work, concurrency: 2 } } });
  await pass(0);
  expect(called).toEqual([1, 2]);
  await endAll();
  expect(called).toEqual([1, 2, 3]);
});

it.each([{ concurrency: 0 }, { concurrency: 1.5 }, { group: 'bank' }])('a task refuses %j', (options) => {
  expect(() => rt.newTask(() => true, options)).toThrow('concurrency');
});
