/**
 * A search past a model's bounds breaks each claim that only describes those bounds, such as a type invariant. So its caller
 * may excuse a claim that is false, usually after a look at its conjuncts.
 */
import type { Value } from '../runtime/tla/index.ts';
import { truthOf } from './claim-conjuncts.ts';
import type { Test } from './claim-conjuncts.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { SlotValues, State, StatePredicate } from './model/index.ts';
import { safetyChecksOf } from './search/index.ts';

/** Judges a claim that is not true. It gets one state for an invariant, and two for a property of steps. */
export type Excuse = (name: string, holds: Test<SlotValues>, states: readonly SlotValues[]) => boolean;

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
