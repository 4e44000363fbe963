import type { Site } from './site.ts';

/**
 * Any TLA+ value.
 *
 * Booleans, integers and strings are JavaScript primitives, and everything else is a TlaObject. Values are immutable.
 * Equal values have one canonical form (see canonicalFunction for tuples, records and functions). The exceptions are
 * lazy sets and recursive functions, which compare, hash and print like their evaluated form.
 */
export type Value = boolean | number | string | TlaObject;

/** `kind >> 4` is the rank of a value's type in the total order. The low bits identify the class. */
export const Kind = {
  ModelValue: 0x00,
  Tuple: 0x40,
  Record: 0x41,
  Function: 0x42,
  LazyFunction: 0x43,
  EnumeratedSet: 0x50,
  Interval: 0x51,
  LazySet: 0x52,
} as const;

export const Rank = { ModelValue: 0, Boolean: 1, Integer: 2, String: 3, Function: 4, Set: 5 } as const;

/**
 * Fields use `declare`, here and in TlaSet. V8 defines the class fields of a base class with many subclasses on a slow
 * path, which would make each object cost a microsecond instead of 20 ns.
 */
export abstract class TlaObject {
  declare readonly kind: number;
  /** Caches for the two hash lanes, 0 until computed. Each subclass decides what they hold. */
  declare protected lane0: number;
  declare protected lane1: number;

  constructor(kind: number) {
    this.kind = kind;
    this.lane0 = 0;
    this.lane1 = 0;
  }

  /** Total order among objects of the same rank; never throws. */
  abstract compareTo(other: TlaObject): number;
  /** TLA+ equality with an object of the same rank. `at` locates the error if nested values are incomparable. */
  abstract equalTo(other: TlaObject, at: Site | undefined): boolean;
  /** 32-bit hash; the two lanes are independent. */
  abstract hash(lane: Lane): number;
  /** TLC's notation. */
  abstract toString(): string;

  /** Model values, and sets and functions that cannot be listed, have no JSON form but their text. */
  toJSON(): unknown {
    return textOf(this);
  }

  /**
   * node:assert cannot see private fields, but compares this tag, so it tells different values apart. With a tag, vitest
   * also prints the value itself, and not a clone without those fields.
   */
  get [Symbol.toStringTag](): string {
    return `TLA+ ${textOf(this)}`;
  }

  static {
    Object.defineProperties(this.prototype, {
      [Symbol.for('nodejs.util.inspect.custom')]: {
        value(this: TlaObject): string {
          return textOf(this);
        },
      },
      // vitest and jest compare two iterables by class, by elements, and then by their own properties, which include our
      // caches. They skip the last step for an object with these two marks.
      '@@__IMMUTABLE_SET__@@': { value: true },
      '@@__IMMUTABLE_ORDERED__@@': { value: true },
    });
  }
}

/** Printing must not fail, though evaluating a lazy part may, and a deep value may overflow the stack. */
export function textOf(value: Value): string {
  try {
    return toTlaString(value);
  } catch (error) {
    return isStackOverflow(error)
      ? 'a value that is nested too deeply to print'
      : 'a value that cannot be enumerated';
  }
}

/** JavaScript has no class for this error, so only its message tells it from other range errors. */
export function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('call stack');
}

/** A few bytes from a peer can describe a set such as `1..2^50`. */
const MOST_LAZY_ELEMENTS = 1 << 16;

/** False for a set or function that is only described, and is infinite or too large to list. */
export function isListable(value: TlaObject & { readonly size: number }): boolean {
  const { kind } = value;
  const isLazy = kind === Kind.LazyFunction || kind === Kind.Interval || kind === Kind.LazySet;
  return !isLazy || value.size <= MOST_LAZY_ELEMENTS;
}

export type Lane = 0 | 1;

function rankOf(v: Value): number {
  switch (typeof v) {
    case 'object':
      return v.kind >> 4;
    case 'number':
      return Rank.Integer;
    case 'string':
      return Rank.String;
    default:
      return Rank.Boolean;
  }
}

/** Order by Unicode code points (JavaScript's own order is by UTF-16 units, which differs for surrogates). */
export function compareStrings(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x !== y) {
      // Surrogates stand for code points above U+FFFF, hence above the units E000..FFFF.
      const xSurrogate = x >= 0xd800 && x <= 0xdfff;
      const ySurrogate = y >= 0xd800 && y <= 0xdfff;
      if (xSurrogate && y > 0xdfff) return 1;
      if (ySurrogate && x > 0xdfff) return -1;
      return x - y;
    }
  }
  return a.length - b.length;
}

/**
 * The total order over all values, the one behind CHOOSE, enumeration and printing: model values, booleans,
 * integers, strings (by code point), functions (fewer elements first, then domains, then values), sets (smaller
 * first, then by elements). Negative, 0 or positive; 0 exactly for equal values; never throws.
 */
export function compare(a: Value, b: Value): number {
  if (typeof a === 'number' && typeof b === 'number') return a < b ? -1 : a > b ? 1 : 0;
  if (typeof a === 'string' && typeof b === 'string') return a === b ? 0 : compareStrings(a, b);
  if (a === b) return 0;
  if (typeof a === 'object' && typeof b === 'object') {
    const difference = (a.kind >> 4) - (b.kind >> 4);
    return difference !== 0 ? difference : a.compareTo(b);
  }
  const difference = rankOf(a) - rankOf(b);
  if (difference !== 0) return difference;
  return a === false ? -1 : 1;
}

/**
 * True if two values are equal. Use it instead of `===`, which works only for booleans, integers and strings. It never
 * throws: values that TLC calls incomparable are just different.
 */
export function sameValue(a: Value, b: Value): boolean {
  return a === b || compare(a, b) === 0;
}

const STRING_ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\t': '\\t',
  '\f': '\\f',
  '\r': '\\r',
};

/** A value in TLC's notation. Sets too large to list are shown by their construction. */
export function toTlaString(v: Value): string {
  switch (typeof v) {
    case 'number':
      return String(v);
    case 'boolean':
      return v ? 'TRUE' : 'FALSE';
    case 'string':
      return `"${v.replace(/["\\\n\t\f\r]/g, (c) => STRING_ESCAPES[c] ?? c)}"`;
    default:
      return v.toString();
  }
}
