import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IntList, PairMap } from '../../../checker/liveness/int-list.ts';

describe('IntList', () => {
  it('the list keeps its items when it grows', () => {
    const list = new IntList();
    for (let item = 0; item < 5000; item += 1) list.push(-item);
    expect(list.length).toBe(5000);
    expect([list.at(0), list.at(4999)]).toEqual([-0, -4999].map((item) => item | 0));
    expect(list.view()).toHaveLength(5000);
  });
});

describe('PairMap', () => {
  it('each pair keeps its value until the map is cleared', async () => {
    const map = new PairMap(300);
    const pair = fc.tuple(fc.nat({ max: 299 }), fc.nat({ max: 80 }));
    await fc.assert(
      fc.property(fc.array(pair, { maxLength: 3000, size: 'max' }), (pairs) => {
        map.clear();
        const expected = new Map<string, number>();
        for (const [first, second] of pairs) {
          const key = `${first},${second}`;
          expect(map.get(first, second)).toBe(expected.get(key) ?? 0);
          if (expected.has(key)) continue;
          expected.set(key, expected.size + 1);
          map.add(first, second, expected.size);
        }
      }),
      { seed: 1, numRuns: 20 },
    );
  });
});
