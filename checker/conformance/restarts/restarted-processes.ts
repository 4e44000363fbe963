/**
 * Sorts the processes of a restarted node by what becomes of them.
 *
 * A host need not run the same archetypes after a restart as before it. The headers of each process's earlier and later
 * logs show whether it resumes from its disk, starts from the beginning, or does not run again.
 */
import type { History } from '../logs/history.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';

/** A durable archetype that keeps its label and its variables in a restart. */
export interface Resumption {
  /** The archetype's next event, whose label and variables show which steps were lost. */
  readonly next: BoundEvent | undefined;
  /**
   * Set if the archetype finds no stored state the next time that it runs. That is right only if the restart undoes
   * these steps.
   */
  readonly mustUndo: readonly BoundEvent[] | undefined;
}

/** What a restart does to each process of the node. One that has not run yet and does not start now is in no list. */
export interface RestartedProcesses {
  readonly resumed: ReadonlyMap<number, Resumption>;
  /** The processes that begin at their first label. */
  readonly starting: readonly number[];
  /** The next history of each process, if that has `initial` reads. The process gets its real initial values then. */
  readonly deferred: ReadonlyMap<number, History>;
  /** The processes that lose their variables, and that the host does not start this time. */
  readonly dropped: readonly number[];
  /** The histories of the node's processes, up to those that the restart begins. */
  readonly histories: readonly History[];
  /** Some process starts that has run before. */
  readonly isRepeated: boolean;
}

/** `mayRollBack` is true if a later restart may undo more steps, so that the events after it show nothing about this one. */
export function restartedProcesses(
  { logged: { context }, restarted = [] }: BoundEvent,
  { lives, events, histories: all }: BoundLogs,
  mayRollBack: boolean,
): RestartedProcesses {
  const order = [...new Set(all.map((history) => history.context.life))];
  const earlier = new Set(order.slice(0, order.indexOf(context.life)));
  const resumed = new Map<number, Resumption>();
  const starting: number[] = [];
  const dropped: number[] = [];
  const deferred = new Map<number, History>();
  const histories: History[] = [];
  let isRepeated = false;
  for (const process of restarted) {
    const own = lives.get(process) ?? [];
    const past = own.filter((history) => earlier.has(history.context.life));
    const coming = own[past.length];
    if (coming?.initial !== undefined && coming.start?.entry === undefined) deferred.set(process, coming);
    const startsNow = coming?.context.boot === context.boot;
    const eventsOf = (some: readonly History[]): readonly BoundEvent[] =>
      events[process]?.filter(
        ({ logged, restarted }) =>
          restarted === undefined && some.some((history) => history.context === logged.context),
      ) ?? [];
    histories.push(...own.slice(0, past.length + Number(startsNow)));
    isRepeated ||= startsNow && past.length > 0;
    const isDurable = coming?.start?.isDurable === true;
    if (past.at(-1)?.start?.isDurable === true && (isDurable || !startsNow)) {
      const sinceFresh = past.slice(
        Math.max(
          past.findLastIndex(({ start }) => start?.isFresh === true),
          0,
        ),
      );
      // The later lives that can show which state this restart leaves.
      const shown = own.slice(past.length, mayRollBack ? past.length + Number(startsNow) : undefined);
      const end = shown.findIndex(
        ({ start }) => start?.isDurable !== true || (start.entry?.kind ?? 'continued') !== 'continued',
      );
      resumed.set(process, {
        next: eventsOf(end < 0 ? shown : shown.slice(0, end))[0],
        mustUndo:
          shown[0]?.start?.isFresh === true && shown[0].start.entry === undefined
            ? eventsOf(sinceFresh).filter(({ logged }) => !logged.isAborted)
            : undefined,
      });
    } else if (startsNow && coming.start?.entry === undefined) starting.push(process);
    else if (past.length > 0) dropped.push(process);
  }
  return { resumed, starting, deferred, dropped, histories, isRepeated };
}
