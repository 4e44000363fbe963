/** Every enabled branch of a fair `either` commits, whatever slow accesses it makes beside busy loops. */
import { tmpdir } from 'node:os';
import * as rt from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { BLOCKED, DONE, Shared } from './archetypes.ts';
import type { Body } from './archetypes.ts';
import { setUp, spec } from './slow-world.ts';

/** Gets the number that its branch has last read, and passes a number on. Returns undefined if it blocks. */
type Access = (iface: Parameters<Body>[0], number: number) => number | undefined;
type Branch = readonly Access[];

const falseGuard: Access = () => undefined;

/** Makers of accesses, whose argument is their duration in milliseconds. */
function setUpBranches() {
  const { environment, pass, slowFiles, slowRegister, slowVariable, start, startBody } = setUp();

  /** Reads a variable that a loop raises with quick commits. */
  const counter = (milliseconds: number): Access => {
    const n = new Shared(0);
    start(spec.newACount, { n, pace: rt.newElectionTimer(milliseconds, 0, environment) });
    return (iface) => iface.read(n) as number | undefined;
  };
  const slowCommit = (milliseconds: number): Access => {
    const variable = slowVariable(milliseconds);
    return (iface, number) => (iface.write(variable, number) ? number : undefined);
  };
  /** Reads a variable that a loop raises with slow commits. */
  const lockedCounter = (milliseconds: number): Access => {
    const n = new Shared(0);
    const slow = slowVariable(milliseconds);
    startBody((iface) => {
      const count = iface.read(n) as number | undefined;
      return count !== undefined && iface.write(n, count + 1) && iface.write(slow, 0) ? 0 : BLOCKED;
    });
    return (iface) => iface.read(n) as number | undefined;
  };
  const file = (milliseconds: number): Access => {
    const files = slowFiles(milliseconds);
    return (iface, number) => (iface.readAt(files, String(number)) === undefined ? undefined : number);
  };
  const fileAtCounter = (counterMilliseconds: number, milliseconds: number): Access => {
    const count = counter(counterMilliseconds);
    const load = file(milliseconds);
    return (iface, number) => {
      const path = count(iface, number);
      return path === undefined ? undefined : load(iface, path);
    };
  };
  const nested = (milliseconds: number): Access => {
    const register = slowRegister(milliseconds);
    return (iface, number) =>
      iface.write(register, number) ? (iface.read(register) as number | undefined) : undefined;
  };
  /** Asks one nested archetype, which answers a read as slowly as the list says for the number. */
  const nestedLookUp = (durations: readonly number[]): Access => {
    let asked = 0;
    const register = slowRegister(() => durations[asked] as number);
    return (iface, number) => {
      asked = number;
      return iface.write(register, number) ? (iface.read(register) as number | undefined) : undefined;
    };
  };

  /** Loops over the branches and one that is always enabled. Returns those without a false guard that have yet to commit. */
  const startLoop = (branches: readonly Branch[]): ReadonlySet<Branch> => {
    const all = [...branches, []];
    const starving = new Set(all.filter((branch) => !branch.includes(falseGuard)));
    const taken = rt.newOutputChannel({
      consumer: (choice) => void starving.delete(all[choice as number] as Branch),
    });
    const pace = slowVariable(50);
    startBody((iface) => {
      const choice = iface.choose(0, all.length, true);
      let number: number | undefined = 0;
      for (const access of all[choice] as Branch) {
        number = access(iface, number);
        if (number === undefined) return BLOCKED;
      }
      return iface.write(pace, 0) && iface.write(taken, choice) ? 0 : BLOCKED;
    });
    return starving;
  };
  /** Runs one process for each loop, for at most ten minutes. Returns the number of enabled branches that never committed. */
  const countStarved = async (...loops: readonly (readonly Branch[])[]): Promise<number> => {
    const starving = loops.map(startLoop);
    const count = (): number => starving.reduce((sum, { size }) => sum + size, 0);
    for (let seconds = 0; seconds < 600 && count() > 0; seconds += 1) await pass(1_000);
    return count();
  };
  /**
   * After each pause, a process tries one fair branch with each of the accesses, and goes on in a second branch. Only the
   * access at `ready` is followed by a true guard. Returns false if that has not committed in an hour.
   */
  const scanFinds = async (accesses: readonly Access[], ready: number, pauseMilliseconds: number) => {
    const position = new Shared(0);
    const pause = slowVariable(pauseMilliseconds);
    let isFound = false;
    const found = rt.newOutputChannel({ consumer: () => void (isFound = true) });
    startBody((iface) => {
      const at = iface.read(position) as number;
      const access = accesses[at];
      if (access === undefined) return iface.write(pause, 0) && iface.write(position, 0) ? 0 : BLOCKED;
      if (iface.choose(0, 2, true) === 1) return iface.write(position, at + 1) ? 0 : BLOCKED;
      return access(iface, at) !== undefined && at === ready && iface.write(found, at) ? DONE : BLOCKED;
    });
    for (let seconds = 0; seconds < 3_600 && !isFound; seconds += 1) await pass(1_000);
    return isFound;
  };
  const { clock } = environment;
  return {
    clock,
    counter,
    lockedCounter,
    file,
    fileAtCounter,
    nested,
    nestedLookUp,
    slowCommit,
    countStarved,
    scanFinds,
  };
}

