/** Tells how much a constant may give a program to do. */
import { abbreviate } from '../../runtime/tla/errors.ts';
import { isFunctionLike, isSet } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { entriesOf } from '../../runtime/tla/leaves.ts';
import { isListable } from '../../runtime/tla/value.ts';

/** The outline of a string or a model value. */
export const outlineOfName = '_';

/**
 * A value without its names, such as `{_, _}` for both `{n1, n2}` and `{"ann", "bob"}`. A program often has other names than
 * its model. Only the numbers, the Booleans and the sizes that remain say how much it does.
 */
export function outlineOf(value: Value): string {
  if (typeof value !== 'object') return typeof value === 'string' ? outlineOfName : String(value);
  if (!isSet(value) && !isFunctionLike(value)) return outlineOfName;
  if (!isListable(value)) return abbreviate(value);
  const parts = partsOf(value).map(outlineOf);
  return isSet(value) ? `{${parts.sort().join(', ')}}` : `[${parts.join(', ')}]`;
}

/** The largest integer within a value, or the largest size of a set or function there. It ignores those too large to list. */
export function largestNumberIn(value: Value): number {
  if (typeof value === 'number' || typeof value === 'bigint') return Number(value);
  const parts = partsOf(value);
  return parts.reduce<number>((largest, part) => Math.max(largest, largestNumberIn(part)), parts.length);
}

/** The elements of a set, or the results of a function. */
function partsOf(value: Value): readonly Value[] {
  if (isSet(value)) return isListable(value) ? value.toArray() : [];
  return entriesOf(value).map(([, result]) => result);
}
