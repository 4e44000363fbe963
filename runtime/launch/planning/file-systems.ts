/**
 * A model may have several file systems: one for each global variable, and one for each process whose declaration
 * passes a value.
 *
 *     process (Store \in {"a", "b"}) == instance AStore(NewFiles({"note"})) mapping @1[_] via FileSystem;
 *
 * The settings give a directory to an archetype, so both stores would write the same note. The option `subfolders`
 * keeps them apart. It is no default, because that would move the files of existing programs. Nor do we refuse one
 * directory, because the processes may use different paths, or run on different machines.
 */
import { join } from 'node:path';
import type { ArchetypeInterface, CompiledMapping } from '../../kernel/archetype.ts';
import { asSet } from '../../tla/index.ts';
import { nameOf } from '../json.ts';
import { formatList } from '../refusal.ts';
import { folderNameOf } from './data-folder.ts';
import type { PlacedProcess } from './placement.ts';

/**
 * The folder of a parameter's file system, for the option `subfolders`. It is different for each file system of the
 * model, and the same for all users of one.
 */
export function subfolderOf({ archetype, self, declaration }: PlacedProcess, parameter: string): string {
  const variable = declaration.mappings[parameter]?.variable;
  return variable ?? join(`${archetype.name}.${parameter}`, folderNameOf(nameOf(self)));
}

/** True if the archetype writes files through this parameter, and its processes have several file systems there. */
export function needsSubfolders(
  { archetype, declaration }: PlacedProcess,
  parameter: string,
  iface: ArchetypeInterface,
): boolean {
  const { macro, uses, variable } = declaration.mappings[parameter] as CompiledMapping;
  if (macro !== 'FileSystem' || !uses.includes('w')) return false;
  const declarations = (archetype.module.system?.().processes ?? []).filter(
    (one) => one.archetype === archetype.name,
  );
  if (variable !== undefined)
    return declarations.some(({ mappings }) => mappings[parameter]?.variable !== variable);
  const ids = declaration.ids?.(iface);
  return declarations.length > 1 || (ids !== undefined && asSet(ids).size > 1);
}

/** A parameter whose files are in this directory. */
export interface FileUse {
  readonly process: PlacedProcess;
  readonly parameter: string;
  readonly mapping: CompiledMapping;
  readonly directory: string;
}

/** A warning for each directory that holds several file systems of the model, unless nobody writes there. */
export function sharedDirectoryWarnings(all: readonly FileUse[]): readonly string[] {
  const byDirectory = new Map<string, FileUse[]>();
  for (const use of all) byDirectory.set(use.directory, [...(byDirectory.get(use.directory) ?? []), use]);
  return [...byDirectory].flatMap(([directory, uses]) => {
    const writer = uses.find(({ mapping }) => mapping.uses.includes('w'));
    const folders = uses.map(({ process, parameter }) => subfolderOf(process, parameter));
    if (writer === undefined || new Set(folders).size === 1) return [];
    const titles = formatList(uses.map(({ process, parameter }) => `${process.title}.${parameter}`));
    return [
      `${writer.mapping.place}: warning: the model has separate file systems for ${titles}, but the settings give them one directory, ${directory}. On one machine, they overwrite and read each other's files if they use the same path. No check has covered that.`,
      `  Wherever the settings have this directory, write { directory: PATH, subfolders: true }. Move existing files into the new subfolders: ${formatList(folders)}.`,
    ].join('\n');
  });
}
