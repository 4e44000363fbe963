/**
 * Cuts off the events that cannot be judged, because they depend on an event that no log has.
 *
 * If B's fifth event received a message from A's ninth, and A's log ends after eight, the spec has no such message.
 * Rejecting B would blame a correct program. So B's history is cut after four events, and so is every history that
 * depends on the rest of B's. The cuts shrink until none changes.
 *
 * A crash normally loses a few last lines that no other node has seen, and the next life is still judged. If more is
 * missing, the state after the restart is unknown, and the later lives of that node are cut off entirely.
 */
import type { History } from '../logs/history.ts';
import type { LoggedContext, LoggedEvent } from '../logs/log.ts';

/** The end of a history that depends on an event which no log has. */
export interface Unjudged {
  readonly first: LoggedEvent;
  readonly count: number;
  /** The context whose event is missing. */
  readonly missing: LoggedContext;
}

/** The place at which one history is cut. */
interface Cut {
  readonly history: History;
  /** The previous life of the same process. */
  readonly previous: Cut | undefined;
  /** The number of events to judge. It only ever shrinks. */
  end: number;
  /** The context whose missing event causes the cut. */
  missing: LoggedContext;
  /** The number of its events that other nodes know of. */
  seen: number;
  /** More is missing than the last slice before a crash, so the state after a restart is unknown. */
  isBroken: boolean;
}

/** Cuts each history before its first event that depends on a missing one. */
export function withoutUnjudged(histories: readonly History[]): {
  readonly judged: readonly History[];
  readonly unjudged: readonly Unjudged[];
} {
  const cuts = initialCuts(histories);
  const all = [...cuts.values()];
  while (all.filter((cut) => shorten(cut, cuts)).length > 0);
  return {
    judged: all
      .filter(({ previous }) => previous === undefined || !endsInUnknownState(previous))
      .map((cut) => judgedPart(cut, cuts)),
    unjudged: all.flatMap(({ history: { events }, end, missing }) => {
      const first = events[end];
      return first === undefined ? [] : [{ first, count: events.length - end, missing }];
    }),
  };
}

function judgedPart({ history, end, isBroken }: Cut, cuts: ReadonlyMap<LoggedContext, Cut>): History {
  const { events, initial } = history;
  const part =
    end === events.length ? history : { ...history, events: events.slice(0, end), stop: undefined };
  // The first event has the causes of the initial values too, so they are complete if that is judged.
  if (initial === undefined || end > 0) return part;
  const lacksCause = initial.clock.some(({ context, count }) => count > (cuts.get(context)?.end ?? 0));
  return isBroken || lacksCause ? { ...part, initial: undefined } : part;
}

function initialCuts(histories: readonly History[]): ReadonlyMap<LoggedContext, Cut> {
  const cuts = new Map<LoggedContext, Cut>();
  const latest = new Map<string, Cut>();
  for (const history of histories) {
    const { context, events, stop, gap } = history;
    const isBroken = gap !== undefined || stop?.reason === 'limit';
    const end = gap ?? events.length;
    const cut = { history, previous: latest.get(context.name), end, missing: context, seen: 0, isBroken };
    cuts.set(context, cut);
    latest.set(context.name, cut);
  }
  for (const { context, events } of histories)
    for (const { clock } of events)
      for (const entry of clock) {
        const cut = cuts.get(entry.context);
        if (cut !== undefined && entry.context.boot !== context.boot)
          cut.seen = Math.max(cut.seen, entry.count);
      }
  return cuts;
}

function endsInUnknownState({ isBroken, seen, end }: Cut): boolean {
  return isBroken || seen > end;
}

/** Moves a cut before the first event that depends on something beyond another cut. Returns true if the cut changed. */
function shorten(cut: Cut, cuts: ReadonlyMap<LoggedContext, Cut>): boolean {
  const { context, events, node, time } = cut.history;
  const isEarlierBoot = ({ history }: Cut): boolean =>
    node !== undefined &&
    history.node === node &&
    history.context.boot !== context.boot &&
    history.time < time;
  // This life builds on the earlier boots of its node, and on the previous life of each process that started with it.
  const predecessorVia = (other: Cut): Cut | undefined => {
    if (isEarlierBoot(other)) return other;
    return other.history.context.life === context.life ? other.previous : undefined;
  };
  const lost = [...cuts.values()]
    .map(predecessorVia)
    .find((earlier) => earlier !== undefined && endsInUnknownState(earlier));
  if (lost !== undefined && (cut.end > 0 || !cut.isBroken)) {
    Object.assign(cut, { end: 0, missing: lost.missing, isBroken: true });
    return true;
  }
  for (let position = 0; position < cut.end; position += 1)
    for (const entry of (events[position] as LoggedEvent).clock) {
      const other = cuts.get(entry.context);
      if (entry.count <= (other?.end ?? 0)) continue;
      cut.end = position;
      cut.missing = other?.missing ?? entry.context;
      cut.isBroken ||= other === undefined || entry.context.boot !== context.boot;
      return true;
    }
  return false;
}
