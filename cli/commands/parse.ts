import type { Argv, ArgumentsCamelCase } from 'yargs';
import {
  Source,
  diagnosticsToJson,
  hasErrors,
  parseModule,
  treeDepthProblem,
  treeToJson,
} from '../../compiler/internals.ts';
import type { Command } from '../command.ts';
import { readText } from '../files.ts';
import { jsonText, pathOf, printDiagnostics, shownPath } from '../inputs.ts';
import { flag, withExamples, withSpec } from '../options.ts';
import type { SpecArgument } from '../options.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';

interface ParseArguments extends SpecArgument {
  readonly json: boolean;
}

/** `mpcal-ts parse SPEC` checks the syntax. With `--json`, it prints the syntax tree. */
export const parseCommand: Command<ParseArguments> = {
  usage: 'parse <spec>',
  summary: 'Check the syntax of a spec, or print its tree',
  options: (yargs: Argv): Argv<ParseArguments> =>
    withExamples(
      withSpec(yargs).option('json', flag('Print the syntax tree with positions, and problems, as JSON')),
      [
        ['$0 parse raftkvs.tla', 'Check the syntax only'],
        ['$0 parse raftkvs.tla --json', 'Print the syntax tree for other tools'],
      ],
    ),
  run,
};

function run(args: ArgumentsCamelCase<ParseArguments>, terminal: Terminal): ExitCode {
  const path = pathOf(args.spec, terminal);
  const shown = shownPath(path, terminal);
  const parsed = parseModule(new Source(shown, readText(path)));
  const depth = treeDepthProblem(parsed.value, 'whenWritten');
  const diagnostics = depth === undefined ? parsed.diagnostics : [...parsed.diagnostics, depth];
  const { value } = parsed;
  if (args.json) {
    const module = depth === undefined ? treeToJson(value) : null;
    const problems = diagnosticsToJson(diagnostics);
    terminal.out(jsonText({ schema: 1, spec: shown, module, diagnostics: problems }));
  } else {
    printDiagnostics(diagnostics, terminal);
    if (!hasErrors(diagnostics)) {
      const { units } = value;
      const algorithm = units.flatMap((unit) => (unit.kind === 'algorithmUnit' ? [unit.algorithm] : []))[0];
      const what = algorithm?.dialect === 'mpcal' ? 'Modular PlusCal' : 'PlusCal';
      const tail = algorithm === undefined ? '' : `, ${what} ${algorithm.name.text}`;
      terminal.out(`${shown}: module ${value.name.text}, ${units.length} units${tail}\n`);
    }
  }
  return hasErrors(diagnostics) ? exitCode.inputProblem : exitCode.ok;
}
