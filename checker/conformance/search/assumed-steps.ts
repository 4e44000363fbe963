import type { BoundLogs } from '../binding/bind-logs.ts';
import type { BoundEvent } from '../binding/bound-event.ts';
import type { EventReplayer } from '../replay/event-replayer.ts';

/**
 * Adds an optional step after the end of each log, because a killed program may have taken one more step than it
 * logged. If the logs have clocks, that step may only read: any process that saw one of its writes would have it in its
 * clock.
 */
export function assumedSteps(
  { events, timeline, parts, lives }: BoundLogs,
  replayer: EventReplayer,
): readonly BoundEvent[] {
  const onlyReads = timeline.some(({ causes }) => causes.length > 0);
  return events.flatMap((own, process): readonly BoundEvent[] => {
    const last = own.at(-1);
    if (last === undefined || last.next === 'Done' || lives.get(process)?.at(-1)?.stop !== undefined)
      return [];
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
