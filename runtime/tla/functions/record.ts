import { equals } from '../equality.ts';
import { everyField } from './fields.ts';
import { TlaFunctionLike, compareFunctions, equalFunctions } from './function-like.ts';
import { hashInLane, hashPair, hashString, mix } from '../hash.ts';
import type { Site } from '../site.ts';
import type { Lane, TlaObject, Value } from '../value.ts';
import { Kind, compare, compareStrings, toTlaString } from '../value.ts';

/** A function on more strings than this is a TlaFunction, because updating a record copies all its fields. */
export const MAX_RECORD_FIELDS = 32;

/** Separates the names in a shape's key. */
const NAME_SEPARATOR = '\u0000';
const UNFIT_FOR_KEY = /\0|\p{Surrogate}/u;

const LINEAR_SEARCH_LIMIT = 12;
const MAX_INTERNED_SHAPES = 4096;
/** A small map on strings is a record too, and one of its keys may be as long as a message. */
const MAX_INTERNED_CHARACTERS = 1 << 22;

/**
 * The field names of a record, in code point order. Use `equals` to test all names at once: equal shapes are usually
 * the same object, but not always.
 */
export class RecordShape {
  readonly names: readonly string[];
  /** Null until first use. */
  #key: string | undefined | null = null;
  readonly #positions: Map<string, number> | null;
  readonly #nameHashes: [Int32Array | null, Int32Array | null];

  /** Use `recordShape`, which sorts, checks and interns. */
  constructor(names: readonly string[]) {
    this.names = names;
    this.#positions =
      names.length <= LINEAR_SEARCH_LIMIT ? null : new Map(names.map((name, index) => [name, index]));
    this.#nameHashes = [null, null];
  }

