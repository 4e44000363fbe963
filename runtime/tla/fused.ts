/**
 * Common pairs of operators, fused to avoid building the intermediate value. Results and errors match the unfused pair.
 * Each function takes the sites of both expressions, the outer one last.
 */
import { noteEnumeration } from './enumeration-meter.ts';
import { EnumeratedSet, makeSet } from './sets/enumerated-set.ts';
import { TlaFunction } from './functions/function.ts';
import { singletonFunction } from './functions/function-literals.ts';
import { mergeFunctions } from './functions/function-merge.ts';
import { domain } from './functions/operators.ts';
import { interval } from './integers.ts';
import { TlaRecord } from './functions/record.ts';
import {
  FILTER,
  cardinality,
  difference,
  isTrue,
  mappedValues,
  memberOf,
  operand,
  setFilter,
  union,
  unionOfMembers,
} from './sets/operators.ts';
import type { TlaSet } from './sets/set.ts';
import type { Site } from './site.ts';
import { TlaTuple } from './functions/tuple.ts';
import type { Value } from './value.ts';

/** `S \cup {x}`. */
export function unionWith(set: Value, x: Value, at?: Site): Value {
  if (set instanceof EnumeratedSet && set.size > 0) return set.with(x, at);
  return union(set, makeSet([x]), at);
}

/** `S \ {x}`. */
export function differenceWith(set: Value, x: Value, at?: Site): TlaSet {
  if (set instanceof EnumeratedSet && set.size > 0) return set.without(x, at);
  return difference(set, makeSet([x]), at);
}

/** `(key :> value) @@ f`. */
export function mergeWithPair(key: Value, value: Value, f: Value, at?: Site): Value {
  if (f instanceof TlaFunction) return f.replaced(key, value) ?? f.extended(key, value, at);
  return mergeFunctions(singletonFunction(key, value), f, at);
}

/** `UNION {e : x \in S}`. The sets e may be large or infinite, because they are never compared with each other. */
export function unionOfMap(
  set: Value,
  body: (x: Value) => Value,
  mapAt?: Site,
  unionAt?: Site,
  onDemand = false,
): TlaSet {
  return unionOfMembers(mappedValues(set, body, mapAt), unionAt, onDemand);
}

/** `Cardinality({x \in S : p})`. */
export function countWhere(
  set: Value,
  predicate: (x: Value) => Value,
  filterAt?: Site,
  cardinalityAt?: Site,
): number {
  const base = operand(set, '{x \\in S : P}', filterAt);
  if (base.isDeferred || base.size === Infinity)
    return cardinality(setFilter(base, predicate, filterAt), cardinalityAt);
  let count = 0;
  const { listed } = base;
  if (listed !== null) {
    noteEnumeration(listed.length);
    for (let i = 0; i < listed.length; i++) {
      if (isTrue(predicate(listed[i] as Value), FILTER, filterAt)) count++;
    }
  } else {
    base.some((x) => {
      if (isTrue(predicate(x), FILTER, filterAt)) count++;
      return false;
    }, filterAt);
  }
  return count;
}

/** `x \in {y \in S : p}`. As in TLC, p is evaluated only for x. */
export function inFiltered(
  x: Value,
  set: Value,
  predicate: (x: Value) => Value,
  filterAt?: Site,
  memberAt?: Site,
): boolean {
  const base = operand(set, '{x \\in S : P}', filterAt);
  return memberOf(x, base, memberAt) && isTrue(predicate(x), FILTER, filterAt);
}

/** `x \in DOMAIN f`. */
export function inDomain(x: Value, f: Value, domainAt?: Site, memberAt?: Site): boolean {
  if (f instanceof TlaTuple) {
    if (typeof x === 'number') return x >= 1 && x <= f.length;
  } else if (f instanceof TlaRecord) {
    if (typeof x === 'string') return f.shape.indexOf(x) >= 0;
  } else if (f instanceof TlaFunction) {
    if (f.has(x)) return true;
    f.checkKey(x, memberAt);
    return false;
  }
  return memberOf(x, domain(f, domainAt), memberAt);
}

/** `x \in low..high`. */
export function inInterval(x: Value, low: Value, high: Value, intervalAt?: Site, memberAt?: Site): boolean {
  if (typeof x === 'number' && typeof low === 'number' && typeof high === 'number') {
    return x >= low && x <= high;
  }
  return memberOf(x, interval(low, high, intervalAt), memberAt);
}
