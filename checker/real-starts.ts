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
import { except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { claimsWithRealIds } from './real-id-claims.ts';
import { separateIdsIn, sharedIdsIn } from './real-ids.ts';
import { programFactsOf, realTime } from './report/assumed/index.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { allowsTrials, lostUpdatesIn, trialWith } from './start-trials.ts';
import type { Change, Symptom, Trial } from './start-trials.ts';

const WEEK = 7 * 24 * 60 * 60 * 1000;

/** Changes the initial value of each variable that stands for this kind of resource. */
interface Start {
  readonly resource: 'Clock' | 'Endpoint';
  readonly changeOf: (slots: readonly number[]) => Change;
}

/** What a search from this start finds. */
type Search = (start: Start) => Promise<Trial>;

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
  changeOf: laterClocks(realTime),
  numbers: 'times',
  doubt: 'short-clock',
  doubtedAmong: doubtedWithRealTimes,
  assumption: 'the clock starts at 0. A real one counts the milliseconds since 1970',
  remedy:
    'Multiply only durations, start a stored time at the clock, as in `last = clock`, and compare times only with real ones, such as 2^52 for never',
};

const realIds: RealStart = {
  resource: 'Endpoint',
  changeOf: separateIdsIn,
  numbers: 'call ids',
  doubt: 'call-id',
  doubtedAmong: doubtedWithRealIds,
  assumption: 'calls have the ids 1, 2, 3 and so on. Real ids are large and differ between endpoints',
  remedy: 'Only store ids, compare them with each other, and answer each at its own endpoint',
};

/** A time beyond the numbers of a model, but before 2^31. It has the same weekday and hour as the real start. */
const firstWeek: Start = {
  resource: 'Clock',
  changeOf: laterClocks(realTime % WEEK),
};

const sharedIds: Start = { resource: 'Endpoint', changeOf: sharedIdsIn };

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
  const searchFrom: Search = async ({ resource, changeOf }) => {
    const change = changeOf(slots[resource]);
    const trial = await trialOf(change);
    if (resource !== 'Endpoint') return trial;
    const ofClaims = await claimsWithRealIds(change, model, first.outcome, options);
    return {
      ...trial,
      symptoms: [...trial.symptoms, ...ofClaims.symptoms],
      isEnough: trial.isEnough && (ofClaims.isEnough || !facts.comparesIdsWithOthers()),
    };
  };
  const notes: Note[] = [];
  const unchecked: RealStart[] = [];
  // Each gets its own search. With a real time, `if (clock < Noon)` would hide the code that fails with a real id.
  for (const start of starts) {
    const trial = await searchFrom(start);
    const symptoms = [...trial.symptoms, ...(await lostUpdatesIn(trial, facts, trialOf))];
    const doubted = await start.doubtedAmong(symptoms, facts, searchFrom);
    const symptom = doubted ?? symptoms[0];
    if (symptom !== undefined) {
      const text = `Assumed: ${start.assumption}, and then ${symptom.text}. ${start.remedy}`;
      const doubt = symptom.kind === 'costly-step' ? 'cut-short' : start.doubt;
      notes.push(note(doubted === undefined ? 'scope' : doubt, text));
    } else if (!trial.isEnough) unchecked.push(start);
  }
  return unchecked.length === 0 ? notes : [...notes, uncheckedNote(unchecked)];
}

async function doubtedWithRealTimes(
  symptoms: readonly Symptom[],
  facts: ProgramFacts,
  searchFrom: Search,
): Promise<Symptom | undefined> {
  const certain = symptoms.find(
    ({ kind }) => kind === 'overflow' || (kind === 'costly-step' && facts.spansAllTimes()),
  );
  if (certain !== undefined) return certain;
  const fault = symptoms.find(({ kind }) => kind === 'failure' || kind === 'violation');
  if (fault === undefined) return undefined;
  // A small number that stands for a real time would cause the fault in the first week too. 2147483647 does not.
  const early = await searchFrom(firstWeek);
  return early.symptoms.length === 0 ? fault : undefined;
}

async function doubtedWithRealIds(
  symptoms: readonly Symptom[],
  { hasSettings }: ProgramFacts,
  searchFrom: Search,
): Promise<Symptom | undefined> {
  const certain = symptoms.find(({ kind }) => ['overflow', 'failure', 'lost-update'].includes(kind));
  if (certain !== undefined) return certain;
  const violation = symptoms.find(({ kind }) => kind === 'violation');
  if (violation === undefined || hasSettings) return violation;
  // A property may name a call by its id, and released checks of such specs must still pass. It fails with shared ids too.
  const shared = await searchFrom(sharedIds);
  return shared.symptoms.length === 0 ? violation : undefined;
}

function uncheckedNote(
  starts: readonly RealStart[],
  reason = 'It could not be checked in full with real ones',
): Note {
  const numbers = starts.map((start) => start.numbers).join(' and ');
  return note('scope', `Assumed: nothing depends on the model's small ${numbers}. ${reason}`);
}

function laterClocks(delay: number): Start['changeOf'] {
  const changed = (value: Value): Value =>
    withClocks(value, (clock, { now, end }) => except(except(clock, 'now', now + delay), 'end', end + delay));
  return (slots) => ({ slots, changed });
}
