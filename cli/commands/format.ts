import type { Argv, ArgumentsCamelCase } from 'yargs';
import { Source, formatSpec } from '../../compiler/index.ts';
import type { Command } from '../command.ts';
import { UsageError } from '../failures.ts';
import { readForRewriting, rewrite } from '../files.ts';
import { pathOf, printDiagnostics, shownPath } from '../inputs.ts';
import { flag, withExamples, withSpec } from '../options.ts';
import type { SpecArgument } from '../options.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';

interface FormatArguments extends SpecArgument {
  readonly check: boolean;
  readonly stdout: boolean;
}

/** `mpcal-ts format SPEC` formats the spec's algorithm. */
export const formatCommand: Command<FormatArguments> = {
  usage: 'format <spec>',
  summary: 'Format the algorithm of a spec',
  options: (yargs: Argv): Argv<FormatArguments> =>
    withExamples(
      withSpec(yargs)
        .option('check', flag('Write nothing; exit with 1 if the file would change'))
        .option('stdout', flag('Print the result instead of changing the file')),
      [
        ['$0 format raftkvs.tla', 'Format the file in place, keeping comments'],
        ['$0 format raftkvs.tla --check', 'For continuous integration'],
      ],
    ),
  run,
};

function run(args: ArgumentsCamelCase<FormatArguments>, terminal: Terminal): ExitCode {
  if (args.check && args.stdout) throw new UsageError('--check and --stdout cannot be used together.');
  const path = pathOf(args.spec, terminal);
  const shown = shownPath(path, terminal);
  const spec = readForRewriting(path);
  const { value, diagnostics } = formatSpec(new Source(shown, spec.text));
  printDiagnostics(diagnostics, terminal);
  if (value === undefined) return exitCode.inputProblem;
  if (args.stdout) {
    terminal.out(value);
    return exitCode.ok;
  }
  if (value === spec.text) {
    terminal.out(`${shown} is already formatted\n`);
    return exitCode.ok;
  }
  if (args.check) {
    terminal.out(`${shown} would be reformatted\n`);
    return exitCode.inputProblem;
  }
  rewrite(spec, value);
  terminal.out(`formatted ${shown}\n`);
  return exitCode.ok;
}
