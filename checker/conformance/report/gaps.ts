/**
 * Decides whether missing events rule out a verdict.
 *
 * Incomplete logs can mislead in both directions. A run may seem to conform because most of it was cut off, or seem to
 * differ because the log of a sender is missing. Either case must be `undecided`. But a crash always cuts off a few
 * lines, and that must not cost the verdict.
 */
import type { Log } from '../logs/log.ts';
import { loggedText } from '../logs/log.ts';
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';
import type { Difference } from './report.ts';

/** True if too little of a run was judged to call it conforming. The user's own limits and short tails are excused. */
export function isPartlyJudged(
  logs: readonly Log[],
  { unjudged, histories }: BoundLogs,
  judged: number,
): boolean {
  const stops = logs.flatMap((log) => log.stops);
  if (logs.some(({ unread, isLimited }) => unread !== undefined && isLimited !== true)) return true;
  if (stops.some(({ isDefault }) => isDefault === true)) return true;
  let tail = 0;
  for (const { missing, count } of unjudged) {
    const history = histories.find(({ context }) => context === missing);
    const files = logs.filter(({ starts, events }) => (starts[0] ?? events[0])?.context === missing);
    const isCut = ({ isLimited, starts, events }: Log): boolean =>
      isLimited === true && (history !== undefined || starts.length + events.length === 0);
    if ((history === undefined ? logs : files).some(isCut) || history?.stop?.reason === 'limit') continue;
    if (history === undefined || history.stop !== undefined || history.gap !== undefined) return true;
    tail += count;
  }
  // A tail is short if it has at most 5 % of the judged events, or at most 25 % and ten events.
  return tail > Math.max(judged / 20, Math.min(10, judged / 4));
}

/**
 * The processes whose missing events may explain a stuck read. Clocks usually show that events are missing, but some of
 * our messages carry none. `hasUnknownIds` is true if the spec's processes are only those that have logs.
 */
export function unseenSenders(
  logs: readonly Log[],
  { timeline, lives, unjudged, parts }: BoundLogs,
  { variables, names }: EventReplayer,
  stuck: { readonly differences: readonly Difference[]; readonly blamed: ReadonlySet<number> },
  hasUnknownIds: boolean,
): readonly string[] {
  const reads = timeline
    .filter(
      ({ logged: { place, clock } }) =>
        clock.length === 1 &&
        stuck.differences.some(({ file, line }) => file === place.file && line === place.line),
    )
    .flatMap(({ shared, process }) =>
      shared
        .filter(({ isMessage, part }) => isMessage === true && stuck.blamed.has(part))
        .map(({ part, value }) => ({ process, part, value, slot: parts.slotOf(part) })),
    );
  const incomplete = new Set([
    ...unjudged.flatMap(({ first, missing }) => [first.context.name, missing.name]),
    ...logs.flatMap(({ torn, starts }) =>
      torn === undefined ? [] : starts.map(({ context }) => context.name),
    ),
  ]);
  const senders = names.filter((name, sender) => {
    const isSilent = (lives.get(sender) ?? []).every(
      ({ events, stop }) => events.length === 0 && stop === undefined,
    );
    const slots = [...(variables[sender]?.values() ?? [])].map(({ slot }) => slot);
    return (
      (isSilent || incomplete.has(name)) &&
      reads.some(({ process, slot }) => process !== sender && slots.includes(slot))
    );
  });
  // A reordered or repeated message raises no clock entry either, but a log shows who sent it.
  const isSent = (read: (typeof reads)[number]): boolean =>
    timeline.some(({ shared }) =>
      shared.some(
        ({ kind, part, value }) =>
          kind === 'write' && part === read.part && loggedText(value) === loggedText(read.value),
      ),
    );
  return hasUnknownIds && !reads.every(isSent) ? [...senders, 'a process without a log'] : senders;
}
