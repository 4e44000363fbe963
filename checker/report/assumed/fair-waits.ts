/**
 * A program learns from the last answers how long a fair branch must wait. Here, the file may load at once while it is
 * empty, and slowly while it has a job:
 *
 *     \* @fair
 *     look: either { await files["job"] # ""; goto Done } or { goto look }
 *
 * If another process keeps filling and emptying it, the waits stay too short. A model has no times, so a verdict assumes that away.
 */
import { stepsWithin } from '../../../compiler/internals.ts';
import { isFairEither } from '../../model/machine/alternatives.ts';
import type { CheckedProgram } from './checked-program.ts';
import { mayBeSlow, programStepsOf } from './slow-accesses.ts';

/** True if liveness is checked, and a step with a fair `either` uses a resource that may be slow, or locked by a slow commit. */
export function mayNeedFairWaits(program: CheckedProgram): boolean {
  if (program.model.parts.waiting.checksLiveness !== true) return false;
  const hasSlowResource = program.parameters.some(
    (argument) => argument.model === 'Replicated' || mayBeSlow(program, argument),
  );
  return (
    hasSlowResource &&
    programStepsOf(program)
      .map(({ section }) => stepsWithin(section.body))
      .some((steps) => steps.some(isFairEither) && steps.some((step) => program.accessesOf(step).length > 0))
  );
}
