/**
 * Splits a run with many instances into groups that can be judged alone.
 *
 * Each event costs time for every process beside it, so one search over thousands of instances takes quadratic time.
 * But most instances share nothing. A union-find joins the processes that sharing.ts links, and each resulting group
 * gets its own copy of the logs.
 *
 * The price is that a formula which relates two instances is tested only within a group.
 */
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Log, LoggedContext, LoggedStart } from '../logs/log.ts';
import type { Sharing } from './sharing.ts';

/** The logs of processes that affect no others. */
export interface Group {
  readonly logs: readonly Log[];
  /** One for each process. */
  readonly contexts: readonly LoggedContext[];
}

/**
 * Splits a run into groups, the oldest first. Each instance is with the processes that it shares a variable with. All
 * other archetypes are in one group.
 */
export function groupsOf(logs: readonly Log[], sharing: Sharing): readonly Group[] {
  const starts = logs.flatMap((log) => log.starts).sort((a, b) => a.time - b.time);
  const contexts = new Map(starts.map(({ context }) => [context.name, context]));
  const leaders = new Map<string, string>();
  const leaderOf = (name: string): string => {
    let leader = name;
    while (leaders.has(leader)) leader = leaders.get(leader) as string;
    if (leader !== name) leaders.set(name, leader);
    return leader;
  };
  const join = (names: Iterable<string>): void => {
    const [first = '', ...others] = new Set([...names].map(leaderOf));
    for (const other of others) leaders.set(other, first);
  };
  const others = new Set(starts.flatMap(({ stay, context }) => (stay === undefined ? context.name : [])));
  const instances = new Map<string, string[]>();
  for (const { name, self } of contexts.values())
    if (!others.has(name))
      instances.set(toTlaString(self), [...(instances.get(toTlaString(self)) ?? []), name]);
  join(others);
  for (const names of sharing.links(instances)) join(names);

  const groups = new Map<string, { logs: Log[]; contexts: LoggedContext[] }>();
  for (const context of contexts.values()) {
    const group = groups.get(leaderOf(context.name)) ?? { logs: [], contexts: [] };
    groups.set(leaderOf(context.name), group);
    group.contexts.push(context);
  }
  for (const log of logs)
    for (const leader of new Set(log.starts.map(({ context }) => leaderOf(context.name)))) {
      const isOwn = ({ context }: { readonly context: LoggedContext }): boolean =>
        leaderOf(context.name) === leader;
      // Drop the clock entries for other groups, which only the clock or an output can have caused. Keep those for a
      // process without any log, since it may have done anything.
      const matters = (entry: { readonly context: LoggedContext }): boolean =>
        isOwn(entry) || !contexts.has(entry.context.name);
      groups.get(leader)?.logs.push({
        ...log,
        starts: log.starts.filter(isOwn),
        stops: log.stops.filter(isOwn),
        events: log.events.filter(isOwn).map((event) => ({ ...event, clock: event.clock.filter(matters) })),
      });
    }
  // A file without a header belongs to no process, but the verdict must count it if it was not read.
  [...groups.values()][0]?.logs.push(
    ...logs.filter((log) => log.starts.length === 0 && log.deletions === undefined),
  );
  const common = starts.flatMap(({ context, found = [] }) =>
    found
      .filter(({ indices }) => !indices.some((index) => instances.has(toTlaString(index))))
      .map((access) => ({ access, identity: sharing.identityOf(context, access.variable) })),
  );
  // Only the first access to a stored value logs it, but other groups may use it too.
  const withCommon = (start: LoggedStart): LoggedStart => {
    const found = (start.recovered ?? []).flatMap((variable) =>
      common.flatMap(({ access, identity }) =>
        identity === sharing.identityOf(start.context, variable) ? { ...access, variable } : [],
      ),
    );
    return { ...start, found: [...(start.found ?? []), ...found] };
  };
  return [...groups.values()].map((group) => ({
    ...group,
    logs: group.logs.map((log) => ({ ...log, starts: log.starts.map(withCommon) })),
  }));
}
