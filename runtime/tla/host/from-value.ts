/** Converts values to plain data. Schemas use the same parts, with converters of their own for the elements. */
import { TlaFunctionLike, hasNames } from '../functions/function-like.ts';
import { TlaTuple } from '../functions/tuple.ts';
import { TlaSet } from '../sets/set.ts';
import { isListable } from '../value.ts';
import type { Value } from '../value.ts';
import { setField } from './plain.ts';
import type { Plain } from './plain.ts';

/**
 * Converts a value to fresh plain data. Sequences become arrays, functions on strings objects, other functions Maps, and
 * sets Sets. `<<>>` is also the empty function, and becomes `[]`. Model values stay as they are. So do lazy sets and
 * functions of more than 65,536 elements, such as `Nat`.
 */
export function fromValue(value: Value): Plain {
  if (typeof value !== 'object') return value;
  if (value instanceof TlaSet) return isListable(value) ? new Set(value.toArray().map(fromValue)) : value;
  if (!(value instanceof TlaFunctionLike) || !isListable(value)) return value;
  const f = value.evaluated();
  if (f instanceof TlaTuple) return f.toArray().map(fromValue);
  return hasNames(f) ? objectFrom(f, fromValue) : mapFrom(f, fromValue, fromValue);
}

/** The keys of `f` must be strings. */
export function objectFrom<T>(f: TlaFunctionLike, convert: (part: Value) => T): Record<string, T> {
  const object: Record<string, T> = {};
  for (let i = 0; i < f.size; i++) setField(object, f.keyAt(i) as string, convert(f.valueAt(i)));
  return object;
}

export function mapFrom<K, T>(
  f: TlaFunctionLike,
  convertKey: (key: Value) => K,
  convert: (part: Value) => T,
): Map<K, T> {
  const map = new Map<K, T>();
  for (let i = 0; i < f.size; i++) map.set(convertKey(f.keyAt(i)), convert(f.valueAt(i)));
  return map;
}
