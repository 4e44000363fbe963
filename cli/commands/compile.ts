import { realpathSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import { compile } from '../../compiler/compile.ts';
import { diagnosticsToJson } from '../../compiler/diagnostics/index.ts';
import { generatedMarker } from '../../compiler/emit/program/module.ts';
import type { Diagnostic } from '../../compiler/index.ts';
import type { Command } from '../command.ts';
import { InputProblem, UsageError } from '../failures.ts';
import { isFolder, isStream, readTextIfThere, writeAtomically, writing } from '../files.ts';
import {
  findModules,
  jsonText,
  pathOf,
  printDiagnostics,
  readSource,
  shownPath,
  wantedOf,
} from '../inputs.ts';
import { flag, withExamples, withModulePath, withSpec, withSwitchOff, withWarnings } from '../options.ts';
import type { ModulePathArgument, SpecArgument, WarningsArgument } from '../options.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';
import { watch } from '../watch.ts';

interface CompileArguments extends SpecArgument, ModulePathArgument, WarningsArgument {
  readonly output: string | undefined;
  readonly json: boolean;
  readonly force: boolean;
  readonly watch: boolean;
  readonly 'multiple-writes': boolean;
}

/** `mpcal-ts compile SPEC` compiles Modular PlusCal archetypes to TypeScript. */
export const compileCommand: Command<CompileArguments> = {
  usage: 'compile <spec>',
  summary: 'Compile a Modular PlusCal spec to TypeScript',
  options: (yargs: Argv): Argv<CompileArguments> =>
    withExamples(
      withSwitchOff(
        withWarnings(withModulePath(withSpec(yargs)))
          .option('output', {
            alias: 'o',
            type: 'string',
            requiresArg: true,
            describe: 'Output file or folder; by default <spec>.ts in the current folder',
          })
          .option('json', flag('Print problems, and the name of the file written, as JSON'))
          .option('force', flag('Overwrite the file even if mpcal-ts did not generate it'))
          .option('watch', flag('Compile again whenever the spec or one of its modules changes')),
        'multiple-writes',
        'Reject multiple assignments to a variable in one step',
      ),
      [
        ['$0 compile raftkvs.tla', 'Write raftkvs.ts and its source map raftkvs.ts.map'],
        ['$0 compile specs/raftkvs.tla -o generated/raftkvs.ts', 'Write to another folder'],
        ['$0 compile raftkvs.tla --json', 'Problems as JSON, for editors'],
      ],
    ),
  run: (args, terminal) => (args.watch ? watch(terminal, (each) => run(args, each)) : run(args, terminal)),
};

function run(args: ArgumentsCamelCase<CompileArguments>, terminal: Terminal): ExitCode {
  const specPath = pathOf(args.spec, terminal);
  const output = outputOf(args.output, specPath, terminal);
  const source = readSource(specPath, terminal);
  const { value, diagnostics } = compile(source, {
    // The user's build parses the file anyway, and loading a parser would double the time.
    checksSyntax: false,
    fileName: basename(output),
    pathFromMap: (name) => urlPath(relative(dirname(output), pathOf(name, terminal))),
    multipleWrites: args.multipleWrites,
    findModule: findModules(specPath, args.modulePath, terminal),
  });
  const wanted = wantedOf(diagnostics, args.warnings);
  if (value !== undefined) {
    refuseToOverwrite(output, specPath, args.force);
    const isNewMap = replaceIfDifferent(`${output}.map`, value.sourceMap);
    const isNew = replaceIfDifferent(output, value.typescript) || isNewMap;
    const file = shownPath(output, terminal);
    report(wanted, { file, isNew }, args.json, terminal);
    return exitCode.ok;
  }
  report(wanted, undefined, args.json, terminal);
  return exitCode.inputProblem;
}

/** Returns the output path. The file is named after the spec unless the user named a file. */
function outputOf(given: string | undefined, specPath: string, terminal: Terminal): string {
  const name = `${basename(specPath).replace(/\.tla$/, '')}.ts`;
  if (given === undefined) return pathOf(name, terminal);
  if (given === '') throw new UsageError('-o needs the name of a file.');
  const path = pathOf(given, terminal);
  return given.endsWith('/') || given.endsWith(sep) || isFolder(path) ? join(path, name) : path;
}

/** Skips an unchanged file, to avoid triggering rebuilds. Returns true if it wrote the file. */
function replaceIfDifferent(path: string, text: string): boolean {
  if (!writing(path, () => isStream(path)) && readTextIfThere(path) === text) return false;
  writeAtomically(path, text);
  return true;
}

/** Source maps name files by relative URLs. */
function urlPath(path: string): string {
  return path.split(sep).join('/').replace(/[%?#]/gu, encodeURIComponent);
}

/** Without `force`, only generated files may be overwritten. The spec is never overwritten. */
function refuseToOverwrite(output: string, specPath: string, force: boolean): void {
  const old = readTextIfThere(output);
  if (old !== undefined && realpathSync(output) === realpathSync(specPath))
    throw new InputProblem(`will not overwrite the spec ${specPath}`);
  if (force) return;
  if (old !== undefined && !old.startsWith(generatedMarker))
    throw new InputProblem(`will not overwrite ${output}: mpcal-ts did not generate it (use --force)`);
  const oldMap = readTextIfThere(`${output}.map`);
  if (oldMap !== undefined && !isMapOf(oldMap, basename(output)))
    throw new InputProblem(`will not overwrite ${output}.map: mpcal-ts did not generate it (use --force)`);
}

function isMapOf(text: string, file: string): boolean {
  try {
    return (JSON.parse(text) as { readonly file?: unknown }).file === file;
  } catch {
    return false;
  }
}

function report(
  diagnostics: readonly Diagnostic[],
  output: { readonly file: string; readonly isNew: boolean } | undefined,
  json: boolean,
  terminal: Terminal,
): void {
  if (json) {
    const problems = diagnosticsToJson(diagnostics);
    terminal.out(jsonText({ output: output?.file ?? null, diagnostics: problems }));
    return;
  }
  printDiagnostics(diagnostics, terminal);
  if (output !== undefined)
    terminal.out(output.isNew ? `wrote ${output.file}\n` : `${output.file} is up to date\n`);
}
