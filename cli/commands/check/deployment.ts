/** The options with which `check` starts from the states of earlier specs. */
import type { Argv } from 'yargs';
import type { SpecTexts } from '../../../checker/index.ts';
import { counterpartOf } from '../../../checker/internals.ts';
import type { DurableStateOptions } from '../../../runtime/kernel/index.ts';
import { readSpec } from '../../checking/spec-files.ts';
import type { SpecArguments } from '../../checking/spec-files.ts';
import { InputProblem, UsageError } from '../../failures.ts';
import { pathOf } from '../../inputs.ts';
import { loadHost } from '../../launching/load-host.ts';
import { severalValues, textOption } from '../../options.ts';
import type { Terminal } from '../../terminal.ts';

export interface DeploymentArguments {
  readonly from: string[];
  readonly 'from-config': string[];
  readonly 'from-version': string[];
  readonly 'from-module': string[];
  readonly module: string | undefined;
  readonly single: string[];
}

interface RunArguments {
  readonly settings?: string | undefined;
  readonly watch?: boolean | undefined;
}

const details = ['from-module', 'from-version', 'from-config', 'module', 'single'];
const excluded = ['reduce', 'profile', 'require-coverage', 'checkpoint', 'resume', 'init-cfg', 'translation'];

export function withDeploymentOptions<T>(yargs: Argv<T>): Argv<T & DeploymentArguments> {
  return yargs
    .option('from', {
      ...severalValues,
      describe:
        'Resume from every state that this earlier spec can store; repeat it for a chain, oldest first',
    })
    .option('from-module', {
      ...severalValues,
      describe: 'The module that exports the version and migrate of an earlier program',
    })
    .option('from-version', {
      ...severalValues,
      describe: 'The version of an earlier program without a module',
    })
    .option('from-config', { ...severalValues, describe: 'The configuration of an earlier spec' })
    .option('module', textOption('The module that exports the version and migrate of the new program'))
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
  const releases = args.from.length;
  if (releases === 0) {
    const stray = details.find(isGiven);
    if (stray !== undefined) throw new UsageError(`--${stray} needs --from EARLIER.tla`);
    return;
  }
  const other = args['engine'] === 'tlc' ? 'engine tlc' : excluded.find(isGiven);
  if (other !== undefined) throw new UsageError(`--from cannot be combined with --${other}`);
  const module = ['module', 'from-module'].find(isGiven);
  if (isGiven('watch') && module !== undefined)
    throw new UsageError(`--watch cannot be combined with --${module}, which is loaded only once`);
  if (!args['from-version'].every((text) => text.trim() !== '' && Number.isSafeInteger(Number(text))))
    throw new UsageError('--from-version: expected a whole number, such as 1');
  const versions = args['from-version'].length + args['from-module'].length;
  if (versions !== releases && (versions > 0 || releases > 1))
    throw new UsageError(
      'each --from needs one --from-version or --from-module. The numbers belong to the oldest releases, and the modules to the others',
    );
  if (args['from-config'].length > 1 && args['from-config'].length !== releases)
    throw new UsageError('give --from-config once for all earlier specs, or once for each --from');
}

/** Throws InputProblem. */
export async function deploymentOf(
  args: Partial<DeploymentArguments> & SpecArguments & RunArguments,
  terminal: Terminal,
): Promise<SpecTexts['deployment']> {
  const { from = [], module, single } = args;
  const { 'from-version': versions = [], 'from-module': modules = [], 'from-config': configs = [] } = args;
  const releases = [];
  for (const [number, spec] of from.entries()) {
    const given = configs[number] ?? configs[0] ?? inheritedConfig(args, spec, terminal);
    const { source, findModule, config } = readSpec({ ...args, spec, config: given }, terminal);
    const version = versions[number];
    const own = modules[number - versions.length];
    releases.push({
      source,
      findModule,
      config,
      fromVersion: version === undefined ? undefined : Number(version),
      fromModule:
        own === undefined
          ? undefined
          : await optionsIn(own, 'If that program has neither, give --from-version 1.', terminal),
    });
  }
  const replaced = releases.pop();
  if (replaced === undefined) return undefined;
  const texts = { ...replaced, before: releases, single };
  if (module === undefined) return { ...texts, ...(await optionsOfRun(args, terminal)) };
  return { ...texts, ...(await optionsIn(module, 'Export those that the host passes.', terminal)) };
}

/** The `version` and `migrate` that `run` takes from the module of its settings. Throws InputProblem. */
async function optionsOfRun(
  { settings, watch }: RunArguments,
  terminal: Terminal,
): Promise<DurableStateOptions> {
  if (settings === undefined) return {};
  const host = await loadHost();
  const description = await host.describe(pathOf(settings, terminal));
  if ('problem' in description) throw new InputProblem(description.problem);
  if (description.module === undefined) return {};
  const loaded = await host.loadMigration(description.module, description.module);
  if ('problem' in loaded) throw new InputProblem(loaded.problem);
  const { exports: _, ...options } = loaded;
  if (watch === true && Object.keys(options).length > 0)
    throw new InputProblem(
      `--watch cannot follow the version and migrate of ${description.module}, which is loaded only once. Leave out --watch.`,
    );
  return options;
}

function inheritedConfig(
  { config, spec }: SpecArguments,
  earlier: string,
  terminal: Terminal,
): string | undefined {
  if (config === undefined) return undefined;
  return counterpartOf(pathOf(config, terminal), pathOf(spec, terminal), pathOf(earlier, terminal));
}

/** Throws InputProblem. */
async function optionsIn(module: string, remedy: string, terminal: Terminal): Promise<DurableStateOptions> {
  const loaded = await (await loadHost()).loadMigration(pathOf(module, terminal), module);
  if ('problem' in loaded) throw new InputProblem(loaded.problem);
  const { exports: _, ...options } = loaded;
  if (Object.keys(options).length === 0)
    throw new InputProblem(`${module} exports neither version nor migrate. ${remedy}`);
  return options;
}
