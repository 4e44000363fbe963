import { TlaFunctionLike, TlaRecord, TlaSet, TlaTuple, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { Kind } from '../tla/value.ts';

const plainText = /^[ !#-[\]-~]*$/;
const fieldName = /^[A-Za-z]\w*$/;

/** By record shape, the text before each field's value; null if a key is not a field name. */
const fieldPrefixes = new WeakMap<object, readonly string[] | null>();

/** A value in TLA+ notation, escaped for use inside a JSON string. The common kinds are written in one pass. */
export function escapedText(value: Value): string {
  if (typeof value === 'number') return `${value}`;
  if (typeof value === 'boolean') return value ? 'TRUE' : 'FALSE';
  if (typeof value === 'string' && plainText.test(value)) return `\\"${value}\\"`;
  if (value instanceof TlaTuple) {
    let text = '<<';
    for (let place = 0; place < value.size; place += 1)
      text += (place === 0 ? '' : ', ') + escapedText(value.valueAt(place));
    return `${text}>>`;
  }
  if (value instanceof TlaRecord) {
    const prefixes = prefixesOf(value);
    if (prefixes !== null) {
      let text = '';
      for (let place = 0; place < prefixes.length; place += 1)
        text += (prefixes[place] as string) + escapedText(value.valueAt(place));
      return `${text}]`;
    }
  }
  return JSON.stringify(toTlaString(value)).slice(1, -1);
}

function prefixesOf(record: TlaRecord): readonly string[] | null {
  let prefixes = fieldPrefixes.get(record.shape);
  if (prefixes === undefined) {
    const names = Array.from({ length: record.size }, (_, place) => String(record.keyAt(place)));
    prefixes = names.every((name) => fieldName.test(name))
      ? names.map((name, place) => `${place === 0 ? '[' : ', '}${name} |-> `)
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
  for (let place = 0; place < size && left >= 0; place += 1)
    left = remaining(isFunction ? value.valueAt(place) : value.elementAt(place), left);
  return left;
}
