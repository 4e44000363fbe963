import type { Argv, InferredOptionTypes } from 'yargs';
import {
  configOption,
  numberOption,
  severalValues,
  textOption,
  withExamples,
  withModulePath,
} from '../../options.ts';
import type { ModulePathArgument } from '../../options.ts';

const validateOptions = {
  config: configOption,
  const: { ...severalValues, describe: "Set a constant: 'N=3' or 'N<-Definition'; can be repeated" },
  ids: {
    ...severalValues,
    describe: 'Take the value of this constant from the ids in the logs; can be repeated',
  },
  strict: {
    type: 'boolean',
    describe:
      'Fail on warnings: a violated invariant, an unlogged step that is not allowed, a variable outside "vars"',
  },
  partial: { type: 'boolean', describe: 'Accept a run of which only a part can be judged' },
  input: {
    ...severalValues,
    describe: 'Accept any value read from this variable, such as AClient.requests; can be repeated',
  },
  assumptions: textOption('JSON file with known differences, inputs and rules for restarts'),
  unlogged: {
    ...severalValues,
    describe: "Step logs: this label may happen without a line; '*' for all; can be repeated",
  },
  'max-unlogged': numberOption(
    'Step logs: maximum number of unlogged steps before each line; by default up to 64',
  ),
  'max-attempts': numberOption('Give up after trying this many steps'),
  coverage: { type: 'boolean', describe: 'Print the number of events of each label' },
  json: { type: 'boolean', describe: 'Print the result as one JSON object' },
} as const;

const readingOptions = {
  html: textOption('Write the run to this file as a page'),
  'max-megabytes': numberOption(
    'Read only this much of the logs; by default all steps, and the recordings that fit into memory',
  ),
} as const;

const writingOptions = {
  output: { ...textOption('The page (trace.html) or the folder for runs (harvest)'), alias: 'o' },
} as const;

const harvestOptions = {
  runs: numberOption('Number of runs; 10 by default'),
  seed: numberOption('Seed of the first run; 1 by default'),
  timeout: numberOption('Stop each run after this many seconds; 60 by default'),
} as const;

const allOptions = { ...validateOptions, ...readingOptions, ...writingOptions, ...harvestOptions };

export const optionsOfAction = {
  validate: [...Object.keys({ ...validateOptions, ...readingOptions }), 'module-path'],
  show: Object.keys({ ...readingOptions, ...writingOptions }),
  harvest: Object.keys({ ...writingOptions, ...harvestOptions }),
};

export interface TraceArguments extends ModulePathArgument, InferredOptionTypes<typeof allOptions> {
  readonly action: string | undefined;
  readonly files: string[];
}

export function withTraceOptions(yargs: Argv): Argv<TraceArguments> {
  return withExamples(
    withModulePath(yargs)
      .positional('action', {
        type: 'string',
        describe: 'validate SPEC LOGS..., show LOGS..., or harvest -- COMMAND',
      })
      .positional('files', {
        type: 'string',
        array: true,
        default: [] as string[],
        describe: 'LOGS are the files of one run, their folders, or - for standard input',
      })
      .options(allOptions)
      .group([...Object.keys(validateOptions), 'module-path'], 'For validate:')
      .group(Object.keys(readingOptions), 'For validate and show:')
      .group(Object.keys(writingOptions), 'For show and harvest:')
      .group(Object.keys(harvestOptions), 'For harvest:')
      .epilogue(
        'To record a program, run it with MPCAL_TRACE_DIR=logs.\n' +
          'Exit codes of validate: 0 the logs conform, 12 they do not, 1 no verdict.',
      ),
    [
      ['$0 trace validate locksvc.tla logs/ --strict', 'Find a behaviour of the spec that explains all logs'],
      ['$0 trace show logs/ -o run.html', 'Draw the run'],
      ['$0 trace harvest --runs 20 -- node main.js', 'Record distinct runs under seeded delays'],
    ],
  );
}
