import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { RowLayout } from '../../../../checker/model/rows/row-layout.ts';
import type { MutableRow } from '../../../../checker/model/rows/row.ts';
import type { Value } from '../../../../runtime/index.ts';
import { except, makeTuple, sameValue } from '../../../../runtime/index.ts';
import { functionOn, heapOf, keys, states } from './generators.ts';

describe('a row', () => {
  it.each([256, 3])('a row returns its values (boxes above %i items)', async (largest) => {
    const rows = new RowLayout(3, new Map([[1, keys]]), heapOf(largest));
    await fc.assert(
      fc.property(states, (values) => {
        const back = rows.valuesOf(rows.rowOf(values));
        values.forEach((expected, slot) => expect(sameValue(back[slot] as Value, expected)).toBe(true));
      }),
      { seed: 11, numRuns: 400 },
    );
  });

  it('rows are equal exactly if their states are', async () => {
    const rows = new RowLayout(3, new Map([[1, keys]]));
    await fc.assert(
      fc.property(states, states, (a, b) => {
        const equal = a.every((each, slot) => sameValue(each, b[slot] as Value));
        const left = rows.rowOf(a);
        const right = rows.rowOf(b);
        expect(left.every((part, index) => part === right[index])).toBe(equal);
      }),
      { seed: 12, numRuns: 400 },
    );
  });

  it.each([256, 3])('an updated fingerprint equals a fresh one (boxes above %i items)', async (largest) => {
    const rows = new RowLayout(3, new Map([[1, keys]]), heapOf(largest));
    const fresh = new RowLayout(3, new Map([[1, keys]]), heapOf(largest));
    await fc.assert(
      fc.property(states, states, (a, b) => {
        const before = rows.rowOf(a);
        const after = rows.rowOf(b);
        const [whole, stepped, other] = Array.from({ length: 3 }, () => ({ low: 0, high: 0 }));
        rows.fingerprint(after, whole as { low: number; high: number });
        const moved = before.slice() as MutableRow;
        for (let part = 0; part < rows.size; part++) rows.set(moved, part, after[part] as number);
        expect(moved).toEqual(after);
        rows.fingerprint(moved, stepped as { low: number; high: number });
        // Another layout has given the values other numbers.
        fresh.fingerprint(fresh.rowOf(b), other as { low: number; high: number });
        expect(stepped).toEqual(whole);
        expect(other).toEqual(whole);
      }),
      { seed: 13, numRuns: 400 },
    );
  });

  it('a row splits a function into elements and keeps other values whole', () => {
    const rows = new RowLayout(1, new Map([[0, keys]]));
    const f = functionOn(keys, ['x', 'y', 'z']);
    const row = rows.rowOf([f]);
    const next = rows.rowOf([except(f, 4, 'other')]);
    expect(row.slice(0, rows.size).filter((part, index) => part !== next[index])).toHaveLength(1);
    expect(rows.partAt(0, 4)).toBe(2);
    expect(rows.partAt(0, 5)).toBe(-1);
    expect(rows.isSplitIn(row, 0)).toBe(true);
    expect(rows.isSplitIn(rows.rowOf([makeTuple(1, 2, 3)]), 0)).toBe(false);
  });
});
