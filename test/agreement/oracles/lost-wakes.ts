/** A later wake-up hides a lost one from the end of a run. So this keeps asking whether a parked section could commit. */
import type { MPCalContext } from '../../../runtime/index.ts';
import type { Host } from '../running/host.ts';
import { Bystander, insidesOf } from './bystander.ts';
import type { Complaint } from './complaint.ts';

const periodMilliseconds = 40;
/** A wake-up that is on its way arrives within this time. */
const graceMilliseconds = 3;

/** Watches one life of a node. */
export function watchForLostWakes(host: Host, complaints: Complaint[]): void {
  const { clock } = host.node.environment;
  const oversleeps = (context: MPCalContext): boolean =>
    insidesOf(context).phase === 'parked' && canBeWatched(context) && new Bystander(context).findsStep();
  const look = (): void => {
    for (const context of host.presentContexts().filter(oversleeps)) {
      const { evaluation, currentLabel = '' } = context;
      clock.setTimer(graceMilliseconds, () => {
        if (context.evaluation === evaluation && oversleeps(context))
          complaints.push({ kind: 'not woken', text: `${currentLabel} could commit, but nothing woke it.` });
      });
    }
    clock.setTimer(periodMilliseconds, look);
  };
  look();
}

/** A reading of the clock lets time pass, and a nested archetype takes each access for a request. */
function canBeWatched({ refParams }: MPCalContext): boolean {
  return [...refParams.values()].every((resource) => resource.deadlineOf === undefined && !resource.mayVeto);
}
