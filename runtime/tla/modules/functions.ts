/** The community module Functions. */
import { sortedAsChecked } from '../checked-order.ts';
import { withStrings } from '../leaves.ts';
import { asChecked, currentStandIns } from '../stand-ins.ts';
import type { StandIns } from '../stand-ins.ts';
import { asFunction } from '../coerce.ts';
import { makeSet } from '../sets/enumerated-set.ts';
import { equals } from '../equality.ts';
import { TlaFunctionLike } from '../functions/function-like.ts';
import { makeFunction } from '../functions/function-literals.ts';
import { applyFunction, domain } from '../functions/operators.ts';
import { add } from '../integers.ts';
import type { TlaSet } from '../sets/set.ts';
import {
  cardinality,
  choose,
  forAll,
  functionSet,
  memberOf,
  setFilter,
  subsetOf,
} from '../sets/operators.ts';
import { makeRestriction } from '../removals.ts';
import type { Site } from '../site.ts';
import { TlaTuple } from '../functions/tuple.ts';
import { ValueMap } from '../value-map.ts';
import type { Value } from '../value.ts';
import { foldSet } from './finite-sets-ext.ts';
import type { Operator1, Operator2 } from './folds.ts';
import { foldFromFirst } from './folds.ts';

/** The arguments of a function, in the order of the check. A field stays in its place, even if an id has its name. */
export function keysAsChecked(f: Value, at?: Site): readonly Value[] {
  const keys = domain(f, at).toArray(at);
  const sorted = sortedAsChecked(keys);
  if (sorted === keys || currentStandIns()?.records.length === 0) return sorted;
  const { names } = currentStandIns() as StandIns;
  return domain(asChecked(f), at)
    .toArray(at)
    .map((key) => withStrings(key, names));
}

/** The values of a function, in the order of `keysAsChecked`. */
export function valuesOf(f: Value, at?: Site): readonly Value[] {
  const g = asFunction(f, at);
  if (g instanceof TlaTuple) return g.toArray();
  return keysAsChecked(g, at).map((x) => g.get(x) as Value);
}

/** `Restrict(f, S)`. */
export function restrict(f: Value, set: Value, at?: Site): Value {
  return makeRestriction(
    set,
    () => f,
    (x) => applyFunction(f, x, at),
    at,
  );
}

/** `RestrictDomain(f, P)`: keeps the pairs whose argument satisfies P. */
export function restrictDomain(f: Value, predicate: Operator1, at?: Site): Value {
  return restrict(f, setFilter(domain(f, at), predicate, at), at);
}

/** `RestrictValues(f, P)`: keeps the pairs whose value satisfies P. */
export function restrictValues(f: Value, predicate: Operator1, at?: Site): Value {
  return restrictDomain(f, (x) => predicate(applyFunction(f, x, at)), at);
}

/** `IsRestriction(f, g)`: g agrees with f on the domain of f. */
export function isRestriction(f: Value, g: Value, at?: Site): boolean {
  if (!subsetOf(domain(f, at), domain(g, at), at)) return false;
  return forAll(domain(f, at), (x) => equals(applyFunction(f, x, at), applyFunction(g, x, at), at), at);
}

/** `Range(f)`. */
export function range(f: Value, at?: Site): TlaSet {
  return makeSet(valuesOf(f, at), at);
}

/** `Pointwise(f, g, Op)`. */
export function pointwiseWith(f: Value, g: Value, op: Operator2, at?: Site): Value {
  return makeFunction(domain(f, at), (x) => op(applyFunction(f, x, at), applyFunction(g, x, at)), at);
}

/** `Pointwise(Op, f, g)`, which TLC does not accept. */
export function pointwise(op: Operator2, f: Value, g: Value, at?: Site): Value {
  return pointwiseWith(f, g, op, at);
}

