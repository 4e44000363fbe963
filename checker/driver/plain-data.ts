/** Programs have strings where a model has model values, and `null` for `defaultInitValue`. */
import { isListable } from '../../runtime/tla/value.ts';
import type { Value } from '../../runtime/tla/index.ts';
import {
  ModelValue,
  TlaSet,
  TlaTuple,
  defaultInitValue,
  isFunctionLike,
  toTlaString,
} from '../../runtime/tla/index.ts';
import { keyText } from '../conformance/index.ts';
import { entriesOf } from '../trace/index.ts';

/** `json` has arrays for Sets and objects for Maps, as step logs do. */
export type Notation = 'plain' | 'json';

/** Converts variables or arguments to fresh data that `matchesJson` accepts for them. */
export function dataOfAll(values: ReadonlyMap<string, Value>, notation: Notation): Record<string, unknown> {
  return Object.fromEntries([...values].map(([name, value]) => [name, dataOf(value, notation)]));
}

export function dataOf(value: Value, notation: Notation): unknown {
  if (typeof value !== 'object') return value;
  if (value instanceof ModelValue) return value === defaultInitValue ? null : toTlaString(value);
  const convert = (part: Value): unknown => dataOf(part, notation);
  const verbatim = (): unknown => (notation === 'json' ? { '#tla': toTlaString(value) } : value);
  if (value instanceof TlaSet && isListable(value)) {
    const elements = value.toArray().map(convert);
    return notation === 'json' ? elements : new Set(elements);
  }
  if (!isFunctionLike(value) || !isListable(value)) return verbatim();
  const f = value.evaluated();
  if (f instanceof TlaTuple) return f.toArray().map(convert);
  const entries = entriesOf(f);
  if (notation === 'plain' && !entries.every(([key]) => typeof convert(key) === 'string'))
    return new Map(entries.map(([key, part]) => [convert(key), convert(part)]));
  const object = Object.fromEntries(entries.map(([key, part]) => [keyText(key), convert(part)]));
  return '#tla' in object || Object.keys(object).length < entries.length ? verbatim() : object;
}
