import type { Argv } from 'yargs';
import {
  configOption,
  flag,
  numberOption,
  severalValues,
  textOption,
  withModulePath,
  withSpec,
  withSwitchOff,
} from '../options.ts';
import type { ModulePathArgument, SpecArgument } from '../options.ts';

/** The arguments that choose a model and its claims. */
export interface ClaimArguments extends SpecArgument, ModulePathArgument {
  readonly config: string | undefined;
  readonly inv: string[];
  readonly prop: string[];
  readonly const: string[];
  readonly deadlock: boolean;
  readonly 'big-integers': boolean;
  readonly translation: boolean;
  readonly settings: string | undefined;
  readonly restarts: number | undefined;
  readonly durable: string[];
  readonly assumptions: string | undefined;
}

/** The arguments shared by `check` and `simulate`. */
export interface ModelArguments extends ClaimArguments {
  readonly 'trace-expr': string[];
  readonly 'time-limit': string | undefined;
  readonly minimize: boolean;
  readonly coverage: boolean;
  readonly statistics: boolean;
  /** Undefined prints a summary of the warnings. */
  readonly warnings: boolean | undefined;
  readonly json: boolean;
  readonly itf: string | undefined;
  readonly quint: boolean | undefined;
  readonly 'trace-tla': string | undefined;
  readonly html: string | undefined;
}

/** Declares the options shared by `check`, `simulate` and `explore`. */
export function withClaimOptions<T>(yargs: Argv<T>): Argv<T & ClaimArguments> {
  return withSwitchOff(
    withModulePath(withSpec(yargs))
      .option('config', configOption)
      .option('settings', textOption('Check the program that run starts with this YAML file'))
      .option('inv', {
        ...severalValues,
        describe: 'Also check this invariant, a name or an expression; can be repeated',
      })
      .option('prop', {
        ...severalValues,
        describe: 'Also check this temporal property; can be repeated',
      })
      .option('big-integers', flag("In plain TLA+, use 53-bit integers instead of TLC's 32-bit ones"))
      .option('translation', flag('Check the TLA+ translation in the file instead of the algorithm'))
      .option('const', {
        ...severalValues,
        describe: "Set a constant: 'N=3' or 'N<-Definition'; can be repeated",
      }),
    'deadlock',
    'Do not report deadlocks',
  )
    .group(
      [
        'config',
        'settings',
        'inv',
        'prop',
        'const',
        'no-deadlock',
        'big-integers',
        'translation',
        'module-path',
      ],
      'What to check:',
    )
    .option('restarts', numberOption('Let nodes crash and restart, up to this many times in a behaviour'))
    .option('durable', {
      ...severalValues,
      describe: 'Your host stores this variable, or lets this archetype resume at its label; can be repeated',
    })
    .option('assumptions', textOption('JSON file that describes restarts, as for trace validate'))
    .group(['restarts', 'durable', 'assumptions'], 'Crashes:');
}

/** Declares the options shared by `check` and `simulate`. */
export function withModelOptions<T>(yargs: Argv<T>): Argv<T & ModelArguments> {
  const checked = withClaimOptions(yargs)
    .option(
      'time-limit',
      textOption('Stop after this time, such as 90s, 10min or 2h, with the result "incomplete"'),
    )
    // Each verb adds its own search options to this group.
    .group(['time-limit'], 'How to search:')
    .option('trace-expr', {
      ...severalValues,
      describe: 'Also show the value of this expression in each state of a trace; can be repeated',
    })
    .option('minimize', flag('Look for a shorter trace that shows the same violation'))
    .option('statistics', {
      alias: 'stats',
      type: 'boolean',
      default: false,
      describe: 'Print full statistics',
    })
    .option('coverage', flag('Print how often each label or action was taken'))
    .option('warnings', {
      type: 'boolean',
      describe: 'Print all warnings in full; --no-warnings prints none',
    })
    .option('json', flag('Print the result as one JSON object'))
    .group(['trace-expr', 'minimize', 'statistics', 'coverage', 'warnings', 'json'], 'What to print:');
  return checked
    .option('itf', textOption("Write the trace to this file, in Apalache's Informal Trace Format"))
    .option('quint', flag("With --itf: write the form that Quint's tools read"))
    .option(
      'trace-tla',
      textOption('Write the trace to this .tla file, as a module, with a .cfg file beside it'),
    )
    .option('html', textOption('Write the trace to this file, as an HTML page'))
    .group(['itf', 'quint', 'trace-tla', 'html'], 'Files to write:');
}
