/** Converts values to plain data. Schemas use the same parts, with converters of their own for the elements. */
import { TlaFunctionLike } from '../functions/function-like.ts';
import { TlaTuple } from '../functions/tuple.ts';
import { TlaSet } from '../sets/set.ts';
import { Kind } from '../value.ts';
import type { Value } from '../value.ts';
import { setField } from './plain.ts';
import type { Plain } from './plain.ts';

/** A few bytes from a peer can describe a set such as `1..2^50`. */
const MOST_LAZY_ELEMENTS = 1 << 16;

/** False for a set or function that is only described, and is infinite or too large to list. */
export function isListable(value: TlaSet | TlaFunctionLike): boolean {
  const isLazy =
    value instanceof TlaSet ? value.kind !== Kind.EnumeratedSet : value.kind === Kind.LazyFunction;
  return !isLazy || value.size <= MOST_LAZY_ELEMENTS;
}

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
  // Values of one type are adjacent in the canonical order.
  const hasNames = typeof f.keyAt(0) === 'string' && typeof f.keyAt(f.size - 1) === 'string';
  return hasNames ? objectFrom(f, fromValue) : mapFrom(f, fromValue, fromValue);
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
