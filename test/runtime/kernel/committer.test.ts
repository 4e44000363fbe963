/** Commits that take time, and what a stop or a failure does to them. context.test.ts has the plain cases. */
import { describe, expect, it } from 'vitest';
import { Decider } from '../../../runtime/kernel/contract/decider.ts';
import { FailureSignal } from '../../../runtime/kernel/failure-signal.ts';
import {
  DurableStore,
  newMPCalContext,
  withDurability,
  withScheduler,
} from '../../../runtime/kernel/index.ts';
import type { CommitScope, MPCalContextConfig, Resource, Verdict } from '../../../runtime/kernel/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { Answering, archetypeOf, BLOCKED, DONE, DurableNumber, Outside, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { makeWorld, ManualStorage } from './world.ts';

function setUp() {
  const { environment, scheduler } = makeWorld();
  const warnings: string[] = [];
  Object.assign(environment, { warn: ({ message }: Error) => warnings.push(message) });
  const storage = new ManualStorage();
  return {
    environment,
    warnings,
    storage,
    store: new DurableStore(storage, scheduler),
    idle: () => environment.runUntilIdle(),
    /** `outcome` becomes "done" or the message of the failure. */
    start(bodies: Record<string, Body>, ...configs: MPCalContextConfig[]) {
      const context = newMPCalContext(1, archetypeOf('A', bodies), withScheduler(scheduler), ...configs);
      const run = { context, outcome: 'open' };
      context.run().then(
        () => (run.outcome = 'done'),
        ({ message }: Error) => (run.outcome = message),
      );
      return run;
    },
  };
}

/** A promise that the test settles. */
function later<Result>() {
  let resolve: (result: Result) => void = () => undefined;
  let reject: (error: Error) => void = () => undefined;
  const promise = new Promise<Result>((...ends) => ([resolve, reject] = ends));
  return { promise, resolve, reject };
}

/** A section that writes 1 to each resource. */
const writing =
  (resources: readonly Resource[], next = DONE): Body =>
  (iface) =>
    resources.every((resource) => iface.write(resource, 1)) ? next : BLOCKED;

const voting = (...verdicts: Verdict[]): Answering => {
  const resource = new Answering();
  resource.verdicts.push(...verdicts);
  return resource;
};

const doubting = (...verdicts: Verdict[]): Answering =>
  Object.assign(voting(...verdicts), { doubtsReads: () => true });

const thrower = (message: string) => (): never => {
  throw new Error(message);
};

const failed = (reason: string, label = 'only'): string => `A.${label} of process 1 failed: ${reason}`;

class Remote extends Decider {
  readonly decision = later<boolean>();
  asked = 0;
  value: Value = 0;

  override decide(): Promise<boolean> {
    this.asked += 1;
    return this.decision.promise;
  }

  protected override load(): Value {
    return this.value;
  }

  protected override store(value: Value): void {
    this.value = value;
  }
}

/** An output whose consumer fails when the test says so. */
class Consumed extends Outside {
  readonly signal = new FailureSignal<Error>((callback) => callback());
  private readonly outlet = {
    onFailure: (listener: (error: Error) => void) => this.signal.onFailure(listener),
    whenIdle: () => Promise.resolve(),
  };

  override commit(scope: CommitScope): void {
    scope.follow?.(this.outlet);
    super.commit(scope);
  }
}

