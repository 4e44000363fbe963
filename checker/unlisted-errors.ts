/**
 * The model of a task lists a few errors, but its function may throw any. A spec can depend on the list in too many ways
 * for a rule on its text:
 *
 *     @writes APay.api: Replies(Outcomes)      the list is also the type of a reply
 *     Status[result.error]                     a table has only the listed errors
 *
 * So the model is searched again with one further error for each task (start-trials.ts), and then once more for the
 * invariants (unlisted-error-invariants.ts). Each error that only the code names gets the same two searches.
 */
import { toTlaString } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { allowsTrials, lostUpdatesIn, trialWith } from './start-trials.ts';
import type { Change, Trial } from './start-trials.ts';
import { withUnlistedError } from './task-results.ts';
import { invariantTrialOf } from './unlisted-error-invariants.ts';

const unknownError = 'an error that the spec does not list';
/** No real error is shorter. */
const shortError = '?';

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
  const named = facts.unlistedErrorsInCode();
  let isEnough = true;
  // One search with all of them could reach its limit before it finds the fault of one.
  for (const error of [unknownError, ...(facts.cutsErrors() ? [shortError] : []), ...named]) {
    const trial = await trialOf({ slots, changed: (value) => withUnlistedError(value, () => error) });
    const lostUpdates = await lostUpdatesIn(trial, facts, trialOf);
    const symptom = [...trial.symptoms, ...lostUpdates].find(({ kind }) =>
      ['failure', 'violation', 'lost-update'].includes(kind),
    );
    if (symptom !== undefined)
      return [doubt(error, symptom.text, symptom.kind === 'violation' ? remedyForFormula : remedyForStep)];
    isEnough &&= trial.isEnough;
  }
  const claims = await invariantTrialOf(model, slots, named, first, options);
  if (claims.violated !== undefined) {
    const { name, error = unknownError } = claims.violated;
    return [doubt(error, `${name} is violated`, remedyForFormula)];
  }
  return [
    ...(claims.unclear.length === 0 ? [] : [note('scope', unclearText(claims.unclear))]),
    ...(isEnough && claims.isEnough ? [] : [note('scope', uncheckedText)]),
  ];
}

function unclearText(invariants: readonly string[]): string {
  return `${assumption}, and then ${invariants.join(' and ')} may not hold. The check cannot tell a fault from a formula that is only meant for the listed errors. List one more to see`;
}

function doubt(error: string, consequence: string, remedy: string): Note {
  if (error === unknownError) return note('task-error', `${assumption}, and then ${consequence}. ${remedy}`);
  const text = toTlaString(error);
  return note(
    'task-error',
    `${assumption}, such as ${text}, and then ${consequence}. To see the trace, add Failed(${text}) to the results of the task`,
  );
}
