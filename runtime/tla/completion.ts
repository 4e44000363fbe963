/**
 * Computes the lazy parts of a value whose expression reads a resource, while the resource still has the contents that the
 * expression means. late-reads.ts handles the parts that cannot be computed.
 */
import { TlaEvaluationError, hasCode } from './errors.ts';
import { TlaFunctionLike } from './functions/function-like.ts';
import { LazyFunction } from './functions/lazy-function.ts';
import { DeferredSet } from './sets/deferred-set.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { TlaSet } from './sets/set.ts';
import type { Value } from './value.ts';
import { isStackOverflow } from './value.ts';

/** A larger function or set stays lazy, like an infinite one. */
const MOST_COMPLETED = 1 << 22;

/** The values that the innermost call of `completed` still has to compute. Undefined outside such a call. */
let pending: Value[] | undefined;

export interface Completion {
  readonly value: Value;
  /** False if the value has a part that could not be computed, and so may read a resource when it is used. */
  readonly isComplete: boolean;
}

/**
 * The value of `compute`, after computing all that it has passed to `mayOutlast`. The result itself is searched for lazy
 * parts only if one of those stays lazy, because `Append(log, entry)` must not visit the whole log.
 */
export function completed(compute: () => Value): Completion {
  const outer = pending;
  pending = [];
  try {
    const value = compute();
    // A number, a string or a boolean has no parts.
    if (typeof value !== 'object' || pending.length === 0) return { value, isComplete: true };
    const computed = new Set<LazyFunction>();
    let areAllComputed = true;
    // Completing a value may add others.
    for (const each of pending) if (!complete(each, computed)) areAllComputed = false;
    return { value, isComplete: areAllComputed || !hasLazyPart(value, computed) };
  } finally {
    pending = outer;
  }
}

/** Marks a value that may be lazy, and may become part of the result of the expression that builds it. */
export function mayOutlast<T extends Value>(value: T): T {
  pending?.push(value);
  return value;
}

/**
 * Returns false if the value cannot be computed. It then stays lazy, so that it fails only if it is used.
 * @param computed Receives each lazy function whose values are now all known.
 */
function complete(value: Value, computed: Set<LazyFunction>): boolean {
  try {
    if (value instanceof LazyFunction) return completeFunction(value, computed);
    if (value instanceof DeferredSet) value.listIfAtMost(MOST_COMPLETED);
    return !isLazySet(value);
  } catch (error) {
    if (isFailureOfElement(error) || isStackOverflow(error)) return false;
    throw error;
  }
}

function completeFunction(lazy: LazyFunction, computed: Set<LazyFunction>): boolean {
  if (lazy.size > MOST_COMPLETED) return false;
  let isComplete = true;
  for (let position = 0; position < lazy.size; position++) {
    try {
      // The rows of a recursive table are lazy too.
      if (!complete(lazy.valueAt(position), computed)) isComplete = false;
    } catch (error) {
      if (!isFailureOfElement(error)) throw error;
      isComplete = false;
    }
  }
  if (isComplete) computed.add(lazy);
  return isComplete;
}

/** A map of resources reports a missing index with an error of its own. */
function isFailureOfElement(error: unknown): boolean {
  return error instanceof TlaEvaluationError || hasCode(error, 'RESOURCE_INDEX_OUTSIDE_DOMAIN');
}

function isLazySet(value: Value): boolean {
  return value instanceof TlaSet && (value.isDeferred || value.size === Infinity);
}

/** Uses no recursion, since a value may be very deep. */
function hasLazyPart(value: Value, computed: ReadonlySet<LazyFunction>): boolean {
  const parts = [value];
  for (let part = parts.pop(); part !== undefined; part = parts.pop()) {
    if (isLazySet(part) || (part instanceof LazyFunction && !computed.has(part))) return true;
    if (part instanceof TlaSet) {
      const isListed = part instanceof EnumeratedSet || part instanceof DeferredSet;
      for (const inner of isListed ? part.toArray() : part.parts) parts.push(inner);
    } else if (part instanceof TlaFunctionLike) {
      for (let position = 0; position < part.size; position++)
        parts.push(part.keyAt(position), part.valueAt(position));
    }
  }
  return false;
}
