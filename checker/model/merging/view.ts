/**
 * A VIEW is right for liveness if all states with one view have the same future, as far as the formulas can see. That holds
 * if it lists some variables, and the others only flow into each other.
 *
 * Fairness sees more than a formula that reads no hidden variable. A step `h' = 0` that changes nothing else counts for
 * `WF_vars` only if h was not 0 before. So the result also lists the steps of that kind.
 */
import type { Core, ModelExpression, ModelVariable } from '../../../compiler/internals.ts';
import type { ModelParts } from '../model-parts.ts';
import type { ModelStep, ViewAnalysis } from '../model.ts';
import type { FormulaPlan } from '../plan/formula-plan.ts';
import { Reads } from '../plan/reads.ts';
import type { PlannedTransition, TransitionTree } from '../plan/transitions.ts';
import { Mentions } from '../reduction/mentions.ts';
import { HiddenFlow } from './hidden-flow.ts';
import { conjunctsOfPlan, leafIndices, livenessParts } from './temporal-parts.ts';

/** `isFairnessOfSteps` tells whether each WF and SF in a formula is about steps of the model. */
export function analyseView(
  parts: ModelParts,
  view: Core,
  steps: readonly ModelStep[],
  isFairnessOfSteps: (plan: FormulaPlan) => boolean,
): ViewAnalysis {
  const { layout, plan, analysis, expressions, spec } = parts;
  const reads = new Reads(layout, [...spec.bound.spec.operators, ...spec.bound.added]);
  const mentions = new Mentions(layout, reads);
  const components = analysis.determination.unchangedParts(view);
  const listed = new Set(components.filter((part) => 'place' in part));
  const used = components.flatMap((part) =>
    'place' in part ? [part] : mentions.in(part, undefined).map(({ variable }) => variable),
  );
  const hidden = new Set(layout.variables.filter((variable) => !used.includes(variable)));
  const flow = new HiddenFlow(parts, mentions, hidden, listed);
  const unsteady = [...followActions(parts, flow, steps), ...followAlgorithm(parts, flow)];
  const coreAt = (index: number): Core => (expressions[index] as ModelExpression).core;

  const properties = leafIndices(livenessParts(plan)).map(coreAt);
  // If a step of Next happens to satisfy the action of another, the graph has that other step too.
  const assumed = plan.specification.assumptions.flatMap((assumption) =>
    isFairnessOfSteps(assumption)
      ? conjunctsOfPlan(assumption).filter(({ kind }) => kind !== 'fairness')
      : [assumption],
  );
  for (const core of [...properties, ...leafIndices(assumed).map(coreAt)]) flow.forbid(core);
  const namesInPredicates = new Set(
    leafIndices(livenessParts(plan), 'state').flatMap((index) => [...(parts.reads('whole', index) ?? [])]),
  );
  const influential = flow.influential ?? [...hidden].find(({ name }) => namesInPredicates.has(name));
  const isConfined =
    flow.isConfined &&
    components.every((part) => 'place' in part) &&
    !hasImplicitReads(parts, mentions, hidden);
  const constraints = [...plan.constraints, ...plan.actionConstraints].map(({ index }) => index);
  return {
    influential: influential?.name,
    isConfined,
    isConstrainedByHidden: constraints.some(
      (index) => flow.readBy(coreAt(index)) !== undefined || !parts.purity.ofExpression(index),
    ),
    unsteadySteps: new Set(
      [...steps.entries()].flatMap(([step, { label }]) => (unsteady.includes(label) ? [step] : [])),
    ),
  };
}

/** Returns the names of the steps that are not steady. */
function followActions(
  { plan, transitions, expressions }: ModelParts,
  flow: HiddenFlow,
  steps: readonly ModelStep[],
): readonly string[] {
  const { actions, stepFilters } = plan.specification;
  const isUnsteady = ({ index }: { readonly index: number }): boolean =>
    !flow.followAction((transitions[index] as { readonly core: Core }).core);
  for (const index of stepFilters) flow.forbid((expressions[index] as ModelExpression).core);
  const plain = plan.specification.transitions.flatMap(disjunctsOf).filter(isUnsteady);
  // The successors of an action that contains the algorithm are attributed to its labels.
  const beside = actions.filter(isUnsteady).length === 0 ? [] : steps;
  return [...plain.map(({ name }) => name), ...beside.map(({ label }) => label)];
}

function disjunctsOf(tree: TransitionTree): readonly PlannedTransition[] {
  return 'within' in tree ? tree.within.flatMap(disjunctsOf) : [tree];
}

/** Returns the labels that are not steady. */
function followAlgorithm({ layout }: ModelParts, flow: HiddenFlow): readonly string[] {
  for (const { instance, body } of layout.declarations) {
    for (const argument of instance?.args ?? [])
      if (argument.kind === 'variable') flow.forbidAlias(argument.variable);
    // An argument such as `0` gives a `ref` parameter a variable of its own, which only reads and writes reach.
    for (const parameter of body.params) if (parameter.ref) flow.forbidAlias(parameter);
  }
  // A call saves the variables of its procedure on the stack.
  for (const { params, variables } of layout.procedures)
    for (const symbol of [...params, ...variables.map((variable) => variable.symbol)])
      flow.forbidAlias(symbol);
  return [...layout.declarations.map(({ body }) => body), ...layout.procedures].flatMap((body) =>
    body.sections
      .filter((section) => !flow.followLabel(section.body, body))
      .flatMap(({ label, written = label }) => [label, written]),
  );
}

/** True if the steps may depend on something hidden that their own code does not name. */
function hasImplicitReads(
  { layout, restarts, waiting, impurities }: ModelParts,
  mentions: Mentions,
  hidden: ReadonlySet<ModelVariable>,
): boolean {
  const read = [
    layout.pc,
    layout.stack,
    ...layout.procedures.flatMap((body) => mentions.inInitialValues(body)).map(({ variable }) => variable),
    ...layout.mappingMacros.flatMap((macro) => mentions.inMacro(macro)).map(({ variable }) => variable),
  ];
  return (
    restarts !== undefined ||
    waiting.watchesTime ||
    impurities.steps.some(({ impurity }) => impurity !== 'prints') ||
    read.some((variable) => variable !== undefined && hidden.has(variable))
  );
}
