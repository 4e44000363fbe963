import { Buffer, isAscii, isUtf8 } from 'node:buffer';
import {
  FORMAT_VERSION,
  MAX_DEPTH,
  MAX_NUMBERED_SHAPES,
  SHORT_LENGTH,
  Tag,
  TlaCodecError,
} from './format.ts';
import { recognisedShape, rememberShape } from './decoded-shapes.ts';
import { EnumeratedSet, makeSet } from '../sets/enumerated-set.ts';
import { equals } from '../equality.ts';
import { TlaEvaluationError } from '../errors.ts';
import { canonicalFunction } from '../functions/function.ts';
import { makeFunctionFromEntries } from '../functions/function-literals.ts';
import { namedSets } from '../sets/infinite-sets.ts';
import { IntervalSet } from '../sets/interval.ts';
import type { ModelValue } from '../model-value.ts';
import { boundedModelValue } from '../model-value.ts';
import type { RecordShape } from '../functions/record.ts';
import { TlaRecord, shapeOfKey } from '../functions/record.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { compare } from '../value.ts';

/** Up to this length, decoding as UTF-8 is faster than first asking whether the text is ASCII. */
const UNCHECKED_LENGTH = 256;

/** V8 stores a longer concatenation as a rope, which costs more to flatten later. */
const JOINED_LENGTH = 12;

const fromUnits = String.fromCharCode;

/** Builds a short ASCII string without a native call, which would cost more than the rest of the decoding. */
function asciiString(b: Buffer, start: number, length: number): string {
  let s = '';
  let i = start;
  const end = start + length;
  for (; i + 8 <= end; i += 8) {
    s += fromUnits(
      b[i] as number,
      b[i + 1] as number,
      b[i + 2] as number,
      b[i + 3] as number,
      b[i + 4] as number,
      b[i + 5] as number,
      b[i + 6] as number,
      b[i + 7] as number,
    );
  }
  if (i + 4 <= end) {
    s += fromUnits(b[i] as number, b[i + 1] as number, b[i + 2] as number, b[i + 3] as number);
    i += 4;
  }
  if (i + 2 <= end) {
    s += fromUnits(b[i] as number, b[i + 1] as number);
    i += 2;
  }
  return i < end ? s + fromUnits(b[i] as number) : s;
}

/** The last string of each length that was too long for `asciiString`. */
const lastStrings = new Array<string>(SHORT_LENGTH).fill('');
const unitsByLength = lastStrings.map((_, length) => Array.from({ length }, () => 0));

/** Messages often repeat a name or an id. Comparing it with the last one costs less than building it. */
function repeatedString(b: Buffer, start: number, length: number): string {
  const last = lastStrings[length] as string;
  let i = last.length;
  while (i > 0 && last.charCodeAt(i - 1) === b[start + i - 1]) i--;
  if (i === 0 && last !== '') return last;
  const units = unitsByLength[length] as number[];
  for (let at = 0; at < length; at++) units[at] = b[start + at] as number;
  return (lastStrings[length] = fromUnits(...units));
}

/** The longest varint of a safe integer, and of any finite number. */
const SAFE_VARINT_BYTES = 8;
const FINITE_VARINT_BYTES = 147;

/** Returns the value that stands in for an integer beyond 2^53 - 1, or throws. */
export type IntegerReplacer = (integer: number) => Value;

class Decoder {
  readonly #bytes: Buffer;
  readonly #end: number;
  #position: number;
  readonly #shapes: RecordShape[];
  #depth: number;
  readonly #replace: IntegerReplacer | undefined;

  constructor(bytes: Uint8Array, replace: IntegerReplacer | undefined) {
    this.#replace = replace;
    this.#bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#end = bytes.length;
    this.#position = 0;
    this.#shapes = [];
    this.#depth = 0;
  }

