/** The standard module Bags. A bag is a function from elements to their counts. */
import { asFunction, asInteger, asSet } from '../coerce.ts';
import { makeSet } from '../sets/enumerated-set.ts';
import { fail } from '../errors.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { makeFunction, singletonFunction } from '../functions/function-literals.ts';
import { mergeFunctions, withoutKey } from '../functions/function-merge.ts';
import { domain } from '../functions/operators.ts';
import { add } from '../integers.ts';
import { intervalOf } from '../sets/interval.ts';
import { productOf } from '../sets/lazy-sets.ts';
import type { TlaSet } from '../sets/set.ts';
import { forAll, memberOf } from '../sets/operators.ts';
import type { Site } from '../site.ts';
import type { TlaTuple } from '../functions/tuple.ts';
import { emptyTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';

/** A function to counts. As in TLC, only some operators insist that they are positive. */
export type Bag = TlaFunctionLike;

export const emptyBag: TlaTuple = emptyTuple;

/** Checks that every count is positive. */
export function asBag(v: Value, operator: string, at?: Site): Bag {
  const f = v instanceof TlaFunctionLike ? v.evaluated() : undefined;
  if (f !== undefined && hasPositiveCounts(f)) return f;
  const message = `Expected a bag in ${operator}, but found {0}`;
  return fail('not-a-bag', message, [v], at);
}

function hasPositiveCounts(f: TlaFunctionLike): boolean {
  if (f.size === Infinity) return false;
  for (let i = 0; i < f.size; i++) {
    const count = f.valueAt(i);
    if (typeof count !== 'number' || count <= 0) return false;
  }
  return true;
}

/** Counts the copies of x. Throws if x is incomparable with the elements. */
export function copies(bag: Bag, x: Value, at?: Site): number {
  const count = bag.get(x);
  if (count !== undefined) return asInteger(count, at);
  memberOf(x, domain(bag, at), at);
  return 0;
}

/** Returns a bag in which x has this count. */
export function withCopies(bag: Bag, x: Value, count: number, at?: Site): Bag {
  return mergeFunctions(singletonFunction(x, count), bag, at) as Bag;
}

/** `IsABag(B)`. */
export function isABag(v: Value): boolean {
  return v instanceof TlaFunctionLike && hasPositiveCounts(v.evaluated());
}

/** `BagToSet(B)`. */
export function bagToSet(bag: Value, at?: Site): TlaSet {
  return domain(bag, at);
}

/** `SetToBag(S)`. */
export function setToBag(set: Value, at?: Site): Value {
  return makeFunction(set, () => 1, at);
}

/** `BagIn(x, B)`. */
export function bagIn(x: Value, bag: Value, at?: Site): boolean {
  return copies(asFunction(bag, at), x, at) > 0;
}

/** `CopiesIn(x, B)`. */
export function copiesIn(x: Value, bag: Value, at?: Site): number {
  return copies(asFunction(bag, at), x, at);
}

/** `A (+) B`; O(log n) per element of the smaller bag. */
export function bagSum(a: Value, b: Value, at?: Site): Value {
  return summed(asBag(a, '(+)', at), asBag(b, '(+)', at), at);
}

function summed(left: Bag, right: Bag, at?: Site): Bag {
  const other = left.size >= right.size ? right : left;
  let sum = other === right ? left : right;
  for (let i = 0; i < other.size; i++) {
    const x = other.keyAt(i);
    sum = withCopies(sum, x, add(copies(sum, x, at), other.valueAt(i), at), at);
  }
  return sum;
}

/** `A (-) B`. */
export function bagDifference(a: Value, b: Value, at?: Site): Value {
  const left = asFunction(a, at);
  const right = asFunction(b, at);
  return domain(left, at)
    .toArray(at)
    .reduce<Bag>((rest, x) => {
      const before = copies(left, x, at);
      const count = before - copies(right, x, at);
      if (count <= 0) return withoutKey(rest, x);
      return count === before ? rest : withCopies(rest, x, count, at);
    }, left);
}

/** `A \sqsubseteq B`. */
export function isSubBag(a: Value, b: Value, at?: Site): boolean {
  const left = asFunction(a, at);
  const right = asFunction(b, at);
  return forAll(domain(left, at), (x) => copies(left, x, at) <= copies(right, x, at), at);
}

/** `BagUnion(S)`, the sum of a set of bags. */
export function bagUnion(bags: Value, at?: Site): Value {
  return asSet(bags, at)
    .toArray(at)
    .reduce<Bag>((sum, bag) => summed(sum, asFunction(bag, at), at), emptyBag);
}

/** `SubBag(B)`, the set of all bags in B. */
export function subBag(bag: Value, at?: Site): TlaSet {
  const whole = asBag(bag, 'SubBag', at);
  if (whole.size === 0) return makeSet([emptyBag]);
  const keys = domain(whole, at).toArray(at);
  const choices = productOf(keys.map((key) => intervalOf(0, whole.get(key) as number)));
  const bags = choices.toArray(at).map((counts) => {
    let chosen: Bag = whole;
    (counts as TlaTuple).toArray().forEach((count, i) => {
      const key = keys[i] as Value;
      chosen = count === 0 ? withoutKey(chosen, key) : withCopies(chosen, key, count as number, at);
    });
    return chosen;
  });
  return makeSet(bags, at);
}

/** `BagOfAll(F, B)`: the bag of F(x) for all x in B. */
export function bagOfAll(f: (x: Value) => Value, bag: Value, at?: Site): Value {
  const source = asFunction(bag, at);
  let result: Bag = emptyBag;
  for (let i = 0; i < source.size; i++) {
    const y = f(source.keyAt(i));
    result = withCopies(result, y, add(copies(result, y, at), source.valueAt(i), at), at);
  }
  return result;
}

/** `BagCardinality(B)`. */
export function bagCardinality(bag: Value, at?: Site): number {
  const source = asBag(bag, 'BagCardinality', at);
  let count = 0;
  for (let i = 0; i < source.size; i++) count = add(count, source.valueAt(i), at);
  return count;
}
