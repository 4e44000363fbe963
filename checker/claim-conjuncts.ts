/** The notes on a verdict judge the conjuncts of a claim one by one, so that `TypeOk /\ Right` hides nothing about `Right`. */
import type { Core, LoweredOperator } from '../compiler/internals.ts';
import { TlaEvaluationError, asBoolean, asEvaluationError } from '../runtime/tla/index.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { ExpressionProblem } from './model/index.ts';
import type { SlotValues, State } from './model/index.ts';
import { UnfoldingTooLarge } from './model/plan/unfolding-budget.ts';

export type Test<Of> = (...states: readonly Of[]) => boolean;

/** An invariant or a property `[]P`, which judges one state, or a property `[][A]_v`, which judges two. */
export interface Claim {
  readonly name: string;
  /** The variables that it may read. Undefined if they are not known. */
  readonly reads?: ReadonlySet<string> | undefined;
  holds(...states: readonly State[]): boolean;
}

export interface Conjunct {
  readonly core: Core;
  readonly holds: Test<SlotValues>;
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
