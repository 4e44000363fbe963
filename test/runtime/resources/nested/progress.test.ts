/** A step that reads nested archetypes must commit, however slow they or its process are, and however busy its rivals. */
import { expect, it } from 'vitest';
import { Random } from '../../../../checker/model/index.ts';
import * as rt from '../../../../runtime/index.ts';
import { archetypeOf, BLOCKED, DONE } from '../../kernel/archetypes.ts';
import type { Body } from '../../kernel/archetypes.ts';
import { makeWorld } from '../../kernel/world.ts';
import { registers as spec } from './hosts.ts';

interface Scene {
  /** The time that each register takes to answer a read. A register's name is one letter. */
  readonly readMilliseconds: Readonly<Record<string, number>>;
  /** The time for any other request. */
  readonly otherMilliseconds?: number;
  /**
   * The steps of endless loops. A small letter reads that register, and a capital writes it. The register `h` never
   * answers a read, `v` and `w` are shared variables, `!` is a false guard, and `|` separates branches.
   */
  readonly loops: readonly string[];
  /** The time for which each step of one more loop keeps the processor. */
  readonly computingMilliseconds: number;
}

const canCommit = (loop: string): boolean => loop.split('|').some((branch) => !/[h!]/.test(branch));

/** Returns the times at which each loop has committed. */
async function commitsOf(
  { readMilliseconds, otherMilliseconds = 0, loops, computingMilliseconds }: Scene,
  milliseconds: number,
  isEnough: (times: readonly number[]) => boolean = () => false,
): Promise<readonly (readonly number[])[]> {
  const { environment, scheduler } = makeWorld();
  const { clock } = environment;
  const commits = loops.map((): number[] => []);
  const isOver = (): boolean =>
    clock.nowMilliseconds() > milliseconds ||
    loops.every((loop, index) => !canCommit(loop) || isEnough(commits[index] ?? []));

  const newRegister = (delay: number): rt.Resource => {
    const late = rt.newInputChannel();
    const consumer = (answer: rt.Value): void =>
      void clock.setTimer(rt.fieldOf(answer, 'tpe') === 'read_ack' ? delay : otherMilliseconds, () =>
        late.push(answer),
      );
    const params = {
      out: rt.newOutputChannel({ consumer }),
      stored: rt.newLocalSharedVariable(0),
      refused: new Set(),
    };
    return rt.newNestedArchetype(
      (requests, answers) => [
        spec.newAStore({ self: 0, params: { in: requests, ...params } }),
        spec.newAForward({ self: 0, params: { from: late, to: answers } }),
      ],
      { scheduler },
    );
  };
  const registers = new Map(
    Object.entries(readMilliseconds).map(([name, time]) => [name, newRegister(time)]),
  );
  registers.set('h', newRegister(Infinity));
  for (const name of 'vw') registers.set(name, rt.newLocalSharedVariable(0));
  const start = (body: Body): rt.MPCalContext => {
    const archetype = archetypeOf('A', { loop: (iface, frame) => (isOver() ? DONE : body(iface, frame)) });
    const context = rt.newMPCalContext(0, archetype, rt.withScheduler(scheduler));
    void context.run();
    return context;
  };

  for (const [index, loop] of loops.entries()) {
    const branches = loop.split('|');
    const context = start((iface) => {
      for (const letter of branches[iface.choose(0, branches.length)] as string) {
        if (letter === '!') return BLOCKED;
        const register = registers.get(letter.toLowerCase()) as rt.Resource;
        const isDone = registers.has(letter)
          ? iface.read(register) !== undefined
          : iface.write(register, commits[index]?.length ?? 0);
        if (!isDone) return BLOCKED;
      }
      return 0;
    });
    const noteCommit = (): void => {
      if (!isOver()) commits[index]?.push(clock.nowMilliseconds());
      context.afterSection(noteCommit);
    };
    context.afterSection(noteCommit);
  }
  start(() => {
    clock.advance(computingMilliseconds);
    return 0;
  });
  await environment.runUntilIdle();
  return commits;
}

async function starvedLoopsOf(scene: Scene, leastCommits = 3, turns = 100_000): Promise<readonly string[]> {
  const isEnough = (times: readonly number[]): boolean => times.length >= leastCommits;
  const commits = await commitsOf(scene, turns * scene.computingMilliseconds, isEnough);
  return scene.loops.filter((loop, index) => canCommit(loop) && !isEnough(commits[index] ?? []));
}

