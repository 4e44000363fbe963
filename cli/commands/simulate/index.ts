import { availableParallelism } from 'node:os';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import { countOf, seedOf, workersOf } from '../../checking/amounts.ts';
import type { ModelArguments } from '../../checking/model-options.ts';
import { withModelOptions } from '../../checking/model-options.ts';
import { timeLimitOf } from '../../checking/time-limit.ts';
import type { Command } from '../../command.ts';
import { numberOption, withExamples, workersOption } from '../../options.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { runSimulate } from './run-simulate.ts';

interface SimulateArguments extends ModelArguments {
  readonly num: number;
  readonly depth: number;
  readonly seed: number | undefined;
  readonly workers: string;
}

/** `mpcal-ts simulate SPEC`: random walks through the states of a spec. */
export const simulateCommand: Command<SimulateArguments> = {
  usage: 'simulate <spec>',
  summary: 'Look for violations of a spec by random walks',
  alwaysPrintsJson: true,
  options: (yargs: Argv): Argv<SimulateArguments> =>
    withExamples(
      withModelOptions(yargs)
        .option('num', {
          type: 'number',
          default: 1000,
          requiresArg: true,
          describe: 'Number of walks; by default 1000',
        })
        .option('depth', {
          type: 'number',
          default: 100,
          requiresArg: true,
          describe: 'Maximum number of states in a walk; by default 100',
        })
        .option(
          'seed',
          numberOption('Seed for reproducible walks; by default a random one, which is printed'),
        )
        .option('workers', workersOption)
        .group(['num', 'depth', 'seed', 'workers'], 'How to search:')
        .epilogue(
          'Walks that find no violation prove nothing: the result is then "incomplete", with exit code 0, and --itf, --trace-tla and --html write the first walk. The other exit codes are those of check.',
        ),
      [
        ['$0 simulate raftkvs.tla -c models/SIM.cfg --depth 400', '1000 walks of up to 400 states'],
        ['$0 simulate raftkvs.tla -c models/SIM.cfg --seed 42', 'Reproduce the walks of seed 42'],
        ['$0 simulate queue.tla --minimize --json > trace.json', 'Save a short trace, for check --replay'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<SimulateArguments>, terminal: Terminal): Promise<ExitCode> {
  return runSimulate(
    {
      ...args,
      num: countOf('--num', args.num) ?? 1,
      depth: countOf('--depth', args.depth) ?? 1,
      timeLimit: timeLimitOf(args.timeLimit),
      seed: seedOf(args.seed),
      workers: workersOf(args.workers, availableParallelism()),
    },
    terminal,
  );
}
