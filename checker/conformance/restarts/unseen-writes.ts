import type { History } from '../logs/history.ts';
import type { TimelineEvent } from '../logs/timeline.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';

/**
 * The last of `writes` that nobody has seen, so that the crash before `restart` may have lost them. An event has been
 * seen if another node or life depends on it, if an output that depends on it has left, or if its context then ended in
 * good order. `stored` has the slots on disk, which are no outputs.
 */
export function unseenWrites(
  writes: readonly BoundEvent[],
  restart: BoundEvent,
  { timeline, events, lives, parts }: BoundLogs,
  stored: ReadonlySet<number>,
): readonly BoundEvent[] {
  const key = restart.isRerun ? 'life' : 'boot';
  const crashed = writes.at(-1)?.logged.context[key];
  const hasCrashed = ({ logged }: TimelineEvent): boolean => logged.context[key] === crashed;
  const historyOf = ({ process, logged }: BoundEvent): History | undefined =>
    lives.get(process)?.find(({ context }) => context === logged.context);
  /** By process, the number of its events that have been seen. */
  const seen = events.map(() => 0);
  const see = ({ vectorClock, process: own, position }: TimelineEvent): void => {
    vectorClock.forEach((count, process) => {
      seen[process] = Math.max(seen[process] as number, process === own ? position + 1 : count);
    });
  };
  for (const event of timeline) {
    const { logged, causes, restarted, shared, process, position } = event;
    if (restarted !== undefined) continue;
    if (!hasCrashed(event)) {
      for (const cause of causes) if (hasCrashed(cause)) see(cause);
      continue;
    }
    const history = historyOf(event);
    const hasOutput = shared.some(({ isOutput, part }) => isOutput && !stored.has(parts.slotOf(part)));
    if (
      history?.events[history.released - 1] === logged ||
      (hasOutput && !logged.isAborted && logged.isHeld !== true)
    )
      see(event);
    if (history?.stop?.reason === 'end') seen[process] = Math.max(seen[process] as number, position + 1);
  }
  const isSeen = ({ process, position }: BoundEvent): boolean => position < (seen[process] as number);
  // A step that stores nothing does not wait for the disk, so it says nothing about the writes of other archetypes.
  const isStored = (event: BoundEvent): boolean =>
    historyOf(event)?.start?.isDurable === true ||
    event.touched.some(({ part, isWritten }) => isWritten && stored.has(parts.slotOf(part)));
  const lastSafe = writes.findLastIndex(
    (event) =>
      !hasCrashed(event) ||
      (event.restarted === undefined ? isSeen(event) && isStored(event) : restart.isRerun || !event.isRerun),
  );
  return writes.slice(lastSafe + 1).filter((event) => !isSeen(event));
}
