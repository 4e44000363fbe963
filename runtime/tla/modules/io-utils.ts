/** The community module IOUtils, except for the operators that run programs, and JavaTime of the module TLC. */
import { asInteger, asString, asTuple } from '../coerce.ts';
import { TlaEvaluationError, fail } from '../errors.ts';
import { makeRecordFromObject } from '../functions/function-literals.ts';
import { fieldOf } from '../functions/operators.ts';
import type { Surroundings } from '../hooks.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';
import { failFile, readIfPresent, readParsed, surroundingsAt, writeText } from './files.ts';
import { toJsonLines } from './json.ts';

const environments = new WeakMap<Surroundings, Value>();

/** `IOEnv`: the environment variables as a record. */
export function ioEnv(at?: Site): Value {
  const host = surroundingsAt(at);
  const known = environments.get(host);
  if (known !== undefined) return known;
  const variables: Record<string, string> = {};
  for (const [name, value] of Object.entries(host.environment()))
    if (value !== undefined) variables[name] = value;
  const record = makeRecordFromObject(variables);
  environments.set(host, record);
  return record;
}

/** `IOEnv.NAME`. A missing field of a record would be reported with the whole record, and an environment may hold secrets. */
export function environmentVariable(name: Value, at?: Site): Value {
  const key = asString(name, at);
  const value = surroundingsAt(at).environment(key)[key];
  if (typeof value === 'string') return value;
  const remedy = `Set it, or test for it first: "${key}" \\in DOMAIN IOEnv.`;
  return fail('not-in-domain', `The environment variable ${key} is not set.\n  ${remedy}`, [], at);
}

/** `Serialize(value, path, options)` for the formats TXT, which returns a record with an `exitValue`, and NDJSON, which returns TRUE. */
export function serialize(value: Value, path: Value, options: Value, at?: Site): Value {
  const isText = formatOf(options, ['TXT', 'NDJSON'], at) === 'TXT';
  const file = asString(path, at);
  const text = isText ? asString(value, at) : toJsonLines(value, at);
  const flags = asTuple(fieldOf(options, 'openOptions', at), at).toArray();
  const write = (): string => {
    // Java's open options. None at all means CREATE and TRUNCATE_EXISTING.
    const has = (flag: string): boolean => flags.includes(flag);
    const keepsOld = flags.length > 0 && !has('APPEND') && !has('TRUNCATE_EXISTING');
    const mayCreate = flags.length === 0 || has('CREATE') || has('CREATE_NEW');
    const old = keepsOld || !mayCreate || has('CREATE_NEW') ? readIfPresent(file, at) : undefined;
    if (old !== undefined && has('CREATE_NEW')) failFile('create', file, 'it exists', at);
    if (old === undefined && !mayCreate)
      failFile('write', file, 'it does not exist, and CREATE is not set', at);
    const rest = keepsOld ? (old?.slice(text.length) ?? '') : '';
    writeText(file, text + rest, has('APPEND') ? 'append' : 'replace', at);
    return 'Finish writing to the file with success!';
  };
  if (isText) return outcomeOf(write);
  write();
  return true;
}

/** `Deserialize(path, options)` for the format TXT. The text is in the field `stdout`. */
export function deserializeText(path: Value, options: Value, at?: Site): Value {
  const format = formatOf(options, ['TXT'], at);
  const file = asString(path, at);
  return outcomeOf(() => readParsed(file, format, (text) => text, at));
}

function formatOf(options: Value, supported: readonly string[], at: Site | undefined): string {
  const format = asString(fieldOf(options, 'format', at), at);
  if (supported.includes(format) && /^utf-?8$/i.test(asString(fieldOf(options, 'charset', at), at)))
    return format;
  const remedy = `Use the format ${supported.join(' or ')} and the charset UTF-8.`;
  return fail('unusable-file', `The options {0} are not supported.\n  ${remedy}`, [options], at);
}

function outcomeOf(access: () => Value): Value {
  try {
    return makeRecordFromObject({ exitValue: 0, stdout: access(), stderr: '' });
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    return makeRecordFromObject({ exitValue: 1, stdout: '', stderr: error.message });
  }
}

/** `atoi("12")` */
export function atoi(text: Value, at?: Site): Value {
  const digits = asString(text, at);
  const number = /^[+-]?\d+$/.test(digits) ? Number(digits) : NaN;
  if (Number.isSafeInteger(number)) return number + 0;
  return fail('not-an-integer', 'Expected the digits of an integer in atoi, but found {0}', [text], at);
}

/** `zeroPadN(7, 3)` is "007". */
export function zeroPadN(number: Value, length: Value, at?: Site): Value {
  return String(asInteger(number, at)).padStart(asInteger(length, at), '0');
}

/** `JavaTime`: the seconds since 1970. */
export function javaTime(at?: Site): Value {
  return Math.floor(surroundingsAt(at).milliseconds() / 1000) % 2 ** 31;
}
