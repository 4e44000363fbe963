/**
 * A model's clock starts at 0, and its calls have the ids 1, 2, 3. A program gets numbers of 13 digits for both. A spec can
 * depend on the small ones in too many ways for rules on its text:
 *
 *     expires := 2147483647          "never" has long passed
 *     (now - last) * Rate            overflows while `last` is still 0
 *     status[call.id] := "open"      is outside a table on 1..3
 *
 * So the model is searched once more from each of the real starts, and a note says what then goes wrong. If that
 * search cannot finish, a scout looks for steps that fail.
 *
 * Only some findings doubt the verdict. A constant such as `Noon = 2` may stand for a real time, and a property may name a call
 * by its id. Such a spec is right, although this search fails.
 */
import { TlaEvaluationError, TlaRecord, except } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { endsWithin } from './host.ts';
import { ExecutableModel } from './model/executable-model.ts';
import type { BuiltModel, StepFailure } from './model/index.ts';
import { withClocks } from './model/machine/clocks.ts';
import { withResults } from './model/machine/parts-of-values.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note, NoteKind } from './report/notes.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import { boundsOf } from './report/unreached/bounds.ts';
import { Scout, effortAfter, stepText } from './report/unreached/scout.ts';
import type { Lookout } from './report/unreached/scout.ts';
import { safetyChecksOf } from './search/index.ts';
import type { CheckedVariant } from './second-search.ts';
import { checkSmallVariant, isSmall, variantOf } from './small-variants.ts';

/** As a time, January 2027 in milliseconds since 1970. */
const REAL_START = 1_800_000_000_000;

interface Symptom {
  readonly kind: 'overflow' | 'failure' | 'other';
  /** Such as `A.serve (shop.tla:4:5) fails`. */
  readonly text: string;
}

/** A kind of number that is small in the model, and large in the program. */
interface Start {
  readonly resource: 'Clock' | 'Endpoint';
  readonly numbers: string;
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
    numbers: 'times',
    madeReal: withRealTimes,
    doubt: 'short-clock',
    doubtedSymptoms: ['overflow'],
    assumption: 'the clock starts at 0. A real one counts the milliseconds since 1970',
    remedy:
      'Multiply only durations, start a stored time at the clock, as in `last = clock`, and compare times only with real ones',
  },
  {
    resource: 'Endpoint',
    numbers: 'call ids',
    madeReal: withRealIds,
    doubt: 'call-id',
    doubtedSymptoms: ['overflow', 'failure'],
    assumption: 'calls have the ids 1, 2, 3 and so on. Real ids are large',
    remedy: 'Only store ids and compare them with each other',
  },
];

/** The result of the searches from one real start. */
interface Trial {
  readonly symptoms: readonly Symptom[];
  /** False if they have left out the temporal properties, or steps that they could not take. */
  readonly isEnough: boolean;
}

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
  if (model.isContinuation === true || !(model instanceof ExecutableModel)) return [];
  const facts = programFactsOf(model);
  const notes: Note[] = [];
  const unchecked: string[] = [];
  for (const { resource, numbers, madeReal, doubt, doubtedSymptoms, assumption, remedy } of starts) {
    const slots = facts?.slotsWith(resource) ?? [];
    if (slots.length === 0 || known.some(({ kind }) => kind === doubt)) continue;
    const replace = (value: Value, slot: number): Value => (slots.includes(slot) ? madeReal(value) : value);
    const { symptoms, isEnough } = await trialWith(replace, model, first, options);
    const doubted = symptoms.find(({ kind }) => doubtedSymptoms.includes(kind));
    const symptom = doubted ?? symptoms[0];
    if (symptom !== undefined)
      notes.push(
        note(doubted ? doubt : 'scope', `Assumed: ${assumption}, and then ${symptom.text}. ${remedy}`),
      );
    else if (!isEnough) unchecked.push(numbers);
  }
  if (unchecked.length === 0) return notes;
  const text = `Assumed: nothing depends on the model's small ${unchecked.join(' and ')}. It could not be checked in full with real ones`;
  return [...notes, note('scope', text)];
}

async function trialWith(
  replace: (value: Value, slot: number) => Value,
  model: ExecutableModel,
  first: Exploration,
  options: ExploreOptions,
): Promise<Trial> {
  // An INIT of the spec's own would keep the small numbers.
  if (model.parts.plan.specification.initial !== undefined || effectOf(model) !== undefined)
    return { symptoms: [], isEnough: false };
  const newVariant = (): ExecutableModel =>
    variantOf(model, (copy, visit) => copy.initialStatesWith(replace, visit));
  const checked = isSmall(first.outcome)
    ? await checkSmallVariant(newVariant(), first.outcome, options)
    : undefined;
  if (checked?.finding.result === 'ok') return { symptoms: [], isEnough: true };

  const { symptoms, isEnough } = scouted(newVariant(), first);
  return {
    symptoms: [...symptoms, ...(checked === undefined ? [] : symptomsIn(checked, model, first))],
    isEnough: isEnough && safetyChecksOf(model).temporal.length === 0,
  };
}

function symptomsIn(
  { finding, outcome: { verdict }, isTooDeep }: CheckedVariant,
  model: ExecutableModel,
  { isReduced }: Exploration,
): readonly Symptom[] {
  if (verdict.kind === 'assert' || verdict.kind === 'error') return symptomsOfFailure(model, verdict);
  if (verdict.kind === 'deadlock') return [{ kind: 'other', text: 'there is a deadlock' }];
  if (finding.result === 'property')
    return [{ kind: 'other', text: `the property ${finding.violated} fails` }];
  // A reduced search merges steps, so its depth is no measure.
  return isTooDeep && isReduced !== true
    ? [{ kind: 'other', text: 'a loop runs far longer than in the model' }]
    : [];
}

/** Unlike a search, a scout gets deep into a large model, and goes on after a failure. */
function scouted(variant: ExecutableModel, { outcome }: Exploration): Trial {
  const failures: StepFailure[] = [];
  const lookout: Lookout = {
    bounds: boundsOf(variant).filter(({ kind }) => kind === 'constraint'),
    trips: () => [[]],
    see: (_position, _moves, failure) => {
      if (failure !== undefined) failures.push(failure);
    },
  };
  const scout = new Scout(variant, lookout, effortAfter(outcome.statistics, endsWithin));
  const isWhole = inSilence(variant, () => scout.search());
  return {
    symptoms: failures.flatMap((failure) => symptomsOfFailure(variant, failure)),
    // Any failure hides the steps behind it.
    isEnough: isWhole && failures.length === 0,
  };
}

/** Formulas and ordinary processes need to work only inside the model, so their failures are no symptom. */
function symptomsOfFailure(
  model: ExecutableModel,
  { step, cause }: { readonly step: number | undefined; readonly cause?: unknown },
): readonly Symptom[] {
  if (step === undefined || model.steps[step]?.isOfArchetype !== true) return [];
  const place = stepText(model, step);
  return cause instanceof TlaEvaluationError && cause.code === 'overflow'
    ? [{ kind: 'overflow', text: `${place} computes a number beyond 2^53` }]
    : [{ kind: 'failure', text: `${place} fails` }];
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
