import type { History } from './history.ts';

/** The start of a life that follows another. */
export interface Restart {
  /** The history that stands for it in reports: if possible, that of a process which has run before. */
  readonly first: History;
  readonly processes: readonly number[];
  /** See `TimelineEvent.isRerun`. */
  readonly isRerun: boolean;
}

interface Life {
  readonly members: readonly History[];
  readonly restart: Restart | undefined;
}

/**
 * Groups histories by life, oldest first. The restart of a node affects all its processes, also those that have finished
 * or start later. If the logs name no node, or its scheduler goes on, a restart affects the members of the new life.
 * The entry of a stay takes the place of such a restart.
 */
export function* livesOf(
  histories: readonly History[],
  processOf: (history: History) => number,
): Generator<Life> {
  const lives = new Map<string, History[]>();
  /** For each process, the node of its latest life so far, or else of its first. */
  const homes = new Map<number, number | undefined>();
  for (const history of histories) {
    const { life } = history.context;
    if (lives.get(life)?.push(history) === undefined) lives.set(life, [history]);
    if (!homes.has(processOf(history))) homes.set(processOf(history), history.node);
  }
  const nodeBoots = new Map<number | undefined, string>();
  const processBoots = new Map<number, string>();
  const rebooted = new Set<string>();
  for (const members of lives.values()) {
    const first = members[0] as History;
    const { node } = first;
    const { boot } = first.context;
    const processes = members.map(processOf);
    const again = members.find((history) => {
      const last = processBoots.get(processOf(history));
      return rebooted.has(boot) ? last === boot : last !== undefined;
    });
    const isRerun = again !== undefined && processBoots.get(processOf(again)) === boot;
    const isReboot = node !== undefined && (nodeBoots.get(node) ?? boot) !== boot;
    nodeBoots.set(node, boot);
    for (const process of processes) {
      homes.set(process, node);
      processBoots.set(process, boot);
    }
    if (isReboot) {
      rebooted.add(boot);
      const all = [...homes].flatMap(([process, home]) => (home === node ? [process] : []));
      yield { members, restart: { first: again ?? first, processes: all, isRerun } };
    } else if (again === undefined || (again.start?.entry !== undefined && again.start.stay !== undefined))
      yield { members, restart: undefined };
    else yield { members, restart: { first: again, processes, isRerun } };
  }
}
