import { resolve } from 'node:path';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command } from '../../command.ts';
import { renderOutcome } from '../../evaluating/outcomes.ts';
import { openSession, sessionOptions } from '../../evaluating/session-options.ts';
import type { SessionArguments } from '../../evaluating/session-options.ts';
import { readTextIfThere, writeAtomically } from '../../files.ts';
import { textOption, withExamples } from '../../options.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { Repl } from './repl.ts';
import type { History } from './repl.ts';

interface ReplArguments extends SessionArguments {
  readonly history: string | undefined;
}

/** `mpcal-ts repl` evaluates expressions and definitions interactively. */
export const replCommand: Command<ReplArguments> = {
  usage: 'repl',
  summary: 'Evaluate TLA+ expressions as you type them',
  options: (yargs: Argv): Argv<ReplArguments> =>
    withExamples(
      sessionOptions(yargs).option(
        'history',
        textOption('Save the input history in this file; defaults to $MPCAL_TS_HISTORY'),
      ),
      [
        ['$0 repl', 'All standard modules are in scope; :help lists what you can type'],
        ['$0 repl -s raftkvs.tla -c models/MC.cfg', "With a spec's definitions and constants"],
        ['$0 repl < session.txt', 'Run the lines of a file'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<ReplArguments>, terminal: Terminal): Promise<ExitCode> {
  const { session, problems } = openSession(args, terminal);
  if (problems !== undefined) {
    renderOutcome(problems, terminal);
    return exitCode.inputProblem;
  }
  const repl = new Repl(
    session,
    terminal,
    historyIn(args.history ?? process.env['MPCAL_TS_HISTORY'], terminal),
  );
  await repl.run();
  // An interactive user has seen the errors. A script's caller has only the exit code.
  return repl.failures > 0 && terminal.keyboard?.screen === undefined ? exitCode.inputProblem : exitCode.ok;
}

/** Opens a history file, which has one input line per line. Returns undefined if no file is named. */
function historyIn(name: string | undefined, { workingDirectory }: Terminal): History | undefined {
  if (name === undefined || name === '') return undefined;
  const path = resolve(workingDirectory, name);
  const lines = (readTextIfThere(path) ?? '').split(/\r?\n/).filter((line) => line !== '');
  return {
    lines,
    save: (typed) => {
      writeAtomically(path, typed.map((line) => `${line}\n`).join(''));
    },
  };
}