describe('a vote', () => {
  it('that rejects fails the context, and undoes and unlocks the other resources', async () => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = new Shared(0);
    const run = start({ only: writing([x, voting(vote.promise)]) });
    await idle();
    const next = start({ only: (iface) => (iface.read(x) === 0 ? DONE : BLOCKED) });
    await idle();
    expect(next.outcome).toBe('open');
    vote.reject(new Error('no quorum'));
    await idle();
    expect([run.outcome, next.outcome]).toEqual([failed('no quorum'), 'done']);
  });

  it.each(['preCommit', 'commit'])('is ignored once another resource has thrown in %s', async (method) => {
    const { start, idle } = setUp();
    const answer = later<never>();
    const slow = Object.assign(new Answering(), { [method]: () => answer.promise });
    const run = start({
      only: writing([slow, Object.assign(new Shared(0), { [method]: thrower('first') })]),
    });
    await idle();
    // An unhandled rejection would end the process.
    answer.reject(new Error('second'));
    await idle();
    expect(run.outcome).toBe(failed('first'));
  });

  it('keeps its locks through a slow commit that follows', async () => {
    const { start, idle } = setUp();
    const commit = later<undefined>();
    const x = new Shared(0);
    start({
      only: writing([x, Object.assign(voting(Promise.resolve(true)), { commitAnswer: commit.promise })]),
    });
    await idle();
    const reader = start({ only: (iface) => (iface.read(x) === 1 ? DONE : BLOCKED) });
    await idle();
    expect(reader.outcome).toBe('open');
    commit.resolve(undefined);
    await idle();
    expect(reader.outcome).toBe('done');
  });

  it.each<[string, () => Body]>([
    ['blocks', () => () => BLOCKED],
    ['commits', () => () => DONE],
    ['commits slowly', () => writing([voting(Promise.resolve(true))])],
    ['is vetoed', () => writing([voting(false)])],
    ['fails', () => thrower('unrelated')],
  ])('keeps its write while a section that has found it locked %s', async (_, rest) => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = doubting(vote.promise);
    const run = start({ only: writing([x]) });
    await idle();
    const body = rest();
    start({ only: (iface, frame) => (iface.read(x), body(iface, frame)) });
    await idle();
    vote.resolve(true);
    await idle();
    expect([run.outcome, x.log.slice(0, 2), x.value]).toEqual(['done', ['preCommit', 'commit'], 1]);
  });

  it.each([
    [false, 'vetoed, vetoed, waiting'],
    [true, 'vetoed, waiting, next'],
  ])('with the result %s lets no section be overtaken', async (verdict, expected) => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = voting(vote.promise);
    const order: string[] = [];
    const noting =
      (name: string, next: number): Body =>
      (iface) =>
        iface.write(x, 1) && order.push(name) > 0 ? next : BLOCKED;
    start({ first: noting('vetoed', verdict ? 1 : DONE), second: noting('next', DONE) });
    start({ only: noting('waiting', DONE) });
    await idle();
    vote.resolve(verdict);
    await idle();
    expect(order.join(', ')).toBe(expected);
  });
});

it.each([
  ['fair branch waits for it, once another has gone first', true, 1],
  ['branch that is not fair never waits for it', false, 5],
])('if a commit has locked a variable, a %s', async (_, isFair, expected) => {
  const { start, idle, environment } = setUp();
  Object.assign(environment, { random: () => 0 });
  const vote = later<boolean>();
  const x = voting(vote.promise);
  const ticks = new Shared(0);
  start({ only: writing([x]) });
  const poll = start({
    only: (iface) => {
      if (iface.choose(0, 2, isFair) === 0) return iface.read(x) === undefined ? BLOCKED : DONE;
      const count = iface.read(ticks) as number;
      return count < 5 && iface.write(ticks, count + 1) ? 0 : BLOCKED;
    },
  });
  await idle();
  vote.resolve(true);
  await idle();
  expect([poll.outcome, ticks.value]).toEqual(['done', expected]);
});

describe('a section that throws', () => {
  const asserting =
    (x: Resource, y: Resource): Body =>
    (iface, frame) => {
      iface.write(y, (frame.counter += 1));
      return iface.read(x) === 0 ? thrower('assertion')() : DONE;
    };

  it.each([
    ['at once', true],
    ['later', Promise.resolve(true)],
  ])('fails and commits nothing if its doubtful read is confirmed %s', async (_, verdict) => {
    const { start, idle } = setUp();
    const x = doubting(verdict);
    const y = new Answering();
    const run = start({ only: asserting(x, y) });
    await idle();
    expect([run.outcome, x.log.slice(0, 2)]).toEqual([failed('assertion'), ['abort', 'preCommit']]);
    expect(new Set(y.log)).toEqual(new Set(['abort']));
  });

  it('runs again with its earlier variables if the read was stale', async () => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = doubting(vote.promise);
    const y = new Shared(0);
    const run = start({ only: (iface, frame) => (iface.read(x), asserting(x, y)(iface, frame)) });
    await idle();
    x.value = 1;
    vote.resolve(false);
    await idle();
    expect([run.outcome, y.value]).toEqual(['done', 1]);
  });

  it('fails for good if the vote on its failure throws too', async () => {
    const { start, idle } = setUp();
    const x = Object.assign(doubting(), { preCommit: thrower('no replica') });
    const run = start({ only: asserting(x, new Shared(0)) });
    await idle();
    expect(run.outcome).toBe(failed('no replica'));
  });

  it('reports its own error, and not that of an abort', async () => {
    const { start, idle } = setUp();
    const run = start({
      only: asserting(new Shared(0), Object.assign(new Shared(0), { abort: thrower('stuck') })),
    });
    await idle();
    expect(run.outcome).toBe(failed('assertion'));
  });
});

