import type { Value } from '../value.ts';

/**
 * Ordinary JavaScript data that stands for a TLA+ value. An array is a sequence, an object a record, a Set a set, and a
 * Map a function. Numbers must be safe integers. Any part may be a `Value` already.
 */
export type Plain =
  | Value
  | readonly Plain[]
  | ReadonlySet<Plain>
  | ReadonlyMap<Plain, Plain>
  | { readonly [name: string]: Plain };

export type Fields = Readonly<Record<string, unknown>>;

/** The built-in type, such as `Map` or `Date`. Unlike `instanceof`, this also knows objects from another realm. */
export function tagOf(given: unknown): string {
  return Object.prototype.toString.call(given).slice('[object '.length, -1);
}

/** True for an object literal of any realm, and for an object without a prototype. */
export function isPlainObject(given: unknown): given is Fields {
  if (typeof given !== 'object' || given === null) return false;
  const prototype: unknown = Object.getPrototypeOf(given);
  if (prototype === Object.prototype || prototype === null) return true;
  return Object.getPrototypeOf(prototype) === null && tagOf(given) === 'Object';
}

export function isPlainSet(given: unknown): given is ReadonlySet<unknown> {
  return given instanceof Set || tagOf(given) === 'Set';
}

export function isPlainMap(given: unknown): given is ReadonlyMap<unknown, unknown> {
  return given instanceof Map || tagOf(given) === 'Map';
}

/** Adds an own property. Assigning to `__proto__` would replace the object's prototype instead. */
export function setField(object: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') object[name] = value;
  else Object.defineProperty(object, name, { value, enumerable: true, writable: true, configurable: true });
}
