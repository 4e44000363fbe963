/**
 * Counts: natural numbers that only grow, in functions nested to some depth. Two of them merge to their maximum at each
 * place. The cost depends on the second operand, which is a change, and only logarithmically on the first.
 */
import { abbreviate } from '../../tla/errors.ts';
import { isFunctionLike, isTuple, makeFunctionFromEntries, mergeFunctions } from '../../tla/index.ts';
import { singletonFunction } from '../../tla/index.ts';
import type { TlaFunctionLike, Value } from '../../tla/index.ts';

/** The kind of key at each depth. An element of a set is wrapped in a tuple, so that 1..n makes no sequence. */
export type CountKeys = readonly ('id' | 'element')[];

export function entriesOf(counts: Value): (readonly [key: Value, part: Value])[] {
  const f = counts as TlaFunctionLike;
  const entries: [Value, Value][] = [];
  for (let index = 0; index < f.size; index += 1) entries.push([f.keyAt(index), f.valueAt(index)]);
  return entries;
}

export function partOf(counts: Value | undefined, key: Value): Value | undefined {
  return (counts as TlaFunctionLike | undefined)?.get(key);
}

/** Returns `counts` itself if the change has nothing larger. */
export function maximum(counts: Value | undefined, change: Value): Value {
  if (counts === undefined) return change;
  if (typeof change === 'number') return Math.max(counts as number, change);
  let merged = counts;
  for (const [key, part] of entriesOf(change)) {
    const before = partOf(merged, key);
    const after = maximum(before, part);
    if (after !== before) merged = mergeFunctions(singletonFunction(key, after), merged);
  }
  return merged;
}

/** The places at which the change is larger, or undefined if there are none. */
export function excess(counts: Value | undefined, change: Value): Value | undefined {
  if (counts === undefined) return change;
  if (typeof change === 'number') return change > (counts as number) ? change : undefined;
  const larger = entriesOf(change).flatMap(([key, part]) => {
    const rest = excess(partOf(counts, key), part);
    return rest === undefined ? [] : [[key, rest] as const];
  });
  return larger.length === 0 ? undefined : makeFunctionFromEntries(larger);
}

/** Throws unless the value is counts with these keys. The message begins with `place`. */
export function requireCounts(value: Value, [kind, ...deeper]: CountKeys, place: string): void {
  const refuse = (part: Value): never => {
    throw new Error(`${place} cannot contain ${abbreviate(part)}`);
  };
  if (kind === undefined) {
    if (typeof value !== 'number' || value < 0) refuse(value);
    return;
  }
  for (const [key, part] of isFunctionLike(value) ? entriesOf(value) : refuse(value)) {
    if (kind === 'id' ? typeof key !== 'string' : !isTuple(key) || key.size !== 1) refuse(key);
    requireCounts(part, deeper, place);
  }
}
