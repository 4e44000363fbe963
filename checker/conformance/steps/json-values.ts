/**
 * Compares the JSON of a log with values of the spec.
 *
 * JSON has fewer kinds than TLA+: `[1, 2]` may be a sequence or a set, and `"ann"` a string or a model value. So JSON
 * is never converted to a value. The spec's value leads the comparison, and decides how each part is read.
 * docs/testing/step-logs.md#values has the rules.
 */
import { isPlainMap, isPlainSet } from '../../../runtime/tla/host/plain.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import {
  ModelValue,
  TlaObject,
  TlaSet,
  TlaTuple,
  defaultInitValue,
  isFunctionLike,
  modelValue,
  sameValue,
  toTlaString,
} from '../../../runtime/tla/index.ts';
import { entriesOf } from '../../trace/index.ts';
import { isFields, valueIn } from '../logs/formats/fields.ts';
import type { LogPlace } from '../logs/log.ts';
import { LogProblem } from '../logs/log.ts';

/**
 * True if the JSON stands for the value. Data from a program in this process may also hold Sets, Maps and values.
 * Throws LogProblem.
 */
export function matchesJson(value: Value, json: unknown, place: LogPlace): boolean {
  if (json === null) return value === defaultInitValue;
  if (Array.isArray(json)) {
    if (value instanceof TlaSet)
      return (
        value.size === json.length &&
        pairUp([...value], json, (element, item) => matchesJson(element, item, place))
      );
    const tuple = isFunctionLike(value) ? value.evaluated() : undefined;
    return (
      tuple instanceof TlaTuple &&
      tuple.size === json.length &&
      // Unlike `every`, this visits the holes of a sparse array.
      json.findIndex((item, index) => !matchesJson(tuple.valueAt(index), item, place)) < 0
    );
  }
  if (!isFields(json)) return value instanceof ModelValue ? toTlaString(value) === json : value === json;
  if (json instanceof TlaObject) return sameValue(value, json);
  if (isPlainSet(json)) return value instanceof TlaSet && matchesJson(value, [...json], place);
  if (isPlainMap(json))
    return (
      isFunctionLike(value) &&
      value.size === json.size &&
      (entriesOf(value).every(([key]) => json.has(key))
        ? entriesOf(value).every(([key, part]) => matchesJson(part, json.get(key), place))
        : pairUp(entriesOf(value), [...json], (own, entry) =>
            own.every((part, at) => matchesJson(part, entry[at], place)),
          ))
    );
  if ('#tla' in json) return sameValue(value, valueIn(json['#tla'], '#tla', place));
  if (!isFunctionLike(value) || value.size !== Object.keys(json).length) return false;
  let byValue: ReadonlyMap<string, string> | undefined;
  // The keys 1 and "1" are written alike, and must not share one entry.
  const taken = new Set<string>();
  for (let index = 0; index < value.size; index += 1) {
    const own = value.keyAt(index);
    let key: string | undefined = keyText(own);
    if (!Object.hasOwn(json, key))
      key = typeof own === 'object' ? (byValue ??= keysByValue(json, place)).get(unquoted(own)) : undefined;
    if (key === undefined || !matchesJson(value.valueAt(index), json[key], place)) return false;
    taken.add(key);
  }
  return taken.size === value.size;
}

/** True if each value finds an item of its own. Each takes the first free item that matches. */
function pairUp<T, Item>(
  values: readonly T[],
  items: readonly Item[],
  matches: (value: T, item: Item) => boolean,
): boolean {
  const free = Array.from(items);
  return values.every((value) => {
    const index = free.findIndex((item) => matches(value, item));
    return index >= 0 && free.splice(index, 1).length > 0;
  });
}

/** The keys of an object that are in TLA+ notation, by our spelling of their values: `<<"a",b>>` by `<<a, b>>`. */
function keysByValue(json: object, place: LogPlace): ReadonlyMap<string, string> {
  const keys = new Map<string, string>();
  for (const key of Object.keys(json))
    try {
      keys.set(unquoted(valueIn(key, key, place)), key);
    } catch (error) {
      if (!(error instanceof LogProblem)) throw error;
    }
  return keys;
}

/** The entry of a Map whose key matches a value. */
export function entryFor(
  key: Value,
  map: ReadonlyMap<unknown, unknown>,
  place: LogPlace,
): readonly [unknown, unknown] | undefined {
  return map.has(key) ? [key, map.get(key)] : [...map].find(([own]) => matchesJson(key, own, place));
}

/** A value as the key of a JSON object: a string as it is, anything else in TLA+ notation. */
export function keyText(value: Value): string {
  return typeof value === 'string' ? value : toTlaString(value);
}

/** Splits a key of "vars", such as `node["a"].term`. Throws LogProblem. */
export function pathOf(
  key: string,
  place: LogPlace,
): { readonly variable: string; readonly indices: readonly Value[] } {
  const [, variable = key, path = ''] = /^(\w+)((?:\[(?:"[^"]*"|[^\]"])+\]|\.\w+)*)$/.exec(key) ?? [];
  const indices = [...path.matchAll(/\[((?:"[^"]*"|[^\]"])+)\]|\.(\w+)/g)].map(([, index, field]) => {
    if (field !== undefined) return field;
    // `f[a, b]` is `f[<<a, b>>]`.
    const tuple = valueIn(`<<${index}>>`, key, place) as TlaTuple;
    return tuple.size === 1 ? tuple.valueAt(0) : tuple;
  });
  return { variable, indices };
}

/** `whole[i][j]`, where a string and the model value of that name are the same index. Undefined if there is none. */
export function elementAt(whole: Value, indices: readonly Value[]): Value | undefined {
  return indices.reduce<Value | undefined>((value, index) => {
    if (value === undefined || !isFunctionLike(value)) return undefined;
    let found = value.get(index) ?? (typeof index === 'string' ? value.get(modelValue(index)) : undefined);
    for (let at = 0; found === undefined && typeof index === 'object' && at < value.size; at += 1)
      if (unquoted(value.keyAt(at)) === unquoted(index)) found = value.valueAt(at);
    return found;
  }, whole);
}

/** The text of a value, in which a string and the model value of that name look alike. */
function unquoted(value: Value): string {
  return toTlaString(value).replace(/"([A-Za-z_]\w*)"/g, '$1');
}
