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
  if (isSet(value)) return `{${value.toArray().map(outlineOf).sort().join(', ')}}`;
  return `[${entriesOf(value)
    .map(([, result]) => outlineOf(result))
    .join(', ')}]`;
}
