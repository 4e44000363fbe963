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
import type { StateCheck } from './search/index.ts';
import { checkSmallVariant } from './small-variants.ts';
import { withUnlistedError } from './task-results.ts';

export interface InvariantTrial {
  /** The name of an invariant that breaks, or of a property such as `[]P`. */
  readonly violated: string | undefined;
  /** The names of those that are false, or cannot be evaluated, although they may only repeat the list. */
  readonly unclear: readonly string[];
  /** False if it has left out states, or properties of steps. */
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
  if (always.length === 0) return { violated: undefined, unclear: [], isEnough: actions.length === 0 };

  const copy = unpackedCopyOf(model);
  const errors = new UnlistedErrors();
  const unclear = new Set<string>();
  const isExcused = (check: StateCheck, state: State): boolean => {
    const truth = truthOf(check, state);
    if (truth === true) return true;
    const readings = errors.readingsOf(copy.valuesOf(state).slice());
    const truths = readings?.map((values) => truthOf(check, copy.stateOf(values))) ?? [undefined];
    if (truth === false && truths.every((one) => one === false)) return false;
    if (!truths.every((one) => one === true)) unclear.add(check.name);
    return true;
  };
  const replace = (value: Value, slot: number): Value =>
    slots.includes(slot) ? withUnlistedError(value, (listed) => errors.add(listed)) : value;
  const spans = new Map([...copy.invariants, ...copy.properties].map(({ name, span }) => [name, span]));
  const variant = withChanges(copy, {
    initialStates: (visit) => copy.initialStatesWith(replace, visit),
    invariants: safetyChecksOf(copy).always.map((check) => ({
      name: check.name,
      span: spans.get(check.name) as StatePredicate['span'],
      holds: (state) => isExcused(check, state),
    })),
    possible: [],
    properties: [],
    checksDeadlock: false,
  });
  const { result, violated } = (await checkSmallVariant(variant, first.outcome, options))?.finding ?? {};
  return {
    violated: result === 'invariant' ? violated : undefined,
    unclear: [...unclear],
    isEnough: result === 'ok' && actions.length === 0,
  };
}

/** Undefined if the formula cannot be evaluated, for example because it looks up the error in a table. */
function truthOf(check: StateCheck, state: State): boolean | undefined {
  try {
    return check.holds(state);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
