/**
 * A stored table lacks the keys that a later run adds to its initial value, and `EXCEPT` cannot add them. A node warns of
 * such a key, but only if no step can have removed it on purpose. This file finds the parameters and the local variables of
 * which that is certain.
 */
import { anyCore, definitionUsedBy, mapCore } from '../../lower/index.ts';
import type {
  Core,
  CoreArgument,
  LoweredAlgorithm,
  LoweredArchetype,
  LoweredSpec,
  Step,
} from '../../lower/index.ts';
import type { VariableSymbol } from '../../resolve/index.ts';
import { stepsWithin } from '../definitions.ts';
import { callsHost } from '../program/needed-constants.ts';
import type { Computable } from './computable.ts';
import { archetypeOf } from './processes.ts';
import type { MappedParameter } from './processes.ts';

/** True if each write is `x := [x EXCEPT ...]`. It does not follow `x` into a procedure. */
export function keepsKeys({ instance, parameter }: MappedParameter, algorithm: LoweredAlgorithm): boolean {
  const steps = stepsOf(archetypeOf(instance, algorithm));
  const reads = steps.flatMap((step) =>
    step.kind === 'read' && step.parameter === parameter ? step.temporary : [],
  );
  const hasSameKeys = (value: Core): boolean => {
    const table = tableUpdatedBy(value);
    if (table.kind === 'nestedRead') return table.parameter === parameter;
    return table.kind === 'temporary' && reads.includes(table.temporary);
  };
  return steps.every((step) => {
    if (step.kind === 'call')
      return step.args.every((one) => one.kind !== 'reference' || one.parameter !== parameter);
    return step.kind !== 'write' || step.parameter !== parameter || hasSameKeys(step.value);
  });
}

/** A local variable that begins as `[key \in S |-> ...]`, and of which the steps assign only elements. */
export interface LocalTable {
  readonly variable: VariableSymbol;
  /** The initial value without its elements, which may be costly or have effects. */
  readonly outline: Core;
  /** The names of the value parameters that `outline` reads. */
  readonly parameters: readonly string[];
}

export function localTablesOf(
  archetype: LoweredArchetype,
  spec: LoweredSpec,
  computable: Computable,
): readonly LocalTable[] {
  const steps = stepsOf(archetype);
  const { procedures } = spec.algorithm as LoweredAlgorithm;
  return archetype.variables.flatMap(({ symbol: variable, initial }) => {
    const outline = initial?.relation === '=' ? outlineOf(initial.value, spec) : undefined;
    if (outline === undefined || callsHost([outline], spec)) return [];
    if (steps.some((step) => mayChangeKeys(step, variable, procedures))) return [];
    const parameters = archetype.params.filter(
      (one) => !one.ref && anyCore(outline, (node) => isUseOf(node, one)),
    );
    const withoutParameters = mapCore(outline, (node) =>
      parameters.some((one) => isUseOf(node, one)) ? placeholderFor(node) : undefined,
    );
    if (computable.obstacleIn(withoutParameters) !== undefined) return [];
    return { variable, outline, parameters: parameters.map(({ name }) => name) };
  });
}

/** Undefined unless the expression constructs a function, or is the name of one that does. */
function outlineOf(initial: Core, spec: LoweredSpec): Core | undefined {
  const used = definitionUsedBy(initial);
  const table = spec.operators.find(({ symbol }) => symbol === used)?.definition ?? initial;
  if (table.kind === 'function')
    return { kind: 'function', bounds: table.bounds, body: placeholderFor(table.body), span: table.span };
  const isAlias = table.kind === 'operator' && table.params.length === 0 && !table.symbol.recursive;
  return isAlias ? outlineOf(table.body, spec) : undefined;
}

function placeholderFor({ span }: CoreArgument): Core {
  return { kind: 'boolean', value: true, span };
}

/** Through a parameter such as `ref t[_]`, a procedure can assign only elements. */
function mayChangeKeys(
  step: Step,
  variable: VariableSymbol,
  procedures: readonly LoweredArchetype[],
): boolean {
  if (step.kind === 'set') return step.target === variable && !isUseOf(tableUpdatedBy(step.value), variable);
  if (step.kind !== 'call') return false;
  const params = procedures.find(({ name }) => name === step.procedure)?.params;
  return step.args.some(
    (one, position) =>
      one.kind === 'variable' && one.variable === variable && (params?.[position]?.arity ?? 0) === 0,
  );
}

function isUseOf(node: CoreArgument, symbol: object): boolean {
  return node.kind === 'name' && node.symbol === symbol;
}

/** The `f` of `[f EXCEPT ...]`. Any other expression stands for itself. */
function tableUpdatedBy(value: Core): Core {
  return value.kind === 'except' ? tableUpdatedBy(value.base) : value;
}

function stepsOf({ sections }: LoweredArchetype): readonly Step[] {
  return sections.flatMap(({ body }) => stepsWithin(body));
}
