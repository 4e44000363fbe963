/**
 * A step can depend on the size of a call's id without failing, as in `reply |-> call.id <= limit`. Only an invariant or a
 * property of steps then shows the difference. So a small model is searched with real ids for a claim that is false.
 *
 * A claim such as `current \in 0..MaxCalls` only describes the model's ids. It is excused, because it is true again once the
 * ids are numbered from 1.
 */
import { TlaEvaluationError } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import { truthOf } from './claim-conjuncts.ts';
import { excusingVariantOf } from './excusing-variants.ts';
import type { Excuse } from './excusing-variants.ts';
import type { ExploreOptions } from './explore.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import type { SlotValues } from './model/index.ts';
import { withModelIds } from './real-ids.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, isSmall } from './small-variants.ts';
import type { Change, Trial } from './start-trials.ts';

/**
 * @param change Gives the endpoints real ids.
 * @param first The outcome of the search that has found no violation.
 */
export async function claimsWithRealIds(
  { slots, changed }: Change,
  model: ExecutableModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<Pick<Trial, 'symptoms' | 'isEnough'>> {
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0) return { symptoms: [], isEnough: true };
  if (!isSmall(first)) return { symptoms: [], isEnough: false };

  let hasJudgedAll = true;
  const isExcused: Excuse = (_name, holds, states) => {
    const asInModel = renumbered(states);
    if (asInModel === undefined) hasJudgedAll = false;
    return asInModel === undefined || truthOf(holds, asInModel) === true;
  };
  const replace = (value: Value, slot: number): Value =>
    slots.includes(slot) ? changed(value, slot) : value;
  const variant = excusingVariantOf(model, replace, isExcused);
  const finding = (await checkSmallVariant(variant, first, options))?.finding;
  if (finding?.result !== 'invariant' && finding?.result !== 'property')
    return { symptoms: [], isEnough: finding?.result === 'ok' && hasJudgedAll };
  return { symptoms: [{ kind: 'violation', text: `${finding.violated} does not hold` }], isEnough: true };
}

/** Undefined if a table has the ids of two endpoints as keys, and the model would give them the same number. */
function renumbered(states: readonly SlotValues[]): readonly SlotValues[] | undefined {
  try {
    return states.map((values) => values.map(withModelIds));
  } catch (error) {
    if (error instanceof TlaEvaluationError && error.code === 'duplicate-argument') return undefined;
    throw error;
  }
}
