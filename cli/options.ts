import type { Argv } from 'yargs';

/** An option that is off unless it is given. */
export function flag(describe: string): { type: 'boolean'; default: false; describe: string } {
  return { type: 'boolean', default: false, describe };
}

/** An option that requires a text. */
export function textOption(describe: string): { type: 'string'; requiresArg: true; describe: string } {
  return { type: 'string', requiresArg: true, describe };
}

/** An option that requires a number. */
export function numberOption(describe: string): { type: 'number'; requiresArg: true; describe: string } {
  return { type: 'number', requiresArg: true, describe };
}

/** Settings for a repeatable option that takes one value each time. */
export const severalValues = {
  type: 'string',
  array: true,
  nargs: 1,
  default: [] as string[],
  requiresArg: true,
} as const;

export const configOption = {
  ...textOption(
    "Configuration in TLC's format; by default <spec>.cfg, the spec's CONFIG block, models/<spec>.cfg or models/MC.cfg",
  ),
  alias: 'c',
} as const;

export const workersOption = {
  ...textOption('Number of threads, or auto for one per processor; by default 1'),
  default: '1',
} as const;

export interface SpecArgument {
  readonly spec: string;
}

/** Declares the `<spec>` argument. */
export function withSpec<T>(yargs: Argv<T>): Argv<T & SpecArgument> {
  return yargs.positional('spec', { type: 'string', demandOption: true, describe: 'The spec, a .tla file' });
}

export interface ModulePathArgument {
  readonly 'module-path': string[];
}

/** Declares `--module-path`. */
export function withModulePath<T>(yargs: Argv<T>): Argv<T & ModulePathArgument> {
  return yargs.option('module-path', {
    ...severalValues,
    describe: "Also look for modules in this folder, after the spec's own; can be repeated",
  });
}

export interface WarningsArgument {
  readonly warnings: boolean;
}

/** `--no-warnings` */
export function withWarnings<T>(yargs: Argv<T>): Argv<T & WarningsArgument> {
  return withSwitchOff(yargs, 'warnings', 'Print errors only');
}

/** Declares a switch that is on by default. The help shows only `--no-NAME`. */
export function withSwitchOff<T, Name extends string>(
  yargs: Argv<T>,
  name: Name,
  describe: string,
): Argv<T & Readonly<Record<Name, boolean>>> {
  return yargs
    .option(`no-${name}`, { type: 'boolean', describe })
    .option(name, { type: 'boolean', default: true, hidden: true }) as unknown as Argv<
    T & Readonly<Record<Name, boolean>>
  >;
}

/** Adds examples to the help. Each description goes above its command, to fit narrow terminals. */
export function withExamples<T>(
  yargs: Argv<T>,
  examples: readonly (readonly [command: string, what: string])[],
): Argv<T> {
  return yargs.example(examples.map(([command, what]): [string, string] => [`# ${what}\n${command}`, '']));
}
