/** The community module BagsExt. */
import { keysAsChecked } from './functions.ts';
import { asFunction } from '../coerce.ts';
import { TlaEvaluationError } from '../errors.ts';
import { withoutKey } from '../functions/function-merge.ts';
import { inDomain } from '../fused.ts';
import { add, multiply } from '../integers.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';
import { asBag, copies, withCopies } from './bags.ts';
import type { Operator1, Operator2 } from './folds.ts';
import { foldLeftOver, foldRightOver } from './folds.ts';
import { warnOfFormerOrder } from './former-order.ts';

/** `BagAdd(B, x)`: one more copy of x. */
export function bagAdd(bag: Value, x: Value, at?: Site): Value {
  const before = asFunction(bag, at);
  return withCopies(before, x, copies(before, x, at) + 1, at);
}

/** `BagRemove(B, x)`: removes one copy of x, if there is one. */
export function bagRemove(bag: Value, x: Value, at?: Site): Value {
  const before = asFunction(bag, at);
  if (!inDomain(x, before, at, at)) return before;
  const count = copies(before, x, at);
  return count === 1 ? withoutKey(before, x) : withCopies(before, x, count - 1, at);
}

/** `BagRemoveAll(B, x)`: removes every copy of x. */
export function bagRemoveAll(bag: Value, x: Value, at?: Site): Value {
  const before = asFunction(bag, at);
  return inDomain(x, before, at, at) ? withoutKey(before, x) : before;
}

/** The copies of each element, in canonical order. */
function groupsOf(bag: Value, operator: string, at?: Site): readonly (readonly Value[])[] {
  const source = asBag(bag, operator, at);
  return keysAsChecked(source, at).map((key) => new Array<Value>(source.get(key) as number).fill(key));
}

/**
 * `FoldBag(op, base, B)`: op(accumulated, x) for every copy, starting at the first element. If that is a type error and
 * op(x, accumulated) is not, the latter is used.
 */
export function foldBagLeft(op: Operator2, base: Value, bag: Value, at?: Site): Value {
  const items = groupsOf(bag, 'FoldBag', at).flat();
  try {
    return foldLeftOver(op, base, items);
  } catch (error) {
    const isTypeError = error instanceof TlaEvaluationError && /^not-an?-|^incomparable$/.test(error.code);
    if (!isTypeError || at === undefined) throw error;
    try {
      const result = foldRightOver(op, items, base);
      warnOfFormerOrder('Give FoldBag an operator that takes the result so far, and then the element.', at);
      return result;
    } catch {
      throw error;
    }
  }
}

/** Folds every copy with op(x, accumulated). `foldBagLeft` has the parameters of TLC's `FoldBag`. */
export function foldBag(op: Operator2, base: Value, bag: Value, at?: Site): Value {
  return foldRightOver(op, groupsOf(bag, 'FoldBag', at).flat(), base);
}

/**
 * `MapThenFoldBag(op, base, F, choose, B)`. As published, it folds the copies of each element and then those results,
 * each time from `base`, and never calls `choose`.
 */
export function mapThenFoldBag(
  op: Operator2,
  base: Value,
  f: Operator1,
  _choose: Operator1,
  bag: Value,
  at?: Site,
): Value {
  const results = groupsOf(bag, 'MapThenFoldBag', at).map((group) =>
    foldLeftOver((accumulated, x) => op(accumulated, f(x)), base, group),
  );
  return foldRightOver(op, results, base);
}

/** `SumBag(B)`. */
export function sumBag(bag: Value, at?: Site): Value {
  return foldLeftOver((x, y) => add(x, y, at), 0, groupsOf(bag, 'SumBag', at).flat());
}

/** `ProductBag(B)`. */
export function productBag(bag: Value, at?: Site): Value {
  return foldLeftOver((x, y) => multiply(x, y, at), 1, groupsOf(bag, 'ProductBag', at).flat());
}
