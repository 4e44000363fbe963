/** The community module Bitwise. Negative numbers are in two's complement, as in TLC. */
import { asInteger } from '../coerce.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';
import { asNatural } from './combinatorics.ts';

const WORD = 2 ** 32;

/** JavaScript's operators have 32 bits, so they are applied to each half of the 53. */
function byHalves(op: (x: number, y: number) => number, a: Value, b: Value, at?: Site): number {
  const x = asInteger(a, at);
  const y = asInteger(b, at);
  return op(Math.floor(x / WORD), Math.floor(y / WORD)) * WORD + (op(x, y) >>> 0);
}

/** `a & b`. */
export function bitAnd(a: Value, b: Value, at?: Site): number {
  return byHalves((x, y) => x & y, a, b, at);
}

/** `a | b`. */
export function bitOr(a: Value, b: Value, at?: Site): number {
  return byHalves((x, y) => x | y, a, b, at);
}

/** `a ^^ b`. */
export function bitXor(a: Value, b: Value, at?: Site): number {
  return byHalves((x, y) => x ^ y, a, b, at);
}

/** `Not(a)` flips the bits up to the highest one that is set: `Not(5)` is 2. It is 0 unless a is positive. */
export function bitNot(a: Value, at?: Site): number {
  const n = asInteger(a, at);
  return n > 0 ? 2 ** n.toString(2).length - 1 - n : 0;
}

/** `shiftR(a, places)`. A negative number has 32 bits, and zeros are shifted in. */
export function shiftRight(a: Value, places: Value, at?: Site): number {
  const n = asInteger(a, at);
  const count = asNatural(places, 'shiftR', at);
  return count === 0 ? n : Math.floor((n < 0 ? n >>> 0 : n) / 2 ** count);
}