it('a quick answer for one branch does not shorten the waits of a slower one', async () => {
  const { clock, counter, file, countStarved } = setUpBranches();
  const isOdd: Access = (_, number) => (number % 2 === 1 ? number : undefined);
  expect(await countStarved([[file(20)], [counter(2_000), isOdd, file(1_500)]])).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(30_000);
});

it('a hold for a file goes on while a nested archetype answers', async () => {
  const { clock, counter, file, nested, countStarved } = setUpBranches();
  expect(await countStarved([[counter(20), file(100), nested(30), nested(30)]])).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(4_000);
});

it('a false branch with a changing path does not starve a later slow one', async () => {
  const { clock, counter, file, nested, countStarved } = setUpBranches();
  expect(await countStarved([[counter(50), file(100), falseGuard], [nested(300)]])).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(15_000);
});

it('a branch that is vetoed after a hold gets the next one at once', async () => {
  const { counter, file, nested, countStarved } = setUpBranches();
  expect(await countStarved([[counter(50), nested(400), file(150)]])).toBe(0);
});

it('a wait that ends at an overdue answer does not shorten the next one', async () => {
  const { clock, counter, file, nested, countStarved } = setUpBranches();
  expect(await countStarved([[counter(30), file(20), nested(400)]])).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(50_000);
});

it('a branch gets a hold although the holds of a rival keep interrupting its nested reads', async () => {
  const { clock, counter, file, nested, countStarved } = setUpBranches();
  const count = counter(30);
  const rival = [count, nested(20), nested(150), falseGuard];
  expect(await countStarved([[count, nested(150), file(20)]], [rival])).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(12_000);
});

it('a branch gets a longer hold if it keeps meeting a lock after its nested read', async () => {
  const { clock, counter, file, nested, slowCommit, countStarved } = setUpBranches();
  const first = counter(70);
  const second = counter(30);
  const branch = [first, nested(150), second, file(400), file(400)];
  const rivals = [
    [second, slowCommit(150), nested(20)],
    [second, file(20)],
  ];
  expect(await countStarved([branch], rivals)).toBe(0);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(100_000);
});

it('a nested read does not hold its variable during the load of a fixed file', async () => {
  const { clock, counter, file, nested, countStarved } = setUpBranches();
  let longestLagMilliseconds = 0;
  const noteLag: Access = (_, count) => {
    longestLagMilliseconds = Math.max(longestLagMilliseconds, clock.nowMilliseconds() - 20 * count);
    return 0;
  };
  expect(await countStarved([[counter(20), nested(10), noteLag, file(1_000)]])).toBe(0);
  expect(longestLagMilliseconds).toBeLessThan(500);
});

it.each([
  ['eight equal files', [20, 20, 20, 20, 20, 20, 20, 20]],
  ['a quick file and one that needs more than the first limit', [20, 700]],
  ['four quick files and a slow one', [20, 20, 20, 20, 700]],
])('a scan of %s does not always pass over the last', async (_, durations) => {
  const { clock, file, scanFinds } = setUpBranches();
  expect(await scanFinds(durations.map(file), durations.length - 1, 1_000)).toBe(true);
  expect(clock.nowMilliseconds()).toBeLessThanOrEqual(200_000);
});

