/** What the formulas and steps of a spec say about time and calls, which come without a step's doing. */
import type {
  Core,
  CoreApply,
  CoreArgument,
  ModelExpression,
  ModelLayout,
  ModelSection,
} from '../../../compiler/internals.ts';
import type { LoweredOperator } from '../../../compiler/internals.ts';
import {
  coreChildren,
  definitionChildren,
  definitionUsedBy,
  isExpression,
  stepExpressions,
  stepsWithin,
} from '../../../compiler/internals.ts';
import { isOfResources } from './built-in.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { partsOfPlan } from './formula-plan.ts';
import type { FormulaPlan } from './formula-plan.ts';
import type { BoundSpec } from './front-end.ts';
import type { NamedRole, Plan } from './plan.ts';
import { bodyOf } from './plan.ts';

export interface Spec {
  readonly bound: BoundSpec;
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
}

/** True if an invariant, or a property `[]P`, reads the field `now` in a spec with a clock. TimeIsUp does not count. */
export function watchesTime(spec: Spec, plan: Plan, expressions: readonly ModelExpression[]): boolean {
  if (spec.layout.mappingMacros.every(({ name }) => name !== 'Clock')) return false;
  const indices = [
    ...plan.invariants.map(({ index }) => index),
    ...plan.properties.flatMap(({ formula }) => invariantsIn(formula)),
  ];
  const cores = indices.flatMap((index) => expressions[index]?.core ?? []);
  return nodesBehind(spec, cores).some(
    (node) => node.kind === 'field' && node.name === 'now' && !isOfResources(node.span),
  );
}

/** True if a liveness property can see a call that has no answer. */
export function watchesCalls(spec: Spec, plan: Plan, expressions: readonly ModelExpression[]): boolean {
  if (spec.layout.declarations.every(({ instance }) => !instance?.mappings.includes('Endpoint')))
    return false;
  const indices = plan.properties.flatMap(({ formula }) => livenessIn(formula)).flatMap(leavesIn);
  const cores = indices.flatMap((index) => expressions[index]?.core ?? []);
  return nodesBehind(spec, cores).some((node) =>
    node.kind === 'field'
      ? node.name === 'calls' && !isOfResources(node.span)
      : ['OpenCalls', 'CallsSoFar'].includes(definitionUsedBy(node)?.name ?? ''),
  );
}

export function checksLiveness({ properties }: Plan): boolean {
  return properties.some(({ formula }) => livenessIn(formula).length > 0);
}

/** The parts of a property that only an infinite behaviour can violate. */
function livenessIn(plan: FormulaPlan): readonly FormulaPlan[] {
  if (plan.kind === 'and') return plan.operands.flatMap(livenessIn);
  if (plan.kind === 'forAll') return livenessIn(plan.body);
  if (plan.kind === 'always') return livenessIn(plan.operand);
  const isAboutEnd = partsOfPlan(plan).some(({ kind }) => kind === 'terminated');
  return 'index' in plan || (leavesIn(plan).length === 0 && !isAboutEnd) ? [] : [plan];
}

function leavesIn(plan: FormulaPlan): readonly number[] {
  return partsOfPlan(plan).flatMap((part) => {
    if ('formula' in part) return leavesIn(part.formula);
    return 'index' in part ? [part.index] : [];
  });
}

/** True if a property mentions TimeIsUp. */
export function hasExcuse(spec: Spec, roles: readonly NamedRole[]): boolean {
  const cores = spec.bound.added.filter((_, at) => roles[at]?.role === 'property').map(bodyOf);
  return nodesBehind(spec, cores).some((node) => definitionUsedBy(node)?.name === 'TimeIsUp');
}

/** The uses of an operator such as NewClock in the initial values of the global variables and of the instances' arguments. */
export function callsInInitialValues(spec: Spec, operator: string): readonly CoreApply[] {
  const { globals, declarations } = spec.layout;
  const args = declarations.flatMap(({ instance }) => instance?.args ?? []);
  const initialValues = [
    ...globals.flatMap(({ initial }) => initial?.value ?? []),
    ...args.flatMap((one) => (one.kind === 'value' ? one.value : [])),
  ];
  return nodesBehind(spec, initialValues).flatMap((node) =>
    node.kind === 'apply' && node.operator.name === operator ? [node] : [],
  );
}

