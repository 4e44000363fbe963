import type { TemporalProperty } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE, expandedPart } from '../search/state-graph.ts';
import type { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { CheckedModel } from './checked-model.ts';
import type { Counterexample } from './counterexample.ts';
import { finiteBehaviour } from './counterexample.ts';
import { Emptiness } from './emptiness.ts';
import type { Knowledge } from './emptiness.ts';
import { excuseOf } from './excuses.ts';
import type { Excuse } from './excuses.ts';
import type { MemoryWatch } from './product.ts';
import { LeafFailure, STUTTER } from './propositions.ts';
import type { Term } from './terms.ts';
import { termOf } from './term-of.ts';
import { TermTable } from './terms.ts';
import type { VacuityNote } from './vacuity.ts';
import { vacuityOf } from './vacuity.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

export type PropertyVerdict =
  | {
      readonly kind: 'holds';
      readonly property: TemporalProperty;
      readonly notes: readonly VacuityNote[];
      readonly excuse?: Excuse | undefined;
    }
  | {
      readonly kind: 'violated';
      readonly property: TemporalProperty;
      readonly counterexample: Counterexample;
    }
  | {
      /**
       * A predicate of the property or of an assumed formula failed to evaluate in the last state or step of
       * `behaviour`.
       */
      readonly kind: 'error';
      readonly property: TemporalProperty;
      readonly predicate: string;
      readonly error: TlaEvaluationError;
      readonly behaviour: Counterexample;
    };

/**
 * A caveat on the verdicts.
 * - `constraint`: a constraint cuts behaviours off, so violations beyond it are missed.
 * - `symmetry`, `view`: states are merged, and only the steps of one state in each class were examined.
 * - `incomplete`: not all states were explored.
 * - `no-behaviour`: no behaviour satisfies the fairness conditions, so every property holds vacuously.
 */
export type LivenessWarning = 'constraint' | 'symmetry' | 'view' | 'incomplete' | 'no-behaviour';

export interface LivenessResult {
  /** One verdict per property, in the model's order. The list ends at the first failure unless `checkAll` is set. */
  readonly verdicts: readonly PropertyVerdict[];
  readonly warnings: readonly LivenessWarning[];
}

export interface LivenessOptions {
  /** The search ended before it had explored all states. */
  readonly isIncomplete?: boolean;
  /** With `isIncomplete`: looks only at behaviours of expanded states, which spares it the steps of the others. */
  readonly skipsUnexpanded?: boolean;
  /** The knowledge from checks of the same graph at other sizes. */
  readonly knowledge?: Knowledge;
  /** Continue after the first property that fails. */
  readonly checkAll?: boolean;
  /** Do not look for implications that are never triggered. */
  readonly skipVacuity?: boolean;
  readonly watchMemory?: MemoryWatch;
}

/**
 * Checks a model's temporal properties on its state graph. A behaviour is an infinite path from an initial state, and
 * may stutter anywhere. A property holds if it is true of every behaviour that satisfies `Model.fairness` and
 * `Model.assumedFormulas`. The check is sound and complete on a complete graph. Evaluation errors are returned as
 * verdicts.
 */
export function* checkProperties(
  model: CheckedModel,
  graph: StateGraph,
  options: LivenessOptions = {},
): Work<LivenessResult> {
  if (model.properties.length === 0) return { verdicts: [], warnings: [] };
  const { isIncomplete = false, skipsUnexpanded = false, watchMemory, knowledge } = options;
  // The shortest paths take four numbers per state.
  watchMemory?.(16 * graph.stateCount + (skipsUnexpanded ? graph.edgeTargets.byteLength : 0));
  const table = new TermTable();
  const part = skipsUnexpanded ? expandedPart(graph) : graph;
  const emptiness = new Emptiness(
    part,
    table,
    model,
    isIncomplete && !skipsUnexpanded,
    watchMemory,
    knowledge,
  );
  const verdicts: PropertyVerdict[] = [];
  for (const property of model.properties) {
    const verdict = yield* checkProperty(emptiness, property, options);
    verdicts.push(verdict);
    if (verdict.kind !== 'holds' && options.checkAll !== true) break;
  }
  return { verdicts, warnings: yield* warningsOf(graph, emptiness, verdicts, options) };
}

function* checkProperty(
  emptiness: Emptiness,
  property: TemporalProperty,
  options: LivenessOptions,
): Work<PropertyVerdict> {
  try {
    const term = termOf(emptiness.table, property.formula);
    const counterexample =
      (yield* counterexampleTo(emptiness, term)) ??
      (options.isIncomplete === true ? undefined : yield* badPrefixOf(emptiness, term, options));
    if (counterexample !== undefined) return { kind: 'violated', property, counterexample };
    // An unexplored state may trigger an implication.
    if (options.skipVacuity === true || options.isIncomplete === true)
      return { kind: 'holds', property, notes: [] };
    const notes = yield* vacuityOf(emptiness, property.formula);
    return {
      kind: 'holds',
      property,
      notes,
      excuse: yield* excuseOf(emptiness, property.formula),
    };
  } catch (error) {
    if (!(error instanceof LeafFailure)) throw error;
    const behaviour = behaviourTo(emptiness, error.state, error.edge);
    return { kind: 'error', property, predicate: error.leaf.text, error: error.cause, behaviour };
  }
}

function* counterexampleTo(emptiness: Emptiness, formula: Term): Work<Counterexample | undefined> {
  const { table } = emptiness;
  const conjuncts = formula.kind === 'and' ? formula.operands : [formula];
  // With only step fairness, every finite behaviour has a fair extension, so a bad prefix is already a counterexample.
  const isMachineClosed = emptiness.assumesNothing;
  for (const conjunct of conjuncts) {
    const found =
      isMachineClosed && isSafety(conjunct)
        ? yield* violationOf(emptiness, conjunct)
        : yield* emptiness.behaviourOf(table.not(conjunct));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * A finite behaviour decides a conjunct without `<>`, such as `[](decided => []decided)`. With only the fairness of steps, it
 * has a fair continuation. A constraint may have cut that off, so this looks for the finite behaviour itself.
 */
function* badPrefixOf(
  { graph, table, model }: Emptiness,
  formula: Term,
  { watchMemory }: LivenessOptions,
): Work<Counterexample | undefined> {
  const conjuncts = (formula.kind === 'and' ? formula.operands : [formula]).filter(
    (conjunct) => !isSafety(conjunct) && !asksForFuture(conjunct),
  );
  if (conjuncts.length === 0 || !graph.edgeTargets.includes(OUTSIDE)) return undefined;
  if (model.assumedFormulas.length > 0 && model.assumesOnlyFairSteps?.() !== true) return undefined;
  const unfair: CheckedModel = { ...model, fairness: [], assumedFormulas: [], hasFairChoices: false };
  const emptiness = new Emptiness(graph, table, unfair, false, watchMemory);
  for (const conjunct of conjuncts) {
    const found = yield* emptiness.finiteBehaviourOf(table.not(conjunct));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** True if a term contains `<>`. */
function asksForFuture(term: Term): boolean {
  if (term.isPropositional) return false;
  if (term.kind === 'always') return asksForFuture(term.operand);
  return term.kind === 'and' || term.kind === 'or' ? term.operands.some(asksForFuture) : true;
}

/** `[]P`, `[][A]_v`, or P of the initial state. */
function isSafety(term: Term): boolean {
  if (term.kind === 'always') return term.operand.isPropositional;
  return term.isPropositional && term.isStateLevel;
}

/** Finds a shortest finite behaviour that violates a safety property. */
function* violationOf(emptiness: Emptiness, term: Term): Work<Counterexample | undefined> {
  const { graph, propositions, paths } = emptiness;
  const [everywhere, predicate] = term.kind === 'always' ? [true, term.operand] : [false, term];
  for (const state of everywhere ? paths.order : graph.initialStates) {
    if (state % YIELD_INTERVAL === 0) yield;
    if (predicate.isStateLevel) {
      if (!propositions.holdsInState(predicate, state)) return behaviourTo(emptiness, state, undefined);
      continue;
    }
    for (const edge of [STUTTER, ...emptiness.stepsFrom(state)]) {
      // A trace that ended in stuttering would claim that it goes on for ever, which may be unfair.
      if (!propositions.holdsOnStep(predicate, state, edge))
        return behaviourTo(emptiness, state, edge === STUTTER ? undefined : edge);
    }
  }
  return undefined;
}

/** A shortest behaviour to a state, extended by `edge` if one is given. */
function behaviourTo(emptiness: Emptiness, state: number, edge: number | undefined): Counterexample {
  const { start, edges } = emptiness.paths.pathTo(state);
  return finiteBehaviour(emptiness.graph, start, edge === undefined ? edges : [...edges, edge]);
}

function* warningsOf(
  graph: StateGraph,
  emptiness: Emptiness,
  verdicts: readonly PropertyVerdict[],
  options: LivenessOptions,
): Work<readonly LivenessWarning[]> {
  const warnings: LivenessWarning[] = [];
  const { model } = emptiness;
  const isCut = graph.edgeTargets.includes(OUTSIDE);
  if (isCut) warnings.push('constraint');
  if (model.hasSymmetry) warnings.push('symmetry');
  if (model.hasView) warnings.push('view');
  // The fair behaviours may lie among the unexplored states.
  if (options.isIncomplete === true) return [...warnings, 'incomplete'];
  // Without assumed formulas or constraints, every finite behaviour has a fair extension.
  const mayBeEmpty = isCut || !emptiness.assumesNothing || emptiness.graph.initialStates.length === 0;
  if (mayBeEmpty && verdicts.every((each) => each.kind === 'holds')) {
    if (yield* isContradictory(emptiness)) warnings.push('no-behaviour');
  }
  return warnings;
}

function* isContradictory(emptiness: Emptiness): Work<boolean> {
  try {
    return !(yield* emptiness.isSatisfiable(emptiness.table.true));
  } catch (error) {
    // No verdict needed the predicate that failed, and no contradiction has been shown.
    if (error instanceof LeafFailure) return false;
    throw error;
  }
}
