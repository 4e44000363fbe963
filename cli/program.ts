import { verbs } from './commands/index.ts';
import { runVerbs } from './run.ts';
import type { ExitCode, Terminal } from './terminal.ts';

/** Runs the program on its arguments (without node and script). Never throws and never ends the process. */
export function runProgram(args: readonly string[], terminal: Terminal): Promise<ExitCode> {
  return runVerbs(verbs, args, terminal);
}
