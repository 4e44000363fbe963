import { TlaEvaluationError } from '../errors.ts';

/**
 * True if `holds` for every field, as with `every`. A field whose test fails is an error only if no
 * other field decides.
 *
 * TLC compares the fields of records in the order in which it first met their names, so a type tag that is written
 * first keeps it from comparing `body |-> 7` with `body |-> "seven"`. Values do not know that order, so any order counts.
 */
export function everyField(count: number, holds: (position: number) => boolean): boolean {
  let failure: TlaEvaluationError | undefined;
  for (let position = 0; position < count; position++) {
    try {
      if (!holds(position)) return false;
    } catch (error) {
      if (!(error instanceof TlaEvaluationError)) throw error;
      failure ??= error;
    }
  }
  if (failure !== undefined) throw failure;
  return true;
}
