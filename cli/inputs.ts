import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { renderDiagnostics } from '../compiler/diagnostics/index.ts';
import { closest } from '../compiler/diagnostics/suggest.ts';
import { Source } from '../compiler/source/index.ts';
import type { Diagnostic } from '../compiler/index.ts';
import { InputProblem, UsageError } from './failures.ts';
import { isFolder, readText, readTextIfThere } from './files.ts';
import type { Terminal } from './terminal.ts';

/** Resolves a path against the working directory. */
export function pathOf(named: string, { workingDirectory }: Terminal): string {
  return resolve(workingDirectory, named);
}

/** Finds the spec, adding `.tla` if no file has the given name. Throws InputProblem with a suggestion if neither exists. */
export function findSpec(named: string, terminal: Terminal): string {
  const path = pathOf(named, terminal);
  if (path.endsWith('.cfg'))
    throw new UsageError(`${named} is a configuration. Name the spec first: SPEC.tla -c ${named}`);
  if (existsSync(path)) return named;
  const completed = named.endsWith('.tla') ? named : `${named.replace(/\.$/, '')}.tla`;
  if (existsSync(pathOf(completed, terminal))) return completed;
  throw new InputProblem(`cannot read ${named}: ${missing(completed, '.tla', terminal)}`);
}

/** The maximum number of alternative files to list. */
const mostNamed = 3;

/**
 * Describes a missing file. Suggests a similar name, or lists the folder's files with that extension if there are only
 * a few.
 */
export function missing(named: string, ending: string, terminal: Terminal): string {
  const folder = dirname(pathOf(named, terminal));
  if (!existsSync(folder)) return `there is no folder ${dirname(named)}`;
  const there = isFolder(folder) ? readdirSync(folder).filter((name) => name.endsWith(ending)) : [];
  const shown = (name: string): string => join(dirname(named), name);
  const near = closest(basename(named), there);
  if (near !== undefined) return `there is no such file; did you mean ${shown(near)}?`;
  const others = there.length <= mostNamed ? there.map(shown).join(' and ') : '';
  return `there is no such file${others === '' ? '' : `; there is ${others}`}`;
}

/** Makes a path relative to the working directory, for display. */
export function shownPath(path: string, { workingDirectory }: Terminal): string {
  return relative(workingDirectory, path) || basename(path);
}

/**
 * Returns a module loader. It searches the spec's folder (or the working directory), then each `--module-path`.
 * Throws InputProblem if a module path is not a folder.
 */
export function findModules(
  specPath: string | undefined,
  modulePath: readonly string[],
  terminal: Terminal,
): (name: string) => Source | undefined {
  const own = specPath === undefined ? terminal.workingDirectory : dirname(specPath);
  const others = modulePathFolders(modulePath, terminal);
  return (name) => {
    for (const folder of [own, ...others]) {
      const path = join(folder, `${name}.tla`);
      terminal.noteInput?.(path);
      const text = readTextIfThere(path);
      if (text !== undefined) return new Source(shownPath(path, terminal), text);
    }
    return undefined;
  };
}

/** Resolves the folders of `--module-path`. Throws InputProblem if one is missing. */
export function modulePathFolders(modulePath: readonly string[], terminal: Terminal): readonly string[] {
  return modulePath.map((folder) => {
    const path = pathOf(folder, terminal);
    if (!isFolder(path)) throw new InputProblem(`--module-path: there is no folder ${folder}`);
    return path;
  });
}

/** Reads a file, named as messages show it. Throws InputProblem. */
export function readSource(path: string, terminal: Terminal): Source {
  terminal.noteInput?.(path);
  return new Source(shownPath(path, terminal), readText(path));
}

/** Drops warnings unless the user wants them. */
export function wantedOf(diagnostics: readonly Diagnostic[], warnings: boolean): readonly Diagnostic[] {
  return warnings ? diagnostics : diagnostics.filter(({ severity }) => severity === 'error');
}

/** Prints diagnostics with code frames. */
export function printDiagnostics(diagnostics: readonly Diagnostic[], terminal: Terminal): void {
  if (diagnostics.length === 0) return;
  terminal.error(renderDiagnostics(diagnostics, { color: terminal.color }));
}

/** A value as the output of `--json`. */
export function jsonText(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
