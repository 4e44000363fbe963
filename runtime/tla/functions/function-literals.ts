/** Constructors for tuple, record and function expressions. */
import { mayOutlast } from '../completion.ts';
import { noteEnumeration } from '../enumeration-meter.ts';
import { TlaEvaluationError, fail } from '../errors.ts';
import { canonicalFunction, recordOf } from './function.ts';
import { IntervalSet } from '../sets/interval.ts';
import { LazyFunction } from './lazy-function.ts';
import { productOf } from '../sets/lazy-sets.ts';
import type { RecordShape } from './record.ts';
import { recordShape, shapeOfSorted } from './record.ts';
import { TlaSet } from '../sets/set.ts';
import type { Site } from '../site.ts';
import { sortDistinct } from '../sorted-array.ts';
import { TlaTuple } from './tuple.ts';
import type { Value } from '../value.ts';
import { compare, compareStrings } from '../value.ts';

/** Functions on larger sets are computed on demand. */
export const EAGER_DOMAIN_LIMIT = 1 << 20;

/** The same limit for a function that is only applied. */
export const MOST_TABULATED = 256;

/** `<<e1, ..., en>>`. */
export function makeTuple(...elements: Value[]): TlaTuple {
  return TlaTuple.of(elements);
}

/** Takes ownership of the array. */
export function makeTupleFrom(elements: readonly Value[]): TlaTuple {
  return TlaTuple.of(elements);
}

/** `fields` in the order of shape.names (code point order); takes ownership of the array. */
export function makeRecord(shape: RecordShape, fields: readonly Value[]): Value {
  return recordOf(shape, fields);
}

/**
 * Returns a constructor for `[a |-> .., b |-> ..]`, so that the names are sorted only once per expression. It takes the
 * values in the order of `names`, and takes ownership of the array.
 */
export function recordMaker(names: readonly string[]): (fields: Value[]) => Value {
  const shape = recordShape(names);
  const sources = shape.names.map((name) => names.indexOf(name));
  if (sources.every((source, position) => source === position)) return (fields) => recordOf(shape, fields);
  return (fields) =>
    recordOf(
      shape,
      sources.map((source) => fields[source] as Value),
    );
}

/** A record from a plain object. */
export function makeRecordFromObject(fields: Readonly<Record<string, Value>>): Value {
  const names = Object.keys(fields).sort(compareStrings);
  return recordOf(
    shapeOfSorted(names),
    names.map((name) => fields[name] as Value),
  );
}

/** `[x \in S |-> e]`. With `onDemand`, a value that cannot be computed is an error only where it is used. */
export function makeFunction(
  domainSet: Value,
  body: (x: Value) => Value,
  at?: Site,
  onDemand = false,
): Value {
  if (!(domainSet instanceof TlaSet)) {
    return fail('not-a-set', 'Expected a set in [x \\in S |-> e], but found {0}', [domainSet], at);
  }
  if (!onDemand && domainSet.size > EAGER_DOMAIN_LIMIT)
    return mayOutlast(new LazyFunction(domainSet, () => body, at));
  if (onDemand) {
    if (domainSet.size > MOST_TABULATED) return new LazyFunction(domainSet, () => body, at);
    try {
      return makeFunction(domainSet, body, at);
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      return new LazyFunction(domainSet, () => body, at);
    }
  }
  if (domainSet instanceof IntervalSet && domainSet.low === 1) {
    noteEnumeration(domainSet.size);
    const values: Value[] = [];
    for (let i = 1; i <= domainSet.high; i++) values.push(body(i));
    return TlaTuple.of(values);
  }
  // Listing a set counts its elements too.
  if (domainSet.listed !== null) noteEnumeration(domainSet.size);
  const keys = domainSet.toArray(at);
  const values: Value[] = [];
  for (const key of keys) values.push(body(key));
  return canonicalFunction(keys, values);
}

/** `[x \in S, y \in T |-> e]`: the arguments are tuples. */
export function makeFunctionMany(
  domains: readonly Value[],
  body: (...xs: Value[]) => Value,
  at?: Site,
  onDemand = false,
): Value {
  const sets = domains.map((set) =>
    set instanceof TlaSet
      ? set
      : fail('not-a-set', 'Expected a set in [x \\in S, ... |-> e], but found {0}', [set], at),
  );
  return makeFunction(productOf(sets), (x) => body(...(x as TlaTuple).toArray()), at, onDemand);
}

/** The function with these argument-value pairs; a repeated argument is an error. */
export function makeFunctionFromEntries(entries: Iterable<readonly [Value, Value]>, at?: Site): Value {
  const sorted = [...entries].sort((a, b) => compare(a[0], b[0]));
  const keys = sorted.map((entry) => entry[0]);
  if (sortDistinct(keys, at).length !== keys.length) {
    return fail('duplicate-argument', 'A function has the same key twice', [], at);
  }
  return canonicalFunction(
    keys,
    sorted.map((entry) => entry[1]),
  );
}

/** `f[x \in S] == e`. `body(self)` returns the body. Each value is computed on demand, at most once. */
export function makeRecursiveFunction(
  domainSet: Value,
  body: (self: Value) => (x: Value) => Value,
  at?: Site,
): Value {
  if (domainSet instanceof TlaSet) return new LazyFunction(domainSet, body, at);
  return fail('not-a-set', 'Expected a set in f[x \\in S] == e, but found {0}', [domainSet], at);
}

/** `x :> y`. */
export function singletonFunction(x: Value, y: Value): Value {
  return canonicalFunction([x], [y]);
}
