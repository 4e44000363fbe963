/**
 * Prepares a run that has instances or begins with stored data, so that the search need not guess.
 *
 * It gives each context an `Entry` where one is needed, which says how the context gets its first state. It also
 * removes the steps of instances that never reached the disk, since the spec's run is then one that crashed before
 * them. stays.ts finds those steps from the headers alone.
 *
 * If the storage has lost a confirmed step, no removal can repair the run, and the result has a violation.
 */
import type { History } from '../logs/history.ts';
import { historiesOf } from '../logs/histories.ts';
import type { Log, LoggedContext, LoggedEvent, LoggedStart } from '../logs/log.ts';
import { placeText } from '../logs/log.ts';
import { counted } from '../report/report.ts';
import type { Violation } from '../report/report.ts';
import { earlierData } from './earlier-data.ts';
import type { Sharing } from './sharing.ts';
import type { StayChain, Stay } from './stays.ts';
import { countOf, entryOf, chainOf } from './stays.ts';

export interface EnteredLogs {
  /** Their headers have an `entry` where one is needed, and the lost steps of instances are gone. */
  readonly logs: readonly Log[];
  readonly violation: Violation | undefined;
  /** One for each instance. */
  readonly chains: readonly StayChain[];
  /** The number of steps that were left out. */
  readonly lost: number;
  /** The log of some stay is missing. */
  readonly hasGaps: boolean;
}

/** Returns the logs unchanged if no header mentions instances or stored data. Throws LogProblem. */
export function withEntries(logs: readonly Log[], sharing: Sharing, mayRollBack: boolean): EnteredLogs {
  const isNeeded = logs.some(({ starts }) => starts.some((one) => (one.stay ?? one.recovered) !== undefined));
  if (!isNeeded) return { logs, violation: undefined, chains: [], lost: 0, hasGaps: false };
  const histories = historiesOf(logs);
  const changes = new Map<LoggedContext, Pick<LoggedStart, 'entry' | 'time'>>();
  const instances = new Map<string, History[]>();
  const known = new Set<string>();
  for (const history of histories) {
    const { context, start, time } = history;
    if (start?.stay === undefined)
      changes.set(context, { time, entry: entryOf(history, known.has(context.name)) });
    else if (instances.get(context.name)?.push(history) === undefined) instances.set(context.name, [history]);
    known.add(context.name);
  }
  const deletions = new Map<string, LoggedStart[]>();
  for (const deletion of logs.flatMap((log) => log.deletions ?? []))
    deletions.set(deletion.context.name, [...(deletions.get(deletion.context.name) ?? []), deletion]);
  const data = earlierData(histories, sharing);
  const events = logs.flatMap((log) => log.events);
  const facts = {
    seen: seenElsewhere(events),
    boots: new Set(histories.map((one) => one.context.boot)),
    deletions,
    mayRollBack,
  };
  const chains = [...instances.values()].map((own) => chainOf(own, facts));
  const stays = new Map(chains.flatMap((chain) => chain.stays.map((stay) => [stay.history.context, stay])));
  for (const [context, { entry, time }] of stays) changes.set(context, { entry, time });
  const keptOf = (context: LoggedContext): number => stays.get(context)?.kept ?? Infinity;
  if (stays.size > 0) keepSeenChanges(events, stays, sharing);
  const isKept = (event: LoggedEvent): boolean => countOf(event) <= keptOf(event.context);
  // A size limit has its own verdict. It may hide the end of a stay, or a deletion.
  const isCut = logs.some(
    ({ unread, stops }) => unread !== undefined || stops.some((one) => one.reason === 'limit'),
  );
  const lost = events.filter((event) => !isKept(event) && !event.isAborted).length;
  return {
    logs: logs.flatMap((log) => {
      const starts = log.starts.filter(({ context }) => keptOf(context) >= 0);
      if (starts.length === 0 && log.starts.length > 0) return [];
      return {
        ...log,
        starts: starts.map((start) => ({
          ...start,
          ...changes.get(start.context),
          ...data.get(start.context),
        })),
        stops: log.stops.filter(({ context }) => keptOf(context) >= 0),
        events: log.events.filter(isKept).map((event) => ({
          ...event,
          clock: event.clock.filter(({ context, count }) => count <= keptOf(context)),
        })),
      };
    }),
    violation: chains.flatMap(
      (chain) => violationIn(isCut ? { ...chain, repeated: undefined } : chain) ?? [],
    )[0],
    chains,
    lost,
    hasGaps: !isCut && chains.some(({ orphans }) => orphans.length > 0),
  };
}