it.each<[string, Scene]>([
  [
    'the commits on its resources overlap',
    { readMilliseconds: { x: 40, y: 40, z: 0 }, loops: ['Y', 'XYxx', 'xZ', 'Yxy'], computingMilliseconds: 5 },
  ],
  [
    'a variable is locked again during each of its reads',
    {
      readMilliseconds: { x: 40, y: 300 },
      otherMilliseconds: 20,
      loops: ['XV', 'Y', 'yVy'],
      computingMilliseconds: 1,
    },
  ],
  [
    'its other branch never gets an answer',
    { readMilliseconds: { x: 300, y: 300 }, loops: ['h|xy', 'X', 'Y'], computingMilliseconds: 5 },
  ],
])('a step commits beside busy rivals, although %s', async (_, scene) => {
  expect(await starvedLoopsOf(scene)).toEqual([]);
});

// The kernel's precedence alone would let these steps commit too, but far more rarely.
it.each<[string, Scene]>([
  [
    'it waits long for the processor',
    { readMilliseconds: { x: 0 }, loops: ['xxxx', 'x'], computingMilliseconds: 150 },
  ],
  [
    'an older step never gets an answer from another resource',
    { readMilliseconds: { x: 300, y: 300 }, loops: ['Y', 'Xyh', 'X', 'YX', 'x'], computingMilliseconds: 5 },
  ],
])('a step commits often, although %s', async (_, scene) => {
  expect(await starvedLoopsOf(scene, 12, 10_000)).toEqual([]);
});

it('a step commits every few seconds, although each of its two resources answers slowly', async () => {
  const scene = { readMilliseconds: { x: 300, y: 300 }, loops: ['xy', 'X', 'Y'], computingMilliseconds: 5 };
  expect(await starvedLoopsOf(scene, 8, 10_000)).toEqual([]);
});

it('a step keeps a transaction for all of a lease that has grown meanwhile', async () => {
  const scene = {
    readMilliseconds: { x: 0, y: 300, z: 0 },
    otherMilliseconds: 250,
    loops: ['XzW', 'W|VYh|y', 'V', 'ZW', 'y|xXVX'],
    computingMilliseconds: 5,
  };
  const [times = []] = await commitsOf(scene, 60_000);
  // With its first lease, it commits six times.
  expect(times.length).toBeGreaterThanOrEqual(9);
});

it.each([5, 150])(
  'a step whose other resource never answers does not hold up a rival ever longer, at %i ms for a turn',
  async (computingMilliseconds) => {
    const scene = { readMilliseconds: { x: 0 }, loops: ['xh', 'X'], computingMilliseconds };
    const end = 10_000 * computingMilliseconds;
    const [, times = []] = await commitsOf(scene, end);
    const pauses = [...times, end].map((time, index) => time - (times[index - 1] ?? 0));
    expect(Math.max(...pauses)).toBeLessThan(100 * computingMilliseconds);
  },
);

it("a step keeps a slow answer while a rival's commit locks its other resource", async () => {
  const scene = {
    readMilliseconds: { x: 0, y: 2000 },
    otherMilliseconds: 10,
    loops: ['xyy', 'X'],
    computingMilliseconds: 1,
  };
  const [times = []] = await commitsOf(scene, 30_000);
  // Its two reads take four seconds.
  expect(times.length).toBeGreaterThanOrEqual(6);
});

it('a step that never gets its last answer does not keep its first resource through each slow read', async () => {
  const scene = { readMilliseconds: { x: 0, y: 1000 }, loops: ['xyh', 'X', 'Y'], computingMilliseconds: 5 };
  const [, times = []] = await commitsOf(scene, 90_000);
  expect(times.filter((time) => time > 60_000).length).toBeGreaterThan(100);
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 30) }, (_, index) => first + index);

it.each(seeds)('each of some random loops commits, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const oneOf = <T>(...items: T[]): T => items[random.below(items.length)] as T;
  const some = <T>(least: number, most: number, make: () => T): T[] =>
    Array.from({ length: least + random.below(most - least + 1) }, make);
  const delay = (): number => oneOf(0, 40, 300);
  const branch = (): string => some(1, oneOf(1, 4), () => oneOf(...'xxxyyzXXYYZVVWh!')).join('');
  const scene = {
    readMilliseconds: { x: delay(), y: delay(), z: delay() },
    otherMilliseconds: oneOf(0, 0, 50, 250),
    loops: some(2, 7, () => some(1, oneOf(1, 3), branch).join('|')),
    computingMilliseconds: oneOf(5, 30, 150),
  };
  expect(await starvedLoopsOf(scene), JSON.stringify(scene)).toEqual([]);
});
