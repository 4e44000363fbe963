/** A step that the spec always enables must be taken, although the commits on a slow resource keep locking its variables. */
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { newMPCalContext, withScheduler } from '../../../runtime/kernel/index.ts';
import type { Attempt, MPCalArchetype, Resource, Scheduler } from '../../../runtime/kernel/index.ts';
import { Answering, archetypeOf, BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { commitMilliseconds, slowResource } from './slow-resource.ts';
import { makeWorld } from './world.ts';

const commitsUntilOverdue = 16;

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
  const longestWait = commitsUntilOverdue + loops.length;
  await letCommit(longestWait);
  const before = counters.map(({ value }) => value);
  await letCommit(longestWait + 1);
  return counters.map(({ value }, index) => value !== before[index]);
}

it.each<[string, Loop]>([
  ['a section that meets their locks in another order', { variables: [1, 0] }],
  ['an initial value', { variables: [], startsFrom: 0 }],
])('two workers do not overtake %s for ever', async (_, third) => {
  expect(await progressOf([{ variables: [0, 1] }, { variables: [0, 1] }, third])).toEqual([true, true, true]);
});

it('the waiters keep the order in which the locks wake them, until one is overdue', async () => {
  const { environment, scheduler } = makeWorld();
  const shared = new Shared(0);
  const slow = slowResource(environment);
  let order = '';
  const loop =
    (name: string, resources: readonly Resource[]): Body =>
    (iface) => {
      if (!resources.every((resource) => iface.write(resource, 1))) return BLOCKED;
      order += name;
      return 0;
    };
  startLoops(scheduler, [loop('a', [shared, slow]), loop('b', [shared, slow]), loop('c', [slow])]);
  await environment.runUntilIdle();
  while (order.length < 34) await environment.advance(commitMilliseconds);
  expect(order).toBe(`${'ab'.repeat(commitsUntilOverdue / 2)}c`.repeat(2));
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

it('loops with a branch that is always locked out do not stay in front', async () => {
  const { environment, scheduler } = makeWorld();
  const stuck = slowResource(environment, 1000 * commitMilliseconds);
  const slow = slowResource(environment);
  let hasRun = false;
  const hang: Body = (iface) => (iface.write(stuck, 1) ? DONE : BLOCKED);
  const work: Body = (iface) => {
    const resources = iface.choose(0, 2) === 0 ? [slow, stuck] : [slow];
    return resources.every((resource) => iface.write(resource, 1)) ? 0 : BLOCKED;
  };
  const late: Body = (iface) => {
    hasRun = iface.write(slow, 2);
    return hasRun ? DONE : BLOCKED;
  };
  startLoops(scheduler, [hang, work, work]);
  for (let commit = 0; commit < 100; commit += 1) await environment.advance(commitMilliseconds);
  for (let round = 0; round < 10; round += 1) {
    hasRun = false;
    startLoops(scheduler, [late]);
    for (let commit = 0; commit < commitsUntilOverdue + 3; commit += 1)
      await environment.advance(commitMilliseconds);
    expect(hasRun).toBe(true);
  }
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

it('a fair branch keeps its turn if only its first ways are false', async () => {
  const { environment, scheduler } = makeWorld();
  const wanted = new Shared(0);
  const slow = slowResource(environment, 20);
  const pause = slowResource(environment, 55);
  let isLoaded = false;
  const readValue = (attempt: Attempt): number | undefined => {
    if (isLoaded) return 0;
    const work = environment.clock.setTimer(5, () => {
      isLoaded = true;
      file.wake();
    });
    attempt.delay = { resource: file, work };
    return undefined;
  };
  const file: Resource = new Shared(0);
  Object.assign(file, { readValue });
  let branches = '';
  const save: Body = (iface) => (iface.write(wanted, 1) && iface.write(slow, 1) ? 0 : BLOCKED);
  const scan: Body = (iface) => {
    if (branches.length === 30) return DONE;
    const branch = iface.choose(0, 2, true);
    const finds = (): boolean =>
      iface.read(wanted) !== undefined && iface.choose(1, 3) === 2 && iface.read(file) !== undefined;
    if (branch === 0 && !finds()) return BLOCKED;
    iface.write(pause, 1);
    isLoaded = false;
    branches += String(branch);
    return 0;
  };
  startLoops(scheduler, [save, scan]);
  for (let round = 0; round < 1000; round += 1) await environment.advance(5);
  expect(branches.slice(10)).toMatch(/^((01){10}|(10){10})$/u);
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 30) }, (_, index) => first + index);

it.each(seeds)(
  'each enabled one of some random loops commits soon after it is overdue, with the seed %i',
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
