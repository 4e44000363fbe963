/** The community module SequencesExt. Its search and replace operators are in sequences-ext-search.ts. */
import { elementsAsChecked } from '../checked-order.ts';
import { asBoolean, asInteger, asSet, asTuple, tupleOf } from '../coerce.ts';
import { EnumeratedSet, makeSet } from '../sets/enumerated-set.ts';
import { equals } from '../equality.ts';
import { fail } from '../errors.ts';
import { applyFunction, except } from '../functions/operators.ts';
import { add, modulo } from '../integers.ts';
import { intervalOf } from '../sets/interval.ts';
import { functionSetOf } from '../sets/lazy-sets.ts';
import { concat, len, subSeq } from '../functions/sequences.ts';
import { unionOfMembers } from '../sets/operators.ts';
import type { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import { TlaTuple, emptyTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { copies, emptyBag, withCopies } from './bags.ts';
import type { Bag } from './bags.ts';
import type { Operator2 } from './folds.ts';
import { foldLeftOver, foldRightOver } from './folds.ts';
import { warnOfFormerOrder } from './former-order.ts';
import { foldFunction, range, valuesOf } from './functions.ts';
import { ordersOf, sortSeq } from './tlc.ts';

function items(s: Value, at?: Site): readonly Value[] {
  return asTuple(s, at).toArray();
}

// ---- sets and sequences

/** `ToSet(s)`. */
export function toSet(s: Value, at?: Site): TlaSet {
  return range(s, at);
}

/** `ToBag(s)`: how often each element occurs. */
export function toBag(s: Value, at?: Site): Value {
  return valuesOf(s, at).reduce<Bag>((bag, x) => withCopies(bag, x, copies(bag, x, at) + 1, at), emptyBag);
}

/** `Indices(s)`. */
export function indices(s: Value, at?: Site): TlaSet {
  return intervalOf(1, len(s, at));
}

/** `SetToSeq(S)`: the elements in canonical order. */
export function setToSeq(set: Value, at?: Site): TlaTuple {
  return TlaTuple.of(elementsAsChecked(asSet(set, at), at));
}

/** `SetToSeqs(S)`: all permutations of the elements. */
export function setToSeqs(set: Value, at?: Site): TlaSet {
  const orders = ordersOf(asSet(set, at).toArray(at));
  return EnumeratedSet.ofSorted(orders.map((order) => TlaTuple.of(order)));
}

/** `SetToSortSeq(S, Before)`. */
export function setToSortSeq(set: Value, before: Operator2, at?: Site): TlaTuple {
  return sortSeq(setToSeq(set, at), before, at);
}

/** `SetToAllKPermutations(S)`: all permutations of all subsets. */
export function setToAllKPermutations(set: Value, at?: Site): TlaSet {
  const found: Value[] = [];
  const extend = (chosen: readonly Value[], rest: readonly Value[]): void => {
    found.push(TlaTuple.of([...chosen]));
    rest.forEach((x, i) => extend([...chosen, x], rest.toSpliced(i, 1)));
  };
  extend([], asSet(set, at).toArray(at));
  return makeSet(found, at);
}

/** `TupleOf(S, n)`: the sequences of n elements. */
export function tupleOfSet(set: Value, length: Value, at?: Site): TlaSet {
  return functionSetOf(intervalOf(1, asInteger(length, at)), asSet(set, at));
}

/** `SeqOf(S, n)` and `BoundedSeq(S, n)`: the sequences of up to n elements. */
export function boundedSeq(set: Value, length: Value, at?: Site): TlaSet {
  const lengths = Array.from({ length: Math.max(0, asInteger(length, at) + 1) }, (_, n) => n);
  return unionOfMembers(
    lengths.map((n) => tupleOfSet(set, n, at)),
    at,
  );
}

// ---- single elements

/** `Contains(s, x)`. */
export function contains(s: Value, x: Value, at?: Site): boolean {
  return items(s, at).some((y) => equals(x, y, at));
}

/** `IsSorted(s, Before)`. Every pair is compared, because `Before` need not be transitive. */
export function isSorted(s: Value, before: Operator2, at?: Site): boolean {
  const all = items(s, at);
  return all.every((x, i) => all.every((y, j) => j <= i || asBoolean(before(x, y), at)));
}

/** `Reverse(s)`. */
export function reverse(s: Value, at?: Site): TlaTuple {
  return TlaTuple.of(items(s, at).toReversed());
}

/** `Remove(s, x)`: removes every occurrence. */
export function remove(s: Value, x: Value, at?: Site): TlaTuple {
  return TlaTuple.of(items(s, at).filter((y) => !equals(x, y, at)));
}

/** `ReplaceAll(s, old, new)`. */
export function replaceAll(s: Value, old: Value, replacement: Value, at?: Site): TlaTuple {
  return TlaTuple.of(items(s, at).map((x) => (equals(x, old, at) ? replacement : x)));
}

/** `InsertAt(s, i, x)`: inserts before index i. */
export function insertAt(s: Value, index: Value, x: Value, at?: Site): Value {
  const before = asTuple(s, at);
  const i = asInteger(index, at);
  if (i < 1 || i > before.length + 1) {
    return fail('not-in-domain', 'InsertAt: {0} has no position {1}', [s, index], at);
  }
  return before
    .slice(0, i - 1)
    .append(x)
    .concat(before.slice(i - 1, before.length));
}

/** `ReplaceAt(s, i, x)`. */
export function replaceAt(s: Value, index: Value, x: Value, at?: Site): Value {
  return except(s, index, x, at);
}

/** `RemoveAt(s, i)`. As published, it removes nothing at 0 and just after the end. */
export function removeAt(s: Value, index: Value, at?: Site): Value {
  const length = len(s, at);
  const i = asInteger(index, at);
  if (i < 0 || i > length + 1)
    return fail('not-in-domain', 'RemoveAt: {0} has no position {1}', [s, index], at);
  return concat(subSeq(s, 1, i - 1, at), subSeq(s, i + 1, length, at), at);
}

/** `Cons(x, s)`. */
export function cons(x: Value, s: Value, at?: Site): Value {
  return TlaTuple.of([x]).concat(asTuple(s, at));
}

/** `Snoc(x, s)`. If only the first argument is a sequence, it is read as `Snoc(s, x)`. */
export function appendTo(x: Value, s: Value, at?: Site): Value {
  if (tupleOf(s) === undefined && tupleOf(x) !== undefined && at !== undefined) {
    warnOfFormerOrder('Write Snoc(element, sequence).', at);
    return snoc(x, s, at);
  }
  return snoc(s, x, at);
}

/** Appends x to s. `appendTo` has the parameters of TLC's `Snoc`. */
export function snoc(s: Value, x: Value, at?: Site): Value {
  return asTuple(s, at).append(x);
}

/** `Front(s)`: all but the last element. `Front(<<>>)` is `<<>>`. */
export function front(s: Value, at?: Site): Value {
  return subSeq(s, 1, len(s, at) - 1, at);
}

/** `Last(s)`. */
export function last(s: Value, at?: Site): Value {
  return applyFunction(asTuple(s, at), len(s, at), at);
}

/** `SeqMod(a, b)`: like `%`, but the result is in 1..b. */
export function seqMod(a: Value, b: Value, at?: Site): Value {
  return modulo(a, b, at) || asInteger(b, at);
}

// ---- prefixes and suffixes

/** `IsPrefix(s, t)`. */
export function isPrefix(s: Value, t: Value, at?: Site): boolean {
  const length = len(s, at);
  return length <= len(t, at) && equals(s, subSeq(t, 1, length, at), at);
}

/** `IsStrictPrefix(s, t)`. */
export function isStrictPrefix(s: Value, t: Value, at?: Site): boolean {
  return len(s, at) < len(t, at) && isPrefix(s, t, at);
}

/** `IsSuffix(s, t)`. */
export function isSuffix(s: Value, t: Value, at?: Site): boolean {
  const skipped = len(t, at) - len(s, at);
  return skipped >= 0 && equals(s, subSeq(t, skipped + 1, len(t, at), at), at);
}

/** `IsStrictSuffix(s, t)`. */
export function isStrictSuffix(s: Value, t: Value, at?: Site): boolean {
  return len(s, at) < len(t, at) && isSuffix(s, t, at);
}

/** `Prefixes(s)`, the empty one and s included. */
export function prefixes(s: Value, at?: Site): TlaSet {
  return makeSet(Array.from({ length: len(s, at) + 1 }, (_, n) => subSeq(s, 1, n, at)));
}

/** `Suffixes(s)`, the empty one and s included. */
export function suffixes(s: Value, at?: Site): TlaSet {
  const tuple = asTuple(s, at);
  return makeSet(Array.from({ length: tuple.length + 1 }, (_, n) => tuple.slice(n, tuple.length)));
}

/** `CommonPrefixes(S)`. */
export function commonPrefixes(set: Value, at?: Site): TlaSet {
  const sequences = asSet(set, at).toArray(at);
  const first = sequences[0];
  if (first === undefined) return makeSet([]);
  const common = prefixes(first, at)
    .toArray(at)
    .filter((p) => sequences.every((s) => isPrefix(p, s, at)));
  return EnumeratedSet.ofSorted(common);
}

/** `LongestCommonPrefix(S)`. */
export function longestCommonPrefix(set: Value, at?: Site): Value {
  const common = commonPrefixes(set, at);
  if (common.size > 0) return common.elementAt(common.size - 1);
  return fail('no-choice', 'A common prefix needs at least one sequence, but the set is {0}', [set], at);
}

// ---- folds

/** `FoldSeq(op, base, s)`: op(x, accumulated), starting at the first element. */
export function foldSeq(op: Operator2, base: Value, s: Value, at?: Site): Value {
  return foldFunction(op, base, s, at);
}

/** `FoldLeft(op, base, s)`: op(accumulated, x), starting at the first element. */
export function foldLeft(op: Operator2, base: Value, s: Value, at?: Site): Value {
  return foldLeftOver(op, base, items(s, at));
}

/** `FoldRight(op, s, base)`: op(x, accumulated), starting at the last element. */
export function foldRight(op: Operator2, s: Value, base: Value, at?: Site): Value {
  return foldRightOver(op, items(s, at), base);
}

/** `FoldLeftDomain(op, base, s)`: folds the positions. */
export function foldLeftDomain(op: Operator2, base: Value, s: Value, at?: Site): Value {
  return foldLeftOver(op, base, elementsAsChecked(indices(s, at), at));
}

/** `FoldRightDomain(op, s, base)`: folds the positions. */
export function foldRightDomain(op: Operator2, s: Value, base: Value, at?: Site): Value {
  return foldRightOver(op, elementsAsChecked(indices(s, at), at), base);
}

/** `SumSeq(s)`. */
export function sumSeq(s: Value, at?: Site): Value {
  return foldSeq((x, y) => add(x, y, at), 0, s, at);
}

/** `FlattenSeq(s)`: the concatenation of its elements. */
export function flattenSeq(s: Value, at?: Site): Value {
  if (s === '') return s;
  const [first, ...rest] = items(s, at);
  return first === undefined ? emptyTuple : rest.reduce((whole, part) => concat(whole, part, at), first);
}

/** `Zip(s, t)`: stops at the end of the shorter sequence. */
export function zip(s: Value, t: Value, at?: Site): Value {
  const right = items(t, at);
  const left = items(s, at).slice(0, right.length);
  return TlaTuple.of(left.map((x, i) => TlaTuple.of([x, right[i] as Value])));
}

/** `Interleave(s, t)`, sequences of the same length. Each element becomes a sequence of one. */
export function interleave(s: Value, t: Value, at?: Site): Value {
  const left = items(s, at);
  const right = items(t, at);
  if (left.length !== right.length)
    return fail('different-lengths', 'Interleave needs sequences of the same length: {0}, {1}', [s, t], at);
  // The published definition has this special case.
  if (left.length === 0) return TlaTuple.of([emptyTuple, emptyTuple]);
  return TlaTuple.of(left.flatMap((x, i) => [TlaTuple.of([x]), TlaTuple.of([right[i] as Value])]));
}