/** For each context, the number of its events that other nodes know of. */
function seenElsewhere(events: readonly LoggedEvent[]): ReadonlyMap<LoggedContext, number> {
  const seen = new Map<LoggedContext, number>();
  for (const event of events)
    for (const { context, count } of event.clock)
      if (context.boot !== event.context.boot) seen.set(context, Math.max(count, seen.get(context) ?? 0));
  return seen;
}

/** A lost step stays in the run if a remaining event may have read its changes. The restart of their node undoes it. */
function keepSeenChanges(
  events: readonly LoggedEvent[],
  stays: ReadonlyMap<LoggedContext, Stay>,
  sharing: Sharing,
): void {
  const keptOf = (context: LoggedContext): number => stays.get(context)?.kept ?? Infinity;
  const remaining = events.filter((event) => countOf(event) <= keptOf(event.context));
  const followed = new Set(remaining);
  for (const event of followed)
    for (const { context, count } of event.clock) {
      const stay = stays.get(context);
      if (stay === undefined || count <= stay.kept) continue;
      // A clock names only direct causes, so the event also depends on the causes of these.
      const causes = stay.history.events.filter(
        (cause) => countOf(cause) > stay.kept && countOf(cause) <= count,
      );
      for (const cause of causes) followed.add(cause);
      const visible = causes.findLast((cause) => sharing.isVisible(cause));
      if (visible !== undefined) stay.kept = countOf(visible);
    }
}

function violationIn({ fork, repeated }: StayChain): Violation | undefined {
  const [lost, next = repeated] = fork ?? [];
  if (next === undefined) return undefined;
  const step = lost?.storing.find((event) => countOf(event) === lost.confirmed) ?? lost?.history;
  const summary =
    step === undefined
      ? 'the storage has lost an instance'
      : 'the storage has lost a step of an instance, or two processes ran it at once';
  const message =
    step === undefined
      ? 'it starts again although it was stored, and no log deletes it. Record each run into its own folder, and keep the logs of all processes'
      : `the step at ${placeText(step.place)} was confirmed, but this stay resumed from a state without it`;
  return {
    ...next.history.place,
    summary,
    process: next.history.context.name,
    label: '(start)',
    explained: 0,
    reasons: [{ place: undefined, condition: undefined, choices: [], message }],
  };
}

export function instanceNotes(runs: readonly EnteredLogs[]): readonly string[] {
  const chains = runs.flatMap((run) => run.chains);
  const lost = runs.reduce((sum, run) => sum + run.lost, 0);
  if (chains.length === 0) return [];
  const stays = chains.reduce((sum, chain) => sum + chain.stays.length, 0);
  const orphans = chains.flatMap((chain) => chain.orphans);
  return [
    `The run has ${counted(chains.length, 'instance')}, with ${counted(stays, 'stay')} in memory. Their value parameters are taken from the logs.`,
    lost > 0 &&
      `Not judged: ${counted(lost, 'step')} of instances that never reached the disk, and had no effect.`,
    orphans[0] !== undefined &&
      `Missing: the log before ${counted(orphans.length, 'stay')}, first ${placeText(orphans[0].history.place)}.`,
  ].filter((note) => note !== false);
}
