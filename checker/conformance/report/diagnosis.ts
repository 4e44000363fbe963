/**
 * Finds the event to blame for a rejection.
 *
 * When a search fails, many processes are stuck, and most only wait for the one that went wrong. The search also keeps
 * no reasons, since that would slow it down. So the stuck events at its furthest points are replayed again, on a slower
 * program that reports each choice and false condition.
 *
 * The events are then ranked. One that no other process can repair comes first, and a read that merely blocks comes
 * last.
 */
import type { BoundEvent } from '../binding/bound-event.ts';
import { isReadingStart } from '../binding/bound-event.ts';
import type { Explanation } from '../search/explanation.ts';
import type { LoadedProgram } from '../../model/internals.ts';
import type { LoggedSpec } from '../logged-spec.ts';
import { EventOrder } from '../search/event-order.ts';
import type { Difference, Reason } from './report.ts';
import { mergedDifferences } from './report.ts';
import { distanceOf, reasonOf } from './reasons.ts';
import type { Mismatch } from '../replay/mismatch.ts';
import type { StuckPrefix } from '../search/furthest-prefixes.ts';
import { EventReplayer } from '../replay/event-replayer.ts';

/** Explains the stuck events at the furthest points of a search. */
export function differencesAt(
  spec: LoggedSpec,
  { bound: { events }, prefixes, restarts }: Explanation,
): readonly Difference[] {
  if (prefixes.length === 0) return [];
  const detailed = spec.detailed();
  const replayer = new EventReplayer(spec, detailed.program);
  replayer.acceptsKnownDifferences = true;
  replayer.restarts = restarts;
  const points = prefixes.map((prefix) => diagnose(replayer, detailed, events, prefix));
  // A wrong guess may be the longest prefix, only because unrelated processes ran further in it.
  const best = points.filter(
    (point) => !points.some((other) => overcomes(other, point) && !overcomes(point, other)),
  );
  return mergedDifferences((best.length > 0 ? best : points).flatMap(({ differences }) => differences));
}

interface Diagnosis {
  readonly explained: Int32Array;
  readonly culprit: BoundEvent | undefined;
  readonly differences: readonly Difference[];
}

/** True if the first diagnosis gets past the culprit of the second. */
function overcomes({ explained }: Diagnosis, { culprit }: Diagnosis): boolean {
  return culprit === undefined || (explained[culprit.process] as number) > culprit.position;
}

/** Takes all steps that need no choice, then lists the stuck events. An event that no other process can repair comes first. */
function diagnose(
  replayer: EventReplayer,
  detailed: LoadedProgram,
  events: readonly (readonly BoundEvent[])[],
  { explained, state, count }: StuckPrefix,
): Diagnosis {
  const order = new EventOrder(events);
  order.explained.set(explained);
  replayer.begin(state);
  const ready = (): readonly BoundEvent[] =>
    events.flatMap((_, process) => {
      const event = order.nextEventOf(process);
      if (event === undefined || order.awaitedProcess(event) !== undefined) return [];
      return event.restarted === undefined || isReadingStart(event) ? [event] : [];
    });
  const takeCertain = (event: BoundEvent): boolean => {
    if (order.conflictingProcesses(event).length > 0) return false;
    const [only, other] = replayer.outcomesOf(event);
    if (only === undefined || other !== undefined) return false;
    replayer.apply(only);
    (order.explained[event.process] as number) += 1;
    return true;
  };
  // The report counts only logged attempts, and not restarts.
  const attempts =
    count -
    events
      .flat()
      .filter(
        ({ restarted, process, position }) =>
          restarted !== undefined && position < (explained[process] as number),
      ).length;
  while (ready().some(takeCertain));
  const stuck = ready().flatMap((event) => {
    const found: { readonly reason: Reason; readonly progress: number; readonly distance: number }[] = [];
    let lightest = Infinity;
    const outcomes = replayer.outcomesOf(event, (mismatch) => {
      lightest = Math.min(lightest, weight(mismatch));
      const reason = reasonOf(event, mismatch, replayer, detailed, events);
      found.push({ reason, progress: replayer.progress, distance: distanceOf(mismatch) });
    });
    if (outcomes.length > 0) return [];
    const isFinal = order.conflictingProcesses(event, replayer.blamed).length === 0;
    found.sort((a, b) => b.progress - a.progress || a.distance - b.distance);
    const reasons = found.map(({ reason }) => reason);
    return [{ event, reasons, rank: (isFinal ? 0 : 10) + lightest }];
  });
  const differences = stuck
    .sort((a, b) => a.rank - b.rank)
    .map(({ event: { logged, label }, reasons }) => ({
      ...logged.place,
      process: logged.context.name,
      label,
      explained: attempts,
      reasons,
    }));
  return { explained: order.explained, culprit: stuck[0]?.event, differences };
}

/**
 * 0 if the event itself is wrong, 1 for a different value, and 2 for a blocked access. The higher, the more likely
 * another event is the cause.
 */
function weight(mismatch: Mismatch): number {
  if (mismatch.kind !== 'value') return 0;
  return mismatch.found === undefined ? 2 : 1;
}
