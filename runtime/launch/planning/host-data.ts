/**
 * A host program writes no list of contents, and chooses its own names. For example, it stores a durable archetype as
 * `main`, where the launcher looks for `ATill("front")`. So the list cannot guard what a host has stored.
 *
 * A stored state says which process it belongs to, so a run that would start that process anew is refused. Other data
 * do not say that, and may be meant for the host alone. They only get a warning.
 */
import { join, relative } from 'node:path';
import { archetypeEntry } from '../../node/inventory.ts';
import { formatList, Refusal } from '../refusal.ts';
import { storedDirectoryOf } from './data-folder.ts';
import type { StoredDirectory, UnlistedState } from './data-folder.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { storedModelValues } from './stored-values.ts';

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

/**
 * Rejects with a Refusal if a host has stored model values for which this run has strings. A warning would come too
 * late, because the first run records its form of ids for all later ones.
 */
export async function requireIdsOfHost({ folder, nodes, standIns }: Deployment): Promise<void> {
  if (standIns.length === 0) return;
  for (const { name, directory } of nodes) {
    const stored = storedDirectoryOf(folder, name);
    if (directory === undefined || stored?.owner === undefined || stored.contents !== undefined) continue;
    const found = await storedModelValues(directory);
    const ids = standIns.filter((id) => found.has(id));
    if (ids.length > 0)
      throw new Refusal(
        `${relative('', directory)} has ${formatList(ids)} as model values, but this run has strings, and would not find them. Set keepModelValues: true in the file of --settings. A compiled program needs model values as its constants too. To start afresh, pass --data with a new folder.`,
      );
  }
}