  decode(): Value {
    const version = this.#byte();
    if (version !== FORMAT_VERSION) throw new TlaCodecError('version', `unknown format version ${version}`);
    const value = this.#value();
    if (this.#position !== this.#end) this.#fail(`${this.#end - this.#position} bytes after the value`);
    return value;
  }

  #fail(problem: string): never {
    throw new TlaCodecError('malformed', `${problem} at byte ${this.#position}`);
  }

  #truncated(): never {
    throw new TlaCodecError('truncated', `the value extends past its ${this.#end} bytes`);
  }

  #byte(): number {
    if (this.#position >= this.#end) return this.#truncated();
    return this.#bytes[this.#position++] as number;
  }

  /** The result may be inexact. Callers check it against their own bound. */
  #varint(mostBytes = SAFE_VARINT_BYTES): number {
    let result = 0;
    let factor = 1;
    for (let i = 0; i < mostBytes; i++) {
      const byte = this.#byte();
      result += (byte & 0x7f) * factor;
      if (byte < 0x80) return result;
      factor *= 128;
    }
    return this.#fail('an integer with too many bytes');
  }

  /** Reads an item count and checks it against the remaining bytes, so that no allocation outgrows the input. */
  #count(bytesPerItem: number): number {
    const count = this.#varint();
    return count * bytesPerItem <= this.#end - this.#position ? count : this.#truncated();
  }

  #value(): Value {
    const tag = this.#byte();
    if (tag < Tag.ShortString) return tag;
    if (tag < Tag.ShortTuple) return this.#shortString(tag - Tag.ShortString);
    if (tag < Tag.ShortTuple + SHORT_LENGTH) return this.#nested(tag, tag - Tag.ShortTuple);
    switch (tag) {
      case Tag.False:
        return false;
      case Tag.True:
        return true;
      case Tag.Natural:
        return this.#integer(this.#magnitude());
      case Tag.Negative:
        return this.#integer(-1 - this.#magnitude());
      case Tag.String:
        return this.#text(this.#count(1));
      case Tag.Utf16String:
        return this.#utf16(this.#count(1));
      default:
        return this.#nested(tag, 0);
    }
  }

  #magnitude(): number {
    return this.#varint(this.#replace === undefined ? SAFE_VARINT_BYTES : FINITE_VARINT_BYTES);
  }

  #integer(n: number): Value {
    return Number.isSafeInteger(n) ? n : (this.#replace?.(n) ?? this.#fail('an integer out of range'));
  }

  #shortString(length: number): string {
    const start = this.#position;
    if (length > this.#end - start) return this.#truncated();
    if (!this.#isAscii(start, start + length)) return this.#text(length);
    this.#position = start + length;
    return length <= JOINED_LENGTH
      ? asciiString(this.#bytes, start, length)
      : repeatedString(this.#bytes, start, length);
  }

  /** Reads `length` bytes of UTF-8. The caller has checked the bounds. */
  #text(length: number): string {
    const start = this.#position;
    const end = start + length;
    const ascii = length > UNCHECKED_LENGTH && isAscii(this.#bytes.subarray(start, end));
    const text = this.#bytes.toString(ascii ? 'latin1' : undefined, start, end);
    // Invalid bytes become replacement characters.
    if (!ascii && text.includes('\ufffd') && !isUtf8(this.#bytes.subarray(start, end)))
      return this.#fail('text that is not UTF-8');
    this.#position = end;
    return text;
  }

  #isAscii(start: number, end: number): boolean {
    let units = 0;
    for (let i = start; i < end; i++) units |= this.#bytes[i] as number;
    return units < 0x80;
  }

  #utf16(length: number): string {
    if (length % 2 !== 0) return this.#fail('half a UTF-16 unit');
    const start = this.#position;
    this.#position += length;
    return this.#bytes.toString('utf16le', start, this.#position);
  }

  #nested(tag: number, length: number): Value {
    if (++this.#depth > MAX_DEPTH) this.#fail(`nesting deeper than ${MAX_DEPTH}`);
    const value = this.#object(tag, length);
    this.#depth--;
    return value;
  }

  #object(tag: number, shortLength: number): Value {
    switch (tag) {
      case Tag.Tuple:
        return TlaTuple.of(this.#values(this.#count(1)));
      case Tag.NewShapeRecord:
        return this.#record(this.#newShape());
      case Tag.Record:
        return this.#record(this.#shapes[this.#varint()] ?? this.#fail('an unknown record shape'));
      case Tag.Function:
        return this.#function(this.#count(2));
      case Tag.Set:
        return this.#set(this.#values(this.#count(1)));
      case Tag.Interval:
        return this.#interval();
      case Tag.ModelValue:
        return this.#modelValue();
      case Tag.NamedSet:
        return namedSets[this.#byte()] ?? this.#fail('an unknown set');
      default:
        if (tag >= Tag.ShortTuple + SHORT_LENGTH) return this.#fail(`an unknown tag ${tag}`);
        if (shortLength > this.#end - this.#position) return this.#truncated();
        return TlaTuple.of(this.#values(shortLength));
    }
  }

  #values(count: number): Value[] {
    const values: Value[] = [];
    for (let i = 0; i < count; i++) values.push(this.#value());
    return values;
  }

  #newShape(): RecordShape {
    const length = this.#count(1);
    const start = this.#position;
    let shape = recognisedShape(this.#bytes, start, length);
    if (shape === undefined) {
      shape = shapeOfKey(this.#text(length)) ?? this.#fail('unsorted or too many field names');
      rememberShape(this.#bytes, start, length, shape);
    }
    this.#position = start + length;
    if (this.#shapes.length < MAX_NUMBERED_SHAPES) this.#shapes.push(shape);
    return shape;
  }

  #record(shape: RecordShape): TlaRecord {
    // Growing an array reserves 16 spare slots, which a stored record would keep.
    const fields: Value[] = shape.names.slice();
    for (let i = 0; i < fields.length; i++) fields[i] = this.#value();
    return new TlaRecord(shape, fields);
  }

  #function(count: number): Value {
    const keys: Value[] = [];
    const values: Value[] = [];
    for (let i = 0; i < count; i++) {
      keys.push(this.#value());
      values.push(this.#value());
    }
    if (isStrictlySorted(keys)) return canonicalFunction(keys, values);
    return makeFunctionFromEntries(keys.map((key, i) => [key, values[i] as Value] as const));
  }

  #set(items: Value[]): Value {
    return isStrictlySorted(items) ? EnumeratedSet.ofSorted(items) : makeSet(items);
  }

  #interval(): Value {
    const low = this.#value();
    const high = this.#value();
    if (typeof low !== 'number' || typeof high !== 'number' || low > high) {
      return this.#fail('an interval with invalid bounds');
    }
    if (!Number.isSafeInteger(high - low + 1)) return this.#fail('an interval that is too large');
    return new IntervalSet(low, high);
  }

  #modelValue(): ModelValue {
    const name = this.#text(this.#count(1));
    return boundedModelValue(name) ?? this.#fail('too many model values');
  }
}

/** True if the values are distinct and in canonical order. Throws if two neighbours are incomparable. */
function isStrictlySorted(values: readonly Value[]): boolean {
  for (let i = 1; i < values.length; i++) {
    const previous = values[i - 1] as Value;
    const current = values[i] as Value;
    if (compare(previous, current) >= 0) return false;
    equals(previous, current);
  }
  return true;
}

/**
 * Decodes the output of encodeValue into a canonical value. The input is untrusted: invalid bytes throw a
 * TlaCodecError, and memory use is proportional to the size of the input.
 */
export function decodeValue(bytes: Uint8Array): Value {
  return decodeReplacing(bytes, undefined);
}

/** Like `decodeValue`, for bytes from a version whose encoder accepted integers beyond 2^53 - 1. */
export function decodeReplacing(bytes: Uint8Array, replace: IntegerReplacer | undefined): Value {
  try {
    return new Decoder(bytes, replace).decode();
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
    throw new TlaCodecError('malformed', `the bytes do not encode a value: ${error.message}`, {
      cause: error,
    });
  }
}
