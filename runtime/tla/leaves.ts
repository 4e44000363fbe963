/** The strings and model values inside a value. */
import { isFunctionLike, isSet } from './coerce.ts';
import { makeFunctionFromEntries } from './functions/function-literals.ts';
import { ModelValue } from './model-value.ts';
import { makeSet } from './sets/enumerated-set.ts';
import { isListable } from './value.ts';
import type { Value } from './value.ts';

/** Leaves out those of sets and functions that are too large to list. */
export function leavesOf(value: Value): (string | ModelValue)[] {
  if (typeof value === 'string' || value instanceof ModelValue) return [value];
  if (isSet(value)) return isListable(value) ? [...value].flatMap(leavesOf) : [];
  return entriesOf(value).flat().flatMap(leavesOf);
}

export function modelValueNamesIn(value: Value): string[] {
  return leavesOf(value).flatMap((leaf) => (leaf instanceof ModelValue ? leaf.name : []));
}

/** The value with a string in place of each model value that has one of these names. */
export function withStrings(value: Value, names: ReadonlySet<string>): Value {
  if (!modelValueNamesIn(value).some((name) => names.has(name))) return value;
  if (value instanceof ModelValue) return value.name;
  if (isSet(value)) return makeSet([...value].map((element) => withStrings(element, names)));
  return makeFunctionFromEntries(
    entriesOf(value).map(([key, part]) => [withStrings(key, names), withStrings(part, names)] as const),
  );
}

function entriesOf(value: Value): [key: Value, value: Value][] {
  if (!isFunctionLike(value) || !isListable(value)) return [];
  return Array.from({ length: value.size }, (_, position) => [
    value.keyAt(position),
    value.valueAt(position),
  ]);
}
