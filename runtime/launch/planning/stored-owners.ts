/**
 * A node takes its id from its directory, so that it keeps its data when its processes change. The store's own test of
 * its owner then compares that id with itself, and would accept a directory that was swapped or copied:
 *
 *     mv bank.data/2 bank.data/1       the node 1 would run as 2, with the balance of 2
 *
 * This file decides whether a directory is the node's own, before any node opens it.
 */
import { relative } from 'node:path';
import { sameValue, toTlaString } from '../../tla/index.ts';
import { Refusal } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import { firstIdOf } from './deployment.ts';
import type { Deployment, PlannedNode } from './deployment.ts';

/** Throws a Refusal if a node would open the directory of another. */
export function requireOwnDirectories(deployment: Deployment): void {
  const problems = deployment.nodes.flatMap((node) => ownerProblem(node, deployment) ?? []);
  if (problems.length === 0) return;
  throw new Refusal(
    [
      ...problems,
      '  If a directory was moved or copied, give each node its own again. A node without one starts empty.',
      '  If the nodes have changed, put the process with that id back on this node. To start afresh, pass --data with a new folder.',
    ].join('\n'),
  );
}

/**
 * A directory is a node's own if its owner is one of the node's processes. The owner may also have left the spec. Then
 * only the stored name of the node shows that the directory has not come from elsewhere.
 */
function ownerProblem(node: PlannedNode, { nodes, folder }: Deployment): string | undefined {
  const { name, self, directory } = node;
  const hasOwner = ({ processes }: PlannedNode): boolean =>
    processes.some((one) => sameValue(one.self, self));
  if (directory === undefined || hasOwner(node)) return undefined;
  const start = `${relative('', directory)}: the directory belongs to the id ${toTlaString(self)}`;
  const other = nodes.find(hasOwner);
  if (other !== undefined) return `${start}, which runs on the node ${other.name}, and not on ${name}.`;
  const writer = storedDirectoryOf(folder, name)?.contents?.node;
  if (writer === name) return undefined;
  const origin = writer === undefined ? '' : ` of the node ${writer}`;
  return `${start}${origin}, but the node ${name} has the id ${toTlaString(firstIdOf(node))}.`;
}
