import { availableParallelism } from 'node:os';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import { doubtKinds } from '../../../checker/internals.ts';
import { bytesOf, countOf, secondsOf, workersOf } from '../../checking/amounts.ts';
import type { ModelArguments } from '../../checking/model-options.ts';
import { withModelOptions } from '../../checking/model-options.ts';
import { timeLimitOf } from '../../checking/time-limit.ts';
import type { Command } from '../../command.ts';
import { UsageError } from '../../failures.ts';
import {
  flag,
  numberOption,
  severalValues,
  textOption,
  withExamples,
  withSwitchOff,
  workersOption,
} from '../../options.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { watch } from '../../watch.ts';
import { checkDeploymentArguments, withDeploymentOptions } from './deployment.ts';
import type { DeploymentArguments } from './deployment.ts';
import { runCheck } from './run-check.ts';
import type { TlcArguments } from './tlc/options.ts';
import { distributedOf, withTlcOptions } from './tlc/options.ts';

interface CheckArguments extends ModelArguments, DeploymentArguments, TlcArguments {
  readonly workers: string;
  readonly 'depth-first': boolean;
  readonly reduce: boolean;
  readonly 'require-coverage': boolean;
  readonly accept: string[];
  readonly depth: number | undefined;
  readonly optimize: boolean;
  readonly profile: boolean;
  readonly memory: string | undefined;
  readonly checkpoint: string | undefined;
  readonly 'checkpoint-every': string | undefined;
  readonly resume: string | undefined;
  readonly dump: string | undefined;
  readonly 'dump-to': string | undefined;
  readonly replay: string | undefined;
  readonly 'init-cfg': boolean;
  readonly watch: boolean;
}

/** `mpcal-ts check SPEC`: explores every state of a spec. */
export const checkCommand: Command<CheckArguments> = {
  usage: 'check <spec>',
  summary: 'Check a spec by exploring every state',
  alwaysPrintsJson: true,
  options: (yargs: Argv): Argv<CheckArguments> =>
    withExamples(
      withSwitchOff(
        withTlcOptions(withDeploymentOptions(withModelOptions(yargs))),
        'optimize',
        'Use no packed code and no caches, for a slower second opinion',
      )
        .option('require-coverage', flag('Exit with 1 if some code never ran, or a note doubts the verdict'))
        .option('accept', {
          ...severalValues,
          describe: 'Let this kind of note pass --require-coverage; can be repeated',
        })
        .group(['require-coverage', 'accept'], 'What to check:')
        .option('workers', workersOption)
        .option('depth', numberOption('Limit behaviours to this many states'))
        .option('depth-first', flag('Search depth-first; traces may not be the shortest'))
        .option('reduce', flag("Explore fewer states, with the same verdict; the counts differ from TLC's"))
        .option(
          'memory',
          textOption(
            'Spill queued states to disk above this limit, such as 4GB; by default when they take a quarter of the memory',
          ),
        )
        .option(
          'checkpoint',
          textOption(
            'Save the search to this file regularly, on Ctrl-C or SIGTERM, and when time or memory runs out',
          ),
        )
        .option('checkpoint-every', textOption('Save this often, such as 30s or 1h; by default 5min'))
        .option('resume', textOption('Resume the search saved in this file'))
        .option('watch', flag('Start again whenever the spec, a module or the configuration changes'))
        .group(
          [
            'workers',
            'depth',
            'depth-first',
            'reduce',
            'memory',
            'checkpoint',
            'checkpoint-every',
            'resume',
            'no-optimize',
            'watch',
          ],
          'How to search:',
        )
        .option('profile', flag('Print which actions and formulas take the time, and why'))
        .group(['profile'], 'What to print:')
        .option('dump', {
          choices: ['dot', 'json'],
          requiresArg: true,
          describe: 'Write the graph of all states, as dot or json; for small models',
        })
        .option('dump-to', textOption('Write that graph to this file; by default <spec>.dot or <spec>.json'))
        .group(['dump', 'dump-to'], 'Files to write:')
        .option('replay', textOption('Replay a trace from --json or --itf to see if the violation remains'))
        .option('init-cfg', flag('Write a configuration for you to fill in'))
        .group(['replay', 'init-cfg'], 'Instead of a search:')
        .group(
          ['engine', 'tlc-distributed', 'tlc-host', 'tlc-port', 'tlc-fpsets', 'tlc-wait'],
          'Search by TLC:',
        )
        .epilogue(
          'Exit codes: 0 no violation, 1 problem in the input or out of time or memory, 2 wrong usage, 10 assumption, 11 deadlock, 12 safety, 13 liveness, 14 assertion, ' +
            '75 evaluation error, 130 or 143 interrupted.',
        ),
      [
        ['$0 check queue.tla', 'With queue.cfg, if there is one'],
        ['$0 check queue.tla --const N=3 --inv TypeOK', 'Without a configuration file'],
        [
          '$0 check raftkvs.tla -c models/MC.cfg --workers auto',
          'With another configuration, and all processors',
        ],
        ['$0 check queue.tla --restarts 1 --settings queue.yaml', 'With a crash of any node at any label'],
        ['$0 check queue.tla --json > trace.json', 'Save the result, with the trace of a violation'],
        ['$0 check queue.tla --replay trace.json', 'Check whether that violation remains'],
      ],
    ),
  run,
};

