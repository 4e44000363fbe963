/**
 * A model has one file system for each global variable, and one for each process whose declaration passes a value. If the
 * settings give two of them one directory, a process can overwrite the files of another. `run` only warns of that, because
 * the processes may use different paths; see runtime/launch/planning/file-systems.ts.
 */
import { hasSubfoldersByDefault } from '../../../compiler/internals.ts';
import { toTlaString } from '../../../runtime/tla/index.ts';
import type { Placement, Resource } from '../../model/machine/placement.ts';
import { optionOf } from '../../model/machine/resource-options.ts';
import { notesOfKind } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

/** A parameter of one process, whose files are right in this directory. */
interface FileUse {
  readonly resource: Resource;
  readonly directory: string;
}

/** One note for each directory. */
export function sharedDirectoryNotes(program: CheckedProgram): readonly Note[] {
  const { placement } = program.model;
  if (placement?.settings === undefined) return [];
  const { file } = placement.settings;
  const uses = placement.resources.flatMap((resource): FileUse[] => {
    const directory = plainDirectoryOf(resource, placement);
    return directory === undefined ? [] : [{ resource, directory }];
  });
  const titleOf = ({ resource: { process, parameter } }: FileUse): string =>
    `${parameter.parameter.name} of ${program.processName(process)}`;
  const texts = new Map<string, string>();
  for (const one of uses)
    for (const other of uses) {
      if (texts.has(other.directory) || !mayConflict(one.resource, other.resource)) continue;
      const overlap = overlapOf(one, other.directory, program);
      if (overlap === undefined) continue;
      texts.set(
        other.directory,
        `The model keeps ${titleOf(one)} and ${titleOf(other)} apart, but in ${file} ${overlap}`,
      );
    }
  return notesOfKind('other-program', [...texts.values()]);
}

/** Says how the use reaches the directory of another, and what to do. Undefined if it does not. */
function overlapOf(
  { resource, directory }: FileUse,
  other: string,
  program: CheckedProgram,
): string | undefined {
  if (directory === other)
    return `both have the directory ${directory}. They share each file that both use. Write { directory: ${directory}, subfolders: true }`;
  const prefix = directory === '.' ? '' : `${directory}/`;
  if (!other.startsWith(prefix)) return undefined;
  const path = program
    .keysOf(resource.parameter)
    .find(
      (key) => typeof key === 'string' && `${prefix}${key.replace(/^(\.\/+)+/u, '')}`.startsWith(`${other}/`),
    );
  return path === undefined
    ? undefined
    : `the path ${toTlaString(path)} of the first leads into ${other}, the directory of the second. Put their directories side by side`;
}

/** The directory of a file system that a process uses, unless the launcher gives it a subfolder there. */
function plainDirectoryOf(resource: Resource, placement: Placement): string | undefined {
  const { model, mapping } = resource.parameter;
  if (model !== 'FileSystem' || mapping.uses === '') return undefined;
  const hasSubfolders = optionOf('hasSubfolders', resource, placement) ?? hasSubfoldersByDefault(mapping);
  return hasSubfolders ? undefined : optionOf('directory', resource, placement);
}

/** True for two file systems of the model, if at least one is written. */
function mayConflict(one: Resource, other: Resource): boolean {
  const { variable } = one.parameter.mapping;
  const isSame = variable === undefined ? one === other : variable === other.parameter.mapping.variable;
  return !isSame && [one, other].some(({ parameter }) => parameter.mapping.uses.includes('w'));
}
