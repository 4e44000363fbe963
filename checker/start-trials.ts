/** Searches a model again from changed initial values, and lists what then goes wrong. Its caller judges the result. */
import { withWarningListener } from '../runtime/tla/hooks.ts';
import type { WarningListener } from '../runtime/tla/hooks.ts';
import { TlaEvaluationError } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { endsWithin } from './host.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { StepFailure } from './model/index.ts';
import type { ProgramFacts } from './report/assumed/index.ts';
import { effectOf, inSilence } from './report/outside-search.ts';
import { boundsOf } from './report/unreached/bounds.ts';
import { Scout, effortAfter, stepText } from './report/unreached/scout.ts';
import type { Lookout } from './report/unreached/scout.ts';
import { safetyChecksOf } from './search/index.ts';
import type { CheckedVariant } from './second-search.ts';
import { checkSmallVariant, isSmall, variantOf } from './small-variants.ts';
import { placeText } from './trace/index.ts';

export interface Symptom {
  /** A `violation` is a deadlock, or a claim that fails. */
  readonly kind: 'overflow' | 'failure' | 'violation' | 'lost-update' | 'long-loop' | 'costly-step';
  /** Such as `A.serve (shop.tla:4:5) fails`. */
  readonly text: string;
}

export interface Trial {
  readonly symptoms: readonly Symptom[];
  /** False if it has left out deadlocks, temporal properties, or steps that it could not take. */
  readonly isEnough: boolean;
  /** The places at which a step has caused a warning, as an update outside its table does. */
  readonly warnedAt: ReadonlySet<string>;
}

/** The initial values in which a trial differs from the first search. */
export interface Change {
  readonly slots: readonly number[];
  readonly changed: (value: Value, slot: number) => Value;
}

const noChange: Change = { slots: [], changed: (value) => value };

/** An INIT of the spec's own would keep the unchanged values, and a second search would repeat the spec's effects. */
export function allowsTrials(model: ExecutableModel): boolean {
  return model.parts.plan.specification.initial === undefined && effectOf(model) === undefined;
}

/**
 * A small model gets a whole search. If that does not pass, or the model is large, a scout looks for steps that fail.
 * @param first The search of `model`, which has found no violation.
 */
export async function trialWith(
  { slots, changed }: Change,
  model: ExecutableModel,
  first: Exploration,
  options: ExploreOptions,
): Promise<Trial> {
  const warnedAt = new Set<string>();
  const replace = (value: Value, slot: number): Value =>
    slots.includes(slot) ? changed(value, slot) : value;
  const newVariant = (): ExecutableModel =>
    notingWarnings(
      variantOf(model, (copy, visit) => copy.initialStatesWith(replace, visit)),
      warnedAt,
    );
  const checked = isSmall(first.outcome)
    ? await checkSmallVariant(newVariant(), first.outcome, options)
    : undefined;
  // A constraint such as `deadline <= 3` may exclude all states with the new values.
  const isConstrained = model.constraints.length + model.actionConstraints.length > 0;
  if (checked?.finding.result === 'ok') {
    const hasFewerStates = checked.outcome.statistics.distinct < first.outcome.statistics.distinct;
    return { symptoms: [], isEnough: !(isConstrained && hasFewerStates), warnedAt };
  }

  const { symptoms, isEnough } = scouted(newVariant(), first);
  const claimsProgress = model.checksDeadlock || safetyChecksOf(model).temporal.length > 0;
  return {
    symptoms: [...symptoms, ...(checked === undefined ? [] : symptomsIn(checked, model, first))],
    isEnough: isEnough && !claimsProgress && !isConstrained,
    warnedAt,
  };
}

/** An update outside its table does not fail. It is a symptom unless it also misses with the model's own values. */
export async function lostUpdatesIn(
  { warnedAt }: Trial,
  facts: ProgramFacts,
  trialOf: (change: Change) => Promise<Trial>,
): Promise<readonly Symptom[]> {
  if (warnedAt.size === 0) return [];
  const usual = (await trialOf(noChange)).warnedAt;
  return facts
    .placesOfUpdates()
    .filter((place) => warnedAt.has(place) && !usual.has(place))
    .map((place) => ({ kind: 'lost-update', text: `an update (${place}) misses its table` }));
}

function notingWarnings(model: ExecutableModel, places: Set<string>): ExecutableModel {
  const listener: WarningListener = {
    hear: (_message, at) => {
      if (at !== undefined) places.add(placeText(at));
    },
  };
  return withChanges(model, {
    successors: (state, sink) => withWarningListener(listener, () => model.successors(state, sink)),
  });
}

function symptomsIn(
  { finding, outcome: { verdict }, isTooDeep }: CheckedVariant,
  model: ExecutableModel,
  { isReduced }: Exploration,
): readonly Symptom[] {
  if (verdict.kind === 'assert' || verdict.kind === 'error') return symptomsOfFailure(model, verdict);
  if (verdict.kind === 'deadlock') return [{ kind: 'violation', text: 'there is a deadlock' }];
  if (finding.result === 'property')
    return [{ kind: 'violation', text: `the property ${finding.violated} fails` }];
  // A reduced search merges steps, so its depth is no measure.
  return isTooDeep && isReduced !== true
    ? [{ kind: 'long-loop', text: 'a loop runs far longer than in the model' }]
    : [];
}

/** Unlike a search, a scout gets deep into a large model, and goes on after a failure. */
function scouted(variant: ExecutableModel, { outcome }: Exploration): Omit<Trial, 'warnedAt'> {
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
  const symptoms = failures.flatMap((failure) => symptomsOfFailure(variant, failure));
  if (!isWhole) symptoms.push({ kind: 'costly-step', text: 'some steps are too costly to try' });
  // Any failure hides the steps behind it.
  return { symptoms, isEnough: isWhole && failures.length === 0 };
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
