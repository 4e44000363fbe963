/**
 * Tests the invariants while tasks fail with errors that they do not list. Some invariants must then be false, because they
 * only repeat the list. So a state that breaks one is also *read* with listed errors in place of the unlisted ones:
 *
 *     TypeOk    == result \in Outcomes               holds in every reading, so it only repeats the list
 *     PaidFirst == shipped => result.ok              holds in none, so it is violated
 *     Patient   == again => result.error = "down"    holds in some, so the trial cannot tell
 */
import type { LoweredOperator } from '../compiler/internals.ts';
import { TlaEvaluationError, asBoolean, asEvaluationError } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { UnlistedErrors } from './error-readings.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import { unpackedCopyOf } from './model/assemble.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { ExpressionProblem, withChanges } from './model/index.ts';
import type { SlotValues, State, StatePredicate } from './model/index.ts';
import { UnfoldingTooLarge } from './model/plan/unfolding-budget.ts';
import { safetyChecksOf } from './search/index.ts';
import { checkSmallVariant } from './small-variants.ts';
import { withUnlistedError } from './task-results.ts';

type Test<Of> = (...states: readonly Of[]) => boolean;

/** Judges a claim that is not true. It gets one state for an invariant, and two for a property of steps. */
type Excuse = (name: string, holds: Test<SlotValues>, states: readonly SlotValues[]) => boolean;

export interface InvariantTrial {
  /** An invariant that breaks, or a property such as `[]P` or `[][A]_v`. `error` is set if the code names it. */
  readonly violated: { readonly name: string; readonly error?: string } | undefined;
  /** The names of those that are false, or cannot be evaluated, although they may only repeat the list. */
  readonly unclear: readonly string[];
  /** False if it has left out states. */
  readonly isEnough: boolean;
}

/**
 * Searches the model within the limits of `checkSmallVariant`. For a large model, that covers only the first states.
 * @param slots Those of the tasks that list errors.
 * @param named The errors that only the code names. Each gets a search of its own.
 */
export async function invariantTrialOf(
  model: ExecutableModel,
  slots: readonly number[],
  named: readonly string[],
  first: Exploration,
  options: ExploreOptions,
): Promise<InvariantTrial> {
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0) return { violated: undefined, unclear: [], isEnough: true };

  const search = async (
    errorBeside: (listed: readonly Value[]) => string,
    isExcused: Excuse,
  ): Promise<{ readonly name: string | undefined; readonly isWhole: boolean }> => {
    const replace = (value: Value, slot: number): Value =>
      slots.includes(slot) ? withUnlistedError(value, errorBeside) : value;
    const variant = excusingVariantOf(model, replace, isExcused);
    const { result, violated } = (await checkSmallVariant(variant, first.outcome, options))?.finding ?? {};
    return {
      name: result === 'invariant' || result === 'property' ? violated : undefined,
      isWhole: result === 'ok',
    };
  };
  const conjunctsOf = conjunctTestsOf(model);
  const partsOf = (
    name: string,
    holds: Test<SlotValues>,
    states: readonly SlotValues[],
  ): readonly Test<SlotValues>[] => {
    const conjuncts = states.length === 1 ? conjunctsOf(name) : [];
    return conjuncts.length === 0 ? [holds] : conjuncts;
  };
  const falsePartsOf = (...claim: Parameters<Excuse>): readonly string[] =>
    partsOf(...claim).flatMap((part, position) =>
      truthOf(part, claim[2]) === true ? [] : `${position} of ${claim[0]}`,
    );

  const errors = new UnlistedErrors();
  const unclear = new Set<string>();
  const falseAtUnknown = new Set<string>();
  const unknown = await search(
    (listed) => errors.add(listed),
    (name, holds, states) => {
      if (named.length > 0) for (const part of falsePartsOf(name, holds, states)) falseAtUnknown.add(part);
      if (judged(holds, states, errors) === 'fine') return true;
      // In `TypeOk /\ Right`, the first may be false as it is, and the second only in the readings.
      const judgements = partsOf(name, holds, states).map((part) => judged(part, states, errors));
      if (judgements.includes('unclear')) unclear.add(name);
      return !judgements.includes('violated');
    },
  );
  if (unknown.name !== undefined) return { violated: { name: unknown.name }, unclear: [], isEnough: false };

  // A text such as "timeout" may also be ordinary data, so it has no readings. Whatever is false only now is violated.
  let isEnough = unknown.isWhole;
  for (const error of unknown.isWhole ? named : []) {
    const { name, isWhole } = await search(
      () => error,
      (...claim) => falsePartsOf(...claim).every((part) => falseAtUnknown.has(part)),
    );
    if (name !== undefined) return { violated: { name, error }, unclear: [], isEnough: false };
    isEnough &&= isWhole;
  }
  return { violated: undefined, unclear: [...unclear], isEnough };
}

/** A copy with other initial values, and only the claims on states and steps. One that is excused counts as true. */
function excusingVariantOf(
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

function judged(
  holds: Test<SlotValues>,
  states: readonly SlotValues[],
  errors: UnlistedErrors,
): 'fine' | 'violated' | 'unclear' {
  const truth = truthOf(holds, states);
  if (truth === true) return 'fine';
  const truths = errors.readings().map((reading) =>
    truthOf(
      holds,
      states.map((values) => values.map((value) => errors.read(value, reading))),
    ),
  );
  if (truth === false && truths.every((one) => one === false)) return 'violated';
  return truths.every((one) => one === true) ? 'fine' : 'unclear';
}

/** Gives the tests of a claim's conjuncts, and compiles them at their first use. A claim that is too large for that has none. */
function conjunctTestsOf({
  spec,
  lowered,
  parts,
}: ExecutableModel): (name: string) => readonly Test<SlotValues>[] {
  const known = new Map<string, readonly Test<SlotValues>[]>();
  const compiled = (name: string): readonly Test<SlotValues>[] => {
    const position = lowered.roles.findIndex(({ expression }) => expression.name === name);
    try {
      return spec
        .conjunctsOf(spec.bound.added[position] as LoweredOperator, parts)
        .map((evaluate) => (values: SlotValues) => asBoolean(evaluate(values, values)));
    } catch (error) {
      if (error instanceof UnfoldingTooLarge || error instanceof ExpressionProblem) return [];
      throw error;
    }
  };
  return (name) => {
    const tests = known.get(name) ?? compiled(name);
    known.set(name, tests);
    return tests;
  };
}

/** Undefined if the formula cannot be evaluated, for example because it looks up the error in a table. */
function truthOf<Of>(holds: Test<Of>, states: readonly Of[]): boolean | undefined {
  try {
    return holds(...states);
  } catch (error) {
    if (asEvaluationError(error) instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}
