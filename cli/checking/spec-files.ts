import { existsSync } from 'node:fs';
import { configBeside, findConfig } from '../../checker/internals.ts';
import type { SpecTexts } from '../../checker/index.ts';
import type { Source } from '../../compiler/index.ts';
import { InputProblem } from '../failures.ts';
import { findModules, missing, pathOf, readSource, shownPath } from '../inputs.ts';
import type { Terminal } from '../terminal.ts';
import { moduleFolders } from './class-path.ts';

/** The arguments that select a spec and its configuration. */
export interface SpecArguments {
  readonly spec: string;
  readonly config: string | undefined;
  readonly inv: readonly string[];
  readonly prop: readonly string[];
  readonly const: readonly string[];
  readonly deadlock: boolean;
  readonly bigIntegers?: boolean;
  readonly optimize?: boolean;
  readonly profile?: boolean;
  readonly translation?: boolean;
  readonly seed?: number | undefined;
  readonly modulePath: readonly string[];
  /** With `tlc`, modules are also looked up on TLC's class path. */
  readonly engine?: string;
}

/** Reads the files the user named. Throws InputProblem. */
export function readSpec(args: SpecArguments, terminal: Terminal): SpecTexts {
  const specPath = pathOf(args.spec, terminal);
  const source = readSource(specPath, terminal);
  const configPath = configOf(source, specPath, args.config, terminal);
  const folders = [...args.modulePath, ...(args.engine === 'tlc' ? moduleFolders(terminal) : [])];
  return {
    source,
    findModule: findModules(specPath, folders, terminal),
    config: configPath === undefined ? undefined : readSource(configPath, terminal),
    invariants: args.inv,
    properties: args.prop,
    constants: args.const,
    deadlock: args.deadlock,
    bigIntegers: args.bigIntegers,
    optimize: args.optimize,
    profile: args.profile,
    translation: args.translation,
    seed: args.seed,
  };
}

function configOf(
  spec: Source,
  specPath: string,
  given: string | undefined,
  terminal: Terminal,
): string | undefined {
  const exists = (path: string): boolean => {
    terminal.noteInput?.(path);
    return existsSync(path);
  };
  const path = findConfig(spec, specPath, given === undefined ? undefined : pathOf(given, terminal), exists);
  if (given === undefined || existsSync(path ?? '')) return path;
  throw new InputProblem(`cannot read ${given}: ${missing(given, '.cfg', terminal)}`);
}

/** Returns the path for a new configuration. Throws InputProblem if the file exists. */
export function newConfigPath(specPath: string, given: string | undefined, terminal: Terminal): string {
  const path = given === undefined ? configBeside(specPath) : pathOf(given, terminal);
  if (existsSync(path))
    throw new InputProblem(`will not overwrite ${shownPath(path, terminal)}; name another file with -c`);
  return path;
}
