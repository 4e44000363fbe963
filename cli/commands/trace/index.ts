import type { ArgumentsCamelCase } from 'yargs';
import { CheckerError, SpecProblem } from '../../../checker/index.ts';
import type { ReadLogsOptions } from '../../../checker/internals.ts';
import { countOf, seedOf } from '../../checking/amounts.ts';
import { printProblems } from '../../checking/model-run.ts';
import { timeLimitOf } from '../../checking/time-limit.ts';
import type { Command } from '../../command.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import { withoutProtection } from '../../protected-arguments.ts';
import { exitCode } from '../../terminal.ts';
import type { ExitCode, Terminal } from '../../terminal.ts';
import { optionsOfAction, withTraceOptions } from './options.ts';
import type { TraceArguments } from './options.ts';
import { runGenerate } from './run-generate.ts';
import { runHarvest } from './run-harvest.ts';
import { runShow } from './run-show.ts';
import { runValidate } from './run-validate.ts';

type Arguments = ArgumentsCamelCase<TraceArguments>;

/** `mpcal-ts trace validate | show | harvest | generate` */
export const traceCommand: Command<TraceArguments> = {
  usage: 'trace [action] [files..]',
  summary: 'Validate, draw, collect or generate runs',
  options: withTraceOptions,
  run,
};

async function run(args: Arguments, terminal: Terminal): Promise<ExitCode> {
  const { action } = args;
  if (action !== 'validate' && action !== 'show' && action !== 'harvest' && action !== 'generate')
    throw new UsageError(
      `trace needs validate, show, harvest or generate${action === undefined ? '' : `, not ${action}`}.`,
    );
  for (const option of Object.values(optionsOfAction).flat())
    if ([args[option] ?? []].flat().length > 0 && !optionsOfAction[action].includes(option))
      throw new UsageError(`--${option} is not an option of trace ${action}.`);
  try {
    return await { validate, show, harvest, generate }[action](args, terminal);
  } catch (error) {
    if (!(error instanceof CheckerError) || !error.isForeseen) throw error;
    if (!(error instanceof SpecProblem)) throw new InputProblem(error.message, { cause: error });
    printProblems(error.diagnostics, args.json === true, terminal);
    return exitCode.inputProblem;
  }
}

function validate(args: Arguments, terminal: Terminal): Promise<ExitCode> {
  const [spec, ...logs] = args.files;
  if (spec === undefined || logs.length === 0 || logs.some((name) => name.endsWith('.tla')))
    throw new UsageError('name the spec, then its logs: mpcal-ts trace validate queue.tla logs/');
  const { maxUnlogged = 0 } = args;
  if (!Number.isSafeInteger(maxUnlogged) || maxUnlogged < 0)
    throw new UsageError('--max-unlogged: expected a non-negative integer');
  const maxAttempts = countOf('--max-attempts', args.maxAttempts);
  return runValidate(
    {
      ...args,
      spec,
      logs,
      inputs: args.input,
      maxAttempts,
      timeLimit: timeLimitOf(args.timeLimit),
      reading: readingOf(args),
    },
    terminal,
  );
}

function readingOf({ maxMegabytes, ignoreKey, stepKey }: Arguments): ReadLogsOptions {
  return { maxMegabytes: countOf('--max-megabytes', maxMegabytes), ignoredKeys: ignoreKey, stepKey };
}

function show(args: Arguments, terminal: Terminal): Promise<ExitCode> {
  const { files, output, html, modulePath } = args;
  const spec = files[0]?.endsWith('.tla') === true ? files[0] : undefined;
  const logs = files.slice(spec === undefined ? 0 : 1);
  if (logs.length === 0 || logs.some((name) => name.endsWith('.tla')))
    throw new UsageError('show needs logs, after the spec if you name one: mpcal-ts trace show logs/');
  if (output !== undefined && html !== undefined)
    throw new UsageError('-o and --html both name the page. Give one of them.');
  return runShow(
    {
      spec,
      modulePath,
      logs,
      output: output ?? html ?? 'trace.html',
      reading: readingOf(args),
    },
    terminal,
  );
}

async function harvest(
  { files, runs, seed, timeout = 60, output = 'harvest' }: Arguments,
  terminal: Terminal,
): Promise<ExitCode> {
  if ((files[0] ?? '') === '')
    throw new UsageError('harvest needs a command: mpcal-ts trace harvest -- node main.js');
  if (!(timeout > 0)) throw new UsageError('--timeout: expected a positive number of seconds');
  const command = files.map(withoutProtection);
  return runHarvest(
    {
      command,
      runs: countOf('--runs', runs) ?? 10,
      firstSeed: seedOf(seed) ?? 1,
      timeoutSeconds: timeout,
      output,
    },
    terminal,
  );
}

function generate(args: Arguments, terminal: Terminal): ExitCode {
  const {
    files: [spec, ...others],
    format = 'steps',
    output = 'paths',
  } = args;
  if (spec === undefined || others.length > 0)
    throw new UsageError('generate needs one spec: mpcal-ts trace generate Cache.tla -o paths');
  if (format !== 'steps' && format !== 'itf')
    throw new UsageError(`--format: expected steps or itf, not ${format}`);
  if (args.quint === true && format !== 'itf') throw new UsageError('--quint needs --format itf');
  if (args.jsonMeta === true && format !== 'itf') throw new UsageError('--json-meta needs --format itf');
  if (args.jsonMeta === true && args.quint === true)
    throw new UsageError('--json-meta cannot be combined with --quint, whose tools need strings in #meta');
  if (args.seed !== undefined && args.walks === undefined) throw new UsageError('--seed needs --walks N');
  const limits = {
    walks: countOf('--walks', args.walks),
    seed: seedOf(args.seed),
    maxSteps: countOf('--max-steps', args.maxSteps),
    maxTransitions: countOf('--max-transitions', args.maxTransitions),
  };
  return runGenerate({ ...args, ...limits, spec, format, output, actions: args.step }, terminal);
}
