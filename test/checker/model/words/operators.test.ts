import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BAILOUT } from '../../../../checker/model/words/bailout.ts';
import * as functions from '../../../../checker/model/words/functions.ts';
import type { Heap } from '../../../../checker/model/words/heap.ts';
import { canonical, packLazily } from '../../../../checker/model/words/lazy.ts';
import { equal } from '../../../../checker/model/words/order.ts';
import { pack } from '../../../../checker/model/words/packing.ts';
import * as sets from '../../../../checker/model/words/sets.ts';
import * as tla from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { sized } from '../../../bulk.ts';
import { heapOf } from '../rows/generators.ts';

/** Returns undefined if the evaluation fails. */
function attempt<T>(evaluate: () => T): T | undefined {
  try {
    return evaluate();
  } catch (error) {
    if (error instanceof tla.TlaEvaluationError || error === BAILOUT) return undefined;
    throw error;
  }
}

/** Few enough to try all pairs. Many cannot be compared with each other. */
const values: readonly Value[] = [
  ...`0; 1; 2; -1; 1073741824; -1073741824; TRUE; "a"; "ab"; ""; m; n; {}; {1}; {1, 2}; {0, 2, 5}; {"a"}; {m, 1}; {m, n}; {m, "a"}
    {1, 1073741824}; <<>>; <<1>>; <<"a">>; <<1, 2>>; <<1, "a">>; <<2, m, 1>>; [a |-> 1]; [a |-> "a"]; [a |-> 1, b |-> 2]; (2 :> 1)
    (m :> 1 @@ n :> 2); (0 :> 1 @@ 1 :> 1); {{}, {1}}; {{"a"}}; {{1}, {"a", "b"}}; {<<1>>, <<1, "a">>}; {<<1, 2>>, <<2, "a">>}; {[a |-> 1], [a |-> 2]}`
    .split(/; |\n +/)
    .map((text) => tla.parseTlaValue(text)),
];
const small = tla.interval(1, 2);
const lazySets: readonly Value[] = [
  tla.Nat,
  tla.powerSet(small),
  tla.seqSet(tla.Int),
  tla.functionSet(small, tla.Nat),
  tla.makeRecordSet(['a'], [small]),
];

type OnWords = (heap: Heap, a: number, b: number) => number | boolean;

/** The last entry is the number of leading operands that may be lazy sets. */
const operators: readonly (readonly [string, OnWords, (a: Value, b: Value) => Value, number])[] = [
  ['=', equal, tla.equals, 0],
  ['\\in', sets.has, (set, element) => tla.memberOf(element, set), 1],
  ['\\subseteq', sets.isSubset, tla.subsetOf, 2],
  ['\\cup', sets.union, tla.union, 2],
  ['\\cap', sets.intersection, tla.intersection, 2],
  ['\\', sets.difference, tla.difference, 2],
  ['\\cup {x}', sets.insert, tla.unionWith, 1],
  ['\\ {x}', sets.remove, tla.differenceWith, 1],
  ['UNION', sets.bigUnion, (set) => tla.bigUnion(set), 1],
  ['Cardinality', sets.cardinality, (set) => tla.cardinality(set), 1],
  ['f[x]', functions.apply, tla.applyFunction, 0],
  ['EXCEPT', (heap, f, key) => functions.except(heap, f, key, 7), (f, key) => tla.except(f, key, 7), 0],
  ['DOMAIN', functions.domain, (f) => tla.domain(f), 0],
  [':>', functions.singleton, tla.singletonFunction, 0],
  ['@@', functions.merge, tla.mergeFunctions, 0],
  ['Len', functions.len, (sequence) => tla.len(sequence), 0],
  ['Head', functions.head, (sequence) => tla.head(sequence), 0],
  ['Tail', functions.tail, (sequence) => tla.tail(sequence), 0],
  ['Append', functions.append, tla.append, 0],
  ['\\o', functions.concat, tla.concat, 0],
  [
    'SubSeq from',
    (heap, s, from) => functions.subSeq(heap, s, from, 1),
    (s, from) => tla.subSeq(s, from, 1),
    0,
  ],
  ['SubSeq to', (heap, s, to) => functions.subSeq(heap, s, 2, to), (s, to) => tla.subSeq(s, 2, to), 0],
];

describe.each([256, 1])('operators on words, with boxes above %i items', (largest) => {
  it.each(operators)(
    "%s gives the runtime's result, and fails where the runtime fails",
    (_, onWords, onValues, lazyCount) => {
      const heap = heapOf(largest);
      const operands = (position: number): readonly (readonly [Value, number])[] =>
        position < lazyCount
          ? [...values, ...lazySets].map((value) => [value, packLazily(heap, value)])
          : values.map((value) => [value, pack(heap, value)]);
      const rights = operands(1);
      const differences: string[] = [];
      for (const [a, left] of operands(0))
        for (const [b, right] of rights) {
          const found = attempt(() => onWords(heap, left, right));
          // A union of unlike types fails only once it is listed.
          const word =
            typeof found === 'boolean' ? pack(heap, found) : found && attempt(() => canonical(heap, found));
          if (word !== attempt(() => pack(heap, onValues(a, b))))
            differences.push(`${tla.toTlaString(a)} and ${tla.toTlaString(b)}: ${String(word)}`);
        }
      expect(differences).toEqual([]);
    },
  );

  it('membership among nested values fails only where the runtime fails', async () => {
    const heap = heapOf(largest);
    const { nested } = fc.letrec<{ nested: Value }>((tie) => ({
      nested: fc.oneof(
        { maxDepth: 2 },
        fc.constantFrom(...values),
        fc.array(tie('nested'), { maxLength: 2 }).map((items) => tla.makeTupleFrom(items)),
        tie('nested').map((item) => tla.makeTupleFrom([1, 1, 1, 1, 1, 1, item])),
        tie('nested').map((item) => tla.makeSet([item])),
        fc
          .tuple(fc.constantFrom<Value>('a', 'b', 2), tie('nested'))
          .map((pair) => tla.singletonFunction(...pair)),
      ),
    }));
    const pool = await fc.sample(nested, { seed: 5, numRuns: sized(120, 400) });
    for (const [index, a] of pool.entries()) {
      const set = attempt(() => tla.makeSet([a, pool.at(index - 1) as Value])) ?? tla.makeSet([a]);
      const onWords = pool.map((b) => attempt(() => sets.has(heap, pack(heap, set), pack(heap, b))));
      expect(onWords, tla.toTlaString(set)).toEqual(pool.map((b) => attempt(() => tla.memberOf(b, set))));
    }
  });

  it('a set is the same word in whatever order its elements come', async () => {
    const heap = heapOf(largest);
    const elements = fc.oneof(
      fc.array(fc.constantFrom(...values), { maxLength: 3 }),
      fc.array(fc.integer({ min: -300, max: 300 }), { minLength: 250 }),
    );
    await fc.assert(
      fc.property(elements, (items: readonly Value[]) => {
        const start = heap.top;
        for (const item of items) heap.push(pack(heap, item));
        expect(attempt(() => sets.popSet(heap, start))).toBe(attempt(() => pack(heap, tla.makeSet(items))));
      }),
      { seed: 3, numRuns: sized(50, 200) },
    );
  });
});
