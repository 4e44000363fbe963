/**
 * A property may hold on a graph of merged states, and still be violated by the spec. That happens if a formula
 * distinguishes states that the search has merged. Each function here returns the reason for such a doubt, or undefined.
 */
import type { Value } from '../../runtime/tla/index.ts';
import { toTlaString } from '../../runtime/tla/index.ts';
import type { Formula, Model, State, StepFairness, TemporalProperty } from '../model/index.ts';
import { classKeyOf, leavesOf, partsOfFormula, retracing, sameState } from '../model/index.ts';
import type { StateGraph } from '../search/state-graph.ts';
import { OUTSIDE, stateAfter } from '../search/state-graph.ts';
import { checkProperties } from './check-properties.ts';
import { isEnabled } from './checked-model.ts';
import type { CheckedModel } from './checked-model.ts';
import type { MemoryWatch } from './product.ts';
import { truthOf } from './view-probe.ts';
import { YIELD_INTERVAL } from './work.ts';
import type { Work } from './work.ts';

/** `[]<><<TRUE>>_vars` */
const keepsChanging: Formula = {
  kind: 'always',
  operand: {
    kind: 'eventually',
    operand: {
      kind: 'action',
      text: '<<TRUE>>_vars',
      holds: (before, after) => !sameState(before, after),
      onStuttering: false,
    },
  },
};

/**
 * Each edge of a symmetric graph may rename the model values, so a path cannot follow one of them. The instances of
 * `\A p \in Processes : F(p)` are therefore misjudged, although the whole formula is symmetric.
 *
 * If only fairness has such instances, the properties get a second check without them. That check can leave out the
 * behaviours that end in stuttering: their fairness depends on one state, so the first check has judged them correctly.
 */
export function* doubtAboutSymmetry(
  model: Model,
  checked: CheckedModel,
  graph: StateGraph,
  watchMemory: MemoryWatch,
): Work<string | undefined> {
  const isPermuted = (value: Value | undefined): boolean =>
    value !== undefined && model.isPermuted?.(value) === true;
  const permutedIn = (formula: Formula): Value | undefined =>
    partsOfFormula(formula)
      .flatMap(({ bound = [] }) => bound.map(({ value }) => value))
      .find(isPermuted);
  for (const { name, formula, whole } of checked.properties) {
    // The remainder of a property, as after a deployment, has lost the values of its quantifiers.
    const value = permutedIn(whole ?? formula);
    if (value !== undefined)
      return `Property ${name} follows ${toTlaString(value)} through a behaviour, but SYMMETRY exchanges it with other values`;
  }
  const permutedSteps = [...model.steps.entries()].flatMap(([step, { process }]) =>
    isPermuted(model.processes[process]?.self) ? [step] : [],
  );
  const isSymmetric = ({ steps }: StepFairness): boolean =>
    permutedSteps.every((step) => steps.has(step)) || !permutedSteps.some((step) => steps.has(step));
  const fairness = checked.fairness.filter(isSymmetric);
  const dropped = checked.assumedFormulas.filter((formula) => permutedIn(formula) !== undefined);
  if (fairness.length === checked.fairness.length && dropped.length === 0 && checked.hasFairChoices !== true)
    return undefined;
  const assumedFormulas = [
    ...checked.assumedFormulas.filter((formula) => !dropped.includes(formula)),
    ...(dropped.every(ignoresPrefixes) ? [keepsChanging] : []),
  ];
  const weaker: CheckedModel = { ...checked, fairness, assumedFormulas, hasFairChoices: false };
  const { verdicts } = yield* checkProperties(weaker, graph, { skipVacuity: true, watchMemory });
  const failed = verdicts.find(({ kind }) => kind !== 'holds');
  return (
    failed &&
    `Property ${failed.property.name} needs fairness to single processes or values, but SYMMETRY exchanges them`
  );
}

/** True if the formula is made of `[]<>F` and `<>[]F`, as WF and SF are. */
function ignoresPrefixes(formula: Formula): boolean {
  if (formula.kind === 'always') return formula.operand.kind === 'eventually';
  if (formula.kind === 'eventually') return formula.operand.kind === 'always';
  if (formula.kind === 'not') return ignoresPrefixes(formula.operand);
  if (formula.kind === 'implies') return ignoresPrefixes(formula.left) && ignoresPrefixes(formula.right);
  return 'operands' in formula ? formula.operands.every(ignoresPrefixes) : formula.kind === 'constant';
}

/**
 * Compares each initial state and each successor with the stored state of its class. The state predicates of the
 * formulas must agree on the two. The states beyond those were never generated, so this cannot prove the VIEW right.
 */
export function* differenceUnderView(
  model: Model,
  properties: readonly TemporalProperty[],
  graph: StateGraph,
): Work<string | undefined> {
  const predicates = [
    ...leavesOf([...properties.map(({ formula }) => formula), ...model.assumedFormulas], 'state'),
    ...model.fairness.map((fairness) => ({
      text: `ENABLED ${[...fairness.steps].map((step) => model.steps[step]?.label).join(' \\/ ')}`,
      holds: (state: State) => isEnabled(model, state, fairness),
    })),
  ];
  const doubtAbout = (real: State, id: number): string | undefined => {
    const stored = graph.stateAt(id);
    if (sameState(real, stored)) return undefined;
    const differing = retracing(model, 0, () =>
      predicates.find((each) => truthOf(() => each.holds(real)) !== truthOf(() => each.holds(stored))),
    );
    return differing && `VIEW merges states that differ in ${differing.text}`;
  };

  const initial = new Map(graph.initialStates.map((id) => [classKeyOf(model, graph.stateAt(id)), id]));
  const initialStates: State[] = [];
  retracing(model, 0, () => model.initialStates((state) => initialStates.push(state.slice())));
  for (const [index, state] of initialStates.entries()) {
    if (index % YIELD_INTERVAL === 0) yield;
    const id = initial.get(classKeyOf(model, state));
    const isInside = model.constraints.every((constraint) => truthOf(() => constraint.holds(state)) === 'T');
    const doubt = id === undefined || !isInside ? undefined : doubtAbout(state, id);
    if (doubt !== undefined) return doubt;
  }
  for (let source = 0; source < graph.stateCount; source += 1) {
    if (source % YIELD_INTERVAL === 0) yield;
    const from = graph.firstEdge[source] as number;
    for (let edge = from; edge < from + (graph.edgeCount[source] as number); edge += 1) {
      const target = graph.edgeTargets[edge] as number;
      const doubt = target === OUTSIDE ? undefined : doubtAbout(stateAfter(graph, source, edge), target);
      if (doubt !== undefined) return doubt;
    }
  }
  return undefined;
}
