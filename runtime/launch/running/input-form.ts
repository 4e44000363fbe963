/**
 * A durable archetype may store a call in one step, and fail on it in the next, at every start from then on. A `@reads`
 * type keeps a malformed call out. Without one, the calls of the model show the form that the check has covered: if all
 * are like `[amount |-> 1]`, a call needs an `amount` that is an integer.
 */
import { isRecord, isSet, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { BoundProcess, Reference } from '../planning/parameters.ts';

/** A model with more inputs may have a form that the first ones lack. */
const mostExamples = 10_000;

/** The model's inputs for a parameter. Empty if they are unknown. */
export function examplesFor({ iface }: BoundProcess, { mapping, stream }: Reference): readonly Value[] {
  try {
    const state = mapping.examples?.(iface) ?? false;
    const inputs = isRecord(state) ? state.get(stream === 'call' ? 'requests' : 'inputs') : undefined;
    return inputs !== undefined && isSet(inputs) && inputs.size <= mostExamples ? [...inputs] : [];
  } catch {
    // They are infinite, or depend on a constant that only the model has.
    return [];
  }
}

/** Throws unless the value has the form of an example. `parameter` is such as `ATill.api`. */
export function requireForm(value: Value, examples: readonly Value[], parameter: string): void {
  const [first] = examples;
  if (first === undefined || examples.some((example) => hasForm(value, example))) return;
  throw new TypeError(
    `the line has another form than the model's inputs, such as ${toTlaString(first)}, and the run stores data. Correct the line, or give the parameter a type: \\* @reads ${parameter}: ...`,
  );
}

/** Further fields do no harm. Model values and collections, which JSON cannot tell apart, are not compared. */
function hasForm(value: Value, example: Value): boolean {
  if (typeof example !== 'object') return typeof value === typeof example;
  if (!isRecord(example) || example.size === 0) return true;
  if (!isRecord(value)) return false;
  for (let position = 0; position < example.size; position += 1) {
    const field = value.get(example.keyAt(position));
    if (field === undefined || !hasForm(field, example.valueAt(position))) return false;
  }
  return true;
}
