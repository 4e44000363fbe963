import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  applyFunction,
  decodeValue,
  encodeValue,
  makeFunctionFromEntries,
  makeTuple,
  mergeFunctions,
  singletonFunction,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';

/** Includes characters whose UTF-16 order differs from their code point order. */
const key = fc.string({ unit: fc.constantFrom('a', 'b', 'é', '\uffff', '😀'), maxLength: 4 });
const keys = fc.uniqueArray(key, { maxLength: 90, size: 'max' });

it('@@ on strings agrees with a Map, for records, large functions and ranges in order', async () => {
  const property = fc.property(keys, keys, fc.boolean(), (first, second, isOrdered) => {
    const left = first.map((name) => [isOrdered ? `1${name}` : name, 1] as const);
    const right = second.map((name) => [isOrdered ? `2${name}` : name, 2] as const);
    const expected = [...new Map<string, number>([...right, ...left])];
    const base = makeFunctionFromEntries(right);
    const oneByOne = left.reduce<Value>(
      (f, [name, value]) => mergeFunctions(singletonFunction(name, value), f),
      base,
    );
    for (const merged of [mergeFunctions(makeFunctionFromEntries(left), base), oneByOne]) {
      expect(expected.map(([name]) => [name, applyFunction(merged, name)])).toEqual(expected);
      expect(String(merged)).toBe(String(makeFunctionFromEntries(expected)));
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});

it('encoding more values does not overwrite earlier results', () => {
  const values = Array.from({ length: 300 }, (_, index) =>
    makeTuple(index, 'x'.repeat(index % 7 === 0 ? index * 100 : index), index),
  );
  expect(values.map(encodeValue).map(decodeValue).map(String)).toEqual(values.map(String));
});
