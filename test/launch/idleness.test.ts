/** A run ends only when no archetype, message, timer or task is active. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { newLocalSharedVariable } from '../../runtime/index.ts';
import type { Activity } from '../../runtime/launch/running/idleness.ts';
import { Idleness, whileDraining } from '../../runtime/launch/running/idleness.ts';
import { LaunchedNode } from '../../runtime/launch/running/launched-node.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { settle } from '../waiting.ts';
import { FakeChild, moduleOf, plan } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

describe('the supervisor', () => {
  const quiet: Activity = {
    progress: 7,
    patienceMilliseconds: 0,
    balance: 0,
    undelivered: 0,
    replicas: [['x', 1]],
    unreadInputs: 0,
    waiting: [],
    congested: [],
  };

  /** Polls two nodes every 10 ms. The second is quiet. */
  function idleAfterMilliseconds(first: (now: number) => Partial<Activity>): number {
    const idleness = new Idleness();
    for (let now = 0; now < 100_000; now += 10)
      if (idleness.observe([{ ...quiet, ...first(now) }, quiet], now)) return now;
    return Infinity;
  }

  it.each<[string, Partial<Activity>, number]>([
    ['nothing', {}, 120],
    ['a timer', { patienceMilliseconds: 500 }, 620],
    ['a busy node', { patienceMilliseconds: Infinity }, Infinity],
    ['a message in flight', { balance: 1 }, 3120],
    ['an unacknowledged message', { undelivered: 1 }, 3120],
    ['replicas that differ', { replicas: [['x', 2]] }, 3120],
  ])('waits for %s before it calls a run idle', (_, activity, milliseconds) => {
    expect(idleAfterMilliseconds(() => activity)).toBe(milliseconds);
  });

  it('begins its wait again after any progress', () => {
    expect(idleAfterMilliseconds((now) => ({ progress: Math.min(now, 1000) }))).toBe(1120);
  });

  it.each<[string, (now: number) => Partial<Activity>, number]>([
    ['has no message left', () => ({}), 620],
    ['has sent more than it has received', () => ({ balance: 5 }), 620],
    ['still hears from its peers', (now) => ({ progress: now, patienceMilliseconds: Infinity }), 620],
    ['has a message that nobody acknowledges', () => ({ undelivered: 1 }), 60_120],
    ['delivers its last message after five seconds', (now) => ({ undelivered: Number(now < 5000) }), 5620],
  ])('with peers elsewhere, ends a finished node that %s', (_, activity, milliseconds) => {
    expect(idleAfterMilliseconds((now) => whileDraining({ ...quiet, ...activity(now) }))).toBe(milliseconds);
  });
});

describe('a node', () => {
  const waiter = moduleOf(
    specOf(
      `procedure Wait(ref alarm) { p: await alarm; return }
      archetype A(ref clock, ref timer, ref work, ref in, ref x) variables due = 0; {
        a: due := clock + 86400000; if (For = "task") { work := 1 };
        b: if (For = "deadline") { await clock >= due }
           else if (For = "poll") { poll: await Head(<<clock>>) >= due }
           else if (For = "timer") { await timer }
           else if (For = "late timer") { either with (n \\in 1..1000) { await x = n } or { await timer } }
           else if (For = "late deadline") { either with (n \\in 1..1000) { await x = n } or { await clock >= due } }
           else if (For = "task") { await work.ok }
           else if (For = "input") { await in = 1 }
           else if (For = "variable") { await x = 1 }
           else if (For = "procedure") { call Wait(ref timer) } }
      process (P = 1) == instance A(NewClock(1), NewTimer, NewTask({Ok(1)}), NewInputChannel({1}, 1), 0)
        mapping @1 via Clock mapping @2 via Timer mapping @3 via Task mapping @4 via InputChannel;`,
      'CONSTANT For',
    ),
  );

  /** The report of a node whose archetype has run until it waits for this thing. */
  async function activityWhileWaiting(thing: string, own: object = {}): Promise<Activity> {
    const work = (_input: unknown, signal: AbortSignal): Promise<unknown> =>
      new Promise((resolve) => signal.addEventListener('abort', () => resolve(1)));
    const params = { work, timer: '60min', ...own };
    return (await running(waiter, { constants: { For: thing }, archetypes: { A: { params } } })).activity();
  }

  /** A node whose archetype has run until it waits. */
  async function running(module: typeof waiter, settings: object): Promise<LaunchedNode> {
    const deployment = await plan(module, { settings });
    // A node warns of a section that polls.
    const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    onTestFinished(() => stderr.mockRestore());
    const node = new LaunchedNode(async () => deployment, new FakeChild().channel);
    await node.bind(new Map([['1', await node.listen('1', true, undefined)]]), []);
    void node.run();
    onTestFinished(() => node.halt().then(() => node.close()));
    await settle();
    return node;
  }

  it('is active while an archetype sleeps until a deadline', async () => {
    expect(await activityWhileWaiting('deadline')).toMatchObject({
      patienceMilliseconds: Infinity,
      waiting: [expect.stringMatching(/^A\(1\) waits at A.b \(s.tla:.*\) for clock.$/)],
    });
  });

  const silentStream = { [Symbol.asyncIterator]: () => ({ next: () => new Promise(() => undefined) }) };

  it.each([
    ['a clock that it polls', 'poll', {}, Infinity],
    ['a running task', 'task', {}, Infinity],
    ['a timer', 'timer', {}, 3_600_000],
    ['a timer behind 1,000 other choices', 'late timer', {}, 3_600_000],
    ['a deadline behind them', 'late deadline', {}, Infinity],
    ['a timer inside a procedure', 'procedure', {}, 3_600_000],
    ['stdin', 'input', {}, 0],
    ["a stream of the user's", 'input', { in: silentStream }, Infinity],
    ['a list of inputs that has ended', 'input', { in: [] }, 0],
    ['a plain variable', 'variable', {}, 0],
    ["a resource of the user's", 'variable', { x: newLocalSharedVariable(0) }, Infinity],
  ])('reports how long %s may still wake its archetype', async (_, thing, params, milliseconds) => {
    expect((await activityWhileWaiting(thing, params)).patienceMilliseconds).toBe(milliseconds);
  });

  it("ignores a stream of the user's that its archetype does not wait for", async () => {
    expect((await activityWhileWaiting('timer', { in: silentStream })).patienceMilliseconds).toBe(3_600_000);
  });

  it('counts it as progress if a blocked step starts a timer of a map', async () => {
    const pausing = moduleOf(
      specOf(
        `archetype A(ref work, ref pause[_]) { a: work := 1; b: await work.ok; await pause["mail"] }
        process (P = 1) == instance A(NewTask({Ok(1)}), [name \\in {"mail"} |-> NewTimer])
          mapping @1 via Task mapping @2[_] via Timer;`,
      ),
    );
    let finish = (): void => undefined;
    const work = (): Promise<void> => new Promise((resolve) => (finish = resolve));
    const node = await running(pausing, { archetypes: { A: { params: { work, pause: '60min' } } } });
    const before = (await node.activity()).progress;
    finish();
    await settle();
    expect(await node.activity()).toMatchObject({ progress: before + 1, patienceMilliseconds: 3_600_000 });
  });

  it('waits for nothing once its archetype has finished', async () => {
    expect(await activityWhileWaiting('nothing')).toMatchObject({ patienceMilliseconds: 0, waiting: [] });
  });
});
