import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Permutation } from '../../../../checker/model/machine/permutation.ts';
import { RowLayout } from '../../../../checker/model/rows/row-layout.ts';
import { RowSymmetry } from '../../../../checker/model/rows/row-symmetry.ts';
import type { SymmetricImage } from '../../../../checker/model/machine/symmetry.ts';
import type { Value } from '../../../../runtime/index.ts';
import { makeSet, makeTuple, modelValue, toTlaString } from '../../../../runtime/index.ts';
import { sized } from '../../../bulk.ts';
import { functionOn, heapOf } from './generators.ts';

const a: Value = modelValue('a');
const b: Value = modelValue('b');
const c: Value = modelValue('c');
const names: readonly Value[] = [a, b, c];

/** The six ways to arrange three things, as what each becomes. */
const arrangements: readonly (readonly Value[])[] = [
  [a, b, c],
  [a, c, b],
  [b, a, c],
  [b, c, a],
  [c, a, b],
  [c, b, a],
];

/** Slots: a shared value, a function of the three, and one slot of each of three processes. */
const images: readonly SymmetricImage[] = arrangements.map((arrangement) => ({
  permutation: new Permutation(
    new Map<Value, Value>(names.map((name, index) => [name, arrangement[index] as Value])),
  ),
  sources: [0, 1, ...names.map((name) => 2 + arrangement.indexOf(name))],
}));
const others = images.slice(1);

const leaf = fc.constantFrom<Value>(a, b, c, 0, 1, 'x');
const value = fc.oneof(
  leaf,
  fc.uniqueArray(fc.constantFrom<Value>(a, b, c)).map((members) => makeSet(members)),
  fc.tuple(leaf, leaf).map((values) => functionOn([a, b], values)),
  fc.tuple(leaf, leaf).map(([first, second]) => makeTuple(first, second)),
  fc
    .array(fc.tuple(fc.constantFrom(a, b, c), fc.nat(1)))
    .map((pairs) => makeSet(pairs.map((pair) => makeTuple(...pair)))),
  // A bag of messages.
  fc
    .uniqueArray(fc.tuple(fc.constantFrom(a, b, c), fc.nat(1), leaf), {
      selector: ([to, n]) => `${toTlaString(to)} ${n}`,
    })
    .map((entries) =>
      functionOn(
        entries.map(([to, n]) => makeTuple(to, n)),
        entries.map(([, , count]) => count),
      ),
    ),
);
const indexed = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(value, value, value).map((values) => functionOn(names, values)) },
  { weight: 1, arbitrary: value },
);
const states = fc.tuple(value, indexed, value, value, value);

const imageOf = ({ permutation, sources }: SymmetricImage, state: readonly Value[]): Value[] =>
  sources.map((source) => permutation.of(state[source] as Value));

describe('the fingerprint of a row under a symmetry', () => {
  it.each([
    { what: 'whole functions', keys: undefined, largest: 256 },
    { what: 'functions by their elements', keys: names, largest: 256 },
    { what: 'elements for some of the arguments only', keys: [a, b], largest: 256 },
    { what: 'boxed values', keys: names, largest: 1 },
  ])(
    'rows share a fingerprint exactly if they are images of each other: $what',
    async ({ keys, largest }) => {
      const rows = new RowLayout(5, new Map(keys === undefined ? [] : [[1, keys]]), heapOf(largest));
      const symmetry = new RowSymmetry(rows, others);
      const classes = new Map<string, string>();
      const check = (state: readonly Value[]): void => {
        const members = images.map((image) => imageOf(image, state));
        const prints = members.map((member, index) => {
          const found = { low: 0, high: 0 };
          symmetry.fingerprint(rows.rowOf(member), found);
          if (index === 3) rows.heap.collect(0);
          return `${found.low} ${found.high}`;
        });
        const [print = ''] = prints;
        expect(prints).toEqual(images.map(() => print));
        const [least = ''] = members.map((member) => toTlaString(makeTuple(...member))).sort();
        expect(classes.get(print) ?? least).toBe(least);
        classes.set(print, least);
      };
      // Rows that differ in one slot only are the likeliest to be confused.
      const similar = value.map((only) => [only, 0, a, 0, 0]);
      await fc.assert(fc.property(fc.oneof(states, similar), check), { seed: 15, numRuns: sized(150, 400) });
    },
  );
});
