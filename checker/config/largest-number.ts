import { isFunctionLike, isSet } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { entriesOf } from '../../runtime/tla/leaves.ts';
import { isListable } from '../../runtime/tla/value.ts';

/** See `RealValue.largest`. */
export function largestNumberIn(value: Value): number {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  if ((isSet(value) || isFunctionLike(value)) && !isListable(value)) return Number.MAX_SAFE_INTEGER;
  const parts = isSet(value) ? value.toArray() : entriesOf(value).map(([, result]) => result);
  return parts.reduce<number>((largest, part) => Math.max(largest, largestNumberIn(part)), parts.length);
}
