/** Computes the lazy parts of a value whose expression reads a resource. Later, those reads would be outside their step. */
import { TlaEvaluationError } from './errors.ts';
import { LazyFunction } from './functions/lazy-function.ts';
import { DeferredSet } from './sets/deferred-set.ts';
import type { Value } from './value.ts';
import { isStackOverflow } from './value.ts';

/** A larger function or set stays lazy, like an infinite one. */
const MOST_COMPLETED = 1 << 22;

/** The values that the innermost call of `completed` still has to compute. Undefined outside such a call. */
let pending: Value[] | undefined;

/**
 * The value of `compute`, after computing all that it has passed to `mayOutlast`. The result itself is not searched for lazy
 * parts, because `Append(log, entry)` must not visit the whole log.
 */
export function completed(compute: () => Value): Value {
  const outer = pending;
  pending = [];
  try {
    const value = compute();
    // A number, a string or a boolean has no parts.
    if (typeof value !== 'object') return value;
    // Completing a value may add others.
    for (const each of pending) complete(each);
    return value;
  } finally {
    pending = outer;
  }
}

/** Marks a value that may be lazy, and may become part of the result of the expression that builds it. */
export function mayOutlast<T extends Value>(value: T): T {
  pending?.push(value);
  return value;
}

/** A part that cannot be computed stays lazy, so that it fails only if it is used. */
function complete(value: Value): void {
  try {
    if (value instanceof LazyFunction) completeFunction(value);
    else if (value instanceof DeferredSet) value.listIfAtMost(MOST_COMPLETED);
  } catch (error) {
    if (!(error instanceof TlaEvaluationError || isStackOverflow(error))) throw error;
  }
}

function completeFunction(lazy: LazyFunction): void {
  if (lazy.size > MOST_COMPLETED) return;
  for (let position = 0; position < lazy.size; position++) {
    try {
      // The rows of a recursive table are lazy too.
      complete(lazy.valueAt(position));
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
    }
  }
}
