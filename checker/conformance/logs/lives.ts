/**
 * Finds the restarts of a run. No log has a line for a crash, so a restart shows only as a new life that follows
 * another.
 *
 *   earlier life          new life                   the restart affects
 *   boot 9f2c of a node   boot 41be of that node     all processes of the node, also those that finished or start later
 *   9f2c                  9f2c_2, of that scheduler  the members of the new life: a *rerun*
 *   a log without a node  the same process again     the members of the new life
 *
 * A new stay of an instance is no restart here, because its entry takes that place.
 */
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

/** Groups histories by life, oldest first, each with the restart that precedes it. */
export function* livesOf(
  histories: readonly History[],
  processOf: (history: History) => number,
): Generator<Life> {
  const lives = new Map<string, History[]>();
  /** For each process, the node of its latest life so far, or else of its first. */
  const homes = new Map<number, number | undefined>();
  for (const history of histories) {
    const { life } = history.context;
    const members = lives.get(life);
    if (members === undefined) lives.set(life, [history]);
    else members.push(history);
    if (!homes.has(processOf(history))) homes.set(processOf(history), history.node);
  }
  // The latest boot of each node and of each process so far.
  const nodeBoots = new Map<number | undefined, string>();
  const processBoots = new Map<number, string>();
  // The boots whose restart of a whole node has been yielded. It covers all earlier boots of their processes.
  const rebooted = new Set<string>();
  for (const members of lives.values()) {
    const first = members[0] as History;
    const { node } = first;
    const { boot } = first.context;
    const processes = members.map(processOf);
    // A member whose process has run before, and that no earlier restart covers.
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
