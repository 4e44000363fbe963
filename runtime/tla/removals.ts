/**
 * TLA+ has no operator that removes a key, so specs build the smaller set or function anew. These find the few elements
 * that are missing from a large one, and share the rest. All other cases, and all errors, go to the plain operator.
 */
import { TlaEvaluationError } from './errors.ts';
import { changesBetween } from './functions/function-changes.ts';
import type { TlaFunctionLike } from './functions/function-like.ts';
import { makeFunction } from './functions/function-literals.ts';
import { withoutKey } from './functions/function-merge.ts';
import { ARRAY_LIMIT, TlaFunction } from './functions/function.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { IntervalSet } from './sets/interval.ts';
import { MERGE_FACTOR, difference, setFilter } from './sets/operators.ts';
import type { TlaSet } from './sets/set.ts';
import type { Site } from './site.ts';
import type { Value } from './value.ts';

function isLarge(set: Value): set is EnumeratedSet {
  return set instanceof EnumeratedSet && set.size > ARRAY_LIMIT;
}

/** `[x \in S |-> f[x]]`. `whole` gives f. */
export function makeRestriction(set: Value, whole: () => Value, body: (x: Value) => Value, at?: Site): Value {
  const isWindow = set instanceof IntervalSet && set.size > ARRAY_LIMIT;
  const shared = isLarge(set) ? restricted(whole(), set) : isWindow ? suffix(whole(), set) : undefined;
  return shared ?? makeFunction(set, body, at);
}

/** The interval may be the end of the domain, as when a window slides over a log. */
function suffix(f: Value, { low, high, size }: IntervalSet): Value | undefined {
  if (!(f instanceof TlaFunction) || size > f.size) return undefined;
  const isSuffix = f.entryAt(f.size - size).key === low && f.entryAt(f.size - 1).key === high;
  return isSuffix ? f.withoutFirst(f.size - size) : undefined;
}

function restricted(f: Value, set: EnumeratedSet): Value | undefined {
  if (!(f instanceof TlaFunction) || (f.size - set.size) * MERGE_FACTOR > f.size) return undefined;
  let result: TlaFunctionLike = f;
  const next = changesBetween(f.tree, set.tree);
  for (let change = next(); change !== undefined; change = next()) {
    if (change.before === undefined) return undefined;
    if (change.after === undefined) result = withoutKey(result, change.key);
  }
  return result;
}

/** `{x \in S : x \notin T}`, or `{x \in S : x # y}` with `{y}` for T. `excluded` gives T. */
export function filterWithout(
  set: Value,
  excluded: () => Value,
  predicate: (x: Value) => Value,
  at?: Site,
): TlaSet {
  try {
    const others = isLarge(set) ? excluded() : undefined;
    if (others instanceof EnumeratedSet) return difference(set, others, at);
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
  }
  return setFilter(set, predicate, at);
}
