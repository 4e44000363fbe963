/** A step that the spec always enables must be taken, however the commits of others lock its resources. */
import { expect, it } from 'vitest';
import { Random } from '../../../checker/model/index.ts';
import { newMPCalContext, withScheduler } from '../../../runtime/kernel/index.ts';
import type { Resource } from '../../../runtime/kernel/index.ts';
import { Answering, archetypeOf, BLOCKED, Shared } from './archetypes.ts';
import { makeWorld } from './world.ts';

/** A loop that adds to some variables in each step. Each commit locks them for `milliseconds`. */
interface Loop {
  readonly variables: readonly number[];
  readonly milliseconds: number;
}

/** For each loop, whether it commits in the second half of the run. */
async function progressOf(loops: readonly Loop[], runMilliseconds: number): Promise<readonly boolean[]> {
  const { environment, scheduler } = makeWorld();
  const shared = Array.from({ length: 4 }, () => new Shared(0));
  const runs = loops.map(({ variables, milliseconds }) => {
    const slow = new Answering();
    slow.preCommit = () =>
      new Promise((resolve) => environment.clock.setTimer(milliseconds, () => resolve(true)));
    const resources = [...variables.map((index) => shared[index] as Resource), slow];
    const archetype = archetypeOf('A', {
      loop: (iface) => {
        for (const resource of resources) {
          const count = iface.read(resource) as number | undefined;
          if (count === undefined || !iface.write(resource, count + 1)) return BLOCKED;
        }
        return 0;
      },
    });
    void newMPCalContext(1, archetype, withScheduler(scheduler)).run();
    return slow;
  });
  const runHalf = async (): Promise<void> => {
    for (let time = 0; time < runMilliseconds / 2; time += 1) {
      await environment.runUntilIdle();
      environment.clock.advance(1);
    }
  };
  await runHalf();
  const before = runs.map(({ value }) => value);
  await runHalf();
  return runs.map(({ value }, index) => value !== before[index]);
}

const loop = (milliseconds: number, ...variables: number[]): Loop => ({ variables, milliseconds });

it.each([
  ['two others pass both its locks to each other', [loop(5, 0, 1), loop(5, 0, 1), loop(5, 1, 0)]],
  ['its two variables are never free together', [loop(47, 0), loop(53, 1), loop(5, 0, 1)]],
  ['those commits outlast its first wait', [loop(401, 0), loop(331, 1), loop(5, 0, 1)]],
  [
    'younger ones hold its variables',
    [loop(11, 3, 0), loop(12, 1, 2, 0), loop(14, 0), loop(14, 1, 3), loop(12, 0, 1), loop(6, 3)],
  ],
  ['another needs the same two in reverse', [loop(47, 0), loop(53, 1), loop(5, 0, 1), loop(5, 1, 0)]],
])('a section gets its turn although %s', async (_, loops) => {
  const slowest = Math.max(...loops.map(({ milliseconds }) => milliseconds));
  expect(await progressOf(loops, 40 * slowest)).toEqual(loops.map(() => true));
});

it('a section that waits for a commit without an end holds up nobody for long', async () => {
  expect(await progressOf([loop(7, 0), loop(1e9, 1), loop(5, 0, 1)], 300)).toEqual([true, false, false]);
});

const first = Number(process.env['SEED'] ?? 1);
const seeds = Array.from({ length: Number(process.env['COUNT'] ?? 20) }, (_, index) => first + index);

it.each(seeds)('all of some random loops go on, with the seed %i', async (seed) => {
  const random = new Random(seed);
  const loops = Array.from({ length: 3 + random.below(5) }, () =>
    loop(5 + random.below(10), ...Array.from({ length: 1 + random.below(3) }, () => random.below(4))),
  );
  expect(await progressOf(loops, 1000), JSON.stringify(loops)).toEqual(loops.map(() => true));
});
