/**
 * Writes values as JSON, for the lines on stdout. JSON lacks sets, functions and model values, so these become arrays,
 * arrays of pairs, and names. That loses information, and json-reader.ts has the harder way back.
 */
import { isPlainObject } from '../tla/host/plain.ts';
import { compare, toTlaString, toValue } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';
import { isFieldAmong } from '../tla/new-stand-ins.ts';
import { asChecked, currentStandIns, hasStandIns } from '../tla/stand-ins.ts';

/**
 * An id as flags, settings and lines spell it: a string without its quotes, and any other value in the notation of
 * TLA+.
 */
export function nameOf(id: Value): string {
  return typeof id === 'string' ? id : toTlaString(id);
}

/** One line of output. TLA+ values write themselves, and a `Set` or `Map` in plain data gets the same form. */
export function jsonLine(fields: object): string {
  return JSON.stringify(fields, (_, part: unknown) => {
    if (part instanceof Set) return inCheckedOrder([...part], (element) => element);
    return part instanceof Map ? inCheckedOrder([...part], ([key]) => key) : part;
  });
}

/** Sorts the items as the check would have, which had model values where the program has stand-ins. */
function inCheckedOrder<Item>(items: Item[], keyOf: (item: Item) => unknown): Item[] {
  if (!hasStandIns()) return items;
  return items
    .map((item) => ({ item, key: asChecked(toValue(keyOf(item) as Plain)) }))
    .sort((a, b) => compare(a.key, b.key))
    .map(({ item }) => item);
}

/**
 * Finds a stand-in that is the key of a function, anywhere in plain data: `n1` in `[{ n1: 1 }]`. The check had that
 * function on model values. A field of one of the spec's records does not count, even if it has such a name.
 */
export function standInKeyIn(data: unknown): string | undefined {
  const standIns = currentStandIns();
  if (standIns === undefined || typeof data !== 'object') return undefined;
  if (isPlainObject(data)) {
    const isField = (key: string): boolean =>
      isFieldAmong(standIns.records, key, (name) => Object.hasOwn(data, name));
    const id = Object.keys(data).find((key) => standIns.names.has(key) && !isField(key));
    return id ?? standInKeyIn(Object.values(data));
  }
  if (!Array.isArray(data) && !(data instanceof Set) && !(data instanceof Map)) return undefined;
  for (const part of data as Iterable<unknown>) {
    const id = standInKeyIn(part);
    if (id !== undefined) return id;
  }
  return undefined;
}
