/** The community module Json. */
import { elementsAsChecked } from '../checked-order.ts';
import { asChecked } from '../stand-ins.ts';
import { asFunction, asString, asTuple } from '../coerce.ts';
import { fail } from '../errors.ts';
import { linesOf, messageOf, readParsed, writeText } from './files.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { makeRecordFromObject } from '../functions/function-literals.ts';
import { TlaFunction } from '../functions/function.ts';
import { ModelValue, modelValue } from '../model-value.ts';
import { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { toTlaString } from '../value.ts';

/** `ToJson(v)`: sets and sequences become arrays, other functions objects whose names are the printed arguments. */
export function toJson(v: Value, at?: Site): string {
  if (typeof v !== 'object') return JSON.stringify(v);
  if (v instanceof ModelValue) return JSON.stringify(v.name);
  if (v instanceof TlaSet) return toJsonArray(v, at);
  if (v instanceof TlaFunctionLike) {
    const f = v.evaluated();
    return f instanceof TlaTuple ? toJsonArray(f, at) : toJsonObject(f, at);
  }
  return fail('not-encodable', '{0} cannot be represented in JSON', [v], at);
}

/** `ToJsonArray(s)`. As in TLC, a function that is neither a sequence nor a record becomes an object. */
export function toJsonArray(value: Value, at?: Site): string {
  const v = asChecked(value);
  if (v instanceof TlaFunctionLike && v.evaluated() instanceof TlaFunction) return toJsonObject(v, at);
  const items = v instanceof TlaSet ? v.toArray(at) : asTuple(v, at).toArray();
  return `[${items.map((x) => toJson(x, at)).join(',')}]`;
}

/** `ToJsonObject(f)`. The elements of a sequence are numbered from 0. */
export function toJsonObject(v: Value, at?: Site): string {
  const f = asFunction(asChecked(v), at);
  if (f.size === Infinity) return fail('not-enumerable', 'The function {0} has an infinite domain', [v], at);
  const members: string[] = [];
  for (let i = 0; i < f.size; i++) {
    const key = f instanceof TlaTuple ? i : f.keyAt(i);
    const name = typeof key === 'string' ? key : toTlaString(key);
    members.push(`${JSON.stringify(name)}:${toJson(f.valueAt(i), at)}`);
  }
  return `{${members.join(',')}}`;
}

/** `ndJsonDeserialize(path)`: one value for each line that is not empty. */
export function ndJsonDeserialize(path: Value, at?: Site): Value {
  const file = asString(path, at);
  const remedy = 'Put one JSON value on each line, or read the file with JsonDeserialize.';
  const valuesOf = (line: string, index: number): readonly Value[] =>
    line.trim() === '' ? [] : [parsed(line, `Line ${index + 1} of ${file}`, remedy, at)];
  return readParsed(file, 'NDJSON', (text) => TlaTuple.of(linesOf(text).flatMap(valuesOf)), at);
}

/** `JsonDeserialize(path)`. */
export function jsonDeserialize(path: Value, at?: Site): Value {
  const file = asString(path, at);
  const remedy = 'Correct the file. If it has one value on each line, use ndJsonDeserialize.';
  return readParsed(file, 'JSON', (text) => parsed(text, file, remedy, at), at);
}

/** `JsonSerialize(path, f)`. As in TLC, the value must be a sequence or a record. */
export function jsonSerializeFunction(path: Value, v: Value, at?: Site): boolean {
  if (v instanceof TlaFunctionLike) return jsonSerialize(path, v, at);
  const message = 'JsonSerialize writes a sequence or a record, but found {0}.\n  Wrap the value: <<value>>.';
  return fail('not-a-function', message, [v], at);
}

/** Writes any value as JSON. */
export function jsonSerialize(path: Value, v: Value, at?: Site): boolean {
  writeText(asString(path, at), toJson(v, at), 'replace, creating folders', at);
  return true;
}

/** `ndJsonSerialize(path, s)`: a line for each element. */
export function ndJsonSerialize(path: Value, v: Value, at?: Site): boolean {
  writeText(asString(path, at), toJsonLines(v, at), 'replace, creating folders', at);
  return true;
}

export function toJsonLines(v: Value, at: Site | undefined): string {
  const items = v instanceof TlaSet ? elementsAsChecked(v, at) : asTuple(v, at).toArray();
  return items.map((item) => `${toJson(item, at)}\n`).join('');
}

const mayHaveLargeNumber = /\d{16}|\d[eE]/;
const stringsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

function parsed(text: string, subject: string, remedy: string, at: Site | undefined): Value {
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    return fail('no-json', `${subject} is not JSON.\n  ${messageOf(error)}\n  ${remedy}`, [], at);
  }
  if (!mayHaveLargeNumber.test(text)) return fromJson(data);
  // JSON.parse rounds numbers beyond 2^53, which would make different 64-bit identifiers equal. They become strings.
  const quoted = (token: string): string =>
    Math.abs(Number(token)) > Number.MAX_SAFE_INTEGER ? `"${token}"` : token;
  return fromJson(JSON.parse(text.replace(stringsAndNumbers, quoted)));
}

/** Objects become records, arrays sequences, and null the model value `null`. Fractions are truncated. */
function fromJson(data: unknown): Value {
  if (data === null) return modelValue('null');
  if (typeof data === 'number') return Math.trunc(data) + 0;
  if (typeof data !== 'object') return data as string | boolean;
  if (Array.isArray(data)) return TlaTuple.of(data.map(fromJson));
  return makeRecordFromObject(
    Object.fromEntries(Object.entries(data).map(([name, value]) => [name, fromJson(value)])),
  );
}
