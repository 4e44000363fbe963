/** A step that the spec always enables must be taken, although the commits on a slow resource keep locking its variables. */
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { newMPCalContext, withScheduler } from '../../../runtime/kernel/index.ts';
import type { Environment, MPCalArchetype, Resource, Scheduler } from '../../../runtime/kernel/index.ts';
import { Answering, archetypeOf, BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { makeWorld } from './world.ts';

/** Longer than any backoff after a veto. */
const commitMilliseconds = 100;

function slowResource(environment: Environment, milliseconds = commitMilliseconds): Answering {
  const slow = new Answering();
  slow.preCommit = () =>
    new Promise((resolve) => environment.clock.setTimer(milliseconds, () => resolve(true)));
  return slow;
}

function startLoops(scheduler: Scheduler, loops: readonly Body[]): void {
  for (const loop of loops)
    void newMPCalContext(1, archetypeOf('A', { loop }), withScheduler(scheduler)).run();
}

/** A loop that adds to some variables and to the slow resource in each step. */
interface Loop {
  readonly variables: readonly number[];
  /** Its initial values read this variable. */
  readonly startsFrom?: number;
  /** Its guard is never true. */
  readonly isBlocked?: boolean;
  /** Each of its commits is vetoed. */
  readonly isVetoed?: boolean;
}

/** Starts the loops one after the other. Returns for each whether it still commits after a while. */
async function progressOf(loops: readonly Loop[]): Promise<readonly boolean[]> {
  const { environment, scheduler } = makeWorld();
  const shared = Array.from({ length: 4 }, () => new Shared(0));
  const slow = slowResource(environment);
  const letCommit = async (count: number): Promise<void> => {
    for (let commit = 0; commit < count; commit += 1) {
      environment.clock.advance(commitMilliseconds - 1);
      await environment.runUntilIdle();
      await environment.advance(1);
    }
  };
  const counters: Answering[] = [];
  for (const { variables, startsFrom, isBlocked, isVetoed } of loops) {
    const own = new Answering();
    own.preCommit = () => isVetoed !== true;
    const archetype: MPCalArchetype = {
      ...archetypeOf('A', {
        loop: (iface) => {
          for (const resource of [...variables.map((index) => shared[index] as Resource), slow, own]) {
            const count = iface.read(resource) as number | undefined;
            if (count === undefined || !iface.write(resource, count + 1)) return BLOCKED;
          }
          return isBlocked === true ? BLOCKED : 0;
        },
      }),
      preAmble: (iface) => {
        if (startsFrom !== undefined) iface.readNested(shared[startsFrom] as Resource, []);
      },
    };
    counters.push(own);
    void newMPCalContext(1, archetype, withScheduler(scheduler)).run();
    await letCommit(1);
  }
  await letCommit(2 * loops.length);
  const before = counters.map(({ value }) => value);
  await letCommit(loops.length + 1);
  return counters.map(({ value }, index) => value !== before[index]);
}

it.each<[string, Loop]>([
  ['a section that meets their locks in another order', { variables: [1, 0] }],
  ['an initial value', { variables: [], startsFrom: 0 }],
])('two workers do not overtake %s for ever', async (_, third) => {
  expect(await progressOf([{ variables: [0, 1] }, { variables: [0, 1] }, third])).toEqual([true, true, true]);
});

it('sections that are always vetoed give up their places', async () => {
  const vetoed = { variables: [], isVetoed: true };
  expect(await progressOf([vetoed, vetoed, vetoed, { variables: [] }])).toEqual([false, false, false, true]);
});

it('a loop that polls keeps its place while it takes its other branch', async () => {
  const { environment, scheduler } = makeWorld();
  const slow = slowResource(environment);
  let polls = 0;
  const work: Body = (iface) => (iface.write(slow, 1) ? 0 : BLOCKED);
  const poll: Body = (iface) => {
    if (iface.choose(0, 2) === 0) return iface.write(slow, 2) ? DONE : BLOCKED;
    environment.clock.advance(1);
    polls += 1;
    return polls < 2000 ? 0 : DONE;
  };
  startLoops(scheduler, [work, work, poll]);
  await environment.runUntilIdle();
  expect(polls).toBeLessThan(500);
});

it('consumers that poll take turns at what a slow producer makes', async () => {
  const { environment, scheduler } = makeWorld();
  const stock = new Shared(0);
  const slow = slowResource(environment);
  const takers: string[] = [];
  const produce: Body = (iface) => (iface.write(stock, 1) && iface.write(slow, 1) ? 0 : BLOCKED);
  const consumers = ['a', 'b', 'c'].map((name): Body => (iface) => {
    if (takers.length === 60) return DONE;
    environment.clock.advance(1);
    if (iface.choose(0, 2) === 1) return 0;
    if (iface.read(stock) !== 1 || !iface.write(stock, 0)) return BLOCKED;
    takers.push(name);
    return 0;
  });
  startLoops(scheduler, [produce, ...consumers]);
  await environment.runUntilIdle();
  // A consumer may spend its turn on the other branch, so the shares are only about equal.
  for (const name of 'abc')
    expect(takers.filter((taker) => taker === name).length).toBeGreaterThanOrEqual(16);
});

it('the workers of a pool take turns, although they look at a locked flag in another branch', async () => {
  const { environment, scheduler } = makeWorld();
  const stop = new Shared(false);
  const jobs = new Shared(0);
  const slow = slowResource(environment);
  const takers: string[] = [];
  const producer = archetypeOf('A', {
    make: (iface) => (iface.read(stop) === false && iface.write(slow, 1) ? 1 : BLOCKED),
    offer: (iface) => (iface.write(jobs, 1) ? 0 : BLOCKED),
  });
  const workers = ['a', 'b', 'c'].map((name): Body => (iface) => {
    if (iface.choose(0, 2) === 0) return iface.read(stop) === true ? DONE : BLOCKED;
    if (iface.read(jobs) !== 1 || !iface.write(jobs, 0)) return BLOCKED;
    takers.push(name);
    return 0;
  });
  for (const self of [1, 2]) void newMPCalContext(self, producer, withScheduler(scheduler)).run();
  startLoops(scheduler, workers);
  await environment.runUntilIdle();
  for (let commit = 0; commit < 9; commit += 1) await environment.advance(commitMilliseconds);
  expect(takers.join('')).toBe('abcabcabc');
});

it('the waiters do not overtake a section that needs no lock', async () => {
  const { environment, scheduler } = makeWorld();
  const slow = slowResource(environment);
  const order: string[] = [];
  const named =
    (name: string, resource: Resource): Body =>
    (iface) => {
      if (!iface.write(resource, 1)) return BLOCKED;
      order.push(name);
      return DONE;
    };
  startLoops(scheduler, [named('owner', slow), named('waiter', slow)]);
  await environment.runUntilIdle();
  startLoops(scheduler, [named('stranger', new Shared(0))]);
  environment.clock.advance(commitMilliseconds);
  // Lets the commit end while the stranger is still queued.
  await setImmediate();
  await environment.runUntilIdle();
  expect(order).toEqual(['owner', 'stranger', 'waiter']);
});

/**
 * Runs loops over a plain `either`, and returns the branches that are no longer taken after a while. Each letter of a branch
 * is a write: to the variable x, y or z, or to the slow resource S.
 */
async function starvedBranchesOf(loops: readonly (readonly string[])[]): Promise<readonly string[]> {
  const { environment, scheduler } = makeWorld();
  const { clock } = environment;
  const resources = new Map<string, Resource>([['S', slowResource(environment)]]);
  for (const name of 'xyz') resources.set(name, new Shared(0));
  const starved = new Set(
    loops.flatMap((branches, loop) => branches.map((_, branch) => `${loop}.${branch}`)),
  );
  const isOver = (): boolean => starved.size === 0 || clock.nowMilliseconds() > 500 * commitMilliseconds;
  const bodies = loops.map((branches, loop): Body => (iface) => {
    if (isOver()) return DONE;
    clock.advance(1);
    const branch = iface.choose(0, branches.length);
    for (const name of branches[branch] as string)
      if (!iface.write(resources.get(name) as Resource, clock.nowMilliseconds())) return BLOCKED;
    if (clock.nowMilliseconds() > 20 * commitMilliseconds) starved.delete(`${loop}.${branch}`);
    return 0;
  });
  startLoops(scheduler, bodies);
  while (!isOver()) await environment.advance(commitMilliseconds);
  return [...starved];
}

it('a rotation does not meet a lock at each turn of the same branch', async () => {
  expect(await starvedBranchesOf([['S', 'S', ''], ['S'], ['S']])).toEqual([]);
});

it('a loop keeps its place while it uses only some of the locks that it has met', async () => {
  expect(await starvedBranchesOf([['yS'], ['xyS'], ['zS'], ['zxS', 'zx', 'xy']])).toEqual([]);
});

it('a rotation through a large set keeps its place at a locked element', async () => {
  const { environment, scheduler } = makeWorld();
  const slow = slowResource(environment);
  const taken: number[] = [];
  const sweep: Body = (iface) => {
    const element = iface.choose(0, 200);
    if (element === 50 && !iface.write(slow, 2)) return BLOCKED;
    taken.push(element);
    return taken.length < 2100 ? 0 : DONE;
  };
  startLoops(scheduler, [(iface) => (iface.write(slow, 1) ? DONE : BLOCKED), sweep]);
  await environment.runUntilIdle();
  const elements = Array.from({ length: 200 }, (_, element) => element);
  expect(elements.filter((element) => taken.filter((other) => other === element).length < 10)).toEqual([50]);
});

it('a fair branch keeps its turn if an earlier choice takes the lock that it has waited for', async () => {
  const { environment, scheduler } = makeWorld();
  const shared = new Shared(0);
  // Shorter than the first limit of a wait.
  const slow = slowResource(environment, 20);
  let fairBranches = '';
  const save: Body = (iface) => (iface.write(shared, 1) && iface.write(slow, 1) ? 0 : BLOCKED);
  const nested: Body = (iface) => {
    if (fairBranches.length === 30) return DONE;
    if (iface.choose(0, 2) === 1) return iface.write(shared, iface.choose(1, 3)) ? 0 : BLOCKED;
    const branch = iface.choose(2, 2, true);
    if (branch === 0 && !iface.write(shared, 0)) return BLOCKED;
    fairBranches += String(branch);
    return 0;
  };
  startLoops(scheduler, [save, nested]);
  for (let round = 0; round < 300; round += 1) await environment.advance(10);
  expect(fairBranches.slice(10)).toMatch(/^((01){10}|(10){10})$/u);
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 30) }, (_, index) => first + index);

it.each(seeds)(
  'each enabled one of some random loops commits in each round, with the seed %i',
  async (seed) => {
    const random = new Random(seed);
    const loops = Array.from({ length: 3 + random.below(5) }, () => ({
      variables: Array.from({ length: random.below(4) }, () => random.below(4)),
      isBlocked: random.below(5) === 0,
      ...(random.below(3) === 0 && { startsFrom: random.below(4) }),
    }));
    expect(await progressOf(loops), JSON.stringify(loops)).toEqual(loops.map(({ isBlocked }) => !isBlocked));
  },
);

it.each(seeds)('each branch of some random loops is taken, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const branch = (): string =>
    Array.from({ length: random.below(4) }, () => 'xyzS'.charAt(random.below(4))).join('');
  const loops = Array.from({ length: 2 + random.below(3) }, () =>
    Array.from({ length: 1 + random.below(3) }, branch),
  );
  expect(await starvedBranchesOf(loops), JSON.stringify(loops)).toEqual([]);
});
