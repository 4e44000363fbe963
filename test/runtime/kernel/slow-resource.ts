import type { Environment } from '../../../runtime/kernel/index.ts';
import { Answering } from './archetypes.ts';

/** Longer than any backoff after a veto. */
export const commitMilliseconds = 100;

/** A variable whose commits take some time, so that they lock the other resources of their steps. */
export function slowResource(environment: Environment, milliseconds = commitMilliseconds): Answering {
  const slow = new Answering();
  slow.preCommit = () =>
    new Promise((resolve) => environment.clock.setTimer(milliseconds, () => resolve(true)));
  return slow;
}
