import type { PreparedModel } from '../../../../checker/index.ts';
import { hasExcuse } from '../../../../checker/model/plan/time-uses.ts';
import { mayHoldOffTimer } from '../../../../checker/model/plan/timer-uses.ts';
import { safetyChecksOf } from '../../../../checker/search/index.ts';
import { guardedChoiceIn } from '../../../../compiler/pluscal/index.ts';

/** Names behaviours of the resources that matter to this check, but that the PlusCal form lacks. */
export function omissionOfTlc({ model, recipe }: PreparedModel): string | undefined {
  const { bound, roles } = recipe.lowered;
  const hasLiveness = safetyChecksOf(model).temporal.length > 0;
  const guarded = guardedChoiceIn(bound.spec);
  // An invariant can see a refused call.
  if (guarded !== undefined && (hasLiveness || model.checksDeadlock || guarded.macro === 'Endpoint')) {
    const { source, start } = guarded.span;
    return `it lets ${source.name}:${source.positionAt(start).line} choose what ${guarded.macro} gives`;
  }
  if (hasLiveness && mayHoldOffTimer(model.spec))
    return 'it lets a timer expire although it is restarted again and again';
  if (model.watchesCalls)
    return 'its calls arrive only when they are read, and a property waits for their answers';
  if (model.spec.layout.mappingMacros.every(({ name, refused }) => name !== 'Clock' || !refused))
    return undefined;
  if (model.watchesTime) return 'its time stands still between steps, and an invariant reads it';
  return hasLiveness && hasExcuse(model.spec, roles)
    ? 'it lets TimeIsUp excuse any process that is stuck'
    : undefined;
}