/** `Inverse(f, S, T)`: maps each element of T to a preimage in S, or to an arbitrary element if it has none. */
export function inverse(f: Value, from: Value, to: Value, at?: Site): Value {
  const values = range(f, at);
  return makeFunction(
    to,
    (y) => choose(from, (x) => !memberOf(y, values, at) || equals(applyFunction(f, x, at), y, at), at),
    at,
  );
}

/** `AntiFunction(f)`: maps each value to its first argument. */
export function antiFunction(f: Value, at?: Site): Value {
  const preimages = new ValueMap<Value>();
  for (const x of keysAsChecked(f, at).toReversed()) preimages.set(applyFunction(f, x, at), x);
  return makeFunction(range(f, at), (y) => preimages.get(y) as Value, at);
}

/** `IsInjective(f)`. */
export function isInjective(f: Value, at?: Site): boolean {
  const values = valuesOf(f, at);
  return makeSet(values, at).size === values.length;
}

function isOnto(f: Value, to: Value, at?: Site): boolean {
  return subsetOf(to, range(f, at), at);
}

/** `Injection(S, T)`. */
export function injection(from: Value, to: Value, at?: Site): TlaSet {
  return setFilter(functionSet(from, to, at), (f) => isInjective(f, at), at);
}

/** `Surjection(S, T)`. */
export function surjection(from: Value, to: Value, at?: Site): TlaSet {
  return setFilter(functionSet(from, to, at), (f) => isOnto(f, to, at), at);
}

/** `Bijection(S, T)`. */
export function bijection(from: Value, to: Value, at?: Site): TlaSet {
  return setFilter(functionSet(from, to, at), (f) => isInjective(f, at) && isOnto(f, to, at), at);
}

/** `IsInjection(f, S, T)`. */
export function isInjection(f: Value, from: Value, to: Value, at?: Site): boolean {
  return memberOf(f, functionSet(from, to, at), at) && isInjective(f, at);
}

/** `IsSurjection(f, S, T)`. */
export function isSurjection(f: Value, from: Value, to: Value, at?: Site): boolean {
  return memberOf(f, functionSet(from, to, at), at) && isOnto(f, to, at);
}

/** `IsBijection(f, S, T)`. */
export function isBijection(f: Value, from: Value, to: Value, at?: Site): boolean {
  return isInjection(f, from, to, at) && isOnto(f, to, at);
}

/** `ExistsInjection(S, T)`. */
export function existsInjection(from: Value, to: Value, at?: Site): boolean {
  return cardinality(from, at) <= cardinality(to, at);
}

/** `ExistsSurjection(S, T)`. */
export function existsSurjection(from: Value, to: Value, at?: Site): boolean {
  const size = cardinality(to, at);
  return size === 0 ? cardinality(from, at) === 0 : cardinality(from, at) >= size;
}

/** `ExistsBijection(S, T)`. */
export function existsBijection(from: Value, to: Value, at?: Site): boolean {
  return cardinality(from, at) === cardinality(to, at);
}

/** `FoldFunction(op, base, f)`: op(f[x], accumulated), starting at the first argument in canonical order. */
export function foldFunction(op: Operator2, base: Value, f: Value, at?: Site): Value {
  return foldFromFirst(op, base, valuesOf(f, at));
}

/** `FoldFunctionOnSet(op, base, f, S)`. */
export function foldFunctionOnSet(op: Operator2, base: Value, f: Value, set: Value, at?: Site): Value {
  const g = f instanceof TlaFunctionLike ? f : asFunction(f, at);
  return foldSet((x, accumulated) => op(applyFunction(g, x, at), accumulated), base, set, at);
}

/** `SumFunction(f)`. */
export function sumFunction(f: Value, at?: Site): Value {
  return foldFunction((x, y) => add(x, y, at), 0, f, at);
}

/** `SumFunctionOnSet(f, S)`. */
export function sumFunctionOnSet(f: Value, set: Value, at?: Site): Value {
  return foldFunctionOnSet((x, y) => add(x, y, at), 0, f, set, at);
}