  /** The names joined by the separator; undefined if that would be ambiguous or is not well-formed Unicode. */
  get key(): string | undefined {
    const { names } = this;
    if (this.#key === null)
      this.#key = names.some((name) => UNFIT_FOR_KEY.test(name)) ? undefined : names.join(NAME_SEPARATOR);
    return this.#key;
  }

  /** Position of a field, or -1. */
  indexOf(name: string): number {
    if (this.#positions !== null) return this.#positions.get(name) ?? -1;
    const names = this.names;
    for (let i = 0; i < names.length; i++) if (names[i] === name) return i;
    return -1;
  }

  /**
   * Like `indexOf`, for names that are literals in the program. The loop is duplicated so that V8 sees only interned
   * strings here and compares pointers. `indexOf` also sees keys from data, so it compares characters.
   */
  indexOfField(name: string): number {
    if (this.#positions !== null) return this.#positions.get(name) ?? -1;
    const names = this.names;
    for (let i = 0; i < names.length; i++) if (names[i] === name) return i;
    return -1;
  }

  nameHash(position: number, lane: Lane): number {
    let hashes = this.#nameHashes[lane];
    if (hashes === null) {
      hashes = Int32Array.from(this.names, (name) => hashString(name, lane));
      this.#nameHashes[lane] = hashes;
    }
    return hashes[position] as number;
  }

  equals(other: RecordShape): boolean {
    if (this === other) return true;
    const length = this.names.length;
    if (length !== other.names.length) return false;
    for (let i = 0; i < length; i++) if (this.names[i] !== other.names[i]) return false;
    return true;
  }
}

const shapes = new Map<string, RecordShape>();
/** The total length of the keys in `shapes`. */
let internedCharacters = 0;

/** The shape of names that are already distinct and in code point order; not checked. */
export function shapeOfSorted(names: readonly string[]): RecordShape {
  const key = names.join(NAME_SEPARATOR);
  const found = shapes.get(key);
  if (found === undefined) {
    // Peers and growing maps create shapes too. Clearing the cache bounds its memory, and only loses some sharing.
    if (shapes.size >= MAX_INTERNED_SHAPES || internedCharacters > MAX_INTERNED_CHARACTERS) {
      shapes.clear();
      internedCharacters = 0;
    }
    internedCharacters += key.length;
    const shape = new RecordShape(names.slice());
    shapes.set(key, shape);
    return shape;
  }
  // Names may contain the separator.
  const same = found.names.length === names.length && found.names.every((name, i) => name === names[i]);
  return same ? found : new RecordShape(names.slice());
}

/**
 * The shape of `name :> value`. Updating a large map creates one per key, and these must not evict the shapes of real
 * records.
 */
export function shapeOfOne(name: string): RecordShape {
  return shapes.size < MAX_INTERNED_SHAPES / 8 ? shapeOfSorted([name]) : new RecordShape([name]);
}

/**
 * Finds the shape for a decoded key. Returns undefined if the names are repeated, out of order, or too many for a
 * record.
 */
export function shapeOfKey(key: string): RecordShape | undefined {
  const found = shapes.get(key);
  // The shape without names has the same key as the one whose only name is empty.
  if (found?.key !== undefined && key !== '')
    return found.names.length <= MAX_RECORD_FIELDS ? found : undefined;
  const names = key.split(NAME_SEPARATOR);
  return areRecordNames(names) ? shapeOfSorted(names) : undefined;
}

/** True for 1 to MAX_RECORD_FIELDS distinct names in code point order. */
export function areRecordNames(names: readonly string[]): boolean {
  if (names.length === 0 || names.length > MAX_RECORD_FIELDS) return false;
  for (let i = 1; i < names.length; i++) {
    if (compareStrings(names[i - 1] as string, names[i] as string) >= 0) return false;
  }
  return true;
}

/** The shape with these field names, in any order. Throws RangeError for duplicate names (a caller's mistake). */
export function recordShape(names: readonly string[]): RecordShape {
  const sorted = [...names].sort(compareStrings);
  for (let i = 1; i < sorted.length; i++) {
    if (sorted[i] === sorted[i - 1])
      throw Object.assign(new RangeError(`duplicate field ${JSON.stringify(sorted[i])}`), {
        code: 'duplicate-argument',
      });
  }
  return shapeOfSorted(sorted);
}

/** A function on a small set of strings. */
export class TlaRecord extends TlaFunctionLike {
  readonly shape: RecordShape;
  /** In the order of shape.names. */
  readonly fields: readonly Value[];

  /** Takes ownership of the fields, as many as the shape has names: 1 to MAX_RECORD_FIELDS. */
  constructor(shape: RecordShape, fields: readonly Value[]) {
    super(Kind.Record);
    this.shape = shape;
    this.fields = fields;
  }

  override get size(): number {
    return this.fields.length;
  }

  override get(name: Value): Value | undefined {
    const position = typeof name === 'string' ? this.shape.indexOf(name) : -1;
    // V8 treats a negative index as a property name, which is slow.
    return position < 0 ? undefined : this.fields[position];
  }

  override keyAt(position: number): Value {
    return this.shape.names[position] as string;
  }

  override valueAt(position: number): Value {
    return this.fields[position] as Value;
  }

  /** Returns a copy with a new value in the field at `position`. */
  with(position: number, value: Value): TlaRecord {
    const fields = this.fields.slice();
    fields[position] = value;
    const result = new TlaRecord(this.shape, fields);
    if (this.lane0 !== 0) result.lane0 = this.#hashWith(position, value, 0);
    if (this.lane1 !== 0) result.lane1 = this.#hashWith(position, value, 1);
    return result;
  }

  #hashWith(position: number, value: Value, lane: Lane): number {
    const name = this.shape.nameHash(position, lane);
    const before = hashPair(name, hashInLane(this.valueAt(position), lane));
    return ((lane === 0 ? this.lane0 : this.lane1) - before + hashPair(name, hashInLane(value, lane))) | 0;
  }

  override compareTo(other: TlaObject): number {
    if (other.kind !== Kind.Record) return compareFunctions(this, (other as TlaFunctionLike).evaluated());
    const { shape, fields } = other as TlaRecord;
    if (shape !== this.shape) {
      if (fields.length !== this.fields.length) return this.fields.length - fields.length;
      for (let i = 0; i < fields.length; i++) {
        const order = compareStrings(this.shape.names[i] as string, shape.names[i] as string);
        if (order !== 0) return order;
      }
    }
    for (let i = 0; i < fields.length; i++) {
      const order = compare(this.fields[i] as Value, fields[i] as Value);
      if (order !== 0) return order;
    }
    return 0;
  }

  override equalTo(other: TlaObject, at: Site | undefined): boolean {
    if (!(other instanceof TlaRecord))
      return equalFunctions(this, (other as TlaFunctionLike).evaluated(), at);
    if (!this.shape.equals(other.shape)) return false;
    const { fields } = this;
    let areSame = true;
    // Most unequal records differ in a number or a string, and this loop finds that without any exception.
    for (let i = 0; i < fields.length; i++) {
      const a = fields[i];
      const b = other.fields[i];
      if (a === b) continue;
      if (typeof a !== 'object' && typeof a === typeof b) return false;
      areSame = false;
    }
    return areSame || everyField(fields.length, (i) => equals(this.valueAt(i), other.valueAt(i), at));
  }

  override hash(lane: Lane): number {
    let h = lane === 0 ? this.lane0 : this.lane1;
    if (h === 0) {
      for (let i = 0; i < this.fields.length; i++) {
        h = (h + hashPair(this.shape.nameHash(i, lane), hashInLane(this.valueAt(i), lane))) | 0;
      }
      if (lane === 0) this.lane0 = h;
      else this.lane1 = h;
    }
    return mix(h ^ Math.imul(this.fields.length, 0x165667b1));
  }

  override toString(): string {
    return showFunction(this);
  }
}

const FIELD_NAME = /^(?=.*[A-Za-z])[A-Za-z0-9_]+$/;

/** Prints a function other than a tuple in TLC's notation. Uses record syntax if every key is a valid field name. */
export function showFunction(f: TlaFunctionLike): string {
  const parts: string[] = [];
  let isRecord = true;
  for (let i = 0; isRecord && i < f.size; i++) {
    const key = f.keyAt(i);
    isRecord = typeof key === 'string' && FIELD_NAME.test(key);
  }
  for (let i = 0; i < f.size; i++) {
    const value = toTlaString(f.valueAt(i));
    parts.push(isRecord ? `${String(f.keyAt(i))} |-> ${value}` : `${toTlaString(f.keyAt(i))} :> ${value}`);
  }
  return isRecord ? `[${parts.join(', ')}]` : `(${parts.join(' @@ ')})`;
}