describe('a stop', () => {
  it('tells the resources of a slow vote, and a veto then ends the context without another attempt', async () => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = Object.assign(voting(vote.promise), { onStopping: () => vote.resolve(false) });
    const run = start({ only: writing([x]) });
    await idle();
    void run.context.stop();
    await idle();
    expect([run.outcome, x.log]).toEqual(['done', ['preCommit', 'abort']]);
  });

  it.each<[string, () => Body, string]>([
    ['commits', () => () => 0, 'done'],
    ['blocks', () => () => BLOCKED, 'done'],
    [
      'fails on a doubtful read',
      () => (iface) => (iface.read(doubting(false)), thrower('no')()),
      failed('no'),
    ],
    [
      'begins a slow vote',
      () => {
        const vote = later<boolean>();
        return writing([Object.assign(voting(vote.promise), { onStopping: () => vote.resolve(false) })]);
      },
      'done',
    ],
  ])('from inside a section that %s ends the context after that attempt', async (_, rest, outcome) => {
    const { start, idle } = setUp();
    const body = rest();
    let attempts = 0;
    const run = start({
      only: (iface, frame) => {
        attempts += 1;
        void run.context.stop();
        return body(iface, frame);
      },
    });
    await idle();
    expect([run.outcome, attempts]).toEqual([outcome, 1]);
  });

  it('during a backoff is final, although the timer fires later', async () => {
    const { start, idle, environment } = setUp();
    const x = voting(false, false, false);
    const run = start({ only: writing([x]) });
    await idle();
    await run.context.stop();
    await environment.advance(2);
    expect([run.context.currentLabel, x.value]).toEqual([undefined, 0]);
  });
});

it('a backoff begins at the third veto in a row, and doubles up to 64 ms', async () => {
  const { start, environment } = setUp();
  Object.assign(environment, { random: () => 0.5 });
  const vetoes = (count: number): boolean[] => [...Array<boolean>(count).fill(false), true];
  const x = voting(...vetoes(9), ...vetoes(3));
  const times: number[] = [];
  const timed =
    (next: number): Body =>
    (iface, frame) => (times.push(environment.clock.nowMilliseconds()), writing([x], next)(iface, frame));
  start({ first: timed(1), second: timed(DONE) });
  for (let milliseconds = 0; milliseconds < 100; milliseconds += 1) {
    environment.runDeferred();
    environment.clock.advance(1);
  }
  expect(times).toEqual([0, 0, 0, 1, 3, 7, 15, 31, 63, 95, 95, 95, 95, 96]);
});

describe('a decider', () => {
  it('cannot share a section with another, and neither is asked', async () => {
    const { start, idle } = setUp();
    const both = [new Remote(), new Remote()];
    const run = start({ only: writing(both) });
    await idle();
    expect([run.outcome, ...both.map(({ asked }) => asked)]).toEqual([
      expect.stringContaining('two replicated variables or other deciders'),
      0,
      0,
    ]);
  });

  it('is not asked if the changes before it never reach the disk', async () => {
    const { start, idle, store, storage } = setUp();
    const remote = new Remote();
    const x = new Shared(0);
    const bodies = { first: writing([new DurableNumber('n')], 1), second: writing([x, remote]) };
    const run = start(bodies, withDurability(store));
    await idle();
    storage.fail(new Error('full'));
    await idle();
    expect([run.outcome, remote.asked, x.owner]).toEqual([expect.stringContaining('(full)'), 0, undefined]);
  });

  it.each([
    [true, 1],
    [false, 0],
  ])('that answers %s is obeyed before a failed consumer ends the context', async (decision, value) => {
    const { start, idle } = setUp();
    const remote = new Remote();
    const x = new Shared(0);
    const out = new Consumed();
    const run = start({ first: writing([out], 1), second: writing([x, remote]) });
    await idle();
    out.signal.fail(new Error('away'));
    await idle();
    expect(run.outcome).toBe('open');
    remote.decision.resolve(decision);
    await idle();
    expect([run.outcome, remote.asked, remote.value, x.value]).toEqual([
      failed('away', 'second'),
      1,
      value,
      value,
    ]);
  });

  it('no longer delays the failure of a consumer once it has answered', async () => {
    const { start, idle } = setUp();
    const remote = new Remote();
    const out = new Consumed();
    remote.decision.resolve(true);
    const run = start({ first: writing([out, remote], 1), second: () => BLOCKED });
    await idle();
    out.signal.fail(new Error('away'));
    await idle();
    expect(run.outcome).toBe(failed('away', 'second'));
  });

  it('does not delay the failure of the disk', async () => {
    const { start, idle, store, storage } = setUp();
    const run = start({ only: writing([new Remote()]) }, withDurability(store));
    await idle();
    start({ only: writing([new DurableNumber('n')]) }, withDurability(store));
    await idle();
    storage.fail(new Error('full'));
    await idle();
    expect(run.outcome).toContain('the storage failed (full)');
  });
});

