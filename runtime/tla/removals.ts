/**
 * TLA+ has no operator that removes a key, so specs build the smaller set or function anew. These find the elements
 * that are missing from a large one, and share the rest. All other cases, and all errors, go to the plain operator.
 */
import { TlaEvaluationError } from './errors.ts';
import { changesBetween } from './functions/function-changes.ts';
import { EAGER_DOMAIN_LIMIT, makeFunction } from './functions/function-literals.ts';
import { ARRAY_LIMIT, TlaFunction } from './functions/function.ts';
import { isCutFrom } from './sets/cuts.ts';
import { isCostly } from './sets/deferred-set.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { IntervalSet } from './sets/interval.ts';
import { MERGE_FACTOR, difference, setFilter } from './sets/operators.ts';
import { TlaSet } from './sets/set.ts';
import type { Site } from './site.ts';
import type { TreeNode } from './sorted-tree.ts';
import { cutKeys, cutRange, rankIn } from './tree-cuts.ts';
import type { Value } from './value.ts';

function isLarge(set: Value): set is EnumeratedSet {
  return set instanceof EnumeratedSet && set.size > ARRAY_LIMIT;
}

/** `[x \in S |-> f[x]]`. `whole` gives f. */
export function makeRestriction(set: Value, whole: () => Value, body: (x: Value) => Value, at?: Site): Value {
  const isWindow = set instanceof IntervalSet && set.size > ARRAY_LIMIT;
  const shared = isLarge(set) ? restricted(whole(), set) : isWindow ? sliced(whole(), set) : undefined;
  return shared ?? makeFunction(set, body, at);
}

/** The interval may be a part of the domain, as when a window slides over a log. */
function sliced(f: Value, { low, high, size }: IntervalSet): Value | undefined {
  if (!(f instanceof TlaFunction)) return undefined;
  const start = rankIn(f.tree, low);
  const end = rankIn(f.tree, high + 1);
  if (end - start !== size) return undefined;
  if (end === f.size) return f.withoutFirst(start);
  return TlaFunction.ofTree(cutRange(cutRange(f.tree, end, f.size) as TreeNode, 0, start) as TreeNode);
}

function restricted(f: Value, set: EnumeratedSet): Value | undefined {
  if (!(f instanceof TlaFunction)) return undefined;
  if (isCutFrom(set.tree, f.tree)) return TlaFunction.ofTree(set.tree);
  // On a larger set, the plain operator would only describe the function, and its next update would build it.
  if ((f.size - set.size) * MERGE_FACTOR > f.size && set.size <= EAGER_DOMAIN_LIMIT) return undefined;
  const gone: Value[] = [];
  const next = changesBetween(f.tree, set.tree);
  for (let change = next(); change !== undefined; change = next()) {
    if (change.before === undefined) return undefined;
    if (change.after === undefined) gone.push(change.key);
  }
  if (gone.length > 1) return TlaFunction.ofTree(cutKeys(f.tree, gone) as TreeNode);
  return gone[0] === undefined ? f : f.without(gone[0]);
}

/** `{x \in S : x \notin T}`, or `{x \in S : x # y}` with `{y}` for T. `excluded` gives T. */
export function filterWithout(
  set: Value,
  excluded: () => Value,
  predicate: (x: Value) => Value,
  at?: Site,
): TlaSet {
  try {
    // A loop would otherwise nest one deferred filter in another.
    const others = isLarge(set) || (set instanceof TlaSet && isCostly(set)) ? excluded() : undefined;
    if (others instanceof EnumeratedSet) return difference(set, others, at);
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
  }
  return setFilter(set, predicate, at);
}
