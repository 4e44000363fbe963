/**
 * Merges the histories of a run into one causal order.
 *
 * A logged clock has only an event's new direct causes, and it counts the events of contexts. The search needs full
 * vector clocks, over the processes of the spec and across their restarts. So this file joins the lives of each
 * process, adds an event for each restart, links each event to its causes, and computes the clocks in a topological
 * sort.
 *
 * The result is one possible order, with ties broken by time. The search is bound only by the causes.
 */
import type { History } from './history.ts';
import { ownCount } from './history.ts';
import type { LoggedContext, LoggedEvent } from './log.ts';
import { LogProblem, placeText } from './log.ts';
import type { Restart } from './lives.ts';
import { livesOf } from './lives.ts';

/** An event in the causal order of a run. */
export interface TimelineEvent {
  readonly logged: LoggedEvent;
  readonly process: number;
  /** The zero-based index among the events of the process, across all its lives. */
  readonly position: number;
  /** The events of other contexts that this one directly follows. */
  readonly causes: TimelineEvent[];
  /** The vector clock: for each process, the number of its events that precede this one. */
  readonly vectorClock: Int32Array;
  /** Set if this is a restart and not an attempt: the processes that it affects, whether or not they run afterwards. */
  readonly restarted: readonly number[] | undefined;
  /** The restart only runs some processes again, while their scheduler goes on. */
  readonly isRerun: boolean;
  /**
   * Set if this event begins a history that has an `entry` or `initial` reads. It counts as a restart of that process
   * alone.
   */
  readonly entered?: History | undefined;
}

/**
 * Sorts all events so that causes come first, and otherwise by time. Adds one event for each restart. Clock entries for missing events are ignored.
 * Throws LogProblem if the clocks form a cycle.
 */
export function timelineOf(
  histories: readonly History[],
  processCount: number,
  processOf: (history: History) => number,
): readonly TimelineEvent[] {
  const byProcess = Array.from({ length: processCount }, (): TimelineEvent[] => []);
  const add = (logged: LoggedEvent, process: number, restart?: Restart, entered?: History): TimelineEvent => {
    const own = byProcess[process] as TimelineEvent[];
    const event = {
      logged,
      process,
      position: own.length,
      causes: [],
      vectorClock: new Int32Array(processCount),
      restarted: restart?.processes,
      isRerun: restart?.isRerun === true,
      entered,
    };
    own.push(event);
    return event;
  };
  const numbered = new Map<LoggedContext, Map<number, TimelineEvent>>();
  /** For each process, its last event so far, or a later restart that affects it. */
  const latest = new Map<number, TimelineEvent>();
  for (const { members, restart } of livesOf(histories, processOf)) {
    if (restart !== undefined) {
      const event = add(restartOf(restart.first), processOf(restart.first), restart);
      event.causes.push(...new Set(restart.processes.flatMap((process) => latest.get(process) ?? [])));
      for (const process of restart.processes) latest.set(process, event);
    }
    for (const history of members) {
      const process = processOf(history);
      const alone = { first: history, processes: [process], isRerun: true };
      const beginning =
        history.initial ?? (history.start?.entry === undefined ? undefined : restartOf(history));
      const entry = beginning === undefined ? [] : [add(beginning, process, alone, history)];
      const events = history.events.map((logged) => add(logged, process));
      const before = latest.get(process);
      const first = entry[0] ?? events[0];
      const last = events.at(-1) ?? entry[0];
      if (before?.restarted !== undefined) first?.causes.push(before);
      if (last !== undefined) latest.set(process, last);
      numbered.set(
        history.context,
        new Map(events.map((event, index) => [ownCount(event.logged) ?? index + 1, event])),
      );
    }
  }
  for (const own of byProcess) {
    const known = new Map<LoggedContext, number>();
    for (const { logged, causes } of own)
      for (const { context, count } of logged.clock) {
        if (context === logged.context || known.get(context) === count) continue;
        known.set(context, count);
        const cause = numbered.get(context)?.get(count);
        if (cause !== undefined) causes.push(cause);
      }
  }
  return sorted(byProcess);
}

/** An event without accesses that stands for the restart before a history. */
function restartOf({ context, place, time }: History): LoggedEvent {
  return {
    context,
    place,
    time,
    label: '(restart)',
    next: undefined,
    isAborted: false,
    accesses: [],
    clock: [],
    choices: [],
  };
}

/** A topological sort that always takes the earliest ready event. It fills in the vector clocks on the way. */
function sorted(byProcess: readonly (readonly TimelineEvent[])[]): readonly TimelineEvent[] {
  const order: TimelineEvent[] = [];
  const taken = new Int32Array(byProcess.length);
  const isPending = ({ process, position }: TimelineEvent): boolean => position >= (taken[process] as number);
  const heads = new Set(byProcess.flatMap((own) => own[0] ?? []));
  while (heads.size > 0) {
    let next: TimelineEvent | undefined;
    for (const head of heads)
      if ((next === undefined || head.logged.time < next.logged.time) && !head.causes.some(isPending))
        next = head;
    if (next === undefined) throw cycleAmong([...heads], isPending);
    const own = byProcess[next.process] as readonly TimelineEvent[];
    inherit(next, own[next.position - 1]);
    for (const cause of next.causes) inherit(next, cause);
    order.push(next);
    taken[next.process] = next.position + 1;
    heads.delete(next);
    const following = own[next.position + 1];
    if (following !== undefined) heads.add(following);
  }
  return order;
}

/** Adds a cause, and all that it depends on, to the vector clock of an event. */
function inherit({ vectorClock }: TimelineEvent, cause: TimelineEvent | undefined): void {
  if (cause === undefined || (vectorClock[cause.process] as number) > cause.position) return;
  for (let process = 0; process < vectorClock.length; process += 1)
    vectorClock[process] = Math.max(vectorClock[process] as number, cause.vectorClock[process] as number);
  vectorClock[cause.process] = cause.position + 1;
}

function cycleAmong(
  heads: readonly TimelineEvent[],
  isPending: (event: TimelineEvent) => boolean,
): LogProblem {
  const causeOf = (event: TimelineEvent): TimelineEvent => event.causes.find(isPending) as TimelineEvent;
  // After as many hops as there are processes, the walk is inside the cycle.
  const event = heads.reduce(
    (current) => heads.find(({ process }) => process === causeOf(current).process) as TimelineEvent,
  );
  return new LogProblem(
    event.logged.place,
    `The clocks put this event both before and after ${placeText(causeOf(event).logged.place)}. Check that all logs are from the same run.`,
  );
}
