/** A change to how fingerprints are made needs a new VERSION in checker/search/checkpoint.ts. */
import type { Fingerprint } from './model.ts';

/** The contribution of a hash in a part to the low half of a fingerprint. */
export function lowShare(part: number, hash: number): number {
  let share = Math.imul(hash ^ Math.imul(part + 1, 0x9e3779b1), 0x85ebca6b);
  share = Math.imul(share ^ (share >>> 15), 0xc2b2ae35);
  return share ^ (share >>> 13);
}

/** The same for the high half. */
export function highShare(part: number, hash: number): number {
  let share = Math.imul(hash ^ Math.imul(part + 1, 0x7feb352d), 0x846ca68b);
  share = Math.imul(share ^ (share >>> 16), 0x27d4eb2f);
  return share ^ (share >>> 14);
}

/** Copies the candidate into `least` if it is smaller. */
export function takeLesser(candidate: Fingerprint, least: Fingerprint): void {
  if (candidate.high > least.high || (candidate.high === least.high && candidate.low >= least.low)) return;
  least.high = candidate.high;
  least.low = candidate.low;
}

/**
 * Minimal fingerprints have small high halves, so they would crowd at the start of the visited set. Exchanging the
 * halves spreads them.
 */
export function spread(fingerprint: Fingerprint): void {
  const { low, high } = fingerprint;
  fingerprint.low = high;
  fingerprint.high = low;
}
