/** The strings and model values inside a value. */
import { isFunctionLike, isSet } from './coerce.ts';
import { makeFunctionFromEntries } from './functions/function-literals.ts';
import { ModelValue } from './model-value.ts';
import { makeSet } from './sets/enumerated-set.ts';
import { isListable } from './value.ts';
import type { TlaObject, Value } from './value.ts';

/** Leaves out those of sets and functions that are too large to list. Uses no recursion, since a stored value may be very deep. */
export function leavesOf(value: Value): (string | ModelValue)[] {
  const leaves: (string | ModelValue)[] = [];
  const pending = [value];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (typeof next === 'string' || next instanceof ModelValue) leaves.push(next);
    else for (const part of partsOf(next).reverse()) pending.push(part);
  }
  return leaves;
}

function partsOf(value: Value): Value[] {
  if (isSet(value)) return isListable(value) ? [...value] : [];
  return entriesOf(value).flat();
}

export function modelValueNamesIn(value: Value): string[] {
  return leavesOf(value).flatMap((leaf) => (leaf instanceof ModelValue ? leaf.name : []));
}

export function stringsIn(value: Value): string[] {
  return leavesOf(value).filter((leaf) => typeof leaf === 'string');
}

/** The value with a string in place of each model value that has one of these names. */
export function withStrings(value: Value, names: ReadonlySet<string>): Value {
  if (typeof value !== 'object') return value;
  if (value instanceof ModelValue) return names.has(value.name) ? value.name : value;
  return withParts(value, (part) => withStrings(part, names));
}

type Replacement = (part: Value) => Value;

/** Replaces the elements of a set, or the results and keys of a function. Returns the same object if none changes. */
export function withParts(value: TlaObject, replace: Replacement, replaceKey: Replacement = replace): Value {
  if (isSet(value)) {
    const elements = isListable(value) ? value.toArray() : [];
    const replaced = elements.map(replace);
    return replaced.every((one, position) => one === elements[position]) ? value : makeSet(replaced);
  }
  const entries = entriesOf(value);
  const replaced = entries.map(([key, part]) => [replaceKey(key), replace(part)] as const);
  const isSame = replaced.every(
    ([key, part], position) => key === entries[position]?.[0] && part === entries[position][1],
  );
  return isSame ? value : makeFunctionFromEntries(replaced);
}

/** None for a value that is no finite function. */
export function entriesOf(value: Value): [key: Value, value: Value][] {
  if (!isFunctionLike(value) || !isListable(value)) return [];
  return Array.from({ length: value.size }, (_, position) => [
    value.keyAt(position),
    value.valueAt(position),
  ]);
}
