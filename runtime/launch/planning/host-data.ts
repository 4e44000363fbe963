/**
 * A host program writes no list of contents, and chooses its own names. For example, it stores a durable archetype as
 * `main`, where the launcher looks for `ATill("front")`. So the list cannot guard what a host has stored.
 *
 * A stored state says which process it belongs to, so a run that would start that process anew is refused. Other data
 * do not say that, and may be meant for the host alone. They only get a warning.
 */
import { join, relative } from 'node:path';
import { archetypeEntry } from '../../node/inventory.ts';
import { formatList } from '../refusal.ts';
import type { StoredDirectory, UnlistedState } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';

/** The states that a host has stored for durable processes of this node, which have none under their titles. */
export function statesOfHost(
  { processes }: PlannedNode,
  { contents, unlistedStates = [] }: StoredDirectory,
): readonly UnlistedState[] {
  const isNew = (title: string): boolean =>
    contents?.entries.includes(archetypeEntry(title)) !== true &&
    !unlistedStates.some(({ name }) => name === title);
  return unlistedStates.filter(
    ({ title }) => isNew(title) && processes.some((one) => one.title === title && one.durable !== false),
  );
}

/**
 * Warns of each directory that has data, but no list of them.
 * @param resumed By directory, the entries that this run opens there.
 */
export function unlistedDataWarnings(
  { folder }: Deployment,
  resumed: ReadonlyMap<string, readonly string[]>,
): readonly string[] {
  return folder.directories.flatMap(({ name, owner, contents }) => {
    if (owner === undefined || contents !== undefined) return [];
    const start = `warning: ${relative('', join(folder.path, name))} has data without a list of contents, as a host program writes them.`;
    const entries = resumed.get(name);
    return entries === undefined
      ? `${start} No node of this run uses that directory. Give it the name of its node, or move it out of the data folder.`
      : `${start} This run opens only ${formatList(entries)}. If the host has stored a variable under another name, give that as its option name.`;
  });
}
