/**
 * In a model, `variables began = clock` gets its time before any process takes a step. A real process may start later:
 *
 *     Holder:  variables until = clock + Ttl;    acts while clock < until
 *     Waiter:  variables from = clock + Ttl;     acts once clock >= from
 *
 * The model lets the two act only in turn, but a holder that starts late acts beside the waiter. Most specs that begin a
 * timeout in this way are right, so no rule on the text can judge. Instead, the model is searched once more, from the states
 * in which a process has just started late (late-start-states.ts). A temporal property speaks of the whole behaviour, so each
 * of those states owes what remains of it.
 */
import type { Exploration, ExploreOptions } from './explore.ts';
import { lateStartsOf } from './late-start-states.ts';
import type { LateProcesses, LateStart } from './late-start-states.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import { ExecutableModel } from './model/executable-model.ts';
import { leavesOf } from './model/formula.ts';
import type { Formula } from './model/formula.ts';
import { classKeyOf, withChanges } from './model/index.ts';
import type { BuiltModel, State } from './model/index.ts';
import { conjunctsOfPlan } from './model/merging/temporal-parts.ts';
import { formulasOwedBy } from './model/progression.ts';
import { programFactsOf } from './report/assumed/index.ts';
import { note } from './report/notes.ts';
import type { Note } from './report/notes.ts';
import { stepText } from './report/unreached/scout.ts';
import { isOfEachStep } from './search/index.ts';
import type { CheckedVariant } from './second-search.ts';
import { checkSmallVariant, splitPropertiesOf } from './small-variants.ts';
import { allowsTrials } from './start-trials.ts';

/** Each of the two searches may generate twice as many states as the check itself, within these limits. */
const LEAST_STATES = 5000;
const MOST_STATES = 100_000;

interface Trial {
  /** Such as `the invariant Exclusive is violated`. */
  readonly symptom: string | undefined;
  /** False if it has left out states or properties. */
  readonly isEnough: boolean;
}

const untried: Trial = { symptom: undefined, isEnough: false };

/** @param first The search that has found no violation. It may have stopped early. */
export async function lateClockNotes(
  model: BuiltModel,
  first: Exploration,
  options: ExploreOptions,
): Promise<readonly Note[]> {
  const { isContinuation = false } = model;
  const reads = programFactsOf(model)?.initialClockReads() ?? [];
  if (reads.length === 0 || !(model instanceof ExecutableModel)) return [];
  const late: LateProcesses = {
    processes: [...new Set(reads.flatMap((read) => (read.isRepeatable ? read.processes : [])))],
    dependents: new Set(reads.flatMap(({ dependents }) => dependents)),
  };
  const mayTry =
    first.outcome.verdict.kind === 'ok' &&
    !isContinuation &&
    allowsTrials(model) &&
    model.parts.plan.specification.initialFilters.length === 0;
  const { symptom, isEnough } = mayTry ? await trialOf(model, late, first, options) : untried;
  if (symptom === undefined && isEnough && reads.every(({ isRepeatable }) => isRepeatable)) return [];

  const texts = [...new Set(reads.map(({ text }) => text))];
  const assumption = `Assumed: ${texts.join(' and ')} before any process takes a step. A real process may start later`;
  return symptom === undefined
    ? [
        note(
          'scope',
          `${assumption}, which could not be checked in full. To check it, read the time in the first step`,
        ),
      ]
    : [
        note(
          'late-start',
          `${assumption}, and then ${symptom}. To see the trace, read the time in the first step`,
        ),
      ];
}

async function trialOf(
  model: ExecutableModel,
  late: LateProcesses,
  first: Exploration,
  options: ExploreOptions,
): Promise<Trial> {
  const mostStates = Math.min(Math.max(LEAST_STATES, 2 * first.outcome.statistics.generated), MOST_STATES);
  const copy = unmergedCopyOf(model);
  const conjuncts = splitPropertiesOf(copy);
  const ofEachStep = conjuncts.filter(({ formula }) => isOfEachStep(formula));
  const temporal = conjuncts.filter(({ formula }) => !isOfEachStep(formula));
  const tried = assumesOnlyFairness(model)
    ? temporal.filter(({ formula }) => !readsAny(formula, late.dependents))
    : [];
  const formulas = tried.map(({ formula }) => formula);
  const { starts, isWhole } = lateStartsOf(copy, late, formulas, mostStates);
  if (starts.length === 0) return { symptom: undefined, isEnough: isWhole };

  const owed = tried.map((property, at) => ({ ...property, formula: owedFrom(starts, at, copy) }));
  const variant = withChanges(copy, {
    initialStates: (visit) => {
      for (const { values } of starts) visit(copy.stateOf(values));
    },
    properties: [...ofEachStep, ...owed],
    possible: [],
  });
  const checked = await checkSmallVariant(variant, first.outcome, options, mostStates);
  return {
    symptom: checked && symptomIn(checked, model),
    isEnough: isWhole && checked?.finding.result === 'ok' && tried.length === temporal.length,
  };
}

/** A VIEW or a SYMMETRY could merge two starts that owe different things. */
function unmergedCopyOf(model: ExecutableModel): ExecutableModel {
  const copy = unpackedCopyOf(model);
  const withoutView = copy.withoutView() ?? copy;
  return (withoutView.withoutSymmetry?.() ?? withoutView) as ExecutableModel;
}

/** Says of each start that its debt at this position holds from there. */
function owedFrom(starts: readonly LateStart[], position: number, model: ExecutableModel): Formula {
  const keyOf = (state: State): string => classKeyOf(model, state);
  const debtors = starts.map(({ values, debts }) => ({
    key: keyOf(model.stateOf(values)),
    debt: debts[position] as Formula,
  }));
  return { kind: 'and', operands: formulasOwedBy(debtors, keyOf, 'a late start') };
}

/** Until its process starts, `due = clock + 1` holds a time that no program has. A debt that arose from it would be false. */
function readsAny(formula: Formula, variables: ReadonlySet<string>): boolean {
  return leavesOf([formula], 'state').some(({ reads = [] }) =>
    [...reads].some((name) => variables.has(name)),
  );
}

/** Fairness is about the far future, so it does not matter where a behaviour begins. Another assumption may forbid its beginning. */
function assumesOnlyFairness({ parts }: ExecutableModel): boolean {
  return parts.plan.specification.assumptions
    .flatMap(conjunctsOfPlan)
    .every(({ kind }) => kind === 'fairness' || kind === 'algorithmFairness');
}

function symptomIn(
  { finding, outcome: { verdict } }: CheckedVariant,
  model: ExecutableModel,
): string | undefined {
  if (finding.result === 'invariant') return `the invariant ${finding.violated} is violated`;
  if (finding.result === 'property') return `the property ${finding.violated} is violated`;
  if (verdict.kind === 'deadlock') return 'there is a deadlock';
  const isFailure = verdict.kind === 'assert' || verdict.kind === 'error';
  return isFailure && verdict.step !== undefined ? `${stepText(model, verdict.step)} fails` : undefined;
}
