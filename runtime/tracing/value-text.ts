import { TlaFunctionLike, TlaRecord, TlaSet, TlaTuple, toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { Kind } from '../tla/value.ts';
import type { ByteText } from './byte-text.ts';
import { bytesOf } from './byte-text.ts';

const fieldName = /^[A-Za-z]\w*$/;

/** For each record shape, the text before each field's value. Null if a key is not a valid field name. */
const fieldPrefixes = new WeakMap<object, readonly Uint8Array[] | null>();

/** Writes a value in TLA+ notation, escaped for use inside a JSON string. The common kinds take one pass. */
export function writeValue(out: ByteText, value: Value): void {
  const prefixes = value instanceof TlaRecord ? prefixesOf(value) : null;
  if (typeof value === 'number') {
    out.integer(value);
  } else if (typeof value === 'boolean') {
    out.ascii(value ? 'TRUE' : 'FALSE');
  } else if (prefixes !== null) {
    for (let place = 0; place < prefixes.length; place += 1) {
      out.add(prefixes[place] as Uint8Array);
      writeValue(out, (value as TlaRecord).valueAt(place));
    }
    out.ascii(']');
  } else if (value instanceof TlaTuple) {
    out.ascii('<<');
    for (let place = 0; place < value.size; place += 1) {
      if (place > 0) out.ascii(', ');
      writeValue(out, value.valueAt(place));
    }
    out.ascii('>>');
  } else if (typeof value !== 'string' || !out.quotedIfPlain(value)) {
    out.text(JSON.stringify(toTlaString(value)).slice(1, -1));
  }
}

function prefixesOf(record: TlaRecord): readonly Uint8Array[] | null {
  let prefixes = fieldPrefixes.get(record.shape);
  if (prefixes === undefined) {
    const names = Array.from({ length: record.size }, (_, place) => String(record.keyAt(place)));
    prefixes = names.every((name) => fieldName.test(name))
      ? names.map((name, place) => bytesOf(`${place === 0 ? '[' : ', '}${name} |-> `))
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
