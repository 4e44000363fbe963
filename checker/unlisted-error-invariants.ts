/**
 * Tests the invariants while tasks fail with errors that they do not list. Some invariants must then be false, because they
 * only repeat the list. So a state that breaks one is also *read* with listed errors in place of the unlisted ones:
 *
 *     TypeOk    == result \in Outcomes               holds in every reading, so it only repeats the list
 *     PaidFirst == shipped => result.ok              holds in none, so it is violated
 *     Patient   == again => result.error = "down"    holds in some, so the trial cannot tell
 */
import type { Value } from '../runtime/tla/index.ts';
import { conjunctsByClaim, truthOf } from './claim-conjuncts.ts';
import type { Test } from './claim-conjuncts.ts';
import { UnlistedErrors } from './error-readings.ts';
import { excusingVariantOf } from './excusing-variants.ts';
import type { Excuse } from './excusing-variants.ts';
import type { Exploration, ExploreOptions } from './explore.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import type { SlotValues } from './model/index.ts';
import { safetyChecksOf } from './search/index.ts';
import { checkSmallVariant } from './small-variants.ts';
import { withUnlistedError } from './task-results.ts';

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
  const conjunctsOf = conjunctsByClaim(model);
  const partsOf = (
    name: string,
    holds: Test<SlotValues>,
    states: readonly SlotValues[],
  ): readonly Test<SlotValues>[] => {
    const conjuncts = conjunctsOf(name, states.length);
    return conjuncts.length === 0 ? [holds] : conjuncts.map((conjunct) => conjunct.holds);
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
