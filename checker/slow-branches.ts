/**
 * The model's fairness forces the second branch here, because the first changes nothing:
 *
 *     poll: either { goto poll } or { text := files["settings"] }
 *
 * A program waits only briefly for the file, and then takes the first branch. With a slow disk, it does that for ever.
 */
import type { Idling } from './idle-steps.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import type { Model, State } from './model/index.ts';
import type { SlowAccess } from './report/assumed/slow-accesses.ts';
import { stepText } from './report/unreached/scout.ts';
import { runsOf } from './step-runs.ts';

/**
 * Undefined if no access is named.
 * @param named The accesses that a note is about.
 * @param slow All that count as slow, including those.
 */
export function slowBranchIdling(
  model: ExecutableModel,
  named: readonly SlowAccess[],
  slow: readonly SlowAccess[],
): Idling | undefined {
  if (named.length === 0) return undefined;
  const uses = new Set(named.map(({ step, parameter }) => `${parameter} in ${stepText(model, step)}`));
  return {
    assumption: `a choice that uses ${[...uses].join(' or ')} gets its turn`,
    reason:
      'If that resource is slow, as files and nested archetypes can be, a choice that changes nothing may win each time',
    remedy:
      'Remove that choice, or write the alternatives as the branches of an either with the comment `\\* @fair`',
    mayIdle: (state, step) => mayIdle(model, slow, state, step),
  };
}

/** True if the step can change nothing, and each of its runs that does change something makes a slow access. */
function mayIdle(model: Model, accesses: readonly SlowAccess[], state: State, step: number): boolean {
  const own = accesses.filter((access) => access.step === step);
  if (own.length === 0) return false;
  const { idle, changing } = runsOf(model, state, step);
  return idle.length > 0 && changing.every((branches) => own.some((access) => access.isAlong(branches)));
}
