/** Computes the lazy parts of a value whose expression reads a resource. Later, those reads would be outside their step. */
import { isFunctionLike } from './coerce.ts';
import { TlaEvaluationError } from './errors.ts';
import { EAGER_DOMAIN_LIMIT } from './functions/function-literals.ts';
import { LazyFunction } from './functions/lazy-function.ts';
import { lazyValueCount } from './lazy-count.ts';
import { EnumeratedSet } from './sets/enumerated-set.ts';
import { TlaSet } from './sets/set.ts';
import type { Value } from './value.ts';

/** A larger function stays lazy, like one on an infinite set. */
const MOST_COMPLETED = 4 * EAGER_DOMAIN_LIMIT;

/** The value of `compute`. It is searched for lazy parts only if `compute` has built any, since a search takes linear time. */
export function completed(compute: () => Value): Value {
  const before = lazyValueCount();
  const value = compute();
  if (lazyValueCount() > before) complete(value);
  return value;
}

function complete(value: Value): void {
  unlessItFails(() => {
    if (value instanceof EnumeratedSet) value.toArray().forEach(complete);
    // Counting the elements of a deferred set lists them.
    else if (value instanceof TlaSet) void value.size;
    else if (isFunctionLike(value) && !(value instanceof LazyFunction && value.size > MOST_COMPLETED))
      for (let position = 0; position < value.size; position++)
        unlessItFails(() => complete(value.valueAt(position)));
  });
}

/** A part that cannot be computed stays lazy, so that it fails only if it is used. */
function unlessItFails(action: () => void): void {
  try {
    action();
  } catch (error) {
    if (!(error instanceof TlaEvaluationError)) throw error;
  }
}
