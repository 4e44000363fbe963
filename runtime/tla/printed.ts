import { DeferredSet } from './sets/deferred-set.ts';
import { TlaEvaluationError } from './errors.ts';
import { TlaFunctionLike } from './functions/function-like.ts';
import { TlaSet } from './sets/set.ts';
import { asChecked } from './stand-ins.ts';
import type { Value } from './value.ts';
import { toTlaString } from './value.ts';

/** A value as a spec prints it. A deferred set is listed first, whereas an error message shows its construction. */
export function printed(value: Value): string {
  listDeferredSets(value);
  return textAsChecked(value);
}

/** The notation of a value, with the model values that the check had in place of a program's strings. */
export function textAsChecked(value: Value): string {
  return toTlaString(asChecked(value));
}

function listDeferredSets(value: Value): void {
  if (value instanceof TlaFunctionLike && value.size !== Infinity) {
    const table = value.evaluated();
    for (let position = 0; position < table.size; position++) listDeferredSets(table.valueAt(position));
  }
  try {
    if (value instanceof DeferredSet) value.evaluated();
  } catch (error) {
    if (!(error instanceof TlaEvaluationError && error.code === 'too-large')) throw error;
  }
  if (value instanceof TlaSet) value.listed?.forEach(listDeferredSets);
}
