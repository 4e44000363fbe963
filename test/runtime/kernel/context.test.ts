import { describe, expect, it } from 'vitest';
import { Decider } from '../../../runtime/kernel/contract/decider.ts';
import {
  ArchetypeError,
  ContextConfigError,
  defineConstantValue,
  ensureArchetypeRefParam,
  ensureArchetypeValueParam,
  ensureMPCalContextConfigs,
  newMPCalContext,
  Resource,
  UnsupportedOperation,
  withScheduler,
} from '../../../runtime/kernel/index.ts';
import type { CommitScope, MPCalContextConfig } from '../../../runtime/kernel/index.ts';
import { makeTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  Answering,
  archetypeOf,
  BLOCKED,
  DONE,
  Outside,
  resourceOf,
  Shared,
  TestFrame,
} from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { makeWorld } from './world.ts';

const refs = (bindings: Readonly<Record<string, Resource>>): MPCalContextConfig =>
  ensureMPCalContextConfigs(
    ...Object.entries(bindings).map(([name, resource]) => ensureArchetypeRefParam(name, resource)),
  );

/** Increments `x` whenever it is below `limit`. */
const counting = (limit: number): ReturnType<typeof archetypeOf> =>
  archetypeOf(
    'Count',
    {
      loop: (iface, frame) => {
        const x = iface.read(resourceOf(frame, 'x'));
        if (x === undefined) return BLOCKED;
        if ((x as number) >= limit) return BLOCKED;
        iface.write(resourceOf(frame, 'x'), (x as number) + 1);
        return 0;
      },
    },
    { refs: ['x'] },
  );

/** Finishes once `x` reaches `target`. */
const waiting = (target: number): ReturnType<typeof archetypeOf> =>
  archetypeOf(
    'Wait',
    {
      wait: (iface, frame) => {
        const x = iface.read(resourceOf(frame, 'x'));
        if (x === undefined || (x as number) < target) return BLOCKED;
        return DONE;
      },
    },
    { refs: ['x'] },
  );

describe('a section', () => {
  it('commits its writes and continues at the next label', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const archetype = archetypeOf(
      'Two',
      {
        first: (iface, frame) => (iface.write(resourceOf(frame, 'x'), 1) ? 1 : BLOCKED),
        second: (iface, frame) => {
          expect(iface.read(resourceOf(frame, 'x'))).toBe(1);
          return iface.write(resourceOf(frame, 'x'), 2) ? DONE : BLOCKED;
        },
      },
      { refs: ['x'] },
    );
    const run = newMPCalContext(1, archetype, refs({ x }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(x.value).toBe(2);
    expect(x.commits).toBe(2);
  });

  it('sees its own uncommitted writes, which are hidden from others', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const seen: (Value | undefined)[] = [];
    const archetype = archetypeOf(
      'Own',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'x'), 5);
          seen.push(iface.read(resourceOf(frame, 'x')), x.value);
          return DONE;
        },
      },
      { refs: ['x'] },
    );
    const run = newMPCalContext(1, archetype, refs({ x }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(seen).toEqual([5, 0]);
  });

  it('has no effect when it aborts', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const archetype = archetypeOf(
      'Abandon',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'x'), 5);
          iface.print('never');
          return BLOCKED;
        },
      },
      { refs: ['x'] },
    );
    const context = newMPCalContext(1, archetype, refs({ x }), withScheduler(scheduler));
    void context.run();
    await environment.runUntilIdle();
    expect([x.value, x.aborts, environment.printed]).toEqual([0, 1, []]);
    await context.stop();
  });

  it('tries the other branch of a choice when the first is blocked', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const archetype = archetypeOf(
      'Choice',
      {
        only: (iface, frame) => {
          const branch = iface.choose(0, 2);
          iface.write(resourceOf(frame, 'x'), branch + 10);
          return branch === 0 ? BLOCKED : DONE;
        },
      },
      { refs: ['x'] },
    );
    for (let seed = 1; seed <= 8; seed += 1) {
      const run = newMPCalContext(1, archetype, refs({ x }), withScheduler(scheduler)).run();
      await environment.runUntilIdle();
      await run;
      expect(x.value).toBe(11);
    }
  });

  it('prints nothing for a branch that has blocked', () => {
    const { environment, scheduler } = makeWorld();
    let attempts = 0;
    const only: Body = (iface) => {
      iface.choose(0, 2);
      iface.print((attempts += 1));
      return attempts === 1 ? BLOCKED : DONE;
    };
    void newMPCalContext(1, archetypeOf('Print', { only }), withScheduler(scheduler)).run();
    environment.runDeferred();
    expect(environment.printed).toEqual(['2']);
  });

  it('fails with label, process and cause when its body throws', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const cause = new Error('no such element');
    const archetype = archetypeOf(
      'Bad',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'x'), 1);
          throw cause;
        },
      },
      { refs: ['x'] },
    );
    const run = newMPCalContext(7, archetype, refs({ x }), withScheduler(scheduler)).run();
    const failure = run.catch((error: unknown) => error);
    await environment.runUntilIdle();
    expect(await failure).toBeInstanceOf(ArchetypeError);
    expect(await failure).toMatchObject({
      code: 'ARCHETYPE_FAILED',
      label: 'Bad.only',
      self: 7,
      cause,
      message: 'Bad.only of process 7 failed: no such element',
    });
    expect(x.value).toBe(0);
  });
});

