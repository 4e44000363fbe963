/**
 * A step can depend on the size of a call's id without failing, as in `reply |-> call.id <= limit`. Only an invariant or a
 * property of steps then shows the difference. So a small model is searched with real ids for a claim that is false.
 *
 * A claim such as `current \in 0..MaxCalls` only describes the model's ids. It is excused, because it is true again once the
 * ids are numbered from 1.
 */
import type { Value } from '../runtime/tla/index.ts';
import { truthOf } from './claim-conjuncts.ts';
import { excusingVariantOf } from './excusing-variants.ts';
import type { Excuse } from './excusing-variants.ts';
import type { ExploreOptions } from './explore.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { withParts } from './model/machine/parts-of-values.ts';
import { safetyChecksOf } from './search/index.ts';
import type { SearchOutcome } from './search/index.ts';
import { checkSmallVariant, isSmall } from './small-variants.ts';
import type { Change, Trial } from './start-trials.ts';

/** No model makes more calls than this. */
const MOST_CALLS = 1_000_000;

/**
 * @param change Lets the ids of each endpoint begin at `firstId`.
 * @param first The outcome of the search that has found no violation.
 */
export async function claimsWithRealIds(
  { slots, changed }: Change,
  firstId: number,
  model: ExecutableModel,
  first: SearchOutcome,
  options: ExploreOptions,
): Promise<Pick<Trial, 'symptoms' | 'isEnough'>> {
  const { always, actions } = safetyChecksOf(model);
  if (always.length + actions.length === 0) return { symptoms: [], isEnough: true };
  if (!isSmall(first)) return { symptoms: [], isEnough: false };

  const renumbered = (value: Value): Value => {
    if (typeof value !== 'number') return withParts(value, renumbered);
    return value >= firstId && value < firstId + MOST_CALLS ? value - firstId + 1 : value;
  };
  const isExcused: Excuse = (_name, holds, states) => {
    const asInModel = states.map((values) => values.map(renumbered));
    return truthOf(holds, asInModel) === true;
  };
  const replace = (value: Value, slot: number): Value => (slots.includes(slot) ? changed(value) : value);
  const variant = excusingVariantOf(model, replace, isExcused);
  const finding = (await checkSmallVariant(variant, first, options))?.finding;
  if (finding?.result !== 'invariant' && finding?.result !== 'property')
    return { symptoms: [], isEnough: finding?.result === 'ok' };
  return { symptoms: [{ kind: 'violation', text: `${finding.violated} does not hold` }], isEnough: true };
}
