/** The standard module Randomization, for enumerable sets. */
import { asInteger } from '../coerce.ts';
import { EnumeratedSet, makeSet } from '../sets/enumerated-set.ts';
import { fail } from '../errors.ts';
import { random } from '../hooks.ts';
import { elementAt, elementCount } from '../sets/operators.ts';
import type { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import type { Value } from '../value.ts';
import { compare } from '../value.ts';

/** `RandomSubset(k, S)`: k different elements of S, or all if it has fewer. Every such subset is as likely as any other. */
export function randomSubset(size: Value, set: Value, at?: Site): TlaSet {
  const count = elementCount(set, at);
  const wanted = Math.min(asInteger(size, at), count);
  if (wanted < 0)
    return fail('not-in-domain', 'RandomSubset cannot take {0} elements out of {1}', [size, set], at);
  // Floyd's sampling: for each of the last k indices, draw an index up to it. If that one is taken, use the index
  // itself.
  const places = new Set<number>();
  for (let last = count - wanted; last < count; last++) {
    const index = Math.floor(random() * (last + 1));
    places.add(places.has(index) ? last : index);
  }
  return EnumeratedSet.ofSorted([...places].map((index) => elementAt(set, index, at)).sort(compare));
}

/** `RandomSetOfSubsets(k, n, S)`: at most k subsets of S, drawn with an expected size of n elements. */
export function randomSetOfSubsets(tries: Value, size: Value, set: Value, at?: Site): TlaSet {
  const count = elementCount(set, at);
  const wanted = asInteger(size, at);
  if (wanted < 0 || wanted > count)
    return fail('not-in-domain', 'RandomSetOfSubsets cannot take {0} elements out of {1}', [size, set], at);
  const draws = asInteger(tries, at);
  if (draws < 0 || draws > 2 ** count)
    return fail('not-in-domain', 'RandomSetOfSubsets cannot draw {0} subsets of {1}', [tries, set], at);
  const subsets: Value[] = [];
  for (let n = draws; n > 0; n--) {
    const kept: Value[] = [];
    for (let i = 0; i < count; i++) if (random() * count < wanted) kept.push(elementAt(set, i, at));
    subsets.push(EnumeratedSet.ofSorted(kept));
  }
  return makeSet(subsets, at);
}

/** `TestRandomSetOfSubsets(k, n, S)`: the sizes of five results of RandomSetOfSubsets. */
export function testRandomSetOfSubsets(tries: Value, size: Value, set: Value, at?: Site): Value {
  return TlaTuple.of(Array.from({ length: 5 }, () => randomSetOfSubsets(tries, size, set, at).size));
}
