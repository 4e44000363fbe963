import type { Argv, ArgumentsCamelCase } from 'yargs';
import { Source, pluscalOf } from '../../compiler/index.ts';
import type { Command } from '../command.ts';
import { readForRewriting, rewrite } from '../files.ts';
import { findModules, pathOf, printDiagnostics, shownPath, wantedOf } from '../inputs.ts';
import { flag, withExamples, withModulePath, withSpec, withWarnings } from '../options.ts';
import type { ModulePathArgument, SpecArgument, WarningsArgument } from '../options.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';

interface PlusCalArguments extends SpecArgument, ModulePathArgument, WarningsArgument {
  readonly stdout: boolean;
  readonly 'drop-fair': boolean;
}

/** `mpcal-ts pluscal SPEC` translates Modular PlusCal to PlusCal, for pcal.trans and TLC. */
export const pluscalCommand: Command<PlusCalArguments> = {
  usage: 'pluscal <spec>',
  summary: 'Translate Modular PlusCal to plain PlusCal',
  options: (yargs: Argv): Argv<PlusCalArguments> =>
    withExamples(
      withWarnings(withModulePath(withSpec(yargs)))
        .option('stdout', flag('Print the PlusCal instead of changing the file'))
        .option('drop-fair', flag('Leave out the fairness of @fair, which PlusCal cannot express')),
      [
        ['$0 pluscal raftkvs.tla', 'Write the PlusCal between the markers in the file'],
        ['$0 pluscal raftkvs.tla --stdout', 'Preview the translation'],
      ],
    ),
  run,
};

function run(args: ArgumentsCamelCase<PlusCalArguments>, terminal: Terminal): ExitCode {
  const path = pathOf(args.spec, terminal);
  const shown = shownPath(path, terminal);
  const spec = readForRewriting(path);
  const { value, diagnostics } = pluscalOf(new Source(shown, spec.text), {
    findModule: findModules(path, args.modulePath, terminal),
    dropsFair: args.dropFair,
  });
  printDiagnostics(wantedOf(diagnostics, args.warnings), terminal);
  if (value === undefined) return exitCode.inputProblem;
  if (args.stdout) {
    terminal.out(`${value.algorithm}\n`);
    return exitCode.ok;
  }
  if (value.spec === spec.text) {
    terminal.out(`the PlusCal form in ${shown} is current\n`);
    return exitCode.ok;
  }
  rewrite(spec, value.spec);
  terminal.out(`wrote the PlusCal form into ${shown}\n`);
  return exitCode.ok;
}
