import * as fc from 'fast-check';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  TlaEvaluationError,
  interval,
  makeFunctionFromEntries,
  makeRecordFromObject,
  makeSet,
  makeTupleFrom,
  modelValue,
} from '../../../runtime/tla/index.ts';

/** Builds a set or function from the items, or from just the first if they are incomparable. */
function orFirst<T>(make: (items: readonly T[]) => Value, items: readonly T[]): Value {
  try {
    return make(items);
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    return make(items.slice(0, 1));
  }
}

const name = fc.stringMatching(/^[a-z][a-z0-9_]{0,4}$/);

/** Values of every kind except lazy and infinite sets. */
export const anyValue: fc.Arbitrary<Value> = fc.letrec<{ value: Value }>((tie) => {
  const items = fc.array(tie('value'), { maxLength: 5 });
  return {
    value: fc.oneof(
      { depthSize: 'small', withCrossShrink: true },
      fc.boolean(),
      fc.maxSafeInteger(),
      fc.integer({ min: -3, max: 12 }),
      fc.string({ unit: 'binary', maxLength: 5 }),
      fc.constantFrom('a', 'b', 'c'),
      fc.constantFrom('m1', 'm2').map(modelValue),
      fc.tuple(fc.integer({ min: -4, max: 4 }), fc.nat(6)).map(([low, size]) => interval(low, low + size)),
      items.map((xs) => makeTupleFrom(xs)),
      items.map((xs) => orFirst((some) => makeSet(some), xs)),
      fc.dictionary(name, tie('value'), { maxKeys: 4 }).map(makeRecordFromObject),
      fc
        .uniqueArray(fc.tuple(fc.integer({ min: -2, max: 5 }), tie('value')), {
          selector: ([k]) => k,
          maxLength: 5,
        })
        .map((pairs) => makeFunctionFromEntries(pairs)),
      fc
        .tuple(tie('value'), tie('value'))
        .map(([key, value]) => makeFunctionFromEntries([[makeTupleFrom([key, 1]), value]])),
    ),
  };
}).value;

/** Small sets of small integers, as plain arrays. */
export const smallIntegers = fc.array(fc.integer({ min: 0, max: 9 }), { maxLength: 6 });

/** Things that are neither values nor plain data. */
export const nonPlain = [
  19.99, -0.5, 1798199520000000000, 2 ** 53, -(2 ** 53), Infinity, -Infinity, NaN, 1n, null, undefined, Symbol('a'),
  Object(1), new Date(0), new Uint8Array(1), Promise.resolve(1),
  structuredClone(makeRecordFromObject({ a: 1 })),
] as readonly Value[]; // prettier-ignore

/** Things that a host program might mistake for values. */
export const nonValues = [...nonPlain, [1], { a: 1 }, Object.create(null), new Map()] as readonly Value[];
