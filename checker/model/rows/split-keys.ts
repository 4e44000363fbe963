import type {
  Core,
  CoreArgument,
  ModelLayout,
  ModelSection,
  ModelVariable,
  Transition,
} from '../../../compiler/internals.ts';
import { anyCore, coreChildren, stepExpressions, stepsWithin } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { TlaFunctionLike } from '../../../runtime/tla/index.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import { ownersAmong } from '../machine/machine.ts';
import type { SlotValues } from '../model.ts';

/** Functions with more arguments are kept whole. */
const MOST_KEYS = 64;

/** The variables that are candidates for splitting, each with the expressions that steps assign to it. */
type Candidates = ReadonlyMap<ModelVariable, readonly Core[]>;

/**
 * Chooses the slots to split, and their domains. A variable is split if the spec uses it by index, if it is a function
 * in the first initial state, and if no assignment seems to change its domain. A wrong guess costs only time.
 */
export function splitKeys(
  layout: ModelLayout,
  sections: readonly ModelSection[],
  transitions: readonly Transition[],
  places: readonly ProcessPlace[],
  firstInitial: () => SlotValues | undefined,
): ReadonlyMap<number, readonly Value[]> {
  const candidates = new Map(
    layout.pc === undefined ? updatedByIndex(layout, transitions) : usedByIndex(layout, sections),
  );
  for (const variable of referredByIndex(layout)) candidates.set(variable, []);
  const domains = new Map<number, readonly Value[]>();
  const values = candidates.size === 0 ? undefined : firstInitial();
  for (const [variable, assigned] of candidates)
    for (const slot of slotsOf(variable, layout, places)) {
      const value = values?.[slot];
      if (!(value instanceof TlaFunctionLike) || value.size < 2 || value.size > MOST_KEYS) continue;
      const keys = Array.from({ length: value.size }, (_, position) => value.keyAt(position));
      const isTarget = (core?: Core): boolean =>
        core?.kind === 'name' && layout.bySymbol.get(core.symbol) === variable;
      if (assigned.every((core) => keepsDomain(core, keys, isTarget))) domains.set(slot, keys);
    }
  return domains;
}

/** Packed sections expect one part for each variable of their process, so only archetypes get theirs split. */
function slotsOf(
  variable: ModelVariable,
  layout: ModelLayout,
  places: readonly ProcessPlace[],
): readonly number[] {
  const { place } = variable;
  if (place.kind === 'shared') return [place.slot];
  const instances = places.filter(
    ({ declaration }) => layout.declarations[declaration]?.instance !== undefined,
  );
  return ownersAmong(variable, instances).map(({ slot }) => slot);
}

/** Variables that instances give to their archetypes to use by index. */
function referredByIndex(layout: ModelLayout): ReadonlySet<ModelVariable> {
  const variables = new Set<ModelVariable>();
  for (const { body, instance } of layout.declarations) {
    body.params.forEach((parameter, position) => {
      const argument = instance?.args[position];
      if (!parameter.ref || parameter.arity === 0 || argument?.kind !== 'variable') return;
      const variable = layout.bySymbol.get(argument.variable);
      if (variable?.place.kind === 'shared') variables.add(variable);
    });
  }
  return variables;
}

/** The variables whose elements sections read or write. */
function usedByIndex(layout: ModelLayout, sections: readonly ModelSection[]): Candidates {
  const used = new Set<object>();
  const assignments: Assignment[] = [];
  for (const { section } of sections)
    for (const step of stepsWithin(section.body)) {
      for (const expression of stepExpressions(step)) noteIndexed(expression, used);
      if (step.kind === 'set') assignments.push(step);
    }
  // Calls and returns overwrite the variables of procedures.
  for (const { params, variables } of layout.procedures)
    for (const symbol of [...params, ...variables.map((variable) => variable.symbol)]) used.delete(symbol);
  return candidatesOf(used, assignments, layout);
}

/** The variables that actions update with EXCEPT. */
function updatedByIndex(layout: ModelLayout, transitions: readonly Transition[]): Candidates {
  const assignments: Assignment[] = [];
  for (const { core } of transitions.filter(({ isInitial }) => isInitial !== true))
    anyCore(core, (node) => {
      const [left, value] =
        node.kind === 'primitive' && ['=', '\\in'].includes(node.operator) ? node.args : [];
      const target = left?.kind === 'primitive' && left.operator === "'" ? left.args[0] : undefined;
      if (target?.kind === 'name' && value !== undefined) assignments.push({ target: target.symbol, value });
      return false;
    });
  const updates = assignments.filter(({ value }) => anyCore(value, ({ kind }) => kind === 'except'));
  return candidatesOf(new Set(updates.map(({ target }) => target)), assignments, layout);
}

interface Assignment {
  readonly target: object;
  readonly value: Core;
}

function candidatesOf(
  symbols: ReadonlySet<object>,
  assignments: readonly Assignment[],
  layout: ModelLayout,
): Candidates {
  const candidates = new Map<ModelVariable, Core[]>();
  for (const [symbol, variable] of layout.bySymbol) if (symbols.has(symbol)) candidates.set(variable, []);
  for (const { target, value } of assignments)
    candidates.get(layout.bySymbol.get(target) as ModelVariable)?.push(value);
  return candidates;
}

/** Adds the symbols that an expression indexes, or updates with EXCEPT. */
function noteIndexed(expression: CoreArgument, used: Set<object>): void {
  const pending: CoreArgument[] = [expression];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const base = indexedBy(next);
    if (base?.kind === 'name') used.add(base.symbol);
    pending.push(...coreChildren(next));
  }
}

function indexedBy(core: CoreArgument): Core | undefined {
  switch (core.kind) {
    case 'functionApplication':
      return core.function;
    case 'field':
      return core.record;
    case 'except':
      return core.base;
    default:
      return undefined;
  }
}

/** True if an assigned value is likely to have the domain `keys`. `isTarget` recognises the variable itself. */
function keepsDomain(value: Core, keys: readonly Value[], isTarget: (core?: Core) => boolean): boolean {
  const keeps = (inner: Core): boolean => keepsDomain(inner, keys, isTarget);
  const isFixed = (set: Core): boolean =>
    (set.kind === 'primitive' && set.operator === 'DOMAIN' && isTarget(set.args[0])) ||
    !anyCore(set, (node) => node.kind === 'name' && node.symbol.kind === 'variable');
  switch (value.kind) {
    case 'function':
      return value.bounds.every(({ set }) => isFixed(set));
    case 'record':
      return value.fields.length === keys.length && value.fields.every(({ name }) => keys.includes(name));
    case 'except':
      return keeps(value.base);
    case 'if':
      return keeps(value.then) && keeps(value.else);
    case 'let':
      return keeps(value.body);
    default:
      return isTarget(value);
  }
}