describe('a context that fails during a slow vote', () => {
  it.each([true, false])('commits nothing and runs no further, if the answer is %s', async (verdict) => {
    const { start, idle } = setUp();
    const vote = later<boolean>();
    const x = voting(vote.promise);
    const out = new Consumed();
    const run = start({ first: writing([out], 1), second: writing([x]) });
    await idle();
    out.signal.fail(new Error('away'));
    await idle();
    expect(run.outcome).toBe(failed('away', 'second'));
    vote.resolve(verdict);
    await idle();
    expect([x.log, x.owner, run.context.currentLabel]).toEqual([
      ['preCommit', 'abort'],
      undefined,
      undefined,
    ]);
  });
});

describe('the effects of a commit', () => {
  const releasing = (run: () => void, lost?: (cause: Error) => void): Resource =>
    Object.assign(new Outside(), { commit: (scope: CommitScope) => scope.release(run, lost) });

  it('fail the context if one throws, and the others still leave', async () => {
    const { start, idle } = setUp();
    const out = new Outside();
    const run = start({ only: writing([releasing(thrower('no socket')), out], 0) });
    await idle();
    expect([run.outcome, out.seen, run.context.currentLabel]).toEqual([failed('no socket'), [1], undefined]);
  });

  it('fail the run if one throws after the last section', async () => {
    const { start, idle, store, storage } = setUp();
    const only = writing([new DurableNumber('n'), releasing(thrower('no socket'))]);
    const run = start({ only }, withDurability(store));
    await idle();
    storage.releaseSyncs();
    await idle();
    expect(run.outcome).toBe('A of process 1 failed: no socket');
  });

  it('are all reported as lost, with a warning for a listener that throws', async () => {
    const { start, idle, warnings } = setUp();
    const seen: string[] = [];
    const leave = (): void => void seen.push('left');
    const resources = [
      releasing(leave, thrower('deaf')),
      releasing(leave, ({ message }) => seen.push(message)),
      Object.assign(new Shared(0), { commit: thrower('broken') }),
    ];
    const run = start({ only: writing(resources) });
    await idle();
    expect([run.outcome, seen, warnings]).toEqual([failed('broken'), [failed('broken')], [failed('deaf')]]);
  });

  it('are lost, and stay so, if a node abandons the slow commit', async () => {
    const { start, idle } = setUp();
    const commit = later<undefined>();
    const seen: string[] = [];
    const sender = releasing(
      () => seen.push('left'),
      ({ message }) => seen.push(message),
    );
    const run = start({
      only: writing([sender, Object.assign(voting(), { commitAnswer: commit.promise })], 0),
    });
    await idle();
    run.context.abandon(new Error('too slow'));
    commit.resolve(undefined);
    await idle();
    expect([run.outcome, seen, run.context.currentLabel]).toEqual([
      failed('too slow'),
      ['too slow'],
      undefined,
    ]);
  });
});

it('a resource that changes its owner during a commit fails the context with advice', async () => {
  const { start, idle } = setUp();
  const vote = later<boolean>();
  const x = voting(vote.promise);
  const run = start({ only: writing([x]) });
  await idle();
  x.owner = undefined;
  vote.resolve(true);
  await idle();
  expect(run.outcome).toContain('has lost its lock during a commit. A resource must not keep');
});

it('a resource that is touched twice votes and commits once', async () => {
  const { start, idle } = setUp();
  const x = voting();
  start({ only: writing([x, x]) });
  await idle();
  expect(x.log).toEqual(['preCommit', 'commit']);
});
