/**
 * The replicas of a `Replicated` variable cannot change. If the settings go from one node to three, the old node refuses
 * its data, and a run of all nodes ends there. But with `--node`, the two new ones do not hear of that. They are a
 * majority, and begin a second history from the initial value.
 *
 * To them, this looks like the first start of a new system with one machine down, which must work. So we can only warn.
 */
import { formatList } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import type { Deployment } from './deployment.ts';
import type { Selection } from './selection.ts';
import { variableEntry } from './stored-state.ts';

/** A warning for each variable that a node replicates with nodes elsewhere, and has not stored before. */
export function newReplicaWarnings(
  { folder, uses }: Deployment,
  { nodes, isWhole }: Selection,
): readonly string[] {
  const [node] = nodes;
  if (isWhole || node === undefined) return [];
  const stored = storedDirectoryOf(folder, node.name);
  // The data of a host program have no list, and get their own warning.
  if (stored !== undefined && stored.contents === undefined) return [];
  const listed = new Set(stored?.contents?.entries);
  return [...uses].flatMap(([variable, all]) => {
    const holders = new Set(
      all.flatMap(({ plan, process }) => (plan?.model === 'Replicated' ? process.node : [])),
    );
    const isNew = all.some(
      ({ plan, process }) =>
        plan?.model === 'Replicated' &&
        process.node === node.name &&
        !listed.has(variableEntry(process, plan, node)),
    );
    if (!isNew || holders.size === 1) return [];
    return [
      `warning: the node ${node.name} starts a new replica of ${variable}. A majority of new replicas begins from the initial value, even if another node has data.`,
      `  That is right for a new system. If ${variable} has had other nodes than ${formatList([...holders])}, stop now, and give it a new name and its last value. See "When a majority is lost" in docs/resources/replicated.md.`,
    ].join('\n');
  });
}
