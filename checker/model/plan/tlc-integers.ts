import type { Site, Value } from '../../../runtime/tla/index.ts';
import { add, fail, multiply, power, subtract } from '../../../runtime/tla/index.ts';

/** Arithmetic that overflows where TLC's does. Operands beyond 32 bits, such as time stamps from a log, do not exist in TLC, and stay exact. */
export const tlcIntegers = {
  add: (a: Value, b: Value, at?: Site): number => checked(add(a, b, at), a, '+', b, at),
  subtract: (a: Value, b: Value, at?: Site): number => checked(subtract(a, b, at), a, '-', b, at),
  multiply: (a: Value, b: Value, at?: Site): number => checked(multiply(a, b, at), a, '*', b, at),
  power: (a: Value, b: Value, at?: Site): number => checked(power(a, b, at), a, '^', b, at),
};

function checked(result: number, a: Value, operator: string, b: Value, at: Site | undefined): number {
  return (result | 0) === result ? result : beyond(result, a, operator, b, at);
}

function beyond(result: number, a: Value, operator: string, b: Value, at: Site | undefined): number {
  if ((Number(a) | 0) !== a || (Number(b) | 0) !== b) return result;
  const remedy = 'Integers have 32 bits, as in TLC. --big-integers allows 53.';
  return fail('overflow', `Overflow when computing {0} ${operator} {1}.\n  ${remedy}`, [a, b], at);
}
