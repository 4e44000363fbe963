/**
 * A model's clock starts at 0, and its calls have the ids 1, 2, 3. A program gets numbers of 13 digits for both. A spec can
 * depend on the small ones in too many ways for rules on its text:
 *
 *     expires := 2147483647          "never" has long passed
 *     (now - last) * Rate            overflows while `last` is still 0
 *     status[call.id] := "open"      is outside a table on 1..3
 *
 * So the model is searched once more with real numbers (start-trials.ts), and a note says what then goes wrong.
 *
 * Only some findings doubt the verdict. A constant such as `Noon = 2` may stand for a real time, and a property may name a call
 * by its id. Such a spec is right, although this search fails.
 */
import { TlaRecord, except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { withResults } from './model/machine/parts-of-values.ts';
import { claimsWithRealIds } from './real-id-claims.ts';
import { programFactsOf } from './report/assumed/index.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { allowsTrials, lostUpdatesIn, trialWith } from './start-trials.ts';
import type { Change, Symptom, Trial } from './start-trials.ts';

/** As a time, January 2027 in milliseconds since 1970. */
const REAL_START = 1_800_000_000_000;
const WEEK = 7 * 24 * 60 * 60 * 1000;

/** Changes the initial value of each variable that stands for this kind of resource. */
interface Start {
  readonly resource: 'Clock' | 'Endpoint';
  readonly changed: (value: Value) => Value;
}

/** A kind of number that is small in the model, and large in the program. */
interface RealStart extends Start {
  readonly numbers: string;
  readonly doubt: NoteKind;
  /** Finds a symptom that no right spec has. */
  readonly doubtedAmong: typeof doubtedWithRealTimes;
  readonly assumption: string;
  readonly remedy: string;
}

const realTimes: RealStart = {
  resource: 'Clock',
  changed: (value) => withLaterClocks(value, REAL_START),
  numbers: 'times',
  doubt: 'short-clock',
  doubtedAmong: doubtedWithRealTimes,
  assumption: 'the clock starts at 0. A real one counts the milliseconds since 1970',
  remedy:
    'Multiply only durations, start a stored time at the clock, as in `last = clock`, and compare times only with real ones, such as 2^52 for never',
};

const realIds: RealStart = {
  resource: 'Endpoint',
  changed: withRealIds,
  numbers: 'call ids',
  doubt: 'call-id',
  doubtedAmong: (symptoms, facts) => Promise.resolve(doubtedWithRealIds(symptoms, facts)),
  assumption: 'calls have the ids 1, 2, 3 and so on. Real ids are large',
  remedy: 'Only store ids and compare them with each other',
};

/** A time beyond the numbers of a model, but before 2^31. It has the same weekday and hour as the real start. */
const firstWeek: Start = {
  resource: 'Clock',
  changed: (value) => withLaterClocks(value, REAL_START % WEEK),
};

/**
 * @param first The search that has found no violation.
 * @param known The notes so far. A start that one of them doubts needs no search.
 */
export async function realStartNotes(
  model: BuiltModel,
  first: Exploration,
  known: readonly Note[],
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  const facts = programFactsOf(model);
  if (facts === undefined || !(model instanceof ExecutableModel)) return [];
  const slots = { Clock: facts.slotsWith('Clock'), Endpoint: facts.slotsWith('Endpoint') };
  const starts = [realTimes, realIds].filter(
    ({ resource, doubt }) => slots[resource].length > 0 && !known.some(({ kind }) => kind === doubt),
  );
  if (starts.length === 0) return [];
  if (isContinuation)
    return [uncheckedNote(starts, "Only a check from the spec's own start tries real ones")];
  if (!allowsTrials(model)) return [uncheckedNote(starts)];

  const trialOf = (change: Change): Promise<Trial> => trialWith(change, model, first, options);
  const changeOf = ({ resource, changed }: Start): Change => ({ slots: slots[resource], changed });
  const trialFrom = (start: Start): Promise<Trial> => trialOf(changeOf(start));
  const notes: Note[] = [];
  const unchecked: RealStart[] = [];
  // Each gets its own search. With a real time, `if (clock < Noon)` would hide the code that fails with a real id.
  for (const start of starts) {
    const trial = await trialFrom(start);
    const ofClaims =
      start === realIds
        ? await claimsWithRealIds(changeOf(start), REAL_START, model, first.outcome, options)
        : { symptoms: [], isEnough: true };
    const symptoms = [
      ...trial.symptoms,
      ...(await lostUpdatesIn(trial, facts, trialOf)),
      ...ofClaims.symptoms,
    ];
    const doubted = await start.doubtedAmong(symptoms, facts, trialFrom);
    const symptom = doubted ?? symptoms[0];
    if (symptom !== undefined) {
      const text = `Assumed: ${start.assumption}, and then ${symptom.text}. ${start.remedy}`;
      const doubt = symptom.kind === 'costly-step' ? 'cut-short' : start.doubt;
      notes.push(note(doubted === undefined ? 'scope' : doubt, text));
    } else if (!trial.isEnough || (!ofClaims.isEnough && facts.comparesIdsWithOthers()))
      unchecked.push(start);
  }
  return unchecked.length === 0 ? notes : [...notes, uncheckedNote(unchecked)];
}

async function doubtedWithRealTimes(
  symptoms: readonly Symptom[],
  facts: ProgramFacts,
  trialFrom: (start: Start) => Promise<Trial>,
): Promise<Symptom | undefined> {
  const certain = symptoms.find(
    ({ kind }) => kind === 'overflow' || (kind === 'costly-step' && facts.spansAllTimes()),
  );
  if (certain !== undefined) return certain;
  const fault = symptoms.find(({ kind }) => kind === 'failure' || kind === 'violation');
  if (fault === undefined) return undefined;
  // A small number that stands for a real time would cause the fault in the first week too. 2147483647 does not.
  const early = await trialFrom(firstWeek);
  return early.symptoms.length === 0 ? fault : undefined;
}

/** A property may name a call by its id, and released checks of such specs must still pass. So a violation needs settings. */
function doubtedWithRealIds(
  symptoms: readonly Symptom[],
  { hasSettings }: ProgramFacts,
): Symptom | undefined {
  return symptoms.find(
    ({ kind }) =>
      ['overflow', 'failure', 'lost-update'].includes(kind) || (kind === 'violation' && hasSettings),
  );
}

function uncheckedNote(
  starts: readonly RealStart[],
  reason = 'It could not be checked in full with real ones',
): Note {
  const numbers = starts.map((start) => start.numbers).join(' and ');
  return note('scope', `Assumed: nothing depends on the model's small ${numbers}. ${reason}`);
}

function withLaterClocks(value: Value, delay: number): Value {
  return withClocks(value, (clock, { now, end }) =>
    except(except(clock, 'now', now + delay), 'end', end + delay),
  );
}

/** The value may be a map of endpoints. */
function withRealIds(value: Value): Value {
  const isEndpoint =
    value instanceof TlaRecord && value.get('calls') !== undefined && value.get('next') === 1;
  return isEndpoint ? except(value, 'next', REAL_START) : withResults(value, withRealIds);
}
