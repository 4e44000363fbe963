/**
 * The model of a task lists a few errors, but its function may throw any. A spec can depend on the list in too many ways
 * for a rule on its text:
 *
 *     @writes APay.api: Replies(Outcomes)      the list is also the type of a reply
 *     Status[result.error]                     a table has only the listed errors
 *
 * So the model is searched once more, with an unknown error and those that only the code names (start-trials.ts). A third search tests the
 * invariants (unlisted-error-invariants.ts).
 */
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { allowsTrials, lostUpdatesIn, trialWith } from './start-trials.ts';
import type { Change, Trial } from './start-trials.ts';
import { withUnlistedErrors } from './task-results.ts';
import { invariantTrialOf } from './unlisted-error-invariants.ts';

/** It is as short as a real one can be, since the code may cut a prefix from it. */
const unknownError = '?';

const assumption = 'Assumed: a task fails only with its listed errors. Its function may throw another';
const remedyForFormula =
  'To see the trace, list the errors as strings, and give the task one more, by \\cup {Failed("other")} inside NewTask. Processes and properties must allow any error';
const remedyForStep =
  'Let the code handle any error, and let each type that holds one accept any string, as Results(S) does';

const uncheckedText =
  'Assumed: the listed errors of each task stand for all others. The spec could not be checked in full with a further one';

/**
 * @param first The search that has found no violation.
 * @param known The notes so far. If one of them doubts the errors already, no search is needed.
 */
export async function unlistedErrorNotes(
  model: BuiltModel,
  first: Exploration,
  known: readonly Note[],
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  const facts = programFactsOf(model);
  if (facts === undefined || !(model instanceof ExecutableModel)) return [];
  const slots = facts.slotsOfTasksWithErrors();
  if (slots.length === 0 || known.some(({ kind }) => kind === 'task-error')) return [];
  if (isContinuation || !allowsTrials(model)) return [note('scope', uncheckedText)];

  const trialOf = (change: Change): Promise<Trial> => trialWith(change, model, first, options);
  const errors = [unknownError, ...facts.unlistedErrorsInCode()];
  const trial = await trialOf({ slots, changed: (value) => withUnlistedErrors(value, () => errors) });
  const lostUpdates = await lostUpdatesIn(trial, facts, trialOf);
  const symptom = [...trial.symptoms, ...lostUpdates].find(({ kind }) =>
    ['failure', 'violation', 'lost-update'].includes(kind),
  );
  if (symptom !== undefined)
    return [doubt(symptom.text, symptom.kind === 'violation' ? remedyForFormula : remedyForStep)];

  const { violated, unclear, isEnough } = await invariantTrialOf(model, slots, first, options);
  if (violated !== undefined) return [doubt(`${violated} is violated`, remedyForFormula)];
  return [
    ...(unclear.length === 0 ? [] : [note('scope', unclearText(unclear))]),
    ...(trial.isEnough && isEnough ? [] : [note('scope', uncheckedText)]),
  ];
}

function unclearText(invariants: readonly string[]): string {
  return `${assumption}, and then ${invariants.join(' and ')} may not hold. The check cannot tell a fault from a formula that is only meant for the listed errors. List one more to see`;
}

function doubt(consequence: string, remedy: string): Note {
  return note('task-error', `${assumption}, and then ${consequence}. ${remedy}`);
}
