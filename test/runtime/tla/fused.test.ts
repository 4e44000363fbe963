import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import {
  Nat,
  TlaEvaluationError,
  cardinality,
  countWhere,
  difference,
  differenceWith,
  domain,
  emptySet,
  equals,
  inDomain,
  inInterval,
  interval,
  makeFunction,
  makeSet,
  memberOf,
  mergeFunctions,
  mergeWithPair,
  singletonFunction,
  powerSet,
  setFilter,
  site,
  toTlaString,
  bigUnion,
  setMap,
  union,
  unionOfMap,
  unionWith,
} from '../../../runtime/tla/index.ts';
import { sized } from '../../bulk.ts';
import { anyValue } from './values.ts';

const parameters = { seed: 20261124, numRuns: sized(150, 500) } as const;
const inner = site('M.tla', 1, 5, 'inner');
const outer = site('M.tla', 1, 1, 'outer');

/** The result as text, or the error and its position. */
function outcome(evaluate: () => Value): readonly unknown[] {
  try {
    return [toTlaString(evaluate())];
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    return [error.code, error.site];
  }
}

/** Sets of every kind (lazy, infinite, large), and values that are not sets. */
const anySet: fc.Arbitrary<Value> = fc.oneof(
  fc.constantFrom<Value[]>(emptySet, Nat, interval(1, 3), powerSet(interval(1, 2)), interval(-40, 40)),
  fc.uniqueArray(fc.integer({ min: 0, max: 90 }), { maxLength: 70 }).map((xs) => makeSet(xs)),
  anyValue,
);
const anyFunction: fc.Arbitrary<Value> = fc.oneof(
  fc.constant(makeFunction(interval(-20, 30), (x) => x)),
  fc.constant(makeFunction(Nat, (x) => x)),
  anyValue,
);
const anyElement: fc.Arbitrary<Value> = fc.oneof(fc.integer({ min: -3, max: 40 }), anyValue);

/** Checks that both forms return the same value, or throw the same error at the same site. */
async function agree<A, B>(
  first: fc.Arbitrary<A>,
  second: fc.Arbitrary<B>,
  fused: (a: A, b: B) => Value,
  pair: (a: A, b: B) => Value,
): Promise<void> {
  await fc.assert(
    fc.property(first, second, (a, b) => {
      expect(outcome(() => fused(a, b))).toEqual(outcome(() => pair(a, b)));
    }),
    parameters,
  );
}

describe('a fused operator matches the unfused pair, including errors', () => {
  it('S \\cup {x}', async () => {
    await agree(
      anySet,
      anyElement,
      (s, x) => unionWith(s, x, outer),
      (s, x) => union(s, makeSet([x], inner), outer),
    );
  });

  it('S \\ {x}', async () => {
    await agree(
      anySet,
      anyElement,
      (s, x) => differenceWith(s, x, outer),
      (s, x) => difference(s, makeSet([x], inner), outer),
    );
  });

  it('(key :> value) @@ f', async () => {
    await agree(
      anyElement,
      anyFunction,
      (key, f) => mergeWithPair(key, 7, f, outer),
      (key, f) => mergeFunctions(singletonFunction(key, 7), f, outer),
    );
  });

  it('UNION {e : x \\in S}', async () => {
    const sets = (x: Value): Value => interval(x, 5, inner);
    await agree(
      anySet,
      fc.constant(sets),
      (s, e) => unionOfMap(s, e, inner, outer),
      (s, e) => bigUnion(setMap(s, e, inner), outer),
    );
  });

  it('x \\in DOMAIN f', async () => {
    await agree(
      anyElement,
      anyFunction,
      (x, f) => inDomain(x, f, inner, outer),
      (x, f) => memberOf(x, domain(f, inner), outer),
    );
  });

  it('x \\in low..high', async () => {
    await agree(
      anyElement,
      fc.tuple(anyElement, anyElement),
      (x, [low, high]) => inInterval(x, low, high, inner, outer),
      (x, [low, high]) => memberOf(x, interval(low, high, inner), outer),
    );
  });

  it('Cardinality({x \\in S : p})', async () => {
    const predicates: readonly ((x: Value, at: Site) => Value)[] = [
      () => true,
      () => false,
      (x) => x,
      (x, at) => equals(x, 1, at),
      (x) => typeof x === 'number' && x % 2 === 0,
    ];
    await agree(
      anySet,
      fc.constantFrom(...predicates),
      (s, p) => countWhere(s, (x) => p(x, inner), inner, outer),
      (s, p) =>
        cardinality(
          setFilter(s, (x) => p(x, inner), inner),
          outer,
        ),
    );
  });
});
