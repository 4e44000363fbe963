/** The spec's constant operators that depend on the order of keys. */
import { asSet, compare } from 'mpcal-ts/runtime';
import type { Value } from 'mpcal-ts/runtime';

/** Binary search for the first index at which a monotonic condition holds. Returns `size` if there is none. */
export function firstPosition(size: number, holds: (position: number) => boolean): number {
  let low = 0;
  let high = size;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** `Rank(set, key)` */
export function rank(set: Value, key: Value): number {
  const sorted = asSet(set);
  return firstPosition(sorted.size, (position) => compare(sorted.elementAt(position), key) >= 0);
}

/** `KeyAt(set, n)` */
export function keyAt(set: Value, n: Value): Value {
  return asSet(set).elementAt((n as number) - 1);
}
