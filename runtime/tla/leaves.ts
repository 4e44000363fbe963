/** The strings and model values inside a value. */
import { isFunctionLike, isSet } from './coerce.ts';
import { makeFunctionFromEntries } from './functions/function-literals.ts';
import { ModelValue, modelValue } from './model-value.ts';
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

export function stringsIn(value: Value): string[] {
  return leavesOf(value).filter((leaf) => typeof leaf === 'string');
}

/** The value with a string in place of each model value that has one of these names. */
export function withStrings(value: Value, names: ReadonlySet<string>): Value {
  return withLeaves(value, (leaf) => (leaf instanceof ModelValue && names.has(leaf.name) ? leaf.name : leaf));
}

/** The reverse of `withStrings`. */
export function withModelValues(value: Value, names: ReadonlySet<string>): Value {
  if (names.size === 0) return value;
  return withLeaves(value, (leaf) => (typeof leaf === 'string' && names.has(leaf) ? modelValue(leaf) : leaf));
}

function withLeaves(value: Value, replace: (leaf: string | ModelValue) => Value): Value {
  if (typeof value === 'string' || value instanceof ModelValue) return replace(value);
  if (leavesOf(value).every((leaf) => replace(leaf) === leaf)) return value;
  if (isSet(value)) return makeSet([...value].map((element) => withLeaves(element, replace)));
  return makeFunctionFromEntries(
    entriesOf(value).map(([key, part]) => [withLeaves(key, replace), withLeaves(part, replace)] as const),
  );
}

function entriesOf(value: Value): [key: Value, value: Value][] {
  if (!isFunctionLike(value) || !isListable(value)) return [];
  return Array.from({ length: value.size }, (_, position) => [
    value.keyAt(position),
    value.valueAt(position),
  ]);
}