async function run(args: ArgumentsCamelCase<CheckArguments>, terminal: Terminal): Promise<ExitCode> {
  checkDeploymentArguments(args);
  if (args.dumpTo !== undefined && args.dump === undefined)
    throw new UsageError('--dump-to needs --dump dot or --dump json');
  if (args.checkpointEvery !== undefined && args.checkpoint === undefined)
    throw new UsageError('--checkpoint-every needs --checkpoint FILE');
  if (args.replay !== undefined && (args.initCfg || args.engine === 'tlc'))
    throw new UsageError('--replay cannot be combined with --init-cfg or --engine tlc');
  // A script may always pass it. --replay and --init-cfg make no search, so it asks nothing of them.
  if (args.requireCoverage && args.engine === 'tlc')
    throw new UsageError('--require-coverage cannot be combined with --engine tlc');
  const unknownKind = args.accept.find((name) => !doubtKinds.some((kind) => kind === name));
  if (unknownKind !== undefined)
    throw new UsageError(`--accept ${unknownKind} is no kind of note. Choose from ${doubtKinds.join(', ')}.`);
  for (const option of ['profile', 'reduce'] as const)
    if (args[option] && (args.replay !== undefined || args.initCfg || args.engine === 'tlc'))
      throw new UsageError(`--${option} cannot be combined with --replay, --init-cfg or --engine tlc`);
  if (args.settings !== undefined && args.engine === 'tlc')
    throw new UsageError('TLC cannot check --settings. Leave out --engine tlc.');
  if (args.restarts !== undefined && args.engine === 'tlc')
    throw new UsageError('TLC cannot explore --restarts. Leave out --engine tlc.');
  if (args.watch && (args.initCfg || args.checkpoint !== undefined || args.resume !== undefined))
    throw new UsageError('--watch cannot be combined with --init-cfg, --checkpoint or --resume');
  if (args.watch && args.timeLimit !== undefined)
    throw new UsageError('--watch cannot be combined with --time-limit');
  const request = {
    ...args,
    distributed: distributedOf(args),
    workers: workersOf(args.workers, availableParallelism()),
    depth: countOf('--depth', args.depth),
    timeLimit: timeLimitOf(args.timeLimit),
    checkpointSeconds: secondsOf('--checkpoint-every', args.checkpointEvery ?? '5min'),
    memory: args.memory === undefined ? undefined : bytesOf('--memory', args.memory),
  };
  return args.watch ? watch(terminal, (each) => runCheck(request, each)) : runCheck(request, terminal);
}
