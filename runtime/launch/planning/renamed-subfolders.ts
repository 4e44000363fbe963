/**
 * The option `subfolders` names each folder after a variable, or after an archetype and its parameter. So a new name in
 * the spec would start an empty folder, and abandon the files:
 *
 *     store/AStore.files/a/note      written before the parameter `files` became `disk`
 *     store/AStore.disk/             where the run now looks
 *
 * No inventory can guard these folders. A node that has only files has no store, and the files may outlive its data
 * folder. So we look at the directory itself.
 */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { formatList, orRefuse, Refusal } from '../refusal.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import type { Reference } from './parameters.ts';

/** The names that `subfolderOf` can give to a folder, such as `disk` and `AStore.files`. */
const subfolderName = /^\w+(\.\w+)?$/;

/**
 * Throws a Refusal if a file system would start a new subfolder beside one that the run does not use.
 * @param localNodes Those that run on this machine.
 */
export function requireSubfoldersResumed(deployment: Deployment, localNodes: readonly PlannedNode[]): void {
  const used = [deployment.folder.path, ...fileSystemsOf(deployment.nodes).map(({ directory }) => directory)];
  const isUsed = (path: string): boolean => used.some((one) => (resolve(one) + sep).startsWith(path + sep));
  const missing = new Map<string, string>();
  for (const { directory, mapping, isInSubfolder } of fileSystemsOf(localNodes)) {
    // The last folder of a private file system is the id of its process, and a new process has no earlier files.
    const named = mapping.variable === undefined ? dirname(directory) : directory;
    if (isInSubfolder && !existsSync(named)) missing.set(named, mapping.place);
  }
  for (const [folder, place] of missing) {
    const parent = dirname(folder);
    if (!existsSync(parent)) continue;
    const unused = orRefuse(place, () => readdirSync(parent, { withFileTypes: true }))
      .filter((entry) => entry.isDirectory() && subfolderName.test(entry.name))
      .map(({ name }) => name)
      .filter((name) => !isUsed(join(parent, name)));
    if (unused.length === 0) continue;
    throw new Refusal(
      `${place}: this run would start the new folder ${relative('', folder)}, and would not use ${formatList(unused)} beside it.\n` +
        `  If a name in the spec has changed, rename the old folder to ${basename(folder)}. To start without those files, create the new folder empty.`,
    );
  }
}

function fileSystemsOf(
  nodes: readonly PlannedNode[],
): readonly (Reference & { readonly directory: string })[] {
  return nodes
    .flatMap(({ processes }) => processes.flatMap(({ references }) => references))
    .flatMap((reference) => {
      const directory = reference.plan?.model === 'FileSystem' && reference.plan.options['directory'];
      return typeof directory === 'string' ? { ...reference, directory } : [];
    });
}
