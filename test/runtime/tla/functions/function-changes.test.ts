import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { changesBetween } from '../../../../runtime/tla/functions/function-changes.ts';
import { withoutKey } from '../../../../runtime/tla/functions/function-merge.ts';
import {
  asFunction,
  except,
  makeFunction,
  makeSet,
  mergeFunctions,
  makeTuple,
  singletonFunction,
  TlaTuple,
} from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';

type Changes = readonly (readonly [key: Value, before: Value | undefined, after: Value | undefined])[];

function found(before: Value, after: Value, from?: Value): Changes {
  const next = changesBetween(asFunction(before), asFunction(after), from);
  const changes: (readonly [Value, Value | undefined, Value | undefined])[] = [];
  for (let change = next(); change !== undefined; change = next())
    changes.push([change.key, change.before, change.after]);
  return changes;
}

/** A reference implementation that compares every key. */
function expected(before: Value, after: Value, from = -Infinity): Changes {
  const old = asFunction(before);
  const now = asFunction(after);
  const keys = Array.from({ length: 2_000 }, (_none, key) => key);
  return keys
    .filter((key) => key > from && old.get(key) !== now.get(key))
    .map((key) => [key, old.get(key), now.get(key)] as const);
}

const numbered = (size: number): Value =>
  makeFunction(makeSet(Array.from({ length: size }, (_none, index) => 2 * index)), (key) => key);

function updated(f: Value, key: number, kind: 'set' | 'remove'): Value {
  if (kind === 'set') return mergeFunctions(singletonFunction(key, `new ${key}`), f);
  return withoutKey(asFunction(f), key);
}

describe('the changes between two functions', () => {
  it('match a comparison of every key', async () => {
    const update = fc.tuple(fc.nat(1_999), fc.constantFrom('set' as const, 'remove' as const));
    await fc.assert(
      fc.property(
        fc.constantFrom(0, 3, 30, 40, 900),
        fc.array(update, { maxLength: 12 }),
        fc.option(fc.nat(1_999), { nil: undefined }),
        (size, updates, from) => {
          const before = numbered(size);
          const after = updates.reduce((f, [key, kind]) => updated(f, key, kind), before);
          expect(found(before, after, from)).toEqual(expected(before, after, from));
          expect(found(after, before, from)).toEqual(expected(after, before, from));
        },
      ),
      { seed: 905, numRuns: 300 },
    );
  });

  it('are found without visiting shared subtrees', () => {
    const keys = Array.from({ length: 20_000 }, (_none, index) => makeTuple(index));
    const before = makeFunction(makeSet(keys), () => 0);
    const after = except(except(before, makeTuple(17), 1), makeTuple(4_711), 2);
    const comparisons = vi.spyOn(TlaTuple.prototype, 'compareTo');
    try {
      expect(found(before, after).length).toBe(2);
      expect(comparisons.mock.calls.length).toBeLessThan(100);
    } finally {
      comparisons.mockRestore();
    }
  });
});
