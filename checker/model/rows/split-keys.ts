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
import { TlaEvaluationError, TlaFunctionLike } from '../../../runtime/tla/index.ts';
import type { Stepping } from '../machine/section-runner.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import { ownersAmong } from '../machine/machine.ts';
import type { SlotValues } from '../model.ts';

/** Functions with more arguments are kept whole. */
const MOST_KEYS = 64;

/**
 * The slots whose values are kept by their elements, with the arguments of these: variables that the algorithm uses by index and never gives a
 * value of another shape, as far as the text tells, if they are functions with several arguments in the first initial state.
 */
export function splitKeys(
  layout: ModelLayout,
  sections: readonly ModelSection[],
  transitions: readonly Transition[],
  places: readonly ProcessPlace[],
  runner: Stepping,
): ReadonlyMap<number, readonly Value[]> {
  const variables = new Set([
    ...referredByIndex(layout),
    ...usedByIndex(layout, sections),
    ...updatedByIndex(layout, transitions),
  ]);
  const slots = [...variables].flatMap((variable) => slotsOf(variable, places));
  const keys = new Map<number, readonly Value[]>();
  if (slots.length === 0) return keys;
  const values = firstInitial(runner);
  for (const slot of slots) {
    const value = values?.[slot];
    if (!(value instanceof TlaFunctionLike)) continue;
    const whole = value.evaluated();
    if (whole.size < 2 || whole.size > MOST_KEYS) continue;
    keys.set(
      slot,
      Array.from({ length: whole.size }, (_, position) => whole.keyAt(position)),
    );
  }
  return keys;
}

function slotsOf(variable: ModelVariable, places: readonly ProcessPlace[]): readonly number[] {
  const { place } = variable;
  return place.kind === 'shared' ? [place.slot] : ownersAmong(variable, places).map(({ slot }) => slot);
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

/** Variables of which sections read or write elements, and which none writes otherwise than so, or as functions and records written out. */
function usedByIndex(layout: ModelLayout, sections: readonly ModelSection[]): ReadonlySet<ModelVariable> {
  const used = new Set<object>();
  const reshaped = new Set<object>();
  for (const { section } of sections)
    for (const step of stepsWithin(section.body)) {
      for (const expression of stepExpressions(step)) noteIndexed(expression, used);
      if (step.kind === 'set' && !keepsShape(step.value, step.target)) reshaped.add(step.target);
    }
  // Calls and returns write those of procedures.
  for (const { params, variables } of layout.procedures)
    for (const symbol of [...params, ...variables.map((variable) => variable.symbol)]) reshaped.add(symbol);
  const variables = new Set<ModelVariable>();
  for (const symbol of used) {
    const variable = layout.bySymbol.get(symbol);
    if (variable !== undefined && !reshaped.has(symbol)) variables.add(variable);
  }
  return variables;
}

/** Variables of a specification without an algorithm that actions update by EXCEPT, and never resize. */
function updatedByIndex(layout: ModelLayout, transitions: readonly Transition[]): readonly ModelVariable[] {
  if (layout.pc !== undefined) return [];
  const updated = new Set<object>();
  const resized = new Set<object>();
  for (const { core } of transitions.filter(({ isInitial }) => isInitial !== true))
    anyCore(core, (node) => {
      const [left, value] = node.kind === 'primitive' && node.operator === '=' ? node.args : [];
      const target = left?.kind === 'primitive' && left.operator === "'" ? left.args[0] : undefined;
      if (target?.kind === 'name' && value !== undefined) {
        if (!keepsShape(value, target.symbol)) resized.add(target.symbol);
        else if (anyCore(value, ({ kind }) => kind === 'except')) updated.add(target.symbol);
      }
      return false;
    });
  return [...updated].flatMap((symbol) => (resized.has(symbol) ? [] : (layout.bySymbol.get(symbol) ?? [])));
}

/** Adds the symbols of names of which an expression takes elements or makes functions with other ones. */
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

/** Whether the value to be written is likely to have the domain of the present one. */
function keepsShape(value: Core, target: object): boolean {
  switch (value.kind) {
    case 'function':
    case 'record':
      return true;
    case 'except':
      return keepsShape(value.base, target);
    case 'name':
      return value.symbol === target;
    case 'if':
      return keepsShape(value.then, target) && keepsShape(value.else, target);
    case 'let':
      return keepsShape(value.body, target);
    default:
      return false;
  }
}

class Found extends Error {}

/** Undefined if there is none, or if it cannot be evaluated: that is told when the search comes to it. */
function firstInitial(runner: Stepping): SlotValues | undefined {
  let first: SlotValues | undefined;
  try {
    runner.initialStates((values) => {
      first = values.slice();
      throw new Found();
    });
  } catch (error) {
    if (!(error instanceof Found || error instanceof TlaEvaluationError)) throw error;
  }
  return first;
}
