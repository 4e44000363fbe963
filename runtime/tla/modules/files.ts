/** Access to the host's files for the modules Json, IOUtils and CSV. */
import { fail } from '../errors.ts';
import type { Surroundings } from '../hooks.ts';
import { currentSurroundings } from '../hooks.ts';
import type { Site } from '../site.ts';
import type { Value } from '../value.ts';

/** Caches parsed files by path, because a spec may refer to its log in every step. */
const parsedFiles = new WeakMap<
  Surroundings,
  Map<string, { readonly format: string; readonly value: Value }>
>();

export function surroundingsAt(at: Site | undefined): Surroundings {
  const message =
    'Files, environment variables and the clock are not available here.\n  A host program provides them with setSurroundings.';
  return currentSurroundings() ?? fail('no-surroundings', message, [], at);
}

/** The text of a file; undefined if it does not exist. */
export function readIfPresent(path: string, at: Site | undefined): string | undefined {
  const host = surroundingsAt(at);
  try {
    return host.readText(path);
  } catch (error) {
    return failFile('read', path, messageOf(error), at);
  }
}

/** The content of a file, or `ifMissing`. It is parsed once, unless the spec writes it. */
export function readParsed(
  path: string,
  format: string,
  parse: (text: string) => Value,
  at: Site | undefined,
  ifMissing?: Value,
): Value {
  const host = surroundingsAt(at);
  const known = parsedFiles.get(host)?.get(path);
  if (known?.format === format) return known.value;
  const text = readIfPresent(path, at);
  if (text === undefined) return ifMissing ?? failFile('read', path, 'it does not exist', at);
  const value = parse(text);
  parsedFiles.set(host, (parsedFiles.get(host) ?? new Map()).set(path, { format, value }));
  return value;
}

export function writeText(
  path: string,
  text: string,
  mode: 'replace' | 'append' | 'replace, creating folders',
  at: Site | undefined,
): void {
  const host = surroundingsAt(at);
  parsedFiles.get(host)?.delete(path);
  try {
    if (mode === 'replace, creating folders') host.createFoldersFor?.(path);
    host.writeText(path, text, mode === 'append' ? mode : 'replace');
  } catch (error) {
    failFile('write', path, messageOf(error), at);
  }
}

export function failFile(verb: string, path: string, cause: string, at: Site | undefined): never {
  const remedy = 'Check the path. Relative paths start at the working directory.';
  return fail('unusable-file', `Cannot ${verb} the file ${path}: ${cause}.\n  ${remedy}`, [], at);
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Splits text into lines, accepting any line ending. */
export function linesOf(text: string): readonly string[] {
  const lines = text.split(/\r\n|\r|\n/);
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}
