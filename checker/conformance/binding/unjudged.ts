import type { History } from '../logs/history.ts';
import type { LoggedContext, LoggedEvent } from '../logs/log.ts';

/** The end of a history that depends on an event which no log has. */
export interface Unjudged {
  readonly first: LoggedEvent;
  readonly count: number;
  /** The context whose event is missing. */
  readonly missing: LoggedContext;
}

interface Cut {
  readonly history: History;
  /** The previous life of the same process. */
  readonly previous: Cut | undefined;
  /** The number of events to judge. */
  end: number;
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

/** Returns true if the cut changed. */
function shorten(cut: Cut, cuts: ReadonlyMap<LoggedContext, Cut>): boolean {
  const { context, events, node, time } = cut.history;
  const isEarlierBoot = ({ history }: Cut): boolean =>
    node !== undefined &&
    history.node === node &&
    history.context.boot !== context.boot &&
    history.time < time;
  const lost = [...cuts.values()]
    .map((other) =>
      isEarlierBoot(other) ? other : other.history.context.life === context.life && other.previous,
    )
    .find((earlier): earlier is Cut => typeof earlier === 'object' && endsInUnknownState(earlier));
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
