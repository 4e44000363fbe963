/** Element access for resources that hold a function. As in the checker, a write outside the domain only warns. */
import { applyFunction, except, isFunctionLike, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';

const longestText = 200;

/** A value in TLC's notation, truncated for a message. */
export function abbreviated(value: Value): string {
  const text = toTlaString(value);
  return text.length <= longestText ? text : `${text.slice(0, longestText)}...`;
}

/** `holder[i1][i2]...`, starting at `indices[from]`. */
export function readElementPath(holder: Value, indices: readonly Value[], from: number): Value {
  let value = holder;
  for (let position = from; position < indices.length; position += 1) {
    value = applyFunction(value, indices[position] as Value);
  }
  return value;
}

/** `[holder EXCEPT ![index] = value]`. */
export function writeElement(holder: Value, index: Value, value: Value): Value {
  requireFunction(holder, index);
  return except(holder, index, value);
}

/** `[holder EXCEPT ![i1][i2]... = value]`, starting at `indices[from]`. */
export function writeElementPath(
  holder: Value,
  indices: readonly Value[],
  from: number,
  value: Value,
): Value {
  const index = indices[from] as Value;
  if (from === indices.length - 1) return writeElement(holder, index, value);
  requireFunction(holder, index);
  return except(holder, index, (inner) => writeElementPath(inner, indices, from + 1, value));
}

function requireFunction(holder: Value, index: Value): void {
  if (isFunctionLike(holder)) return;
  throw new ResourceError(
    'RESOURCE_INDEX_OUTSIDE_DOMAIN',
    `a variable is written at index ${abbreviated(index)}, but its value ${abbreviated(holder)} is no function`,
  );
}
