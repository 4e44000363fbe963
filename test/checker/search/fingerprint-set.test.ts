import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { FingerprintSet, newFingerprintMemory } from '../../../checker/search/fingerprint-set.ts';
import { itInBulk } from '../../bulk.ts';
import { seededRandom } from '../../seeded-random.ts';

const word = fc.oneof(
  fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  fc.constantFrom(1, 2, 2 ** 31, 2 ** 32 - 1, 2 ** 32 - 2),
  fc.integer({ min: 2 ** 32 - 50, max: 2 ** 32 - 1 }),
);

describe('a fingerprint set', () => {
  it('keeps every fingerprint and its number as it grows', async () => {
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(word, word), { maxLength: 600 }),
        fc.integer({ min: 1, max: 40 }),
        (words, homes) => {
          const set = new FingerprintSet({
            numbered: true,
            memory: newFingerprintMemory(true, { homes, overflowPlaces: 3 }),
          });
          const reference = new Map<string, number>();
          for (const [number, [low, high]] of words.entries()) {
            const key = `${low || 1} ${high || 1}`;
            expect(set.locate(low, high)).toBe(reference.has(key));
            if (reference.has(key)) expect(set.numberFound()).toBe(reference.get(key));
            else {
              reference.set(key, number);
              expect(set.insert(number)).toBe(true);
            }
          }
          expect(set.size).toBe(reference.size);
          for (const [low, high] of words) {
            expect(set.locate(low, high)).toBe(true);
            expect(set.numberFound()).toBe(reference.get(`${low || 1} ${high || 1}`));
          }
        },
      ),
      { seed: 4, numRuns: 200 },
    );
  });

  it.each([2, 40, 30_000])('the smallest gap among %i fingerprints is exact', (length) => {
    const random = seededRandom(5);
    const set = new FingerprintSet();
    const keys = Array.from({ length }, () => ({
      low: Math.floor(random() * 2 ** 32),
      high: Math.floor(random() * 2 ** 32),
    }));
    for (const { low, high } of keys) if (!set.locate(low, high)) set.insert();
    const sorted = BigUint64Array.from(keys, ({ low, high }) => (BigInt(high) << 32n) + BigInt(low)).sort();
    const gaps = sorted.slice(1).map((key, index) => key - (sorted[index] as bigint));
    expect(set.smallestGap()).toBe(Number(gaps.sort()[0]));
  });

  it('the smallest gap counts insertions but not look-ups, and survives saving', () => {
    const set = new FingerprintSet();
    for (const low of [1000, 5000, 1300]) if (!set.locate(low, 7)) set.insert();
    set.locate(1001, 7);
    const restored = new FingerprintSet();
    restored.restore(set.pieces());
    if (!restored.locate(9000, 7)) restored.insert();
    expect([set.smallestGap(), restored.smallestGap()]).toEqual([300, 300]);
  });

  itInBulk('takes at most 16 bytes per fingerprint once it has a million and a half', () => {
    const random = seededRandom(6);
    const set = new FingerprintSet();
    let most = 0;
    for (let i = 0; i < 2_300_000; i++) {
      if (!set.locate(Math.floor(random() * 2 ** 32), Math.floor(random() * 2 ** 32))) set.insert();
      if (i > 1_500_000) most = Math.max(most, set.bytes / set.size);
    }
    expect(most).toBeLessThan(16);
  });
});
