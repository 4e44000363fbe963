import { text as readAll } from 'node:stream/consumers';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import type { Command } from '../command.ts';
import { outcomeToJson, renderOutcome } from '../evaluating/outcomes.ts';
import { openSession, sessionOptions } from '../evaluating/session-options.ts';
import type { SessionArguments } from '../evaluating/session-options.ts';
import { jsonText } from '../inputs.ts';
import { flag, withExamples } from '../options.ts';
import { withoutProtection } from '../protected-arguments.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';

interface EvalArguments extends SessionArguments {
  readonly expression: string;
  readonly json: boolean;
}

/** `mpcal-ts eval EXPRESSION` evaluates a constant expression. */
export const evalCommand: Command<EvalArguments> = {
  usage: 'eval <expression>',
  summary: 'Evaluate a constant TLA+ expression',
  options: (yargs: Argv): Argv<EvalArguments> =>
    withExamples(
      sessionOptions(
        yargs.positional('expression', {
          type: 'string',
          demandOption: true,
          describe: 'The expression; - reads it from standard input',
        }),
      ).option('json', flag('Print the value, or the problem, as JSON')),
      [
        ["$0 eval '{x * x : x \\in 1..4}'", 'Prints {1, 4, 9, 16}'],
        [
          "$0 eval 'NodeSet' -s raftkvs.tla -c models/MC.cfg",
          "Evaluate a spec's definition with its constants",
        ],
        ["echo 'SUBSET {1, 2}' | $0 eval -", 'Read the expression from a pipe'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<EvalArguments>, terminal: Terminal): Promise<ExitCode> {
  const { session, problems } = openSession(args, terminal);
  const outcome =
    problems ?? session.evaluate(session.source('expression', await textOf(args.expression, terminal)));
  if (args.json) terminal.out(jsonText(outcomeToJson(outcome)));
  else renderOutcome(outcome, terminal);
  return outcome.kind === 'value' ? exitCode.ok : exitCode.inputProblem;
}

async function textOf(argument: string, { keyboard }: Terminal): Promise<string> {
  const text = withoutProtection(argument);
  if (text !== '-') return text;
  return keyboard === undefined ? '' : readAll(keyboard.input);
}
