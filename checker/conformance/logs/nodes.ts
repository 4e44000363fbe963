/**
 * Recognises the same node before and after a crash.
 *
 * A restart affects all archetypes of a node, so validation must know which lives belong to one. The headers name the
 * node, but that name changes with the data directory. So a boot continues a node that has fallen silent and has the
 * same name. Failing that, it continues a silent node that ran some of its processes.
 */
import type { History } from './history.ts';

/** The contexts of one scheduler, from the start of a node to its crash. */
interface Boot {
  /** The names of the node in the headers. */
  readonly names: Set<string>;
  readonly processes: Set<string>;
  readonly histories: History[];
  readonly start: number;
  end: number;
}

/** Sets `node` in the histories whose headers name one. They must be sorted by time. */
export function assignNodes(histories: readonly History[]): void {
  /** The latest boot of each node, and the processes of all its boots. */
  const nodes: { last: Boot; readonly processes: Set<string> }[] = [];
  for (const boot of bootsOf(histories)) {
    const silent = nodes.filter(({ last }) => last.end <= boot.start);
    let node =
      silent.find(({ last }) => [...boot.names].some((name) => last.names.has(name))) ??
      silent.findLast(({ processes }) => [...boot.processes].some((name) => processes.has(name)));
    if (node === undefined) nodes.push((node = { last: boot, processes: new Set() }));
    node.last = boot;
    for (const name of boot.processes) node.processes.add(name);
    const number = nodes.indexOf(node);
    for (const history of boot.histories) history.node = number;
  }
}

function bootsOf(histories: readonly History[]): Iterable<Boot> {
  const boots = new Map<string, Boot>();
  for (const history of histories) {
    const { context, start, time, events } = history;
    if (start?.node === undefined) continue;
    let boot = boots.get(context.boot);
    if (boot === undefined) {
      boot = { names: new Set(), processes: new Set(), histories: [], start: time, end: time };
      boots.set(context.boot, boot);
    }
    boot.names.add(start.node);
    boot.processes.add(context.name);
    boot.histories.push(history);
    boot.end = Math.max(boot.end, events.at(-1)?.time ?? time);
  }
  return boots.values();
}