it('a scan finds a slow file whose path keeps changing', async () => {
  const { file, fileAtCounter, scanFinds } = setUpBranches();
  expect(await scanFinds([file(20), fileAtCounter(300, 400)], 1, 1_000)).toBe(true);
});

it.each([
  ['before a quick one', 20, [['flaky'], ['other']]],
  ['beside one that never answers', Infinity, [['flaky'], ['other']]],
  ['in one branch with one that never answers', Infinity, [['flaky', 'other']]],
])('rare answers that hang do not add up for a file %s', async (_, otherMilliseconds, branches) => {
  const { environment, pass, sleep, slowVariable, startBody } = setUp();
  let reads = 0;
  const millisecondsOf = (path: string): number =>
    path.endsWith('other') ? otherMilliseconds : (reads += 1) % 50 === 0 ? 30_000 : 20;
  const files = rt.newFileSystem(tmpdir(), {
    read: (path) => sleep(Math.min(millisecondsOf(path), 1e9)).then(() => 'text'),
    stage: () => Promise.reject(new Error('these files are only read')),
    watch: () => () => {},
  });
  const heartbeat = slowVariable(500);
  const beats = [0];
  startBody((iface) => {
    const names = branches[iface.choose(0, branches.length + 1, true)];
    if (names !== undefined) {
      for (const name of names) if (iface.readAt(files, name) === undefined) break;
      return BLOCKED;
    }
    beats.push(environment.clock.nowMilliseconds());
    return iface.write(heartbeat, 0) ? 0 : BLOCKED;
  });
  await pass(400_000);
  const pauses = beats.slice(1).map((time, index) => time - (beats[index] as number));
  expect(reads).toBeGreaterThan(300);
  expect(Math.max(...pauses)).toBeLessThanOrEqual(700);
});

it('a scan finds the one key for which a nested archetype is slow', async () => {
  const { nestedLookUp, scanFinds } = setUpBranches();
  const lookUp = nestedLookUp([20, 20, 400]);
  expect(await scanFinds([lookUp, lookUp, lookUp], 2, 1_000)).toBe(true);
});

it('commits that hang now and then do not add up beside a quick file', async () => {
  const { environment, pass, slowFiles, slowVariable, startBody } = setUp();
  const files = slowFiles(20);
  const flag = new Shared(false);
  const heartbeat = slowVariable(50);
  const beats = [0];
  startBody((iface) => {
    if (iface.choose(0, 2, true) === 0)
      return iface.readAt(files, 'stop') !== undefined && iface.read(flag) === true ? DONE : BLOCKED;
    beats.push(environment.clock.nowMilliseconds());
    return iface.write(heartbeat, 0) ? 0 : BLOCKED;
  });
  for (let hang = 0; hang < 10; hang += 1) {
    await pass(1_000);
    const slow = slowVariable(5_000);
    startBody((iface) => (iface.write(flag, false) && iface.write(slow, 0) ? DONE : BLOCKED));
    await pass(5_000);
  }
  const pauses = beats.slice(1).map((time, index) => time - (beats[index] as number));
  expect(Math.max(...pauses)).toBe(150);
});

it('rare answers that hang do not delay the other branch ever longer', async () => {
  const { environment, pass, sleep, slowVariable, startBody } = setUp();
  let reads = 0;
  const files = rt.newFileSystem(tmpdir(), {
    read: () => sleep((reads += 1) % 10 === 0 ? 10_000 : 20).then(() => 'text'),
    stage: () => Promise.reject(new Error('these files are only read')),
    watch: () => () => {},
  });
  const heartbeat = slowVariable(50);
  const beats = [0];
  startBody((iface) => {
    if (iface.choose(0, 2, true) === 0) return iface.readAt(files, 'flag') === 'set' ? DONE : BLOCKED;
    beats.push(environment.clock.nowMilliseconds());
    return iface.write(heartbeat, 0) ? 0 : BLOCKED;
  });
  await pass(300_000);
  const pauses = beats.slice(1).map((time, index) => time - (beats[index] as number));
  expect(reads).toBeGreaterThan(250);
  // One beat, and one wait with the first limit.
  expect(Math.max(...pauses)).toBeLessThanOrEqual(150);
});

