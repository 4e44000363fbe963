/**
 * A model has one file system for each global variable, and one for each process whose declaration passes a value. If the
 * settings give two of them one directory, a process can overwrite the files of another. `run` only warns of that, because
 * the processes may use different paths; see runtime/launch/planning/file-systems.ts.
 */
import { hasSubfoldersByDefault } from '../../../compiler/internals.ts';
import type { Placement, Resource } from '../../model/machine/placement.ts';
import { optionOf } from '../../model/machine/resource-options.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

export function sharedDirectoryNotes(program: CheckedProgram): readonly Note[] {
  const { placement } = program.model;
  if (placement?.settings === undefined) return [];
  const { file } = placement.settings;
  const byDirectory = new Map<string, Resource[]>();
  for (const resource of placement.resources) {
    const directory = plainDirectoryOf(resource, placement);
    if (directory !== undefined)
      byDirectory.set(directory, [...(byDirectory.get(directory) ?? []), resource]);
  }
  const titleOf = ({ process, parameter }: Resource): string =>
    `${parameter.parameter.name} of ${program.processName(process)}`;
  return [...byDirectory].flatMap(([directory, users]) => {
    const writer = users.find(({ parameter }) => parameter.mapping.uses.includes('w'));
    const other = writer && users.find((user) => !isSameFileSystem(user, writer));
    if (writer === undefined || other === undefined) return [];
    const text =
      `The model keeps ${titleOf(writer)} and ${titleOf(other)} apart, but ${file} gives both the directory ${directory}. ` +
      `They share each file that both use. Write { directory: ${directory}, subfolders: true }`;
    return note('other-program', text);
  });
}

/** The directory of a file system that a process uses, unless the launcher gives it a subfolder there. */
function plainDirectoryOf(resource: Resource, placement: Placement): string | undefined {
  const { model, mapping } = resource.parameter;
  if (model !== 'FileSystem' || mapping.uses === '') return undefined;
  const hasSubfolders = optionOf('hasSubfolders', resource, placement) ?? hasSubfoldersByDefault(mapping);
  const directory = hasSubfolders ? undefined : optionOf('directory', resource, placement);
  // `notes`, `./notes` and `notes/` are one directory.
  return directory?.replace(/^(\.\/+)+(?=.)|(?<=.)\/+$/gu, '');
}

function isSameFileSystem(one: Resource, other: Resource): boolean {
  const { variable } = one.parameter.mapping;
  return variable === undefined ? one === other : variable === other.parameter.mapping.variable;
}
