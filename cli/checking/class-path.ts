import { existsSync } from 'node:fs';
import { delimiter, dirname, resolve } from 'node:path';
import { InputProblem } from '../failures.ts';
import { isFolder } from '../files.ts';
import type { Terminal } from '../terminal.ts';

/**
 * Reads TLC's class path from `TLA2TOOLS_JAR`: tla2tools.jar, then any jars and folders with extra modules, such as the
 * CommunityModules. Throws InputProblem.
 */
export function classPath({ workingDirectory }: Terminal): readonly string[] {
  const named = (process.env['TLA2TOOLS_JAR'] ?? '').split(delimiter).filter((entry) => entry !== '');
  if (named.length === 0)
    throw new InputProblem('--engine tlc needs TLC: set TLA2TOOLS_JAR to the path of tla2tools.jar');
  return named.map((entry) => {
    const path = resolve(workingDirectory, entry);
    // `folder/*` means all jars in the folder.
    if (!existsSync(/[\\/]\*$/u.test(path) ? dirname(path) : path))
      throw new InputProblem(`TLA2TOOLS_JAR names ${entry}, which does not exist`);
    return path;
  });
}

/** Returns the folders on the class path, which may contain modules. Throws InputProblem. */
export function moduleFolders(terminal: Terminal): readonly string[] {
  return classPath(terminal).filter(isFolder);
}
