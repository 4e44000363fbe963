/** Adds an error to the results that the model of a task lists. */
import {
  elements,
  except,
  isFunctionLike,
  isModelValue,
  isSet,
  makeRecordFromObject,
  makeSet,
} from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { withResults } from './model/machine/parts-of-values.ts';

/**
 * @param value A task, or a map of tasks. One that lists no failure stays, because the macro adds one itself.
 * @param unlistedBeside Gives the text of the new error, for a task that lists these.
 */
export function withUnlistedError(value: Value, unlistedBeside: (errors: readonly Value[]) => string): Value {
  const listed = fieldIn(value, 'results');
  if (listed === undefined || !isSet(listed))
    return withResults(value, (task) => withUnlistedError(task, unlistedBeside));
  const results = elements(listed);
  if (!results.some((result) => fieldIn(result, 'ok') === false)) return value;
  const error = unlistedBeside(results.flatMap((result) => fieldIn(result, 'error') ?? []));
  const failure = makeRecordFromObject({ ok: false, error });
  return except(value, 'results', makeSet([...results.filter(mayBeReal), failure]));
}

/** A real error is a string, for which a model value may stand. A set could not hold a number beside it. */
function mayBeReal(result: Value): boolean {
  const error = fieldIn(result, 'error');
  return error === undefined || typeof error === 'string' || isModelValue(error);
}

/** Undefined unless the value is a record with this field. */
export function fieldIn(value: Value, name: string): Value | undefined {
  return isFunctionLike(value) ? value.get(name) : undefined;
}
