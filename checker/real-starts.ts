/**
 * A model's clock starts at 0, and its calls have the ids 1, 2, 3. A program gets numbers of 13 digits for both. A spec can
 * depend on the small ones in too many ways for rules on its text:
 *
 *     expires := 2147483647          "never" has long passed
 *     (now - last) * Rate            overflows while `last` is still 0
 *     status[call.id] := "open"      is outside a table on 1..3
 *
 * So the model is searched once more from each of the real starts, and a note says what then goes wrong.
 *
 * Only some findings doubt the verdict. A constant such as `Noon = 2` may stand for a real time, and a property may name a call
 * by its id. Such a spec is right, although this search fails.
 */
import { withEnumerationMeter } from '../runtime/tla/enumeration-meter.ts';
import { TlaEvaluationError, TlaRecord, except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExploreOptions } from './explore.ts';
import { newModel } from './model/assemble.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel, Model } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { withResults } from './model/machine/parts-of-values.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { effectOf } from './report/outside-search.ts';
import { stepText } from './report/unreached/scout.ts';
import { safetyChecksOf } from './search/index.ts';
import type { Guard, SearchOutcome } from './search/index.ts';
import { checkVariant } from './second-search.ts';
import type { SecondSearch } from './second-search.ts';

/** As a time, January 2027 in milliseconds since 1970. */
const REAL_START = 1_800_000_000_000;
const MOST_STATES = 3000;
/** The elements of sets that one search may visit. `\A t \in 0..clock` would never end. */
const MOST_ELEMENTS = 5_000_000;
const TOO_COSTLY = new Error('checker: a costly step');

interface Symptom {
  readonly kind: 'overflow' | 'failure' | 'other';
  /** Such as `A.serve (shop.tla:4:5) fails`. */
  readonly text: string;
}

/** A kind of number that is small in the model, and large in the program. */
interface Start {
  readonly resource: 'Clock' | 'Endpoint';
  /** Gives the real start to the initial value of the resource's variable. */
  readonly madeReal: (value: Value) => Value;
  readonly doubt: NoteKind;
  readonly doubtedSymptoms: readonly Symptom['kind'][];
  readonly assumption: string;
  readonly remedy: string;
}

const starts: readonly Start[] = [
  {
    resource: 'Clock',
    madeReal: withRealTimes,
    doubt: 'short-clock',
    doubtedSymptoms: ['overflow'],
    assumption: 'the clock starts at 0. A real one counts the milliseconds since 1970',
    remedy:
      'Multiply only durations, start a stored time at the clock, as in `last = clock`, and compare times only with real ones',
  },
  {
    resource: 'Endpoint',
    madeReal: withRealIds,
    doubt: 'call-id',
    doubtedSymptoms: ['overflow', 'failure'],
    assumption: 'calls have the ids 1, 2, 3 and so on. Real ids are large',
    remedy: 'Only store ids and compare them with each other',
  },
];

/**
 * @param first The outcome of the search that has found no violation.
 * @param known The notes so far. A start that one of them doubts needs no search.
 */
export async function realStartNotes(
  model: BuiltModel,
  first: SearchOutcome,
  known: readonly Note[],
  options: ExploreOptions,
): Promise<readonly Note[]> {
  if (model.isContinuation === true || !(model instanceof ExecutableModel) || effectOf(model) !== undefined)
    return [];
  const facts = programFactsOf(model);
  const notes: Note[] = [];
  for (const { resource, madeReal, doubt, doubtedSymptoms, assumption, remedy } of starts) {
    const slots = facts?.slotsWith(resource) ?? [];
    if (slots.length === 0 || known.some(({ kind }) => kind === doubt)) continue;
    const replace = (value: Value, slot: number): Value => (slots.includes(slot) ? madeReal(value) : value);
    const symptom = await symptomWith(replace, model, first, options);
    if (symptom === undefined) continue;
    const kind = doubtedSymptoms.includes(symptom.kind) ? doubt : 'scope';
    notes.push(note(kind, `Assumed: ${assumption}, and then ${symptom.text}. ${remedy}`));
  }
  return notes;
}

/**
 * Searches the model from other initial values. Invariants are left out, since one may just describe the model's numbers. A
 * model that is too large is searched depth-first, which gets further into its code, but cannot judge liveness.
 */
async function symptomWith(
  replace: (value: Value, slot: number) => Value,
  { parts }: ExecutableModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<Symptom | undefined> {
  // Packed code has loops of its own, whose elements the meter could not count.
  const model = newModel({ ...parts, tuning: { ...parts.tuning, packs: false }, profiler: undefined });
  const isSmall = first.statistics.generated <= MOST_STATES;
  const changes: Partial<Model> = {
    invariants: [],
    possible: [],
    properties: isSmall ? safetyChecksOf(model).temporal : [],
    initialStates: (visit) => model.initialStatesWith(replace, visit),
  };
  const variant = Object.assign(Object.create(model) as Model, changes);
  const order = isSmall ? 'breadth-first' : 'depth-first';
  try {
    return await symptomOf(variant, {
      model,
      first,
      mostStates: MOST_STATES,
      order,
      around: metered(),
      options,
    });
  } catch (error) {
    // A RangeError is a value that grew too large.
    if (error !== TOO_COSTLY && !(error instanceof RangeError)) throw error;
    return { kind: 'other', text: 'the steps are too costly to check' };
  }
}

async function symptomOf(variant: Model, search: SecondSearch): Promise<Symptom | undefined> {
  const { finding, outcome, isTooDeep } = await checkVariant(variant, search);
  const { verdict } = outcome;
  if (verdict.kind === 'assert' || verdict.kind === 'error') {
    const { step, cause } = verdict;
    // Formulas and ordinary processes need to work only inside the model.
    if (step === undefined || variant.steps[step]?.isOfArchetype !== true) return undefined;
    const place = stepText(search.model, step);
    return cause instanceof TlaEvaluationError && cause.code === 'overflow'
      ? { kind: 'overflow', text: `${place} computes a number beyond 2^53` }
      : { kind: 'failure', text: `${place} fails` };
  }
  if (verdict.kind === 'deadlock') return { kind: 'other', text: 'there is a deadlock' };
  if (finding.result === 'property') return { kind: 'other', text: `the property ${finding.violated} fails` };
  return isTooDeep ? { kind: 'other', text: 'a loop runs far longer than in the model' } : undefined;
}

/** Throws TOO_COSTLY once all the work together has visited too many elements. */
function metered(): Guard {
  let elementsLeft = MOST_ELEMENTS;
  const count = (elements: number): void => {
    elementsLeft -= elements;
    if (elementsLeft < 0) throw TOO_COSTLY;
  };
  return (work) => withEnumerationMeter(count, work);
}

function withRealTimes(value: Value): Value {
  return withClocks(value, (clock, { now, end }) =>
    except(except(clock, 'now', REAL_START + now), 'end', REAL_START + end),
  );
}

/** The value may be a map of endpoints. */
function withRealIds(value: Value): Value {
  const isEndpoint =
    value instanceof TlaRecord && value.get('calls') !== undefined && value.get('next') === 1;
  return isEndpoint ? except(value, 'next', REAL_START) : withResults(value, withRealIds);
}
