import { TlaFunctionLike, TlaRecord, TlaSet, TlaTuple, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { Kind } from '../tla/value.ts';

const fieldName = /^[A-Za-z]\w*$/;

/** For each record shape, the text before each field's value. Null if a key is not a valid field name. */
const fieldPrefixes = new WeakMap<object, readonly string[] | null>();

/** Printable ASCII without quotes and backslashes. */
const needsNoEscapes = /^[ !#-[\]-~]*$/;

/** A value in TLA+ notation, escaped for use inside a JSON string. The common kinds take one pass. */
export function textOf(value: Value): string {
  if (typeof value === 'number') return `${value}`;
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  if (typeof value === 'string' && needsNoEscapes.test(value)) return `\\"${value}\\"`;
  const prefixes = value instanceof TlaRecord ? prefixesOf(value) : null;
  if (prefixes !== null) {
    const { fields } = value as TlaRecord;
    let text = '';
    for (let index = 0; index < fields.length; index += 1)
      text += (prefixes[index] as string) + textOf(fields[index] as Value);
    return `${text}]`;
  }
  if (!(value instanceof TlaTuple)) return JSON.stringify(toTlaString(value)).slice(1, -1);
  let text = '<<';
  for (let index = 0; index < value.size; index += 1)
    text += (index === 0 ? '' : ', ') + textOf(value.valueAt(index));
  return `${text}>>`;
}

/** Copies a concatenation into one piece. V8 would otherwise walk all its pieces for every line that contains it. */
export function flattened(text: string): string {
  return Buffer.from(text).toString();
}

function prefixesOf(record: TlaRecord): readonly string[] | null {
  let prefixes = fieldPrefixes.get(record.shape);
  if (prefixes === undefined) {
    const names = Array.from({ length: record.size }, (_, index) => String(record.keyAt(index)));
    prefixes = names.every((name) => fieldName.test(name))
      ? names.map((name, index) => flattened(`${index === 0 ? '[' : ', '}${name} |-> `))
      : null;
    fieldPrefixes.set(record.shape, prefixes);
  }
  return prefixes;
}

/** An estimate for one element or field. */
const partCharacters = 12;

/** Estimates whether the text of a value has at most `characters`, in time bounded by that number. */
export function fitsIn(value: Value, characters: number): boolean {
  return remaining(value, characters) >= 0;
}

function remaining(value: Value, budget: number): number {
  if (typeof value === 'string') return budget - value.length;
  if (typeof value !== 'object') return budget;
  const isFunction = value instanceof TlaFunctionLike;
  if (!isFunction && !(value instanceof TlaSet && value.kind !== Kind.LazySet)) return budget;
  const { size } = value;
  let left = budget - size * partCharacters;
  for (let index = 0; index < size && left >= 0; index += 1)
    left = remaining(isFunction ? value.valueAt(index) : value.elementAt(index), left);
  return left;
}
