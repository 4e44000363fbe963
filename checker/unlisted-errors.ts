/**
 * The model of a task lists a few errors, but its function may throw any. A spec can depend on the list in too many ways
 * for a rule on its text:
 *
 *     @writes APay.api: Replies(Outcomes)      the list is also the type of a reply
 *     Status[result.error]                     a table has only the listed errors
 *     r.error \in DOMAIN Refusals              any other error counts as a success
 *
 * So the model is searched once more, with one further error for each task (start-trials.ts).
 */
import {
  TlaRecord,
  elements,
  except,
  isModelValue,
  isSet,
  makeRecordFromObject,
  makeSet,
} from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { withResults } from './model/machine/parts-of-values.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note, notesOfKind } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { allowsTrials, lostUpdatesIn, trialWith } from './start-trials.ts';
import type { Change, Symptom, Trial } from './start-trials.ts';

const unlistedFailure = makeRecordFromObject({ ok: false, error: 'an error that the spec does not list' });

const assumption = 'Assumed: a task fails only with its listed errors. Its function may throw another';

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
  const change = { slots, changed: withUnlistedError };
  const whole = await trialOf({ ...change, keepsSafety: () => true });
  // An invariant that repeats the list must fail. That is no doubt, and it must not hide one.
  const aboutErrors = whole.symptoms.length === 0 ? new Set<string>() : facts.claimsAboutErrors();
  const expected = whole.symptoms.find(({ claim }) => claim !== undefined && aboutErrors.has(claim));
  const trial =
    expected === undefined
      ? whole
      : await trialOf({ ...change, keepsSafety: (claim) => !aboutErrors.has(claim) });
  const lostUpdates = await lostUpdatesIn(trial, facts, trialOf);
  const symptom = [...trial.symptoms, ...lostUpdates].find(({ kind }) =>
    ['failure', 'violation', 'lost-update'].includes(kind),
  );
  if (symptom !== undefined) return [note('task-error', doubtText(symptom))];
  const texts = [expected === undefined ? [] : expectedText(expected), trial.isEnough ? [] : uncheckedText];
  return notesOfKind('scope', texts.flat());
}

function expectedText({ text }: Symptom): string {
  return `${assumption}, and then ${text}. It names listed errors, so it may only be a type. Otherwise list one more error, to see the trace`;
}

function doubtText(symptom: Symptom): string {
  const remedy =
    symptom.kind === 'violation'
      ? 'To see the trace, list the errors as strings, and give the task one more, by \\cup {Failed("other")} inside NewTask. Processes and properties must allow any error'
      : 'Let the code handle any error, and let each type that holds one accept any string, as Results(S) does';
  return `${assumption}, and then ${symptom.text}. ${remedy}`;
}

/** The value may be a map of tasks. One that lists no failure stays, because the macro adds one itself. */
function withUnlistedError(value: Value): Value {
  const listed = value instanceof TlaRecord ? value.get('results') : undefined;
  if (listed === undefined || !isSet(listed)) return withResults(value, withUnlistedError);
  if (!elements(listed).some(isFailure)) return value;
  return except(value, 'results', makeSet([...elements(listed).filter(mayBeReal), unlistedFailure]));
}

function isFailure(result: Value): boolean {
  return result instanceof TlaRecord && result.get('ok') === false;
}

/** A real error is a string, for which a model value may stand. A set could not hold a number beside it. */
function mayBeReal(result: Value): boolean {
  const error = result instanceof TlaRecord ? result.get('error') : undefined;
  return error === undefined || typeof error === 'string' || isModelValue(error);
}
