import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FairChooser } from '../../../../runtime/kernel/index.ts';

/** Runs one evaluation in which a path blocks unless `allowed`. Returns the paths tried and the one that committed. */
function evaluate(
  chooser: FairChooser,
  ceilingsAt: (path: readonly number[]) => number | undefined,
  allowed: (path: readonly number[]) => boolean,
  fairDepth?: number,
): { readonly tried: readonly string[]; readonly committed: string | undefined } {
  const tried: string[] = [];
  chooser.beginEvaluation(0);
  for (;;) {
    chooser.beginAttempt();
    const path: number[] = [];
    for (let ceiling = ceilingsAt(path); ceiling !== undefined; ceiling = ceilingsAt(path)) {
      path.push(chooser.choose(path.length, ceiling, path.length === fairDepth));
    }
    tried.push(path.join(','));
    if (allowed(path)) {
      chooser.committed();
      return { tried, committed: path.join(',') };
    }
    if (!chooser.advance()) return { tried, committed: undefined };
  }
}

const twoByThree = (path: readonly number[]): number | undefined => [2, 3][path.length];

describe('the fair chooser', () => {
  it('tries every combination exactly once before a section counts as blocked', () => {
    const { tried, committed } = evaluate(new FairChooser(() => 0.4), twoByThree, () => false);
    expect(committed).toBeUndefined();
    expect([...tried].sort()).toEqual(['0,0', '0,1', '0,2', '1,0', '1,1', '1,2']);
  });

  it('does not stay in step with another process, but gives each element its share of every 64 rounds', () => {
    const draws = [0, 0, 0.5];
    const chooser = new FairChooser(() => draws.shift() ?? 0);
    const ofTwo = (path: readonly number[]): number | undefined => [2][path.length];
    const taken = Array.from({ length: 3 * 128 }, () =>
      Number(evaluate(chooser, ofTwo, () => true).committed),
    );
    const inStep = taken.map((element, commit) => element === commit % 2);
    expect(inStep).toEqual(taken.map((_, commit) => commit < 2 * 128));
    expect(taken.filter((element) => element === 0)).toHaveLength(3 * 64);
  });

  it('gives two small branches the same share beside a large one', () => {
    const chooser = new FairChooser(() => 0);
    const withInLast = ([branch, ...rest]: readonly number[]): number | undefined => {
      if (branch === undefined) return 3;
      return branch === 2 && rest.length === 0 ? 200 : undefined;
    };
    const taken = Array.from({ length: 20 * 202 }, () => evaluate(chooser, withInLast, () => true).committed);
    expect(['0', '1'].map((branch) => taken.filter((path) => path === branch).length)).toEqual([20, 20]);
  });

  it('draws a new start for the choice of a fair branch, however often the other branch commits', () => {
    const draws = [0, 0, 0.5];
    const chooser = new FairChooser(() => draws.shift() ?? 0);
    const withInFirst = ([branch, ...rest]: readonly number[]): number | undefined =>
      branch === undefined || (branch === 0 && rest.length === 0) ? 2 : undefined;
    const taken = Array.from(
      { length: 2 * 130 },
      () => evaluate(chooser, withInFirst, () => true, 0).committed,
    );
    expect(taken.filter((path) => path !== '1').slice(126)).toEqual(['0,0', '0,1', '0,1', '0,0']);
  });

  it('tries every combination of a tree whose later choices depend on earlier ones', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.integer({ min: 1, max: 4 }), { minLength: 1, maxLength: 4 }),
        fc.nat(),
        fc.double({ min: 0, max: 0.999, noNaN: true }),
        (shape, twist, start) => {
          const ceilingsAt = (path: readonly number[]): number | undefined => {
            const depthLimit = 1 + (((path[0] ?? 0) + twist) % shape.length);
            return path.length > 0 && path.length >= depthLimit
              ? undefined
              : 1 + (((shape[path.length] ?? 1) + (path[path.length - 1] ?? 0)) % 4);
          };
          const expected: string[] = [];
          const walk = (path: readonly number[]): void => {
            const ceiling = ceilingsAt(path);
            if (ceiling === undefined) expected.push(path.join(','));
            else for (let next = 0; next < ceiling; next += 1) walk([...path, next]);
          };
          walk([]);
          const { tried } = evaluate(new FairChooser(() => start), ceilingsAt, () => false);
          expect([...tried].sort()).toEqual(expected.sort());
        },
      ),
      { seed: 7, numRuns: 300 },
    );
  });

  it('takes every combination that stays enabled, whichever others are blocked', async () => {
    const ceilingsAt = (path: readonly number[]): number | undefined => [2, 3, 2][path.length];
    const all = [0, 1].flatMap((a) => [0, 1, 2].flatMap((b) => [`${a},${b},0`, `${a},${b},1`]));
    await fc.assert(
      fc.property(fc.subarray(all, { minLength: 1 }), fc.constantFrom(0, 0.4, 0.9), (enabled, start) => {
        const chooser = new FairChooser(() => start);
        const isEnabled = (path: readonly number[]): boolean => enabled.includes(path.join(','));
        const committed = Array.from(
          { length: 60 },
          () => evaluate(chooser, ceilingsAt, isEnabled).committed,
        );
        expect([...new Set(committed.slice(30))].sort()).toEqual(enabled);
      }),
      { seed: 7, numRuns: 300 },
    );
  });

  it('passes over an enabled branch of a fair either at most once for each other branch', async () => {
    const round = fc.record({ enabled: fc.subarray([0, 1, 2]), inner: fc.integer({ min: 1, max: 5 }) });
    await fc.assert(
      fc.property(
        fc.array(round, { minLength: 30, maxLength: 30 }),
        fc.constantFrom(0, 1),
        (rounds, depth) => {
          const chooser = new FairChooser(() => 0.5);
          const waited = [0, 0, 0];
          for (const { enabled, inner } of rounds) {
            const ceilings = depth === 0 ? [3, inner] : [inner, 3];
            const isEnabled = (path: readonly number[]): boolean => enabled.includes(path[depth] ?? -1);
            const { committed } = evaluate(chooser, (path) => ceilings[path.length], isEnabled, depth);
            const taken = Number(committed?.split(',')[depth]);
            for (const branch of enabled) waited[branch] = branch === taken ? 0 : (waited[branch] ?? 0) + 1;
            expect(Math.max(...waited)).toBeLessThanOrEqual(2);
          }
        },
      ),
      { seed: 7, numRuns: 100 },
    );
  });

  it.each([0, 1])('keeps a fair either at depth %i out of lockstep with another choice', (depth) => {
    const chooser = new FairChooser(() => 0);
    const next = (): unknown =>
      evaluate(
        chooser,
        (path) => [2, 2][path.length],
        () => true,
        depth,
      ).committed;
    expect(new Set(Array.from({ length: 4 }, next)).size).toBe(4);
  });

  it('takes every combination in turn when all are possible', () => {
    const chooser = new FairChooser(() => 0.7);
    const committed = Array.from({ length: 12 }, () => evaluate(chooser, twoByThree, () => true).committed);
    expect(new Set(committed.slice(0, 6)).size).toBe(6);
    expect(committed.slice(6)).toEqual(committed.slice(0, 6));
  });

  it('keeps two choices in a section from moving in lockstep', () => {
    const chooser = new FairChooser(() => 0);
    const pairs = new Set(
      Array.from(
        { length: 4 },
        () =>
          evaluate(
            chooser,
            (path) => [2, 2][path.length],
            () => true,
          ).committed,
      ),
    );
    expect(pairs).toEqual(new Set(['0,0', '0,1', '1,0', '1,1']));
  });

  it('keeps retrying an alternative that is only sometimes enabled', () => {
    const chooser = new FairChooser(() => 0);
    let rounds = 0;
    const taken = Array.from({ length: 20 }, () => {
      rounds += 1;
      return evaluate(
        chooser,
        (path) => [2][path.length],
        ([first]) => first === 0 || rounds % 3 === 0,
      ).committed;
    });
    expect(taken.filter((path) => path === '1').length).toBeGreaterThan(2);
  });

  it.each([
    ['the rotation of each label', [0, 0], [1, 0], false],
    ['the fair order of each label', [0, 0], [1, 0], true],
    ['the fair order of each either at one label', [0, 0], [0, 1], true],
  ] as const)('keeps %s apart', (_, first, second, isFair) => {
    const chooser = new FairChooser(() => 0);
    const chosen = [first, second, first, second].map(([label, site]) => {
      chooser.beginEvaluation(label);
      chooser.beginAttempt();
      const branch = chooser.choose(site, 2, isFair);
      chooser.committed();
      return branch;
    });
    expect(chosen).toEqual([0, 0, 1, 1]);
  });

  it('goes on with the fair branch that a step has waited for, and then with the one that has waited longest', () => {
    const chooser = new FairChooser(() => 0);
    chooser.beginEvaluation(0);
    chooser.beginAttempt();
    expect(chooser.choose(0, 3, true)).toBe(0);
    chooser.advance();
    chooser.beginAttempt();
    expect(chooser.choose(0, 3, true)).toBe(1);
    chooser.repeatChoices();

    const ofThree = (path: readonly number[]): number | undefined => [3][path.length];
    const taken = Array.from({ length: 3 }, () => evaluate(chooser, ofThree, () => true, 0).committed);
    expect(taken).toEqual(['1', '0', '2']);
  });

  it('starts at a random alternative', () => {
    const first = (start: number): string | undefined =>
      evaluate(
        new FairChooser(() => start),
        (path) => [5][path.length],
        () => true,
      ).committed;
    expect([first(0), first(0.5), first(0.9)]).toEqual(['0', '2', '4']);
  });
});
