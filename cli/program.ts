import yargs from 'yargs';
import { addCommands, verbs } from './commands/index.ts';
import { InputProblem, UsageError } from './failures.ts';
import { packageManifest } from './own-package.ts';
import { protectedArguments } from './protected-arguments.ts';
import { exitCode } from './terminal.ts';
import type { ExitCode, Terminal } from './terminal.ts';
import { usageProblem, verbOf, withoutHelpCache, withoutTypes } from './usage.ts';

const summary =
  'Modular PlusCal in TypeScript: check specifications of distributed systems, and compile them to programs that run.';

/** The help must fit a standard terminal. */
const columns = 80;

/** Runs the program on its arguments (without node and script). Never throws and never ends the process. */
export async function runProgram(given: readonly string[], terminal: Terminal): Promise<ExitCode> {
  const args = protectedArguments(given);
  let code: ExitCode = exitCode.ok;
  try {
    const parser = addCommands(withoutHelpCache(withoutTypes(yargs([...args]))), terminal, (result) => {
      code = result;
    })
      .scriptName('mpcal-ts')
      .usage(`$0 <command>\n\n${summary}`)
      .version(packageManifest().version)
      .alias('help', 'h')
      .strict()
      .demandCommand(1)
      .wrap(columns)
      .locale('en')
      .updateStrings({ 'Positionals:': 'Arguments:', 'Show help': 'Show this help' })
      .exitProcess(false)
      .fail((message: string | null, error: Error | null | undefined) => {
        // yargs gives its own errors this name; all others come from a command.
        if (error !== undefined && error !== null && error.name !== 'YError') throw error;
        throw new UsageError(usageProblem(args, verbs) ?? message ?? error?.message ?? 'wrong usage');
      });
    let text = '';
    await parser.parseAsync([...args], {}, (_error, _argv, output) => {
      text = output;
    });
    if (text !== '') terminal.out(`${text}\n`);
  } catch (error) {
    return reportFailure(error, terminal, verbOf(args));
  }
  return code;
}

function reportFailure(error: unknown, terminal: Terminal, verb: string | undefined): ExitCode {
  if (error instanceof UsageError) {
    const isCommand = verbs.some(({ usage }) => usage.split(' ')[0] === verb);
    terminal.error(`mpcal-ts: ${error.message}\nTry mpcal-ts ${isCommand ? `${verb} ` : ''}--help.\n`);
    return exitCode.usage;
  }
  if (error instanceof InputProblem) {
    terminal.error(`mpcal-ts: ${error.message}\n`);
    return exitCode.inputProblem;
  }
  if (error instanceof RangeError && /call stack/.test(error.message)) {
    terminal.error(
      'mpcal-ts: the spec has expressions that are nested too deeply. Split them up with operators or LET.\n',
    );
    return exitCode.inputProblem;
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  terminal.error(`mpcal-ts: internal error, please report it:\n${stack}\n`);
  return exitCode.internal;
}
