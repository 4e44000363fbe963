/**
 * A stored table lacks the keys that a later run adds to its initial value, and `EXCEPT` cannot add them. A node warns of
 * such a key, but only if no step can have removed it on purpose. This file finds the parameters and the local variables of
 * which that is certain.
 */
import { definitionUsedBy, mapCore } from '../../lower/index.ts';
import type { Core, LoweredAlgorithm, LoweredArchetype, LoweredSpec, Step } from '../../lower/index.ts';
import { stepsWithin } from '../definitions.ts';
import { constantNamesIn } from '../program/needed-constants.ts';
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

/** A local variable, and a function that has the keys of its initial value. That may read the value parameters. */
export type LocalTable = readonly [name: string, keys: Core];

/** The local variables that begin as `[key \in S |-> ...]`, and whose steps assign only their elements. */
export function localTablesOf(
  archetype: LoweredArchetype,
  spec: LoweredSpec,
  computable: Computable,
): readonly LocalTable[] {
  const steps = stepsOf(archetype);
  const constantParameters: readonly object[] = archetype.params.filter(
    (parameter) => !parameter.ref && !steps.some((step) => mayChange(step, parameter)),
  );
  return archetype.variables.flatMap(({ symbol, initial }) => {
    const changes = steps.filter((step) => mayChange(step, symbol));
    if (initial?.relation !== '=' || changes.length === 0) return [];
    if (!changes.every((step) => assignsElement(step, symbol))) return [];
    const keys = keysOf(initial.value, spec);
    if (keys === undefined || callsHost(keys, spec)) return [];
    const withoutParameters = mapCore(keys, (node) =>
      node.kind === 'name' && constantParameters.includes(node.symbol) ? placeholderFor(node) : undefined,
    );
    return computable.obstacleIn(withoutParameters) === undefined ? [[symbol.name, keys] as const] : [];
  });
}

/** The same function without its elements, which may be costly or have effects. Undefined for any other expression. */
function keysOf(initial: Core, { operators }: LoweredSpec): Core | undefined {
  const used = definitionUsedBy(initial);
  const definition = operators.find(({ symbol }) => symbol === used)?.definition;
  const table = definition?.kind === 'operator' && definition.params.length === 0 ? definition.body : initial;
  return table.kind === 'function' ? { ...table, body: placeholderFor(table.body) } : undefined;
}

/** A process that resumes has no other reason to call the host's operator, which may fail or count its calls. */
function callsHost(core: Core, spec: LoweredSpec): boolean {
  const names = constantNamesIn([core], spec);
  return spec.constants.some(({ name, arity }) => arity > 0 && names.includes(name));
}

function placeholderFor({ span }: Core): Core {
  return { kind: 'boolean', value: true, span };
}

function mayChange(step: Step, variable: object): boolean {
  if (step.kind === 'call')
    return step.args.some((one) => one.kind === 'variable' && one.variable === variable);
  return step.kind === 'set' && step.target === variable;
}

function assignsElement(step: Step, variable: object): boolean {
  const table = step.kind === 'set' ? tableUpdatedBy(step.value) : undefined;
  return table?.kind === 'name' && table.symbol === variable;
}

/** The `f` of `[f EXCEPT ...]`. Any other expression stands for itself. */
function tableUpdatedBy(value: Core): Core {
  return value.kind === 'except' ? tableUpdatedBy(value.base) : value;
}

function stepsOf({ sections }: LoweredArchetype): readonly Step[] {
  return sections.flatMap(({ body }) => stepsWithin(body));
}
