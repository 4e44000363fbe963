import { isFunctionLike, isSet } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { entriesOf } from '../../runtime/tla/leaves.ts';
import { isListable } from '../../runtime/tla/value.ts';

/** See `RealValue.largest`. */
export function largestNumberIn(value: Value): number {
  if (typeof value === 'number' || typeof value === 'bigint') return Math.abs(Number(value));
  if ((isSet(value) || isFunctionLike(value)) && !isListable(value)) return Number.MAX_SAFE_INTEGER;
  const parts = isSet(value) ? value.toArray() : entriesOf(value).map(([, result]) => result);
  return parts.reduce<number>((largest, part) => Math.max(largest, largestNumberIn(part)), parts.length);
}

/** The same for each field of a record. Empty for any other value. */
export function largestNumbersByField(value: Value): Readonly<Record<string, number>> {
  if (!isFunctionLike(value) || !isListable(value)) return {};
  const fields = entriesOf(value).filter(([key]) => typeof key === 'string');
  return Object.fromEntries(fields.map(([name, field]) => [name, largestNumberIn(field)]));
}
