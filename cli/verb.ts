import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command, CommandShape } from './command.ts';
import { InputProblem, UsageError } from './failures.ts';
import { findSpec, jsonText } from './inputs.ts';
import type { ExitCode, Terminal } from './terminal.ts';
import { optionsKnownTo } from './usage.ts';

/** A command with the type of its arguments hidden, so that all commands fit in one list. */
export interface Verb extends CommandShape, Pick<Command<never>, 'alwaysPrintsJson'> {
  /** Registers the verb for the command line `words`. `finished` receives its exit code. */
  readonly addTo: (
    yargs: Argv,
    words: readonly string[],
    terminal: Terminal,
    finished: (code: ExitCode) => void,
  ) => Argv;
}

export function verb<Arguments>(command: Command<Arguments>): Verb {
  return {
    ...command,
    addTo: (yargs, words, terminal, finished) => add(yargs, words, command, terminal, finished),
  };
}

function add<Arguments>(
  yargs: Argv,
  words: readonly string[],
  command: Command<Arguments>,
  terminal: Terminal,
  finished: (code: ExitCode) => void,
): Argv {
  let single: readonly string[] = [];
  return yargs.command(
    command.usage,
    command.summary,
    (parser) => {
      const built = command.options(parser, words);
      const { key, array } = optionsKnownTo(built);
      single = Object.keys(key).filter((name) => name.length > 1 && !array.includes(name));
      return built;
    },
    async (args) => {
      refuseRepetitions(args, single);
      const { spec, json } = args as { readonly spec?: unknown; readonly json?: unknown };
      const run = (each: Terminal): ExitCode | Promise<ExitCode> => {
        const found = typeof spec === 'string' ? { spec: findSpec(spec, each) } : {};
        return command.run({ ...args, ...found } as ArgumentsCamelCase<Arguments>, each);
      };
      finished(
        await (json === true && command.alwaysPrintsJson === true
          ? printingJson(run, terminal)
          : run(terminal)),
      );
    },
  );
}

/** Prints an InputProblem as JSON too, unless the verb has printed its object. */
async function printingJson(
  run: (terminal: Terminal) => ExitCode | Promise<ExitCode>,
  terminal: Terminal,
): Promise<ExitCode> {
  let hasPrinted = false as boolean;
  const out = (text: string): void => {
    hasPrinted = true;
    terminal.out(text);
  };
  try {
    return await run({ ...terminal, out });
  } catch (error) {
    if (error instanceof InputProblem && !hasPrinted)
      terminal.out(jsonText({ diagnostics: [], error: error.message }));
    throw error;
  }
}

/** Rejects a repeated single-valued option instead of silently dropping a value. */
function refuseRepetitions(args: Readonly<Record<string, unknown>>, single: readonly string[]): void {
  const repeated = single.find((name) => Array.isArray(args[name]));
  if (repeated !== undefined) throw new UsageError(`--${repeated} is given more than once.`);
}