/** Returns a test for expressions that use a constant or a definition from which the end of a clock is computed. */
export function mentionsEndIn(spec: Spec): (core: Core) => boolean {
  const ends = callsInInitialValues(spec, 'NewClock').flatMap(({ args }) => args.filter(isExpression));
  const namesIn = (cores: readonly Core[]): readonly object[] =>
    nodesBehind(spec, cores).flatMap((node): object[] => {
      if (node.kind === 'name' && node.symbol.kind === 'constant') return [node.symbol];
      const used = definitionUsedBy(node);
      return used !== undefined && node.kind === 'apply' && node.args.length === 0 ? [used] : [];
    });
  const ofEnds = new Set(namesIn(ends));
  return (core) => namesIn([core]).some((name) => ofEnds.has(name));
}

/** The names of the formulas that do so. */
export function claimsAboutEnd(spec: Spec, roles: readonly NamedRole[]): ReadonlySet<string> {
  const mentionsEnd = mentionsEndIn(spec);
  const isAboutEnd = (position: number): boolean =>
    mentionsEnd(bodyOf(spec.bound.added[position] as LoweredOperator));
  return new Set(roles.flatMap(({ expression }, position) => (isAboutEnd(position) ? expression.name : [])));
}

function invariantsIn(plan: FormulaPlan): readonly number[] {
  if (plan.kind === 'and') return plan.operands.flatMap(invariantsIn);
  if (plan.kind === 'forAll') return invariantsIn(plan.body);
  return plan.kind === 'always' && plan.operand.kind === 'state' ? [plan.operand.index] : [];
}

/** The constants that the code at a label mentions, and the results of its arithmetic on them. */
export function constantsOfSteps(spec: Spec, label: string): readonly Value[] {
  const cores = spec.sections
    .filter(({ section }) => section.label === label)
    .flatMap(({ section }) => stepsWithin(section.body).flatMap(stepExpressions));
  return nodesBehind(spec, cores).flatMap((node) => constantOf(spec, node) ?? []);
}

/** The value of a constant, of an integer, or of arithmetic on those. `around` has the definitions that are being unfolded. */
export function constantOf(
  spec: Spec,
  node: CoreArgument,
  around: readonly CoreArgument[] = [],
): Value | undefined {
  if (node.kind === 'integer') return Number(node.value);
  if (node.kind === 'name' && node.symbol.kind === 'constant') return spec.bound.values.get(node.symbol);
  if (node.kind !== 'apply' || around.includes(node)) return undefined;
  const [body] = node.args.length === 0 ? bodyUsedBy(spec, node) : [];
  if (body !== undefined) return constantOf(spec, body, [...around, node]);
  const operate = arithmetic.get(node.operator.name);
  const [a, b] = operate === undefined ? [] : node.args.map((each) => constantOf(spec, each, around));
  return typeof a === 'number' && typeof b === 'number' ? operate?.(a, b) : undefined;
}

const arithmetic = new Map<string, (a: number, b: number) => number>([
  ['+', (a, b) => a + b],
  ['-', (a, b) => a - b],
  ['*', (a, b) => a * b],
  ['\\div', (a, b) => Math.floor(a / b)],
]);

/** The nodes of some expressions, and of the definitions that they use. */
export function nodesBehind(spec: Spec, cores: readonly Core[]): readonly CoreArgument[] {
  const nodes = new Set<CoreArgument>(cores);
  for (const node of nodes)
    for (const child of [...coreChildren(node), ...bodyUsedBy(spec, node)]) nodes.add(child);
  return [...nodes];
}

export function bodyUsedBy({ bound }: Spec, node: CoreArgument): readonly CoreArgument[] {
  const used = definitionUsedBy(node);
  const isUsed = ({ symbol }: LoweredOperator): boolean => symbol === used;
  const operator = used && (bound.spec.operators.find(isUsed) ?? bound.added.find(isUsed));
  return operator === undefined ? [] : definitionChildren(operator.definition);
}
