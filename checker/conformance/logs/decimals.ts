/**
 * Compares the numbers of a log without rounding them.
 *
 * A step log may order its lines by a time in nanoseconds, such as 1700000000000000001. A double cannot tell that from
 * its neighbours, so such a number stays a text.
 */

/** A number of a log. One that a double cannot hold is kept as its text. */
export type Decimal = number | string;

const literal = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/;

export function isDecimal(json: unknown): json is Decimal {
  return typeof json === 'number' || (typeof json === 'string' && literal.test(json));
}

/** The number that a JSON literal denotes, or else its text. Integers beyond 2^53 always stay texts. */
export function decimalOf(text: string): Decimal {
  const rounded = Number(text);
  return Math.abs(rounded) <= Number.MAX_SAFE_INTEGER && compareDecimals(rounded, text) === 0
    ? rounded
    : text;
}

/** Negative, zero or positive, without rounding. */
export function compareDecimals(a: Decimal, b: Decimal): number {
  if (a === b) return 0;
  if (a === Infinity || b === -Infinity) return 1;
  if (b === Infinity || a === -Infinity) return -1;
  const x = Number(a);
  const y = Number(b);
  if (x !== y) return x < y ? -1 : 1;
  const left = scientific(a);
  const right = scientific(b);
  if (left.sign !== right.sign) return left.sign - right.sign;
  const byDigits = Number(left.digits > right.digits) - Number(left.digits < right.digits);
  return left.sign === 0 ? 0 : left.sign * (left.exponent - right.exponent || byDigits);
}

/** The value is `sign * 0.digits * 10^exponent`, with no zero at either end of the digits. */
function scientific(decimal: Decimal): {
  readonly sign: number;
  readonly digits: string;
  readonly exponent: number;
} {
  const [, minus, whole = '', fraction = '', power = '0'] = literal.exec(String(decimal)) ?? [];
  const all = (whole + fraction).replace(/^0+/, '');
  let end = all.length;
  while (all[end - 1] === '0') end -= 1;
  const sign = end === 0 ? 0 : minus === '-' ? -1 : 1;
  return { sign, digits: all.slice(0, end), exponent: all.length - fraction.length + Number(power) };
}
