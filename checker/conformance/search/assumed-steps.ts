/**
 * A killed program may have taken one more step than it logged. It may, for example, have taken a message from a full
 * queue, which let a sender continue. Without that step, the sender's next write looks impossible.
 *
 * So the search may add one *assumed step* after each log that ends without a stop line. The step has no script, and
 * may do whatever the spec allows. If the logs have clocks, it may only read: any process that saw one of its writes
 * would have it in its clock.
 */
import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/** One optional step for each process that may have been killed. */
export function assumedSteps(
  { events, timeline, parts, lives }: BoundLogs,
  replayer: EventReplayer,
): readonly BoundEvent[] {
  const onlyReads = timeline.some(({ causes }) => causes.length > 0);
  return events.flatMap((own, process): readonly BoundEvent[] => {
    const last = own.at(-1);
    if (last === undefined || last.next === 'Done' || lives.get(process)?.at(-1)?.stop !== undefined)
      return [];
    // The step is unknown, so it may touch every part that its process can name.
    const touched = new Map<number, boolean>();
    for (const variable of replayer.variables[process]?.values() ?? [])
      if (variable.kind === 'shared')
        for (const part of parts.partsOf(variable.slot))
          touched.set(part, !onlyReads || variable.isChangedByReads || touched.get(part) === true);
    return [
      {
        ...last,
        logged: { ...last.logged, isAborted: false, isUnconfirmed: false, choices: [] },
        position: own.length,
        causes: [],
        vectorClock: last.vectorClock.with(process, own.length),
        restarted: undefined,
        entered: undefined,
        step: undefined,
        next: undefined,
        locals: [],
        localAccesses: [],
        shared: [],
        touched: [...touched].map(([part, isWritten]) => ({ part, isWritten })),
        slotInDoubt: undefined,
        isAssumed: true,
        onlyReads,
      },
    ];
  });
}
