/** Splits sums and comparisons into their terms, so that a rule treats `a >= b + 1` and `b - a < 0` alike. */
import type { Core } from '../../../compiler/internals.ts';
import { operandsOf, operatorOf } from './data-flow.ts';

export interface Term {
  readonly core: Core;
  /** 1 if it is added, and -1 if it is subtracted. */
  readonly sign: number;
}

export function isSum(core: Core): boolean {
  return operatorOf(core) === '+' || operatorOf(core) === '-';
}

/** The terms of the greater side minus the lesser one. For `=`, those of the right side minus the left one. */
export function termsOfComparison(comparison: Core): readonly Term[] {
  const [left, right] = operandsOf(comparison) as readonly [Core, Core];
  const sign = ['>', '>=', '\\geq'].includes(operatorOf(comparison) ?? '') ? 1 : -1;
  return [...termsOf(left, sign), ...termsOf(right, -sign)];
}

export function termsOf(core: Core, sign: number): readonly Term[] {
  if (!isSum(core)) return [{ core, sign }];
  const [left, right] = operandsOf(core) as readonly [Core, Core];
  return [...termsOf(left, sign), ...termsOf(right, operatorOf(core) === '-' ? -sign : sign)];
}
