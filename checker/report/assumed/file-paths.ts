/** The model of a file system treats its paths as independent keys. On a disk, some are invalid, and some exclude each other. */
import { TlaRecord, isModelValue, toTlaString } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { elementsOf } from '../../model/machine/callers.ts';
import { note } from '../notes.ts';
import type { Note } from '../notes.ts';
import type { CheckedProgram } from './checked-program.ts';

const longestNameBytes = 255;

export function filePathNotes(program: CheckedProgram): readonly Note[] {
  const texts = new Set<string>();
  for (const files of program.parametersWith('FileSystem')) {
    // A model value stands for a string that only the program knows.
    const [problem] = program.initialValuesOf(files).flatMap((state) => {
      const paths = elementsOf(state, 1).flatMap(([indices]) => indices);
      return problemAmong(paths.filter((path) => !isModelValue(path))) ?? [];
    });
    if (problem !== undefined)
      texts.add(
        `Assumed: each path of ${files.variable.name} is a file of its own, but ${problem}. Change the path`,
      );
  }
  return [...texts].map((text) => note('file-path', text));
}

/** A node creates no file from the initial state of the model. A host may, but `run` does not. */
export function existingFileNotes(program: CheckedProgram): readonly Note[] {
  const texts = program.parametersWith('FileSystem').flatMap((files) => {
    // The variable behind a claim has a value for each path, which a step can read before any write.
    const { claim, uses } = files.mapping;
    const exists = (file: Value): boolean =>
      claim === undefined ? file instanceof TlaRecord && file.get('exists') === true : uses.includes('r');
    const paths = program
      .initialElementsOf(files, 1)
      .filter(([, file]) => exists(file))
      .map(([[path]]) => toTlaString(path as Value));
    return paths.length === 0
      ? []
      : [
          `Assumed: ${files.variable.name} has ${paths.join(', ')} at the start. A node creates no such file, so put it into its directory`,
        ];
  });
  const kind = program.hasSettings ? 'initial-file' : 'host';
  return [...new Set(texts)].map((text) => note(kind, text));
}

/** True for a text such as `/etc/hosts` or `../a`. */
export function isOutsideDirectory(path: string): boolean {
  return (path.startsWith('/') || path.includes('..')) && namesIn(path) === undefined;
}

function problemAmong(paths: readonly Value[]): string | undefined {
  const files = new Map<string, string>();
  const folders = new Map<string, string>();
  for (const path of paths) {
    const text = toTlaString(path);
    const names = typeof path === 'string' ? namesIn(path) : undefined;
    if (names === undefined) return `${text} names no file inside the directory`;
    const same = files.get(names.join('/'));
    if (same !== undefined) return `${same} and ${text} are one file on some disks`;
    files.set(names.join('/'), text);
    for (let depth = 1; depth < names.length; depth += 1) folders.set(names.slice(0, depth).join('/'), text);
  }
  const [clash] = [...files].filter(([name]) => folders.has(name));
  return clash && `${clash[1]} is also the folder of ${folders.get(clash[0]) as string}`;
}

/** The names along a path, in the form in which macOS and Windows compare them. Undefined if the path is invalid. */
function namesIn(path: string): readonly string[] | undefined {
  if (path.startsWith('/') || path.includes('\0')) return undefined;
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (new TextEncoder().encode(name).length > longestNameBytes) return undefined;
    if (name === '..' && names.pop() === undefined) return undefined;
    if (!['', '.', '..'].includes(name)) names.push(name.normalize().toLowerCase());
  }
  return names.length === 0 ? undefined : names;
}
