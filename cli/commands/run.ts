import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Argv, ArgumentsCamelCase } from 'yargs';
import { launchFlags } from '../../runtime/launch/flags.ts';
import type { Flags } from '../../runtime/launch/flags.ts';
import { shellWord } from '../../runtime/launch/refusal.ts';
import type { Command } from '../command.ts';
import { UsageError } from '../failures.ts';
import { writing } from '../files.ts';
import { configureSpec } from '../launching/configured-spec.ts';
import { loadHost } from '../launching/load-host.ts';
import { withConstants } from '../launching/options.ts';
import type { ConstantArguments } from '../launching/options.ts';
import { flag, textOption, withExamples, withModulePath, withSpec, withWarnings } from '../options.ts';
import type { ModulePathArgument, SpecArgument, WarningsArgument } from '../options.ts';
import { runVerbs } from '../run.ts';
import { exitCode } from '../terminal.ts';
import type { ExitCode, Terminal } from '../terminal.ts';
import { verb } from '../verb.ts';
import { traceCommand } from './trace/index.ts';

interface RunArguments extends SpecArgument, ModulePathArgument, WarningsArgument, ConstantArguments, Flags {
  readonly validate: boolean;
}

type Arguments = ArgumentsCamelCase<RunArguments>;

/** `mpcal-ts run SPEC` runs the processes of a spec. The launcher uses the streams of the process, not the terminal. */
export const runCommand: Command<RunArguments> = {
  usage: 'run <spec>',
  summary: 'Run a spec on TCP, timers and disks',
  options: (yargs: Argv): Argv<RunArguments> => {
    for (const [name, text] of Object.entries(launchFlags)) yargs.option(name, textOption(text));
    const own = withSpec(yargs).option(
      'validate',
      flag('Record the run, and validate it strictly at its end'),
    );
    return withExamples(withWarnings(withModulePath(withConstants(own))), [
      ['$0 run pay.tla --validate', 'Run each node as a process on loopback, and validate the run'],
      ['$0 run pay.tla --settings pay.yaml --node bank', 'Run one node of several machines'],
      ['$0 run jobs.tla --module tasks.ts --until answered < calls.jsonl', 'Answer some calls, then end'],
    ]);
  },
  run,
};

async function run(args: Arguments, terminal: Terminal): Promise<ExitCode> {
  if (/\.ya?ml$/.test(args.config ?? ''))
    throw new UsageError(`-c takes a .cfg file. Write --settings ${args.config}.`);
  if (args.validate && args.node !== undefined)
    throw new UsageError(
      '--validate needs the logs of all nodes. With --node, use --record, and then mpcal-ts trace validate.',
    );
  const { runSpec } = await loadHost();
  let temporary =
    args.validate && args.record === undefined
      ? writing(tmpdir(), () => mkdtempSync(join(tmpdir(), 'mpcal-ts-run-')))
      : undefined;
  const record = args.record ?? temporary;
  const flags = { ...Object.fromEntries(Object.keys(launchFlags).map((name) => [name, args[name]])), record };
  try {
    const outcome = await runSpec(args.spec, flags, (compilation) =>
      configureSpec(args, compilation, terminal),
    );
    const code = outcome.exitCode as ExitCode;
    if (!args.validate || !outcome.hasRun) return code;
    let report = '';
    const verdict = await validate(args, record as string, outcome.constants, {
      ...terminal,
      out: (text) => (report += text),
      outColor: terminal.color,
    });
    const isRemoved = verdict === exitCode.ok && temporary !== undefined;
    terminal.error(isRemoved ? withoutPlacesIn(record as string, report) : report);
    if (verdict === exitCode.ok) return code;
    terminal.error(`The recording is in ${record}.\n`);
    if (outcome.hasResumed === true) terminal.error(resumptionAdvice(args));
    temporary = undefined;
    return code === exitCode.assertion || code === exitCode.evaluation ? code : verdict;
  } finally {
    if (temporary !== undefined) rmSync(temporary, { recursive: true, force: true });
  }
}

/** The report may ask for missing logs. Those are of earlier runs, and exist only if the user has kept them. */
function resumptionAdvice({ spec, settings }: Arguments): string {
  const settingsFlag = settings === undefined ? '' : ` --settings ${shellWord(settings)}`;
  return [
    'The run began with earlier data, so validation may need the logs of the runs that stored them. --validate reads only those of this run, and without --record it deletes logs that pass.',
    '  To validate a single run, pass --data with a new folder.',
    `  To validate across restarts, give each run its own --record folder, from the first on. Then run: mpcal-ts trace validate ${shellWord(spec)} FIRST SECOND ...${settingsFlag}\n`,
  ].join('\n');
}

/** Drops places such as `(folder/trace-1.log:1)`, which the user could not open. */
function withoutPlacesIn(folder: string, report: string): string {
  return report.replace(/\s+\([^()]*\)/g, (place) => (place.includes(basename(folder)) ? '' : place));
}

function validate(
  args: Arguments,
  logs: string,
  constants: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const nameIn = (statement: string): string | undefined => /\w+/.exec(statement)?.[0];
  const own = constants.filter((one) => !args.const.map(nameIn).includes(nameIn(one)));
  const options = {
    config: args.config ?? [],
    const: [...own, ...args.const],
    'module-path': args.modulePath,
    settings: args.settings ?? [],
  };
  const words = Object.entries(options).flatMap(([name, values]) =>
    [values].flat().flatMap((value) => [`--${name}`, value]),
  );
  return runVerbs(
    [verb(traceCommand)],
    ['trace', 'validate', args.spec, logs, '--strict', '--unbounded', ...words],
    terminal,
  );
}
