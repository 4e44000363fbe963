import type { TimelineEvent } from '../logs/timeline.ts';
import type { BoundLogs } from './bind-logs.ts';
import type { BoundEvent } from './bound-event.ts';

/**
 * The last writes of a life that nobody has seen, so that a crash may have lost them. An event has been seen if another
 * life depends on it, if an output that depends on it has left, or if its context then ended in good order. `stored`
 * has the slots on disk, which are no outputs.
 */
export function unseenWrites(
  writes: readonly BoundEvent[],
  { timeline, events, lives, parts }: BoundLogs,
  stored: ReadonlySet<number>,
): readonly BoundEvent[] {
  const life = writes.at(-1)?.logged.context.life;
  /** By process, the number of its events that have been seen. */
  const seen = events.map(() => 0);
  const see = ({ needs, process: own, position }: TimelineEvent): void => {
    needs.forEach((count, process) => {
      seen[process] = Math.max(seen[process] as number, process === own ? position + 1 : count);
    });
  };
  for (const event of timeline) {
    const { logged, causes, restarted, shared, process, position } = event;
    if (restarted !== undefined) continue;
    if (logged.context.life !== life) {
      for (const cause of causes) if (cause.logged.context.life === life) see(cause);
      continue;
    }
    const history = lives.get(process)?.find(({ context }) => context === logged.context);
    const hasOutput = shared.some(({ isOutput, part }) => isOutput && !stored.has(parts.slotOf(part)));
    if (
      history?.events[history.released - 1] === logged ||
      (hasOutput && !logged.isAborted && logged.isHeld !== true)
    )
      see(event);
    if (history?.stop?.reason === 'end') seen[process] = Math.max(seen[process] as number, position + 1);
  }
  const lastSafe = writes.findLastIndex(
    ({ logged, process, position, restarted }) =>
      restarted !== undefined || logged.context.life !== life || position < (seen[process] as number),
  );
  return writes.slice(lastSafe + 1);
}
