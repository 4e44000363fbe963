/** The community module Combinatorics. */
import { asInteger } from '../coerce.ts';
import { fail } from '../errors.ts';
import { Nat } from '../sets/infinite-sets.ts';
import { multiply } from '../integers.ts';
import { LazyFunction } from '../functions/lazy-function.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';

export function asNatural(v: Value, operator: string, at?: Site): number {
  const n = asInteger(v, at);
  if (n >= 0) return n;
  return fail('not-in-domain', `Expected a natural number in ${operator}, but found {0}`, [v], at);
}

/** `factorial[n]`. */
export function factorial(n: Value, at?: Site): number {
  let product = 1;
  for (let factor = asNatural(n, 'factorial', at); factor > 1; factor--)
    product = multiply(product, factor, at);
  return product;
}

/** `factorial`, the function on Nat. */
export const factorials: Value = new LazyFunction(Nat, () => (n) => factorial(n));

/** The binomial coefficient for 0 <= k <= n. If it exceeds 2^53, the result is some smaller number that does too. */
export function combinations(n: number, k: number): bigint {
  let count = 1n;
  for (let i = 0; i < Math.min(k, n - k) && count <= Number.MAX_SAFE_INTEGER; i++)
    count = (count * BigInt(n - i)) / BigInt(i + 1);
  return count;
}

/** `choose(n, k)`: the number of subsets with k elements of a set with n. */
export function binomial(n: Value, k: Value, at?: Site): number {
  const all = asNatural(n, 'choose', at);
  const chosen = asNatural(k, 'choose', at);
  const count = chosen > all ? 0 : Number(combinations(all, chosen));
  if (Number.isSafeInteger(count)) return count;
  return fail('overflow', 'Overflow when computing choose({0}, {1})', [n, k], at);
}
