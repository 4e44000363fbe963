/** With strings in place of model values, each operator that follows an order gives what it gave in the check. */
import * as fc from 'fast-check';
import { afterEach, expect, it } from 'vitest';
import * as tla from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { withStrings } from '../../../runtime/tla/leaves.ts';
import { foldBagLeft } from '../../../runtime/tla/modules/bags-ext.ts';
import { foldSet } from '../../../runtime/tla/modules/finite-sets-ext.ts';
import { antiFunction, foldFunction } from '../../../runtime/tla/modules/functions.ts';
import { toJson } from '../../../runtime/tla/modules/json.ts';
import { setToSeq } from '../../../runtime/tla/modules/sequences-ext.ts';
import { newStandIns } from '../../../runtime/tla/new-stand-ins.ts';
import { printed } from '../../../runtime/tla/printed.ts';
import { setStandIns } from '../../../runtime/tla/stand-ins.ts';

const names = new Set(['n1', 'n2']);
const modelValues = fc.constantFrom(...['n1', 'n2', 'Nil', 'zero'].map(tla.modelValue));
const numberOrId = fc.oneof(modelValues, fc.nat(60));
const textOrId = fc.oneof(modelValues, fc.constantFrom('a', 'c', 'n0', 'z'));
const elements: Record<string, fc.Arbitrary<Value>> = {
  integers: numberOrId,
  strings: textOrId,
  tuples: fc.tuple(textOrId, numberOrId).map(tla.makeTupleFrom),
  records: fc.record({ from: textOrId, round: fc.nat(60) }).map(tla.makeRecordFromObject),
  'records that mix nothing': fc
    .record({ from: fc.constantFrom(...names).map(tla.modelValue), round: fc.nat(99) })
    .map(tla.makeRecordFromObject),
  sets: fc.array(numberOrId, { maxLength: 3 }).map((some) => tla.makeSet(some)),
  'records with the field n1': fc.record({ b: numberOrId, n1: textOrId }).map(tla.makeRecordFromObject),
};

const pair = (a: Value, b: Value): Value => tla.makeTuple(a, b);
const append = (element: Value, earlier: Value): Value => tla.asTuple(earlier).append(element);

/** Each choice is from a set that an update has made, which has a tree if it is large. */
function drained(whole: Value): Value {
  const chosen: Value[] = [];
  for (let set = whole; tla.asSet(set).size > 0; set = tla.difference(set, tla.makeSet(chosen.slice(-1))))
    chosen.push(tla.choose(set, () => true));
  return tla.makeTupleFrom(chosen);
}

function third(set: Value): Value {
  let count = 0;
  return tla.choose(set, () => (count += 1) === Math.min(3, tla.asSet(set).size));
}

function resultsFor(set: Value): readonly string[] {
  const small = tla.makeSet([...setToSeq(set)].slice(0, 4));
  const identity = tla.makeFunction(set, (element) => element);
  const ones = tla.makeFunction(set, () => 1);
  const results = [
    set,
    drained(set),
    third(set),
    third(tla.powerSet(small)),
    third(tla.cartesianProduct([small, small])),
    third(tla.functionSet(small, small)),
    foldSet(append, tla.emptyTuple, set),
    foldFunction(append, tla.emptyTuple, identity),
    foldBagLeft((earlier, element) => append(element, earlier), tla.emptyTuple, ones),
    antiFunction(ones),
    toJson(pair(set, identity)),
  ];
  return results.map(printed);
}

afterEach(() => void setStandIns(undefined));

it.each(Object.entries(elements))('a set of %s with ids has the order of the check', async (_, element) => {
  const property = fc.property(fc.array(element, { minLength: 1, maxLength: 120, size: 'max' }), (some) => {
    setStandIns(undefined);
    const set = tla.makeSet(some);
    const expected = resultsFor(set);
    setStandIns(newStandIns(names, ['b,n1']));
    expect(resultsFor(withStrings(set, names))).toEqual(expected);
  });
  await fc.assert(property, { seed: 63, numRuns: 25 });
});

it('CHOOSE does not list a huge set whose order is that of the check', () => {
  setStandIns(newStandIns(names));
  const huge = tla.functionSet(tla.parseTlaValue('1..40'), tla.makeSet([...names]));
  expect(
    tla.applyFunction(
      tla.choose(huge, () => true),
      40,
    ),
  ).toBe('n1');
});
