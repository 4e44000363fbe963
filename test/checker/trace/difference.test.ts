import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { differences, elementChange } from '../../../checker/trace/index.ts';
import { exceptPath, makeTuple, parseTlaValue, sameValue, toTlaString } from '../../../runtime/index.ts';
import type { Value } from '../../../runtime/index.ts';

function changed(before: string, after: string): readonly string[] {
  const state = (text: string): ReadonlyMap<string, Value> => new Map([['v', parseTlaValue(text)]]);
  return differences(state(before), state(after)).map(({ path, before: old, after: current }) => {
    const shown = (value: Value | undefined): string =>
      value === undefined ? 'nothing' : toTlaString(value);
    return `${path}: ${shown(old)} -> ${shown(current)}`;
  });
}

describe('the difference of two states', () => {
  it.each([
    ['nothing when nothing changed', '<<1, {2}>>', '<<1, {2}>>', []],
    ['a plain value', '1', '2', ['v: 1 -> 2']],
    ['values of different types', '1', '"a"', ['v: 1 -> "a"']],
    ['an element of a sequence', '<<1, 2, 3>>', '<<1, 5, 3>>', ['v[2]: 2 -> 5']],
    ['a sequence that grew, as a whole', '<<1>>', '<<1, 2>>', ['v: <<1>> -> <<1, 2>>']],
    ['a field of a record', '[a |-> 1, b |-> 2]', '[a |-> 1, b |-> 3]', ['v.b: 2 -> 3']],
    ['a function whose keys are not field names', '("a b" :> 1)', '("a b" :> 2)', ['v["a b"]: 1 -> 2']],
    ['a function of numbers', '(0 :> 1 @@ 1 :> 1)', '(0 :> 1 @@ 1 :> 2)', ['v[1]: 1 -> 2']],
    ['a function of pairs', '(<<0, 1>> :> 1)', '(<<0, 1>> :> 2)', ['v[0, 1]: 1 -> 2']],
    ['an added key', '(0 :> 1)', '(0 :> 1 @@ 5 :> 2)', ['v[5]: nothing -> 2']],
    ['a removed key', '(0 :> 1 @@ 5 :> 2)', '(0 :> 1)', ['v[5]: 2 -> nothing']],
    ['functions with no common key, in full', '(0 :> 1)', '(7 :> 1)', ['v: (0 :> 1) -> (7 :> 1)']],
    [
      'a deeply nested change',
      '<<[log |-> <<>>, n |-> 1], [log |-> <<>>, n |-> 1]>>',
      '<<[log |-> <<[term |-> 1]>>, n |-> 1], [log |-> <<>>, n |-> 2]>>',
      ['v[1].log: <<>> -> <<[term |-> 1]>>', 'v[2].n: 1 -> 2'],
    ],
    ['model values', '(a :> 1 @@ b :> 2)', '(a :> 1 @@ b :> 3)', ['v[b]: 2 -> 3']],
  ] as const)('the diff shows %s', (_, before, after, expected) => {
    expect(changed(before, after)).toEqual(expected);
  });

  it('applying the diff to the old value gives the new one', async () => {
    const leaf = fc.oneof(fc.integer({ min: 0, max: 3 }).map(String), fc.constant('{1}'));
    const record = fc.tuple(leaf, leaf).map(([a, b]) => `[a |-> ${a}, b |-> ${b}]`);
    const value = fc.array(record, { minLength: 2, maxLength: 2 }).map((items) => `<<${items.join(', ')}>>`);
    await fc.assert(
      fc.property(value, value, (before, after) => {
        const old = new Map([['v', parseTlaValue(before)]]);
        const changes = differences(old, new Map([['v', parseTlaValue(after)]]));
        const patched = changes.reduce<Value>((result, change) => {
          const [, index, field] = /^v\[(\d+)\]\.(\w+)$/.exec(change.path) ?? [];
          return exceptPath(result, [Number(index), field as string], () => change.after as Value);
        }, parseTlaValue(before));
        expect(sameValue(patched, parseTlaValue(after))).toBe(true);
      }),
      { seed: 11, numRuns: 200 },
    );
  });
});

it('the edits of a sequence keep a longest common subsequence', async () => {
  const longest = (a: readonly number[], b: readonly number[]): number => {
    if (a.length === 0 || b.length === 0) return 0;
    if (a[0] === b[0]) return 1 + longest(a.slice(1), b.slice(1));
    return Math.max(longest(a.slice(1), b), longest(a, b.slice(1)));
  };
  const sequence = fc.array(fc.integer({ min: 0, max: 2 }), { maxLength: 8 });
  await fc.assert(
    fc.property(sequence, sequence, (old, now) => {
      const change = elementChange({ path: 'q', before: makeTuple(...old), after: makeTuple(...now) });
      const [lost = [], gained = []] = change?.indices ?? [];
      const kept = old.filter((_, at) => !lost.includes(at));
      expect(now.filter((_, at) => !gained.includes(at))).toEqual(kept);
      expect(kept).toHaveLength(longest(old, now));
      expect([change?.removed, change?.added]).toEqual([
        lost.map((at) => old[at]),
        gained.map((at) => now[at]),
      ]);
    }),
    { seed: 11, numRuns: 1000 },
  );
});
