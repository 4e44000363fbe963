/** The parts of `run`, `check --settings`, `compile --program` and `state --spec` that execute a compiled spec. */
import { realpathSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Claim } from '../../compiler/launch/claims.ts';
import type { ProgramOutline } from '../../compiler/emit/index.ts';
import { reasonOf } from '../../runtime/kernel/errors.ts';
import type { Flags } from '../../runtime/launch/flags.ts';
import { findDataFolder, projectOf } from '../../runtime/launch/planning/data-folder.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import { claimsIn, requireClaimable } from '../../runtime/launch/planning/description.ts';
import { Settings } from '../../runtime/launch/planning/settings.ts';
import { readSources, yamlLayer } from '../../runtime/launch/planning/sources.ts';
import { formatList, orRefuse, Refusal, reportRefusal, say } from '../../runtime/launch/refusal.ts';
import { supervise } from '../../runtime/launch/running/supervisor.ts';
import type { RunResult } from '../../runtime/launch/running/supervisor.ts';
import { isPlainObject } from '../../runtime/tla/host/plain.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { textAsChecked } from '../../runtime/tla/printed.ts';
import { decoded, deploymentOf, entryPath, exportsOf, settingsFrom } from './compiled-module.ts';
import { compiledFor, inputsOf, keptBoundWarnings, quickCommonJsOf } from './compiled-spec.ts';
import type { Configure } from './compiled-spec.ts';
import type { ConfiguredSpec } from './configured-spec.ts';
import type { MigrationModule } from './migration-module.ts';
import { programOutline } from './program-outline.ts';
import { constantsIn, runConstants } from './run-constants.ts';
import { judgeOf } from './stored-state-judge.ts';
import type { Judge } from './stored-state-judge.ts';

export { loadMigration } from './migration-module.ts';
export { rehearseSpec } from './rehearsed-spec.ts';

/** The parts of a file of settings that validation and `compile` need. */
export interface Description {
  readonly claims: readonly Claim[];
  /** The names of the constants that it gives. */
  readonly constants: readonly string[];
  /** The absolute path of the user's module. */
  readonly module?: string | undefined;
}

/** `constants` are those of the settings, in the form of `--const`. */
export async function runSpec(
  spec: string,
  flags: Flags,
  configure: Configure,
): Promise<RunResult & { readonly constants: readonly string[] }> {
  try {
    const sources = readSources(flags);
    const settings = await settingsFrom(sources);
    const compiled = compiledFor(spec, settings, configure);
    const { configured, archetype } = compiled;
    const folder = await findDataFolder(settings, archetype.module.name, homeOf(spec, flags.settings));
    const constants = runConstants(configured, archetype, settings, folder, flags.node === undefined);
    const inputs = inputsOf(compiled, sources, folder, constants);
    const deployment = deploymentOf(inputs, settings);
    for (const note of [...notesOnConfig(configured), ...constants.notes]) say(note);
    const outcome = await supervise(deployment, flags, entryPath('node'), inputs);
    return {
      ...outcome,
      constants: constants.ofSettings.map(
        (name) => `${name} = ${textAsChecked(constants.values[name] as Value)}`,
      ),
    };
  } catch (error) {
    return { exitCode: reportRefusal(error), hasRun: false, constants: [] };
  }
}

/** Reads a file of settings, without the user's module. */
export async function describe(path: string): Promise<Description | { readonly problem: string }> {
  try {
    const settings = new Settings([await yamlLayer(path, readSources({ settings: path }).yaml ?? '')]);
    return {
      claims: claimsIn(settings),
      constants: settings.entries('constants').map(([name]) => name),
      module: settings.get<string>('module')?.value,
    };
  } catch (error) {
    if (error instanceof Refusal) return { problem: error.message };
    throw error;
  }
}

/** The refusal of the first claim whose subject is none of `claimable`. */
export function claimProblem(claims: readonly Claim[], claimable: readonly string[]): string | undefined {
  try {
    requireClaimable(claims, claimable);
    return undefined;
  } catch (error) {
    return reasonOf(error);
  }
}

/** The folder of the spec, unless that belongs to an installed package, which the next installation would replace. */
function homeOf(spec: string, settings: string | undefined): string {
  const own = dirname(realpathSync(spec));
  const isInstalled = [resolve(spec), own].some((path) => path.split(sep).includes('node_modules'));
  return isInstalled ? dirname(settings ?? '.') : own;
}

function notesOnConfig(configured: ConfiguredSpec): readonly string[] {
  const { config, overridden, ofModule, bounds } = configured;
  if (config === undefined) return [];
  const replaced = overridden.length > 0 ? `, with replacements for ${overridden.join(', ')}` : '';
  const unbounded =
    bounds.length > 0 ? `, but without its bounds on ${bounds.map(({ name }) => name).join(', ')}` : '';
  return [
    `Using ${config}${replaced}${unbounded}.`,
    ...(ofModule.length > 0
      ? [
          `Taking ${formatList(ofModule)} from your module. Checks and validation use the replacement in ${config}, so that must give the same results.`,
        ]
      : []),
    ...keptBoundWarnings(configured),
  ];
}

/** The places of the parts of a program of `compile --program`. */
export interface ProgramPlaces {
  /** That of the compiled module. */
  readonly specifier: string;
  /** The absolute paths of the program's folder and of the spec. */
  readonly folder: string;
  readonly spec: string;
  /** The module was compiled with a file of settings. */
  readonly needsSettings: boolean;
}

/** The program keeps its data where `run` does, if that is inside its project. */
function dataInProjectOf({ folder, spec }: Pick<ProgramPlaces, 'folder' | 'spec'>): string | true {
  const path = relative(projectOf(folder), dirname(spec));
  const names = path.split(sep);
  const isElsewhere = isAbsolute(path) || names.includes('..') || names.includes('node_modules');
  return path === '' || isElsewhere ? true : names.join('/');
}

/** The outline of the program for the module `typescript`. */
export function programFor(
  spec: string,
  typescript: string,
  { specifier, ...program }: ProgramPlaces,
  configured: ConfiguredSpec,
): ProgramOutline | { readonly problem: string } {
  try {
    const exported = exportsOf(quickCommonJsOf(typescript));
    const [archetype] = archetypesIn(exportsOf(quickCommonJsOf(configured.typescript)), spec);
    const { values, standIns } = constantsIn('strings', configured, archetype, new Settings([]));
    const own = {
      dataInProject: dataInProjectOf(program),
      needsSettings: program.needsSettings,
      standIns: standIns.names,
      standInRecords: standIns.records,
    };
    return orRefuse(spec, () => programOutline(spec, exported, specifier, values, own));
  } catch (error) {
    return { problem: (error as Refusal).message };
  }
}

/** Tries stored states on a spec. The constants of `--const` replace those of the module. */
export function judgeFor(
  { typescript, constantsWith }: ConfiguredSpec,
  { exports: { constants: own = {} }, ...options }: MigrationModule,
  archetype: string | undefined,
): Judge | { readonly problem: string } {
  if (!isPlainObject(own))
    return { problem: '--module: constants is no object. Write: export const constants = { N: 3 }' };
  const constants = { ...own, ...decoded(constantsWith({})) };
  try {
    return judgeOf(exportsOf(quickCommonJsOf(typescript)), { ...options, constants, archetype });
  } catch (error) {
    return { problem: reasonOf(error) };
  }
}