describe('a parked context', () => {
  it('uses no turns, no timers and no CPU while nothing changes', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const context = newMPCalContext(1, waiting(1), refs({ x }), withScheduler(scheduler));
    void context.run();
    await environment.runUntilIdle();
    const turns = environment.turns;
    await environment.advance(60_000);
    expect(environment.turns).toBe(turns);
    expect(environment.clock.timersPending).toBe(0);
    await context.stop();
  });

  it('wakes when another context changes a variable it read', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const waiter = newMPCalContext(1, waiting(3), refs({ x }), withScheduler(scheduler)).run();
    const counter = newMPCalContext(2, counting(3), refs({ x }), withScheduler(scheduler));
    void counter.run();
    await environment.runUntilIdle();
    await waiter;
    expect(x.value).toBe(3);
    await counter.stop();
  });

  it('waits on the resources read by every combination of choices', async () => {
    const { environment, scheduler } = makeWorld();
    const sources = [new Shared(0), new Shared(0), new Shared(0)];
    const archetype = archetypeOf(
      'Any',
      {
        only: (iface, frame) =>
          iface.read(resourceOf(frame, `s${iface.choose(0, 3)}`)) === 1 ? DONE : BLOCKED,
      },
      { refs: ['s0', 's1', 's2'] },
    );
    const setOne = archetypeOf(
      'Set',
      { only: (iface, frame) => (iface.write(resourceOf(frame, 'x'), 1) ? DONE : BLOCKED) },
      { refs: ['x'] },
    );
    for (const source of sources) {
      for (const other of sources) other.value = 0;
      const bindings = refs({ s0: sources[0] as Shared, s1: sources[1] as Shared, s2: sources[2] as Shared });
      const run = newMPCalContext(1, archetype, bindings, withScheduler(scheduler)).run();
      await environment.runUntilIdle();
      void newMPCalContext(2, setOne, refs({ x: source }), withScheduler(scheduler)).run();
      await environment.runUntilIdle();
      await run;
    }
  });

  it('is not woken by a resource that it waited for at an earlier label', () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const y = new Shared(0);
    let attempts = 0;
    const first: Body = (iface) => (iface.read(x) === iface.read(y) ? BLOCKED : 1);
    const second: Body = () => ((attempts += 1), BLOCKED);
    void newMPCalContext(1, archetypeOf('Two', { first, second }), withScheduler(scheduler)).run();
    for (const changed of [x, y]) {
      environment.runDeferred();
      changed.value = 1;
      changed.wake();
    }
    environment.runDeferred();
    expect(attempts).toBe(1);
  });

  it('reruns its section when a suspended read completes', async () => {
    const { environment, scheduler } = makeWorld();
    class Slow extends Resource {
      answer: Value | undefined;
      asked = 0;
      protected override readValue(): Value | undefined {
        if (this.answer === undefined) this.asked += 1;
        return this.answer;
      }
      override commit(): void {
        this.answer = undefined;
      }
      override abort(): void {
        this.asked += 0;
      }
    }
    const slow = new Slow();
    const out = new Outside();
    const archetype = archetypeOf(
      'Reads',
      {
        only: (iface, frame) => {
          const value = iface.read(resourceOf(frame, 'slow'));
          if (value === undefined) return BLOCKED;
          return iface.write(resourceOf(frame, 'out'), value) ? DONE : BLOCKED;
        },
      },
      { refs: ['slow', 'out'] },
    );
    const run = newMPCalContext(1, archetype, refs({ slow, out }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect([slow.asked, out.seen]).toEqual([1, []]);
    slow.answer = 'here';
    slow.wake();
    await environment.runUntilIdle();
    await run;
    expect(out.seen).toEqual(['here']);
  });

  it('has aborted its attempt if a read inside a closure blocked', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const answering = new Answering();
    answering.owner = { self: 0, touch: () => undefined };
    const archetype = archetypeOf(
      'Nested',
      {
        only: (iface, frame) => {
          iface.write(resourceOf(frame, 'x'), 1);
          [1].map(() => iface.readNested(resourceOf(frame, 'locked'), []));
          return DONE;
        },
      },
      { refs: ['x', 'locked'] },
    );
    const run = newMPCalContext(1, archetype, refs({ x, locked: answering }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect(x.value).toBe(0);
    answering.owner = undefined;
    answering.wake();
    await environment.runUntilIdle();
    await run;
    expect(x.value).toBe(1);
  });
});

describe('atomic commit', () => {
  const writeBoth = archetypeOf(
    'Both',
    {
      only: (iface, frame) => {
        (frame as TestFrame).counter += 1;
        iface.write(resourceOf(frame, 'x'), 1);
        iface.write(resourceOf(frame, 'y'), 1);
        return DONE;
      },
    },
    { refs: ['x', 'y'] },
  );

  it('changes nothing when one resource vetoes, and tries again', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const y = new Answering();
    y.verdicts.push(false, false);
    const run = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(y.log).toEqual(['preCommit', 'abort', 'preCommit', 'abort', 'preCommit', 'commit']);
    expect([x.commits, x.aborts, x.value, y.value]).toEqual([1, 2, 1, 1]);
  });

  it('restores the variables of a vetoed section', async () => {
    const { environment, scheduler } = makeWorld();
    const y = new Answering();
    y.verdicts.push(false);
    const seen: number[] = [];
    const archetype = archetypeOf(
      'Frames',
      {
        only: (iface, frame) => {
          seen.push(frame.counter);
          iface.write(resourceOf(frame, 'y'), 1);
          frame.counter += 1;
          return DONE;
        },
      },
      { refs: ['y'] },
    );
    const run = newMPCalContext(1, archetype, refs({ y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(seen).toEqual([0, 0]);
  });

  it.each([
    ['leaves mayVeto out', undefined, [0, 0]],
    ['denies that it may veto', false, 'although its mayVeto is false'],
  ])('never corrupts a variable if a vetoing element of a map %s', async (_, mayVeto, expected) => {
    const { environment, scheduler } = makeWorld();
    const verdicts = [false, true];
    const element = Object.assign(new Shared(0), { preCommit: () => verdicts.shift() });
    if (mayVeto !== undefined) Object.defineProperty(element, 'mayVeto', { value: mayVeto });
    const y = Object.assign(new Shared(0), { write: element.write.bind(element) });
    const seen: number[] = [];
    const archetype = archetypeOf(
      'Frames',
      {
        only: (iface, frame) => {
          seen.push(frame.counter);
          iface.write(resourceOf(frame, 'y'), 1);
          frame.counter += 1;
          return DONE;
        },
      },
      { refs: ['y'] },
    );
    const outcome = newMPCalContext(1, archetype, refs({ y }), withScheduler(scheduler))
      .run()
      .then(() => seen, String);
    await environment.runUntilIdle();
    expect(await outcome).toEqual(Array.isArray(expected) ? expected : expect.stringContaining(expected));
  });

  it('backs off when a resource keeps vetoing', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const y = new Answering();
    for (let veto = 0; veto < 10; veto += 1) y.verdicts.push(false);
    const run = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect(x.aborts).toBeLessThan(10);
    expect(environment.clock.timersPending).toBe(1);
    await environment.advance(1000);
    await run;
    expect(x.value).toBe(1);
  });

  it.each([false, true])(
    'tries the other choices of a section that is always vetoed (fair: %s)',
    async (isFair) => {
      const { environment, scheduler } = makeWorld();
      const x = new Shared(0);
      const y = new Answering();
      y.verdicts.push(...new Array<boolean>(1000).fill(false));
      const either: Body = (iface, frame) => {
        if (iface.choose(0, 2, isFair) === 0) return iface.write(resourceOf(frame, 'y'), 1) ? DONE : BLOCKED;
        const count = iface.read(resourceOf(frame, 'x')) as number;
        iface.write(resourceOf(frame, 'x'), count + 1);
        return count < 4 ? 0 : DONE;
      };
      const archetype = archetypeOf('Either', { either }, { refs: ['x', 'y'] });
      void newMPCalContext(1, archetype, refs({ x, y }), withScheduler(scheduler)).run();
      await environment.runUntilIdle();
      await environment.advance(1000);
      expect(x.value).toBe(5);
    },
  );

  it('does not back off after the vetoes of a decider', async () => {
    const { environment, scheduler } = makeWorld();
    let decisions = 0;
    class Contended extends Decider {
      override decide = (): Promise<boolean> => Promise.resolve((decisions += 1) === 10);
      protected override load = (): Value => 0;
      protected override store(): void {}
    }
    const x = new Shared(0);
    void newMPCalContext(1, writeBoth, refs({ x, y: new Contended() }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect([decisions, x.value]).toEqual([10, 1]);
  });

  it.each(['another resource vetoes late', 'the context stops'])('asks no decider if %s', async (event) => {
    const { environment, scheduler } = makeWorld();
    const log: string[] = [];
    class Remote extends Decider {
      override decide = (): Promise<boolean> => Promise.resolve(log.push('decide') > 0);
      protected override load = (): Value => 0;
      protected override store(): void {}
    }
    const x = new Answering();
    let vote: (verdict: boolean) => void = () => undefined;
    x.verdicts.push(new Promise((resolve) => (vote = resolve)), new Promise(() => undefined));
    const context = newMPCalContext(1, writeBoth, refs({ x, y: new Remote() }), withScheduler(scheduler));
    void context.run();
    await environment.runUntilIdle();
    if (event === 'the context stops') void context.stop();
    vote(event === 'the context stops');
    await environment.runUntilIdle();
    expect([log, x.value]).toEqual([[], 0]);
  });

  it("does not let one resource's late approval overrule another's veto", async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Answering();
    const y = new Answering();
    x.verdicts.push(Promise.resolve(true));
    y.verdicts.push(false);
    void newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect(y.log).toEqual(['preCommit', 'abort', 'preCommit', 'commit']);
  });

  it('tells a resource that its effects are lost if the commit of another one fails', async () => {
    const { environment, scheduler } = makeWorld();
    const causes: string[] = [];
    const commit = (scope: CommitScope): void =>
      scope.release(
        () => causes.push('sent'),
        (cause) => causes.push(String(cause)),
      );
    const x = Object.assign(new Outside(), { commit });
    const y = Object.assign(new Answering(), { commit: () => Promise.reject(new Error('no luck')) });
    const failure = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler))
      .run()
      .catch(String);
    await environment.runUntilIdle();
    expect(causes).toEqual([await failure]);
  });

  it('prints nothing for a vetoed attempt', async () => {
    const { environment, scheduler } = makeWorld();
    const y = new Answering();
    y.verdicts.push(false);
    const only: Body = (iface, frame) => {
      iface.print('once');
      return iface.write(resourceOf(frame, 'y'), 1) ? DONE : BLOCKED;
    };
    void newMPCalContext(
      1,
      archetypeOf('Print', { only }, { refs: ['y'] }),
      refs({ y }),
      withScheduler(scheduler),
    ).run();
    await environment.runUntilIdle();
    expect(environment.printed).toHaveLength(1);
  });

  it('locks touched resources during an asynchronous vote, parking other sections', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const y = new Answering();
    let agree: (verdict: boolean) => void = () => undefined;
    y.verdicts.push(new Promise((resolve) => (agree = resolve)));
    const writer = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    const reader = newMPCalContext(2, waiting(0), refs({ x }), withScheduler(scheduler));
    const read = reader.run();
    await environment.runUntilIdle();
    expect([x.value, reader.currentLabel]).toEqual([0, 'Wait.wait']);
    agree(true);
    await environment.runUntilIdle();
    await Promise.all([writer, read]);
    expect(x.value).toBe(1);
  });

  it('aborts and retries after an asynchronous veto', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(0);
    const y = new Answering();
    y.verdicts.push(Promise.resolve(false), Promise.resolve(true));
    const run = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect([x.commits, x.aborts, x.value]).toEqual([1, 1, 1]);
  });

  it('holds effects until an asynchronous commit completes', async () => {
    const { environment, scheduler } = makeWorld();
    const x = new Outside();
    const y = new Answering();
    let finish: () => void = () => undefined;
    y.commitAnswer = new Promise((resolve) => (finish = resolve));
    const run = newMPCalContext(1, writeBoth, refs({ x, y }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    expect(x.seen).toEqual([]);
    finish();
    await environment.runUntilIdle();
    await run;
    expect(x.seen).toEqual([1]);
  });
});

describe('stopping', () => {
  it('ends a parked context', async () => {
    const { environment, scheduler } = makeWorld();
    const context = newMPCalContext(1, waiting(1), refs({ x: new Shared(0) }), withScheduler(scheduler));
    const run = context.run();
    await environment.runUntilIdle();
    await context.stop();
    await run;
    context.wake();
    expect(context.currentLabel).toBeUndefined();
  });

  it('finishes the commit in progress', async () => {
    const { environment, scheduler } = makeWorld();
    const y = new Answering();
    let agree: (verdict: boolean) => void = () => undefined;
    y.verdicts.push(new Promise((resolve) => (agree = resolve)));
    const archetype = archetypeOf(
      'Loop',
      { only: (iface, frame) => (iface.write(resourceOf(frame, 'y'), 9) ? 0 : BLOCKED) },
      { refs: ['y'] },
    );
    const context = newMPCalContext(1, archetype, refs({ y }), withScheduler(scheduler));
    const run = context.run();
    await environment.runUntilIdle();
    const stopped = context.stop();
    agree(true);
    await environment.runUntilIdle();
    await Promise.all([stopped, run]);
    expect(y.value).toBe(9);
  });
});

describe('procedures', () => {
  it('restore the variables of the caller after recursion and tail calls', async () => {
    const { environment, scheduler } = makeWorld();
    const out = new Outside();
    const newCallee = (n: number, caller: TestFrame): TestFrame => {
      const callee = new TestFrame();
      callee.counter = n;
      callee['out'] = caller['out'];
      return callee;
    };
    const archetype = archetypeOf(
      'Caller',
      {
        start: (iface, frame) => {
          frame.counter = 100;
          return iface.call(newCallee(3, frame), 2, 1);
        },
        after: (iface, frame) => (iface.write(resourceOf(frame, 'out'), frame.counter) ? DONE : BLOCKED),
        down: (iface, frame) =>
          frame.counter === 0 ? iface.return() : iface.call(newCallee(frame.counter - 1, frame), 2, 3),
        up: (iface, frame) => (iface.write(resourceOf(frame, 'out'), frame.counter) ? 4 : BLOCKED),
        tail: (iface, frame) => iface.tailCall(newCallee(0, frame), 2),
      },
      { refs: ['out'] },
    );
    const run = newMPCalContext(1, archetype, refs({ out }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(out.seen).toEqual([1, 2, 3, 100]);
  });

  it('accept the same variable for two reference parameters', async () => {
    const { environment, scheduler } = makeWorld();
    const out = new Outside();
    const archetype = archetypeOf(
      'ByRef',
      {
        start: (iface, frame) => {
          const callee = new TestFrame();
          callee['a'] = iface.localRef(frame, 'counter');
          callee['b'] = iface.localRef(frame, 'counter');
          return iface.call(callee, 2, 1);
        },
        after: (iface, frame) => (iface.write(resourceOf(frame, 'out'), frame.counter) ? DONE : BLOCKED),
        body: (iface, frame) => {
          iface.write(resourceOf(frame, 'a'), 6);
          const b = iface.read(resourceOf(frame, 'b'));
          if (b === undefined) return BLOCKED;
          iface.write(resourceOf(frame, 'a'), (b as number) * 7);
          return iface.return();
        },
      },
      { refs: ['out'] },
    );
    const run = newMPCalContext(1, archetype, refs({ out }), withScheduler(scheduler)).run();
    await environment.runUntilIdle();
    await run;
    expect(out.seen).toEqual([42]);
  });
});

describe('configuring a context', () => {
  const archetype = archetypeOf(
    'A',
    { l: () => DONE },
    { refs: ['net', 'log'], values: ['id'], constants: ['N', 'M'] },
  );
  const problemOf = (...configs: MPCalContextConfig[]): unknown => {
    try {
      newMPCalContext(1, archetype, ...configs);
      return undefined;
    } catch (error) {
      return error;
    }
  };
  const constants = [defineConstantValue('N', 1), defineConstantValue('M', 2)];

  it('reports all missing and unknown parameters together', () => {
    const error = problemOf(...constants, refs({ nett: new Shared(0), log: new Shared(0) }));
    expect(error).toBeInstanceOf(ContextConfigError);
    expect((error as Error).message).toBe(
      'A: reference parameter net is not bound; A has no reference parameter nett (it has: net, log); value parameter id is not bound',
    );
  });

  it('reports every constant without a value', () => {
    expect((problemOf(ensureArchetypeValueParam('id', 1)) as Error).message).toContain(
      'no value for constant N, M of Test',
    );
  });

  it('reports a duplicate definition', () => {
    expect((problemOf(...constants, defineConstantValue('N', 3)) as Error).message).toBe(
      'constant N is given twice',
    );
  });

  it('names the operation that a resource does not support', () => {
    expect(() => new Outside().read({ self: 1, touch: () => undefined })).toThrow(UnsupportedOperation);
    expect(() => new Outside().read({ self: 1, touch: () => undefined })).toThrow(
      'Outside does not support read',
    );
  });
});

describe('a read inside a closure', () => {
  it.each([
    [[], '<<<<1, 2>>, <<3, 4>>>>'],
    [[2], '<<3, 4>>'],
    [[2, 1], '3'],
  ])('at the indices %j gives %s', (indices, expected) => {
    const { environment, scheduler } = makeWorld();
    const x = new Shared(makeTuple(makeTuple(1, 2), makeTuple(3, 4)));
    const only: Body = (iface) => (iface.print(iface.readNested(x, indices)), DONE);
    void newMPCalContext(1, archetypeOf('Nested', { only }), withScheduler(scheduler)).run();
    environment.runDeferred();
    expect(environment.printed).toEqual([expected]);
  });
});
