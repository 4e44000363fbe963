import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Tuning } from '../../../../checker/model/index.ts';
import { Code } from '../../../../checker/model/packed/code.ts';
import type { RandomSpec } from '../rows/random-algorithms.ts';
import { drawFrom, randomSpec } from '../rows/random-algorithms.ts';
import { walkBoth } from '../rows/same-walk.ts';
import { modelOf } from '../specs.ts';
import { randomActions } from './random-actions.ts';
import { randomInitialStates } from './random-initial-states.ts';
import { randomTypes } from './random-types.ts';
import { randomWrapper } from './random-wrappers.ts';

/** `make random-specs` sets COUNT, to try that many seeds from SEED on. */
const more = Array.from(
  { length: Number(process.env['COUNT'] ?? 0) },
  (_, index) => Number(process.env['SEED'] ?? 100) + index,
);

/** Makes packed code bail out at random statements, also between successors and while it builds a value. */
function forceBailouts(seed: number): void {
  const draw = drawFrom(seed);
  const { add } = Code.prototype;
  vi.spyOn(Code.prototype, 'add').mockImplementation(function (this: Code, line) {
    if (/^(out|heap)\./.test(line)) add.call(this, `if (${this.external(draw)}(12) === 0) throw BAILOUT;`);
    return add.call(this, line);
  });
}

/** Compares every way of running a spec with the generated code alone. Returns the number of states compared. */
function compare(texts: RandomSpec, seed: number): number {
  const unoptimised = { packs: false, remembers: false };
  const plain = modelOf({ ...texts, tuning: unoptimised });
  const walk = (tuning: Tuning, other = plain): number =>
    walkBoth(modelOf({ ...texts, tuning }), other, 20).states;
  const heap = { largestCollection: seed % 4, cellsBetweenCollections: (): number => 0 };
  walk({});
  walk({ packs: false });
  walk({ heap }, modelOf({ ...texts, tuning: { ...unoptimised, heap } }));
  forceBailouts(seed);
  return walk({});
}

afterEach(() => {
  vi.restoreAllMocks();
});

describe.each([
  { kind: 'algorithm', make: randomSpec, seeds: [2, 6, 17, 23, 25, 32, 37, 56, 63, 81] },
  { kind: 'plain spec', make: randomActions, seeds: [2, 3, 5, 7, 8] },
  { kind: 'wrapped algorithm', make: randomWrapper, seeds: [1, 5, 12, 23] },
  { kind: 'initial states', make: randomInitialStates, seeds: [3, 8, 12, 19] },
  { kind: 'types', make: randomTypes, seeds: [1, 2, 3, 123, 151, 37505278] },
])('random $kind', ({ make, seeds }) => {
  it.each([...seeds, ...more])(
    'packed, remembered, boxed and interrupted runs match the generated code: seed %i',
    (seed) => {
      expect(compare(make(drawFrom(seed)), seed)).toBeGreaterThanOrEqual(seeds.includes(seed) ? 20 : 0);
    },
  );
});
