/**
 * A search past a model's bounds breaks each claim that only describes those bounds, such as a type invariant. So its caller
 * may excuse a claim that is false, usually after a look at its conjuncts.
 */
import type { Core, LoweredOperator } from '../compiler/internals.ts';
import { TlaEvaluationError, asBoolean, asEvaluationError } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { ExpressionProblem, withChanges } from './model/index.ts';
import type { SlotValues, State, StatePredicate } from './model/index.ts';
import { UnfoldingTooLarge } from './model/plan/unfolding-budget.ts';
import { safetyChecksOf } from './search/index.ts';

export type Test<Of> = (...states: readonly Of[]) => boolean;

/** Judges a claim that is not true. It gets one state for an invariant, and two for a property of steps. */
export type Excuse = (name: string, holds: Test<SlotValues>, states: readonly SlotValues[]) => boolean;

export interface Conjunct {
  readonly core: Core;
  readonly holds: Test<SlotValues>;
}

/** A copy with other initial values, and only the claims on states and steps. One that is excused counts as true. */
export function excusingVariantOf(
  model: ExecutableModel,
  replace: (value: Value, slot: number) => Value,
  isExcused: Excuse,
): ExecutableModel {
  const copy = unpackedCopyOf(model);
  const passes = (name: string, holds: Test<State>, ...states: readonly State[]): boolean =>
    truthOf(holds, states) === true ||
    isExcused(
      name,
      (...values) => holds(...values.map((each) => copy.stateOf(each))),
      states.map((state) => copy.valuesOf(state).slice()),
    );
  const spans = new Map([...copy.invariants, ...copy.properties].map(({ name, span }) => [name, span]));
  const checks = safetyChecksOf(copy);
  return withChanges(copy, {
    initialStates: (visit) => copy.initialStatesWith(replace, visit),
    invariants: checks.always.map((check) => ({
      name: check.name,
      span: spans.get(check.name) as StatePredicate['span'],
      holds: (state) => passes(check.name, check.holds.bind(check), state),
    })),
    properties: checks.actions.map((check) => {
      const { name, span } = check;
      const holds = (before: State, after: State): boolean =>
        passes(name, check.holds.bind(check), before, after);
      return { name, span, formula: { kind: 'always', operand: { kind: 'action', text: name, holds } } };
    }),
    possible: [],
    checksDeadlock: false,
  });
}

/** The definition of the invariant or property with this name. */
export function claimNamed({ spec, lowered }: ExecutableModel, name: string): LoweredOperator {
  const position = lowered.roles.findIndex(({ expression }) => expression.name === name);
  return spec.bound.added[position] as LoweredOperator;
}

/**
 * Gives the conjuncts of a claim that judge so many states: one, or the two of a step. It compiles them at their first use.
 * A claim that is too large for that has none.
 */
export function conjunctsByClaim(
  model: ExecutableModel,
): (name: string, stateCount: number) => readonly Conjunct[] {
  const known = new Map<string, readonly Conjunct[]>();
  const compiled = (name: string, stateCount: number): readonly Conjunct[] => {
    try {
      return model.spec
        .conjunctsOf(claimNamed(model, name), stateCount === 1 ? 'states' : 'steps', model.parts)
        .map(({ core, evaluate }) => ({
          core,
          holds: (before, after = before) => asBoolean(evaluate(before, after)),
        }));
    } catch (error) {
      if (error instanceof UnfoldingTooLarge || error instanceof ExpressionProblem) return [];
      throw error;
    }
  };
  return (name, stateCount) => {
    const key = `${stateCount} ${name}`;
    const conjuncts = known.get(key) ?? compiled(name, stateCount);
    known.set(key, conjuncts);
    return conjuncts;
  };
}

/** Undefined if the formula cannot be evaluated, for example because it looks up a new value in a table. */
export function truthOf<Of>(holds: Test<Of>, states: readonly Of[]): boolean | undefined {
  try {
    return holds(...states);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