it('the exceptions of many fair loops do not lock their variable much longer', async () => {
  const { environment, pass, slowFiles, slowVariable, start, startBody } = setUp();
  const n = new Shared(0);
  start(spec.newACount, { n, pace: rt.newElectionTimer(30, 0, environment) });
  for (let loop = 0; loop < 24; loop += 1) {
    const flags = slowFiles(20);
    const files = slowFiles(400);
    const pace = slowVariable(10);
    startBody((iface) => {
      const choice = iface.choose(0, 3, true);
      if (choice === 2) return iface.write(pace, 0) ? 0 : BLOCKED;
      if (choice === 0) return iface.readAt(flags, 'stop') === 'yes' ? DONE : BLOCKED;
      const count = iface.read(n) as number | undefined;
      return count !== undefined && iface.readAt(files, String(count)) === 'stop' ? DONE : BLOCKED;
    });
  }
  const samples = 10_000;
  let locked = 0;
  for (let sample = 0; sample < samples; sample += 1) {
    await pass(10);
    if (n.owner !== undefined) locked += 1;
  }
  expect(locked / samples).toBeLessThan(0.4);
});

it('a busy loop spends at most half its time on a false fair branch', async () => {
  const { pass, slowFiles, slowVariable, startBody } = setUp();
  const files = slowFiles(80);
  const work = slowVariable(10);
  let workedMilliseconds = 0;
  startBody((iface) => {
    if (iface.choose(0, 2, true) === 0) return iface.readAt(files, 'flag') === 'set' ? DONE : BLOCKED;
    workedMilliseconds += 10;
    return iface.write(work, 0) ? 0 : BLOCKED;
  });
  await pass(100_000);
  expect(workedMilliseconds).toBeGreaterThanOrEqual(49_500);
  expect(workedMilliseconds).toBeLessThan(70_000);
});

/** `make soak ONLY=slow-branches` runs many more. */
const firstSeed = Number(process.env['SEED'] ?? 0);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 20) }, (_, offset) => firstSeed + offset);

/** Here a wait keeps ending at an overdue answer. The branch starves if that lowers its limits. */
const seedOfOverdueAnswers = 1414;

it.each([...new Set([...seeds, seedOfOverdueAnswers])])(
  'no random branch starves, with seed %i',
  async (seed) => {
    const { counter, lockedCounter, file, nested, slowCommit, countStarved } = setUpBranches();
    const random = new Random(seed);
    const oneOf = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
    const oneOrTwo = <T>(make: () => T): T[] => Array.from({ length: 1 + random.below(2) }, make);
    const counters = oneOrTwo(() => oneOf([counter, lockedCounter])(oneOf([30, 70, 300])));
    const slowAccess = (): Access => oneOf([file, file, nested, slowCommit])(oneOf([20, 150, 400]));
    const branch = (): Branch => [
      ...oneOrTwo(() => [oneOf(counters), ...oneOrTwo(slowAccess)]).flat(),
      ...(random.below(4) === 0 ? [falseGuard] : []),
    ];
    expect(await countStarved(...oneOrTwo(() => oneOrTwo(branch)))).toBe(0);
  },
);

it.each(seeds)('a random scan finds what it looks for, with seed %i', async (seed) => {
  const { lockedCounter, file, fileAtCounter, nested, scanFinds } = setUpBranches();
  const random = new Random(seed);
  const oneOf = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const changingFile = (milliseconds: number): Access => fileAtCounter(oneOf([30, 300]), milliseconds);
  const accesses = Array.from({ length: oneOf([2, 3, 5]) }, () =>
    oneOf([file, file, nested, lockedCounter, changingFile])(oneOf([20, 20, 150, 400])),
  );
  expect(await scanFinds(accesses, random.below(accesses.length), oneOf([1, 100, 1_000]))).toBe(true);
});
