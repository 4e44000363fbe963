/**
 * Tests the invariants while tasks fail with errors that they do not list. Some invariants must then be false, because they
 * only repeat the list:
 *
 *     TypeOk    == result \in Outcomes       is false, but would hold if the error were a listed one
 *     PaidFirst == shipped => result.ok      is false whichever error the result has
 *
 * So a state counts as wrong only if it still breaks the invariant when its unlisted errors are read as listed ones.
 */
import {
  TlaEvaluationError,
  asEvaluationError,
  isModelValue,
  makeFunctionFromEntries,
  toTlaString,
} from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { entriesOf, withParts } from '../runtime/tla/leaves.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withChanges } from './model/index.ts';
import type { State, StatePredicate } from './model/index.ts';
import { safetyChecksOf } from './search/index.ts';
import type { StateCheck } from './search/index.ts';
import { checkSmallVariant } from './small-variants.ts';
import { withUnlistedError } from './task-results.ts';

export interface ClaimsTrial {
  /** The name of an invariant that breaks, or of a property such as `[]P`. */
  readonly violated: string | undefined;
  /** False if it has left out states, or properties of steps. */
  readonly isEnough: boolean;
}

/** By the text of each unlisted error, the errors that its task lists. */
type ListedErrors = ReadonlyMap<string, readonly Value[]>;

/** A large model is searched as far as a small one may go. */
export async function claimsTrialOf(
  model: ExecutableModel,
  slots: readonly number[],
  first: Exploration,
  options: ExploreOptions,
): Promise<ClaimsTrial> {
  const { always, actions } = safetyChecksOf(model);
  if (always.length === 0) return { violated: undefined, isEnough: actions.length === 0 };

  // Each list gets an unlisted error of its own, so that it can be read as one of that list.
  const listed = new Map<string, readonly Value[]>();
  const unlistedBeside = (errors: readonly Value[]): string => {
    const text = `an error other than ${errors.map((error) => toTlaString(error)).join(' or ')}`;
    listed.set(text, errors);
    return text;
  };
  const replace = (value: Value, slot: number): Value =>
    slots.includes(slot) ? withUnlistedError(value, unlistedBeside) : value;
  const copy = unpackedCopyOf(model);
  const spans = new Map([...copy.invariants, ...copy.properties].map(({ name, span }) => [name, span]));
  const variant = withChanges(copy, {
    initialStates: (visit) => copy.initialStatesWith(replace, visit),
    invariants: safetyChecksOf(copy).always.map((check) => ({
      name: check.name,
      span: spans.get(check.name) as StatePredicate['span'],
      holds: (state) =>
        holdsIn(state, check) || readingsOf(state, copy, listed).some((other) => holdsIn(other, check)),
    })),
    possible: [],
    properties: [],
    checksDeadlock: false,
  });
  const { result, violated } = (await checkSmallVariant(variant, first.outcome, options))?.finding ?? {};
  return {
    violated: result === 'invariant' ? violated : undefined,
    isEnough: result === 'ok' && actions.length === 0,
  };
}

/** A formula may fail to evaluate, for example if it looks up the error in a table. */
function holdsIn(state: State, check: StateCheck): boolean {
  try {
    return check.holds(state);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return false;
    throw error;
  }
}

/** The state with the first error of each list in place of the unlisted one, then with the second, and so on. */
function readingsOf(state: State, model: ExecutableModel, listed: ListedErrors): readonly State[] {
  const values = model.valuesOf(state).slice();
  const length = Math.max(...Array.from(listed.values(), (errors) => errors.length));
  return Array.from({ length }, (_, position) => {
    const read = (text: string): Value => {
      const errors = listed.get(text) ?? [];
      return errors[position % errors.length] ?? text;
    };
    return model.stateOf(values.map((value) => withTexts(value, read)));
  });
}

/** Replaces each string inside the value. If two keys of a function become one, it keeps one of their results. */
function withTexts(value: Value, read: (text: string) => Value): Value {
  if (typeof value === 'string') return read(value);
  if (typeof value !== 'object' || isModelValue(value)) return value;
  const replace = (part: Value): Value => withTexts(part, read);
  const entries = entriesOf(value);
  if (entries.every(([key]) => replace(key) === key)) return withParts(value, replace);
  const replaced = entries.map(([key, result]) => [replace(key), replace(result)] as const);
  const byKey = new Map(replaced.map((entry) => [toTlaString(entry[0]), entry]));
  return makeFunctionFromEntries(byKey.values());
}
