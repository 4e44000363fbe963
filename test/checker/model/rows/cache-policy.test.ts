import { describe, expect, it } from 'vitest';
import { CachePolicy, observationPrices } from '../../../../checker/model/rows/cache-policy.ts';

/** Runs of which every `period`-th misses; how many were tried. */
function tried(policy: CachePolicy, runs: number, period: number): number {
  let count = 0;
  for (let run = 0; run < runs; run += 1) {
    if (!policy.isTried()) continue;
    count += 1;
    if (count % period === 0) policy.missed();
    else policy.found();
  }
  return count;
}

describe('the caching policy', () => {
  it('caching continues while nearly every lookup hits', () => {
    expect(tried(new CachePolicy(observationPrices), 100_000, 50)).toBe(100_000);
  });

  it('caching stops when no lookup hits, and is rarely retried', () => {
    expect(tried(new CachePolicy(observationPrices), 100_000, 1)).toBeLessThan(2_000);
  });

  it('caching resumes when results start to repeat', () => {
    const policy = new CachePolicy(observationPrices);
    tried(policy, 1_000, 1);
    expect(tried(policy, 100_000, 50)).toBeGreaterThan(80_000);
  });

  it('caching is never retried once it is disabled permanently', () => {
    const policy = new CachePolicy(observationPrices);
    policy.giveUp();
    expect(tried(policy, 10_000, 50)).toBe(0);
  });
});
