import type { History } from '../logs/histories.ts';
import { ownCount } from '../logs/histories.ts';
import type { Log, LoggedEvent } from '../logs/log.ts';

/**
 * The steps whose outputs were still waiting for the disk when their process died, or when that disk failed. A log that
 * ends for another reason does not say what became of them.
 */
export function unreleasedEvents(
  histories: readonly History[],
  logs: readonly Log[],
): ReadonlySet<LoggedEvent> {
  const cut = new Set(
    logs.flatMap(({ unread, starts }) => (unread === undefined ? [] : starts.map(({ context }) => context))),
  );
  return new Set(
    histories.flatMap(({ context, events, released, stop }) =>
      cut.has(context) || (stop !== undefined && !stop.message.startsWith('DurabilityError'))
        ? []
        : events.filter((event) => event.isHeld === true && (ownCount(event) ?? 0) > released),
    ),
  );
}
