/** The options with which `check` starts from the states of an earlier spec. */
import type { Argv } from 'yargs';
import type { SpecTexts } from '../../../checker/index.ts';
import { readSpec } from '../../checking/spec-files.ts';
import type { SpecArguments } from '../../checking/spec-files.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import { pathOf } from '../../inputs.ts';
import { loadHost } from '../../launching/load-host.ts';
import { numberOption, severalValues, textOption } from '../../options.ts';
import type { Terminal } from '../../terminal.ts';

export interface DeploymentArguments {
  readonly from: string | undefined;
  readonly 'from-config': string | undefined;
  readonly 'from-version': number | undefined;
  readonly module: string | undefined;
  readonly single: string[];
}

const details = ['from-config', 'from-version', 'module', 'single'];
const excluded = ['reduce', 'profile', 'require-coverage', 'checkpoint', 'resume', 'init-cfg', 'translation'];

export function withDeploymentOptions<T>(yargs: Argv<T>): Argv<T & DeploymentArguments> {
  return yargs
    .option('from', textOption('Resume from every state that this earlier spec can store'))
    .option('from-config', textOption('The configuration of the earlier spec'))
    .option('module', textOption('The module that exports the version and migrate of the new program'))
    .option('from-version', numberOption('The version of the earlier program; by default one less'))
    .option('single', {
      ...severalValues,
      describe: 'This durable archetype does not run as instances; can be repeated',
    })
    .group(['from', ...details], 'A deployment:');
}

/** Throws UsageError. */
export function checkDeploymentArguments(
  args: DeploymentArguments & Readonly<Record<string, unknown>>,
): void {
  const isGiven = (name: string): boolean => [args[name]].flat().some((each) => (each ?? false) !== false);
  if (args.from === undefined) {
    const stray = details.find(isGiven);
    if (stray !== undefined) throw new UsageError(`--${stray} needs --from EARLIER.tla`);
    return;
  }
  const other = args['engine'] === 'tlc' ? 'engine tlc' : excluded.find(isGiven);
  if (other !== undefined) throw new UsageError(`--from cannot be combined with --${other}`);
  if (isGiven('watch') && isGiven('module'))
    throw new UsageError('--watch cannot be combined with --module, which is loaded only once');
  if (!Number.isSafeInteger(args['from-version'] ?? 1))
    throw new UsageError('--from-version: expected a whole number, such as 1');
}

/** Throws InputProblem. */
export async function deploymentOf(
  args: Partial<DeploymentArguments> & SpecArguments,
  terminal: Terminal,
): Promise<SpecTexts['deployment']> {
  const { from: spec, module, single, 'from-version': fromVersion } = args;
  if (spec === undefined) return undefined;
  const { source, findModule, config } = readSpec(
    { ...args, spec, config: args['from-config'] ?? args.config },
    terminal,
  );
  const texts = { source, findModule, config, single, fromVersion };
  if (module === undefined) return texts;
  const loaded = await (await loadHost()).loadMigration(pathOf(module, terminal), module);
  if ('problem' in loaded) throw new InputProblem(loaded.problem);
  const { exports: _, ...options } = loaded;
  if (Object.keys(options).length === 0)
    throw new InputProblem(
      `${module} exports neither version nor migrate. Export those that the host passes.`,
    );
  return { ...texts, ...options };
}
