import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command, CommandShape } from '../command.ts';
import { UsageError } from '../failures.ts';
import { findSpec } from '../inputs.ts';
import type { ExitCode, Terminal } from '../terminal.ts';
import { optionsKnownTo } from '../usage.ts';
import { checkCommand } from './check/index.ts';
import { compileCommand } from './compile.ts';
import { evalCommand } from './eval.ts';
import { explainCommand } from './explain.ts';
import { formatCommand } from './format.ts';
import { initCommand } from './init/index.ts';
import { parseCommand } from './parse.ts';
import { pluscalCommand } from './pluscal.ts';
import { replCommand } from './repl/index.ts';
import { simulateCommand } from './simulate/index.ts';
import { traceCommand } from './trace/index.ts';

/** A command with the type of its arguments hidden, so that all commands fit in one list. */
interface Verb extends CommandShape {
  readonly addTo: (yargs: Argv, terminal: Terminal, finished: (code: ExitCode) => void) => Argv;
}

/** Every verb, in the order of the help. */
export const verbs: readonly Verb[] = [
  verb(initCommand),
  verb(compileCommand),
  verb(checkCommand),
  verb(simulateCommand),
  verb(traceCommand),
  verb(pluscalCommand),
  verb(formatCommand),
  verb(parseCommand),
  verb(evalCommand),
  verb(replCommand),
  verb(explainCommand),
];

/** Registers every verb. `finished` receives the exit code of the one that runs. */
export function addCommands(yargs: Argv, terminal: Terminal, finished: (code: ExitCode) => void): Argv {
  return verbs.reduce((parser, { addTo }) => addTo(parser, terminal, finished), yargs);
}

function verb<Arguments>(command: Command<Arguments>): Verb {
  return { ...command, addTo: (yargs, terminal, finished) => add(yargs, command, terminal, finished) };
}

function add<Arguments>(
  yargs: Argv,
  command: Command<Arguments>,
  terminal: Terminal,
  finished: (code: ExitCode) => void,
): Argv {
  let single: readonly string[] = [];
  return yargs.command(
    command.usage,
    command.summary,
    (parser) => {
      const built = command.options(parser);
      const { key, array } = optionsKnownTo(built);
      single = Object.keys(key).filter((name) => name.length > 1 && !array.includes(name));
      return built;
    },
    async (args) => {
      refuseRepetitions(args, single);
      const { spec } = args as { readonly spec?: unknown };
      const found = typeof spec === 'string' ? { spec: findSpec(spec, terminal) } : {};
      finished(await command.run({ ...args, ...found } as ArgumentsCamelCase<Arguments>, terminal));
    },
  );
}

/** Rejects a repeated single-valued option instead of silently dropping a value. */
function refuseRepetitions(args: Readonly<Record<string, unknown>>, single: readonly string[]): void {
  const repeated = single.find((name) => Array.isArray(args[name]));
  if (repeated !== undefined) throw new UsageError(`--${repeated} is given more than once.`);
}
