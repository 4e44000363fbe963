import yargs from 'yargs';
import { isStackOverflow } from '../runtime/tla/value.ts';
import { InputProblem, UsageError, withoutPasswords } from './failures.ts';
import { jsonText } from './inputs.ts';
import { packageManifest } from './own-package.ts';
import { protectedArguments } from './protected-arguments.ts';
import { exitCode, processTerminal } from './terminal.ts';
import type { ExitCode, Terminal } from './terminal.ts';
import { switchProblem, usageProblem, verbOf, withoutHelpCache, withoutTypes } from './usage.ts';
import type { Verb } from './verb.ts';

const summary =
  'Modular PlusCal in TypeScript: check specifications of distributed systems, and compile them to programs that run.';

/** The help must fit a standard terminal. */
const columns = 80;

/** Runs a program as this process. */
export function runProcess(
  program: (args: readonly string[], terminal: Terminal) => Promise<ExitCode>,
): void {
  // The bundle is a script, which has no top-level await. A command that never settles must not look like a success.
  process.exitCode = exitCode.internal;
  const terminal = processTerminal();
  void program(process.argv.slice(2), terminal).then((code) => {
    process.exitCode = terminal.processCode(code);
    // Node would collect garbage and free its heap first. Output that a slow reader has not taken needs the event loop.
    if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
  });
}

/** Runs the verb that the arguments name. Never throws and never ends the process. */
export async function runVerbs(
  verbs: readonly Verb[],
  given: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const args = protectedArguments(given[0] === 'help' ? [...given.slice(1), '--help'] : given);
  let code: ExitCode = exitCode.ok;
  try {
    const problem = switchProblem(args, verbs);
    if (problem !== undefined) throw new UsageError(problem);
    const parser = withoutHelpCache(withoutTypes(yargs([...args])));
    for (const { addTo } of verbs) addTo(parser, args, terminal, (result) => (code = result));
    parser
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
    const name = verbOf(args);
    const verb = verbs.find(({ usage }) => usage.split(' ')[0] === name);
    if (error instanceof UsageError && verb?.alwaysPrintsJson === true && asksForJson(args))
      terminal.out(jsonText({ diagnostics: [], error: withoutPasswords(error.message) }));
    return reportFailure(error, terminal, verb && name);
  }
  return code;
}

/** For a command line that yargs may have refused. */
function asksForJson(args: readonly string[]): boolean {
  const last = args.findLast((word) => /^--(?:no-)?json(?:=|$)/.test(word));
  return last === '--json' || last === '--json=true';
}

export function reportFailure(error: unknown, terminal: Terminal, verb: string | undefined): ExitCode {
  if (error instanceof UsageError) {
    terminal.error(
      `mpcal-ts: ${withoutPasswords(error.message)}\nTry mpcal-ts ${verb === undefined ? '' : `${verb} `}--help.\n`,
    );
    return exitCode.usage;
  }
  if (error instanceof InputProblem) {
    terminal.error(`mpcal-ts: ${error.message}\n`);
    return exitCode.inputProblem;
  }
  if (isStackOverflow(error)) {
    terminal.error(
      'mpcal-ts: the spec has expressions that are nested too deeply. Split them up with operators or LET.\n',
    );
    return exitCode.inputProblem;
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  terminal.error(`mpcal-ts: internal error, please report it:\n${stack}\n`);
  return exitCode.internal;
}
