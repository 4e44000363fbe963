/**
 * Decides which durable steps a crash may have lost.
 *
 * The runtime holds a step's messages and outputs back until the step is on disk. A validation that let a crash lose
 * any step would accept a program that breaks this promise. So a step may be lost only if it has not been *seen*, which
 * means one of these:
 *
 * - An event of another node or life depends on it.
 * - An output that depends on it has left the process.
 * - Its context has since ended normally.
 *
 * An event depends on the earlier events of its process, and on those that wrote what it uses. It does not depend on an
 * earlier reader of its variable, although its clock names that reader. Nor does a send or an output depend on another
 * process's earlier one to that mailbox or channel, which may still wait for the disk. And clocks, timers, dummies and the
 * reads of a CRDT pass nothing on, although each access changes their models.
 *
 * The disk takes writes in order, so a stored step that was seen also protects all earlier ones.
 */
import type { History } from '../logs/history.ts';
import type { TimelineEvent } from '../logs/timeline.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent, SharedAccess } from '../binding/bound-event.ts';

/**
 * The last of `writes` that nobody has seen, oldest first. `stored` has the slots on disk, whose writes are not
 * outputs.
 */
export function unseenWrites(
  writes: readonly BoundEvent[],
  restart: BoundEvent,
  bound: BoundLogs,
  stored: ReadonlySet<number>,
): readonly BoundEvent[] {
  const { timeline, events, parts } = bound;
  // A rerun ends only one life. Any other restart ends all lives of the scheduler.
  const key = restart.isRerun ? 'life' : 'boot';
  const crashed = writes.at(-1)?.logged.context[key];
  const hasCrashed = ({ logged }: TimelineEvent): boolean => logged.context[key] === crashed;
  /** By process, the number of its events that have been seen. */
  const seen = events.map(() => 0);
  const see = ({ process, position }: TimelineEvent): void => {
    seen[process] = Math.max(seen[process] as number, position + 1);
  };
  const isSeen = ({ process, position }: BoundEvent): boolean => position < (seen[process] as number);
  const ended: BoundEvent[] = [];
  for (const event of timeline) {
    const { logged, causes, restarted, shared } = event;
    if (restarted !== undefined) continue;
    if (!hasCrashed(event)) {
      for (const cause of causes) if (hasCrashed(cause)) see(cause);
      continue;
    }
    const history = historyOf(event, bound);
    const hasOutput = shared.some(({ isOutput, part }) => isOutput && !stored.has(parts.slotOf(part)));
    if (
      history?.events[history.released - 1] === logged ||
      (hasOutput && !logged.isAborted && logged.isHeld !== true)
    )
      see(event);
    if (history?.stop?.reason === 'end') ended.push(event);
  }
  seeDependencies(timeline.filter(hasCrashed), bound, isSeen, see);
  for (const event of ended) see(event);
  // A step that stores nothing does not wait for the disk, so it says nothing about the writes of other archetypes.
  const isStored = (event: BoundEvent): boolean =>
    historyOf(event, bound)?.start?.isDurable === true ||
    event.touched.some(({ part, isWritten }) => isWritten && stored.has(parts.slotOf(part)));
  // The last write that must be on disk: one from before the crashed life, a stored one that was seen, or a restart.
  const lastSafe = writes.findLastIndex(
    (event) =>
      !hasCrashed(event) ||
      (event.restarted === undefined ? isSeen(event) && isStored(event) : restart.isRerun || !event.isRerun),
  );
  return writes.slice(lastSafe + 1).filter((event) => !isSeen(event));
}

/** Passes each event to `see` on which a seen event depends. `crashed` has causes first. */
function seeDependencies(
  crashed: readonly BoundEvent[],
  bound: BoundLogs,
  isSeen: (event: BoundEvent) => boolean,
  see: (event: TimelineEvent) => void,
): void {
  const { events, parts } = bound;
  /** By part and process, the number of events that precede a seen use of the part. */
  const beforeUse = new Map<number, number[]>();
  const slotsOf = ({ process, position }: TimelineEvent): readonly number[] =>
    events[process]?.[position]?.shared.map(({ part }) => parts.slotOf(part)) ?? [];
  const shareVariable = (one: TimelineEvent, other: TimelineEvent): boolean =>
    slotsOf(one).some((slot) => slotsOf(other).includes(slot));
  for (const event of crashed.toReversed()) {
    const { process, position, shared, causes, vectorClock, logged, restarted } = event;
    if (restarted !== undefined) continue;
    const isUsedLater = (part: number): boolean => position < (beforeUse.get(part)?.[process] ?? 0);
    if (partsPassedOnBy(event).some(isUsedLater)) see(event);
    if (!isSeen(event)) continue;
    // Without a common variable, the logs do not show what has passed between the two.
    for (const cause of causes.flatMap((one) => stepBehind(one, bound) ?? []))
      if (!shareVariable(event, cause)) see(cause);
    if (logged.isAborted) continue;
    for (const { part } of shared.filter(({ isSend }) => isSend !== true)) {
      const known = beforeUse.get(part);
      beforeUse.set(
        part,
        Array.from(vectorClock, (count, other) => Math.max(count, known?.[other] ?? 0)),
      );
    }
  }
}

/**
 * The committed step that a cause stands for. A clock names the latest attempt that has used a nested archetype, but an aborted
 * one passes nothing on. It only hides the last step of its process that has used such a resource.
 */
function stepBehind(cause: TimelineEvent, bound: BoundLogs): TimelineEvent | undefined {
  const { process, position, logged } = cause;
  if (!logged.isAborted) return cause;
  const resources = historyOf(cause, bound)?.start?.resources;
  // Older programs do not log their resources.
  const mayBeNested = ({ variable }: SharedAccess): boolean =>
    resources
      ?.get(variable.slice(variable.indexOf('.') + 1))
      ?.some(({ kind }) => kind === 'NestedArchetype') ?? true;
  for (let before = position - 1; before >= 0; before -= 1) {
    const earlier = bound.events[process]?.[before];
    if (earlier?.logged.context !== logged.context) break;
    if (!earlier.logged.isAborted && earlier.shared.some(mayBeNested)) return earlier;
  }
  return undefined;
}

function historyOf({ process, logged }: TimelineEvent, { lives }: BoundLogs): History | undefined {
  return lives.get(process)?.find(({ context }) => context === logged.context);
}

/** The parts through which a later event may depend on this one. */
function partsPassedOnBy({ touched, shared }: BoundEvent): readonly number[] {
  const isPassedOn = (part: number): boolean =>
    shared.some((access) => access.part === part && access.passesNothingOn !== true);
  return touched.flatMap(({ part, isWritten }) => (isWritten && isPassedOn(part) ? [part] : []));
}
