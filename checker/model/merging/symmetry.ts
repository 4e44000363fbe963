/**
 * TLA+ can tell two model values apart in only two ways: by a constant that singles one out, or by their order, as
 * `CHOOSE p \in Ids : TRUE` does. Code with neither is symmetric. The initial states need not be, since a behaviour from a
 * permuted initial state satisfies the same symmetric formulas.
 */
import type {
  Core,
  CoreArgument,
  DefinitionSymbol,
  LoweredArchetype,
  ModelExpression,
} from '../../../compiler/internals.ts';
import {
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  operatorUsedBy,
  stepExpressions,
  stepsWithin,
} from '../../../compiler/internals.ts';
import { makeSet } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { ModelParts } from '../model-parts.ts';
import type { Asymmetry } from '../model.ts';
import { leafIndices, livenessParts, safetyParts } from './temporal-parts.ts';

/** No operator of these modules depends on the order of a set's elements, apart from `ToString`. */
const orderlessModules: ReadonlySet<string> = new Set([
  'Naturals',
  'Integers',
  'Reals',
  'Sequences',
  'FiniteSets',
  'Bags',
  'TLC',
]);

/**
 * Undefined if the steps, the constraints and the claims are all symmetric. The claims of safety are the invariants and the
 * properties that need no cycle. Those of liveness are the other properties, with the fairness conditions.
 */
export function asymmetryOf(
  parts: ModelParts,
  claims: 'safety' | 'liveness',
  isPermuted: (value: Value) => boolean,
): Asymmetry | undefined {
  const { plan, expressions } = parts;
  const nodesOf = (indices: readonly number[]): readonly CoreArgument[] =>
    nodesIn(
      parts,
      indices.map((index) => (expressions[index] as ModelExpression).core),
    );
  const steps = nodesIn(parts, codeOfSteps(parts));
  // Fairness usually repeats the code of the steps.
  const inSteps = new Set(steps.map(({ span }) => span));
  const formulas =
    claims === 'safety'
      ? nodesOf([...plan.invariants.map(({ index }) => index), ...leafIndices(safetyParts(plan))])
      : [
          ...nodesOf(leafIndices(livenessParts(plan))),
          ...nodesOf(leafIndices(plan.specification.assumptions)).filter(({ span }) => !inSteps.has(span)),
        ];
  const singling = singlingConstant(parts, [...formulas, ...steps], isPermuted);
  if (singling !== undefined) return { kind: 'constant', name: singling };
  const inFormula = formulas.map(orderedBy).find((name) => name !== undefined);
  if (inFormula !== undefined) return { kind: 'order in formula', name: inFormula };
  const inStep = steps.map(orderedBy).find((name) => name !== undefined);
  return inStep === undefined ? undefined : { kind: 'order in step', name: inStep };
}

/**
 * The name of a constant whose value the SYMMETRY changes. The elements of `{a, b, c}` do not count if it only exchanges them
 * for each other.
 */
function singlingConstant(
  { spec }: ModelParts,
  nodes: readonly CoreArgument[],
  isPermuted: (value: Value) => boolean,
): string | undefined {
  const constantOf = (node: CoreArgument): { readonly name: string; readonly value: Value } | undefined => {
    const symbol = node.kind === 'name' ? node.symbol : operatorUsedBy(node);
    const value = symbol?.kind === 'constant' ? spec.bound.values.get(symbol) : undefined;
    return symbol === undefined || value === undefined ? undefined : { name: symbol.name, value };
  };
  const isSymmetricSet = (elements: readonly Core[]): boolean =>
    !isPermuted(makeSet(elements.flatMap((element) => constantOf(element)?.value ?? []).filter(isPermuted)));
  const inSymmetricSets = new Set<CoreArgument>(
    nodes.flatMap((node) => (node.kind === 'set' && isSymmetricSet(node.elements) ? node.elements : [])),
  );
  return nodes
    .filter((node) => !inSymmetricSets.has(node))
    .map(constantOf)
    .find((constant) => constant !== undefined && isPermuted(constant.value))?.name;
}

/** The name of a construct whose result may depend on the order of model values. */
function orderedBy(node: CoreArgument): string | undefined {
  if (node.kind === 'choose') return operatorUsedBy(node.set)?.name === '..' ? undefined : 'CHOOSE';
  const operator = operatorUsedBy(node);
  if (operator?.kind !== 'standard') return undefined;
  return orderlessModules.has(operator.module) && operator.name !== 'ToString' ? undefined : operator.name;
}

/** All expressions that decide which steps a state has. */
function codeOfSteps({ plan, expressions, transitions, layout, restarts }: ModelParts): readonly Core[] {
  const others = new Set([
    ...[...plan.invariants, ...plan.symmetry, ...plan.possible].map(({ index }) => index),
    ...leafIndices(plan.properties.map(({ formula }) => formula)),
    ...leafIndices(plan.specification.assumptions),
    ...plan.specification.initialFilters,
  ]);
  const bodies = [...layout.declarations.map(({ body }) => body), ...layout.procedures];
  const blocks = [
    ...bodies.flatMap(({ sections }) => sections.map(({ body }) => body)),
    ...layout.mappingMacros.flatMap(
      ({ read, write, commit, restart, validate, fair, unsent, bound, refused }) =>
        [read, write, commit, restart, validate, fair, unsent, bound, refused].map((steps = []) => steps),
    ),
  ];
  // A call evaluates the initial values of its procedure, and a restart evaluates all of them.
  const initials = (restarts === undefined ? layout.procedures : bodies).flatMap(initialValuesOf);
  const restarted =
    restarts === undefined
      ? []
      : [
          ...layout.globals.flatMap(({ initial }) => initial?.value ?? []),
          ...layout.declarations
            .flatMap(({ instance }) => instance?.args ?? [])
            .flatMap((argument) => (argument.kind === 'value' ? [argument.value] : [])),
        ];
  return [
    ...expressions.flatMap(({ core, isOnce }, index) => (isOnce === true || others.has(index) ? [] : [core])),
    ...transitions.flatMap(({ core, isInitial }) => (isInitial === true ? [] : [core])),
    ...blocks.flatMap((steps) => stepsWithin(steps).flatMap(stepExpressions)),
    ...initials,
    ...restarted,
  ];
}

function initialValuesOf({ variables }: LoweredArchetype): readonly Core[] {
  return variables.flatMap(({ initial }) => initial?.value ?? []);
}

/** The nodes of some expressions, and of the definitions that they use. */
function nodesIn({ analysis }: ModelParts, cores: readonly Core[]): readonly CoreArgument[] {
  const nodes: CoreArgument[] = [...cores];
  const seen = new Set<DefinitionSymbol>();
  // The loop also visits the nodes that it adds.
  for (const node of nodes) {
    for (const child of coreChildren(node)) nodes.push(child);
    const used = definitionUsedBy(node);
    if (used === undefined || seen.has(used)) continue;
    seen.add(used);
    const definition = analysis.definitions.get(used);
    if (definition !== undefined) nodes.push(...definitionChildren(definition));
  }
  return nodes;
}
