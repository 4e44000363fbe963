/**
 * Tests the invariants while tasks fail with errors that they do not list. Some invariants must then be false, because they
 * only repeat the list. So a state that breaks one is also *read* with listed errors in place of the unlisted ones:
 *
 *     TypeOk    == result \in Outcomes               holds in every reading, so it only repeats the list
 *     PaidFirst == shipped => result.ok              holds in none, so it is violated
 *     Patient   == again => result.error = "down"    holds in some, so the trial cannot tell
 */
import { TlaEvaluationError, asEvaluationError } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { UnlistedErrors } from './error-readings.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { State, StatePredicate } from './model/index.ts';
import { safetyChecksOf } from './search/index.ts';
import { checkSmallVariant } from './small-variants.ts';
import { withUnlistedError } from './task-results.ts';

type Test = (...states: readonly State[]) => boolean;

export interface InvariantTrial {
  /** The name of an invariant that breaks, or of a property such as `[]P` or `[][A]_v`. */
  readonly violated: string | undefined;
  /** The names of those that are false, or cannot be evaluated, although they may only repeat the list. */
  readonly unclear: readonly string[];
  /** False if it has left out states. */
  readonly isEnough: boolean;
}

/**
 * Searches the model within the limits of `checkSmallVariant`. For a large model, that covers only the first states.
 * @param slots Those of the tasks that list errors.
 */
export async function invariantTrialOf(
  model: ExecutableModel,
  slots: readonly number[],
  first: Exploration,
  options: ExploreOptions,
): Promise<InvariantTrial> {
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0) return { violated: undefined, unclear: [], isEnough: true };

  const copy = unpackedCopyOf(model);
  const errors = new UnlistedErrors();
  const unclear = new Set<string>();
  /** @param states One for an invariant, and two for a property of steps. */
  const isExcused = (name: string, holds: Test, ...states: readonly State[]): boolean => {
    const truth = truthOf(holds, states);
    if (truth === true) return true;
    const values = states.map((state) => copy.valuesOf(state).slice());
    const truths = errors.readings().map((reading) =>
      truthOf(
        holds,
        values.map((slots) => copy.stateOf(slots.map((value) => errors.read(value, reading)))),
      ),
    );
    if (truth === false && truths.every((one) => one === false)) return false;
    if (!truths.every((one) => one === true)) unclear.add(name);
    return true;
  };
  const replace = (value: Value, slot: number): Value =>
    slots.includes(slot) ? withUnlistedError(value, (listed) => errors.add(listed)) : value;
  const spans = new Map([...copy.invariants, ...copy.properties].map(({ name, span }) => [name, span]));
  const checks = safetyChecksOf(copy);
  const variant = withChanges(copy, {
    initialStates: (visit) => copy.initialStatesWith(replace, visit),
    invariants: checks.always.map((check) => ({
      name: check.name,
      span: spans.get(check.name) as StatePredicate['span'],
      holds: (state) => isExcused(check.name, check.holds.bind(check), state),
    })),
    properties: checks.actions.map((check) => {
      const { name, span } = check;
      const holds = (before: State, after: State): boolean =>
        isExcused(name, check.holds.bind(check), before, after);
      return { name, span, formula: { kind: 'always', operand: { kind: 'action', text: name, holds } } };
    }),
    possible: [],
    checksDeadlock: false,
  });
  const { result, violated } = (await checkSmallVariant(variant, first.outcome, options))?.finding ?? {};
  return {
    violated: result === 'invariant' || result === 'property' ? violated : undefined,
    unclear: [...unclear],
    isEnough: result === 'ok',
  };
}

/** Undefined if the formula cannot be evaluated, for example because it looks up the error in a table. */
function truthOf(holds: Test, states: readonly State[]): boolean | undefined {
  try {
    return holds(...states);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
