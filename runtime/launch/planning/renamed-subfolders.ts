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
import type { Dirent } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { formatList, orRefuse, Refusal } from '../refusal.ts';
import type { Deployment, PlannedNode } from './deployment.ts';
import { subfolderOf } from './file-systems.ts';
import type { Reference } from './parameters.ts';

/** The two forms of name that `subfolderOf` gives to a folder, as in `disk` and `AStore.files`. */
const nameForms = [/^\w+$/, /^\w+\.\w+$/];

/**
 * Throws a Refusal if a file system would start a new subfolder beside an unused one whose name has the same form.
 * Returns a warning for any other neighbours. They may be unrelated, or may be the files from before the option was set.
 * @param localNodes Those that run on this machine.
 */
export function requireSubfoldersResumed(
  deployment: Deployment,
  localNodes: readonly PlannedNode[],
): readonly string[] {
  const isUsed = usedPathTest(deployment);
  const missing = new Map<string, string>();
  for (const { directory, mapping, isInSubfolder } of fileSystemsOf(localNodes)) {
    // The last folder of a private file system is the id of its process, and a new process has no earlier files.
    const named = mapping.variable === undefined ? dirname(directory) : directory;
    if (isInSubfolder && !existsSync(named)) missing.set(named, mapping.place);
  }
  return [...missing].flatMap(([folder, place]) => {
    const parent = dirname(folder);
    if (!existsSync(parent)) return [];
    const unused = orRefuse(place, () => readdirSync(parent, { withFileTypes: true })).filter(
      ({ name }) => !name.startsWith('.') && !isUsed(join(parent, name)),
    );
    if (unused.length === 0) return [];
    const form = nameForms.find((one) => one.test(basename(folder)));
    const alike = unused.filter((entry) => entry.isDirectory() && form?.test(entry.name) === true);
    if (alike.length > 0)
      throw new Refusal(
        `${place}: this run would start the new folder ${relative('', folder)}, and would not use ${listOf(alike)} beside it.\n` +
          `  If a name in the spec has changed, rename the old folder to ${basename(folder)}. To start without those files, create the new folder empty.`,
      );
    return `${place}: warning: this run starts the new folder ${relative('', folder)}, and does not use ${listOf(unused)} beside it. If the spec needs those files, stop the run, and move them into the folder of their file system.`;
  });
}

/**
 * Warns if a file system without the option `subfolders` has the folder that the option would give it. That is no
 * refusal, because the spec itself may use a path of that name.
 */
export function leftSubfolderWarnings(
  deployment: Deployment,
  localNodes: readonly PlannedNode[],
): readonly string[] {
  const isUsed = usedPathTest(deployment);
  const left = new Map<string, string>();
  for (const { directory, subfolder, mapping, isInSubfolder } of fileSystemsOf(localNodes)) {
    const folder = resolve(directory, subfolder);
    // With a separator at its end, the path matches no file.
    if (!isInSubfolder && !isUsed(folder) && existsSync(folder + sep)) left.set(folder, mapping.place);
  }
  return [...left].map(
    ([folder, place]) =>
      `${place}: warning: this run does not use the files in ${relative('', folder)} as its file system. If an earlier run had subfolders: true, set that again. Or move the files up into the directory that the settings name, and remove this folder.`,
  );
}

/** The test is true for a folder that the run uses, and for each one above it. */
function usedPathTest({ folder, nodes }: Deployment): (path: string) => boolean {
  const used = [folder.path, ...fileSystemsOf(nodes).map(({ directory }) => directory)];
  return (path) => used.some((one) => (resolve(one) + sep).startsWith(path + sep));
}

function listOf(entries: readonly Dirent[]): string {
  return formatList(entries.map(({ name }) => name));
}

interface FileSystemUse extends Reference {
  readonly directory: string;
  /** The folder that the option `subfolders` would add, or has added. */
  readonly subfolder: string;
}

function fileSystemsOf(nodes: readonly PlannedNode[]): readonly FileSystemUse[] {
  return nodes
    .flatMap(({ processes }) => processes)
    .flatMap((process) =>
      process.references.flatMap((reference) => {
        const directory = reference.plan?.model === 'FileSystem' && reference.plan.options['directory'];
        if (typeof directory !== 'string') return [];
        return { ...reference, directory, subfolder: subfolderOf(process, reference.name) };
      }),
    );
}
