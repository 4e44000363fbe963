import { describe, expect, it } from 'vitest';
import { Worth, observationPrices } from '../../../../checker/model/rows/cache-policy.ts';

/** Runs of which every `period`-th misses; how many were tried. */
function tried(worth: Worth, runs: number, period: number): number {
  let count = 0;
  for (let run = 0; run < runs; run += 1) {
    if (!worth.isTried()) continue;
    count += 1;
    if (count % period === 0) worth.missed();
    else worth.found();
  }
  return count;
}

describe('the caching policy', () => {
  it('caching continues while nearly every lookup hits', () => {
    expect(tried(new Worth(observationPrices), 100_000, 50)).toBe(100_000);
  });

  it('caching stops when no lookup hits, and is rarely retried', () => {
    expect(tried(new Worth(observationPrices), 100_000, 1)).toBeLessThan(2_000);
  });

  it('caching resumes when results start to repeat', () => {
    const worth = new Worth(observationPrices);
    tried(worth, 1_000, 1);
    expect(tried(worth, 100_000, 50)).toBeGreaterThan(80_000);
  });

  it('caching is never retried once it is disabled permanently', () => {
    const worth = new Worth(observationPrices);
    worth.giveUp();
    expect(tried(worth, 10_000, 50)).toBe(0);
  });
});
