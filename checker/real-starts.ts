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
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { effectOf } from './report/outside-search.ts';
import { trialWith } from './start-trials.ts';
import type { Symptom, Trial } from './start-trials.ts';

/** As a time, January 2027 in milliseconds since 1970. */
const REAL_START = 1_800_000_000_000;

/** Changes the initial value of each variable that stands for this kind of resource. */
interface Start {
  readonly resource: 'Clock' | 'Endpoint';
  readonly changed: (value: Value) => Value;
}

/** A kind of number that is small in the model, and large in the program. */
interface RealStart extends Start {
  readonly numbers: string;
  readonly doubt: NoteKind;
  /** The symptoms that no right spec has. */
  readonly doubtedSymptoms: readonly Symptom['kind'][];
  readonly assumption: string;
  readonly remedy: string;
}

const realTimes: RealStart = {
  resource: 'Clock',
  changed: (value) => withLaterClocks(value, () => REAL_START),
  numbers: 'times',
  doubt: 'short-clock',
  doubtedSymptoms: ['overflow'],
  assumption: 'the clock starts at 0. A real one counts the milliseconds since 1970',
  remedy:
    'Multiply only durations, start a stored time at the clock, as in `last = clock`, and compare times only with real ones',
};

const realIds: RealStart = {
  resource: 'Endpoint',
  changed: withRealIds,
  numbers: 'call ids',
  doubt: 'call-id',
  doubtedSymptoms: ['overflow', 'failure'],
  assumption: 'calls have the ids 1, 2, 3 and so on. Real ids are large',
  remedy: 'Only store ids and compare them with each other',
};

/** Each clock starts just after its end, when all times of the model have passed. */
const afterModelTimes: Start = {
  resource: 'Clock',
  changed: (value) => withLaterClocks(value, (end) => end + 1),
};

type TryStarts = (starts: readonly Start[]) => Promise<Trial>;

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
  // An INIT of the spec's own would keep the small numbers.
  if (model.parts.plan.specification.initial !== undefined || effectOf(model) !== undefined)
    return [uncheckedNote(starts)];

  return notesOnStarts(starts, (tried) => {
    const replace = (value: Value, slot: number): Value =>
      tried.find(({ resource }) => slots[resource].includes(slot))?.changed(value) ?? value;
    return trialWith(replace, model, first, options);
  });
}

/** One search tries all starts together. Only if something goes wrong does each get its own, to find the cause. */
async function notesOnStarts(starts: readonly RealStart[], tryStarts: TryStarts): Promise<readonly Note[]> {
  const together = await tryStarts(starts);
  if (together.symptoms.length === 0) return together.isEnough ? [] : [uncheckedNote(starts)];

  const notes: Note[] = [];
  const unchecked: RealStart[] = [];
  for (const start of starts) {
    const { symptoms, isEnough } = starts.length === 1 ? together : await tryStarts([start]);
    if (symptoms.length > 0) notes.push(await symptomNote(start, symptoms, tryStarts));
    else if (!isEnough) unchecked.push(start);
  }
  if (notes.length === 0) return [uncheckedNote(starts, `With real ones, ${together.symptoms[0]?.text}`)];
  return unchecked.length === 0 ? notes : [...notes, uncheckedNote(unchecked)];
}

async function symptomNote(
  start: RealStart,
  symptoms: readonly Symptom[],
  tryStarts: TryStarts,
): Promise<Note> {
  const noteOn = (kind: NoteKind, { text }: Symptom): Note =>
    note(kind, `Assumed: ${start.assumption}, and then ${text}. ${start.remedy}`);
  const among = (kinds: readonly Symptom['kind'][]): Symptom | undefined =>
    symptoms.find(({ kind }) => kinds.includes(kind));

  const doubted = among(start.doubtedSymptoms);
  if (doubted !== undefined) return noteOn(start.doubt, doubted);
  if (start === realTimes) {
    const fault = among(['failure', 'violation']);
    if (fault !== undefined && (await outlivesModelTimes(tryStarts))) return noteOn(start.doubt, fault);
    const costly = among(['costly-step']);
    if (costly !== undefined) return noteOn('cut-short', costly);
  }
  return noteOn('scope', symptoms[0] as Symptom);
}

/**
 * A number that stands for a real time, as `Noon = 2` does, lies within the model's clock. If the spec works after all of
 * those have passed, they do not explain a fault at the real time. Its cause is a later constant, such as 2147483647.
 */
async function outlivesModelTimes(tryStarts: TryStarts): Promise<boolean> {
  const { symptoms, isEnough } = await tryStarts([afterModelTimes]);
  return isEnough && symptoms.length === 0;
}

function uncheckedNote(
  starts: readonly RealStart[],
  reason = 'It could not be checked in full with real ones',
): Note {
  const numbers = starts.map((start) => start.numbers).join(' and ');
  return note('scope', `Assumed: nothing depends on the model's small ${numbers}. ${reason}`);
}

function withLaterClocks(value: Value, delayFor: (end: number) => number): Value {
  return withClocks(value, (clock, { now, end }) =>
    except(except(clock, 'now', now + delayFor(end)), 'end', end + delayFor(end)),
  );
}

/** The value may be a map of endpoints. */
function withRealIds(value: Value): Value {
  const isEndpoint =
    value instanceof TlaRecord && value.get('calls') !== undefined && value.get('next') === 1;
  return isEndpoint ? except(value, 'next', REAL_START) : withResults(value, withRealIds);
}
