/**
 * Regroups the files of a run by context, and refuses logs that are damaged.
 *
 * Each event has its own number in its clock. The numbers put rotated files into order, and reveal repeated, reordered
 * and missing lines. A missing line is only noted as a `gap`, since the events before it can still be judged.
 */
import type { History } from './history.ts';
import { ownCount } from './history.ts';
import type { Log, LogPlace, LoggedContext, LoggedEvent } from './log.ts';
import { LogProblem, placeText } from './log.ts';
import { assignNodes } from './nodes.ts';

/** Groups events by context, oldest context first. Throws LogProblem for repeated events and for clocks that go backwards. */
export function historiesOf(logs: readonly Log[]): readonly History[] {
  const histories = new Map<LoggedContext, History>();
  const historyOf = ({ context, place, time }: Pick<History, 'context' | 'place' | 'time'>): History => {
    let history = histories.get(context);
    if (history === undefined) {
      history = {
        context,
        place,
        time,
        events: [],
        start: undefined,
        starts: [],
        initial: undefined,
        stop: undefined,
        released: 0,
        gap: undefined,
        node: undefined,
      };
      histories.set(context, history);
    }
    return history;
  };
  for (const { starts, events, stops } of logs) {
    for (const start of starts) {
      const history = historyOf(start);
      history.start ??= start;
      history.initial ??= start.initial;
      history.starts.push(start);
      history.released = Math.max(history.released, start.released ?? 0);
    }
    for (const event of events) historyOf(event).events.push(event);
    for (const stop of stops) (histories.get(stop.context) as History).stop = stop;
  }
  for (const history of histories.values()) {
    const { events } = history;
    // Rotated files may be given in any order. The lines of one file may not.
    checkOrder(events, (a, b) => a.file === b.file);
    events.sort((a, b) => (ownCount(a) ?? 0) - (ownCount(b) ?? 0));
    checkOrder(events, () => true);
    checkClocks(events);
    const gap = events.findIndex((event, position) => (ownCount(event) ?? position + 1) !== position + 1);
    if (gap >= 0) history.gap = gap;
  }
  const sorted = [...histories.values()].sort((a, b) => a.time - b.time);
  assignNodes(sorted);
  return sorted;
}

/** Throws LogProblem unless the events' numbers rise. `areOrdered` says which neighbours to compare. */
function checkOrder(events: readonly LoggedEvent[], areOrdered: (a: LogPlace, b: LogPlace) => boolean): void {
  for (const [position, event] of events.entries()) {
    const before = events[position - 1];
    if (before === undefined || !areOrdered(before.place, event.place)) continue;
    const count = ownCount(event);
    const previous = ownCount(before);
    if (count === undefined && previous !== undefined)
      throw new LogProblem(
        event.place,
        `The clock has no entry for ${event.context.name}, but the previous event has one. The log is damaged; record the run again.`,
      );
    if (count === undefined || previous === undefined || count > previous) continue;
    const twin = events.slice(0, position).find((other) => ownCount(other) === count);
    throw new LogProblem(
      event.place,
      twin === undefined
        ? `The clock goes backwards: event ${count} of ${event.context.name} follows event ${previous}. Restore the order of the lines.`
        : `Event ${count} of ${event.context.name} is also at ${placeText(twin.place)}. Remove the copy, or pass only the logs of one run.`,
    );
  }
}

/** Throws LogProblem if an entry of the clock falls from one event to a later one. */
function checkClocks(events: readonly LoggedEvent[]): void {
  const known = new Map<LoggedContext, number>();
  for (const { clock, place } of events)
    for (const { context, count } of clock) {
      const before = known.get(context) ?? 0;
      if (count < before)
        throw new LogProblem(
          place,
          `The clock goes backwards: its entry for ${context.name} falls from ${before} to ${count}. The log is damaged; record the run again.`,
        );
      known.set(context, count);
    }
}
