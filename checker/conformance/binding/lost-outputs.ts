/**
 * Finds the outputs that a step wrote, but that never reached the host.
 *
 * An output may wait twice after its step has committed: for the disk (`held`, until a line `released`), and then for
 * the host (`queued`, until a line `taken`). A crash loses it in either place. The checker models that with the
 * operator `M_Unsent`, and the replay applies the same operator to the accesses found here.
 */
import type { History } from '../logs/history.ts';
import { ownCount } from '../logs/history.ts';
import type { Log, LoggedAccess, LoggedEvent } from '../logs/log.ts';

/** The accesses whose outputs, if they have any, never reached the host. `histories` has the oldest first. */
export function unsentAccesses(
  histories: readonly History[],
  logs: readonly Log[],
): ReadonlySet<LoggedAccess> {
  // If the end of a file was not read, its `released` and `taken` lines may be there.
  const cut = new Set(
    logs.flatMap(({ unread, starts }) => (unread === undefined ? [] : starts.map(({ context }) => context))),
  );
  const lastBoots = new Map(histories.map(({ node, context }) => [node ?? context.name, context.boot]));
  // Until a restart, the host may still take what is queued. But no log shows the restart of an idle or finished instance.
  const isOver = ({ node, context, starts }: History): boolean =>
    starts.some(({ stay }) => stay !== undefined) || lastBoots.get(node ?? context.name) !== context.boot;
  const whole = histories.filter(({ context }) => !cut.has(context));
  return new Set([
    ...whole.flatMap(unreleasedIn).flatMap(({ accesses }) => accesses),
    ...whole.filter(isOver).flatMap(untakenIn),
  ]);
}

/**
 * The steps whose outputs were still waiting for the disk when their process died, or when that disk failed. A log that
 * ends for another reason does not say what became of them.
 */
function unreleasedIn({ events, released, stop }: History): readonly LoggedEvent[] {
  return stop !== undefined && stop.failure?.kind !== 'storage'
    ? []
    : events.filter((event) => event.isHeld === true && (ownCount(event) ?? 0) > released);
}

/** The writes that were queued for the host, and that it never took. */
function untakenIn({ events, starts, stop }: History): readonly LoggedAccess[] {
  const taken = new Set(starts.flatMap((start) => start.taken ?? []).map(String));
  const left = starts.flatMap(({ queued = [] }) => queued).filter((write) => !taken.has(String(write)));
  if (left.length === 0 || stop?.reason === 'limit') return [];
  const byCount = new Map(events.map((event) => [ownCount(event), event]));
  return left.flatMap(([count, position]) => byCount.get(count)?.accesses[position] ?? []);
}
