import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { ExitCode, Terminal } from './terminal.ts';

/** A verb of the program. Each file or folder in commands/ exports one, and commands/index.ts lists them. */
export interface Command<Arguments> {
  /** In yargs' notation: `compile <spec>`. */
  readonly usage: string;
  /** One line of the help. */
  readonly summary: string;
  /** Declares options, positionals and examples. `words` is the command line, to which the help may adapt. */
  readonly options: (yargs: Argv, words?: readonly string[]) => Argv<Arguments>;
  /** True if `--json` prints one object even after an InputProblem. */
  readonly alwaysPrintsJson?: boolean;
  /** Throws InputProblem or UsageError for mistakes that the user can fix. Any other error is a bug. */
  readonly run: (args: ArgumentsCamelCase<Arguments>, terminal: Terminal) => ExitCode | Promise<ExitCode>;
}

/** The syntax of a verb. */
export interface CommandShape {
  readonly usage: string;
  readonly options: (yargs: Argv) => unknown;
}
