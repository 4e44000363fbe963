import { DID_NOT_RUN } from './branches.ts';
import type { Model, State } from './model.ts';
import { unlessStepFails } from './model.ts';
import { withHooks } from './tlc-statistics.ts';

/** True if the label of a step did not run between two states. See machine/waits.ts. */
export function isWait(
  model: Pick<Model, 'steps' | 'context' | 'successorsOf'>,
  step: number,
  before: State,
  after: State,
): boolean {
  if (model.steps[step]?.isOfArchetype !== true) return false;
  let found: boolean | undefined;
  const search = (): void =>
    model.successorsOf(before, step, (next, _, branches) => {
      if (next.every((part, at) => part === after[at])) found ??= branches === DID_NOT_RUN;
    });
  unlessStepFails(undefined, () => withHooks(model, { output: () => undefined }, search));
  return found === true;
}
