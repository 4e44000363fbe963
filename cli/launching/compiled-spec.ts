/** Compiles a spec for some settings. A run and its rehearsal in `check --settings` both begin with this. */
import { transform } from 'sucrase';
import type { MPCalArchetype } from '../../runtime/kernel/archetype.ts';
import type { DataFolder } from '../../runtime/launch/planning/data-folder.ts';
import { archetypesIn } from '../../runtime/launch/planning/deployment.ts';
import { claimsIn, leftOutIn, requireClaimable } from '../../runtime/launch/planning/description.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import type { Sources } from '../../runtime/launch/planning/sources.ts';
import { Refusal } from '../../runtime/launch/refusal.ts';
import { exportsOf } from './compiled-module.ts';
import type { Inputs } from './compiled-module.ts';
import type { Compilation, ConfiguredSpec } from './configured-spec.ts';
import { encoded } from './run-constants.ts';
import type { RunConstants } from './run-constants.ts';

export type Configure = (compilation: Compilation) => ConfiguredSpec;

/** A spec that was compiled for some settings. */
interface CompiledSpec {
  readonly spec: string;
  readonly configured: ConfiguredSpec;
  readonly commonJs: string;
  /** Any of its archetypes. All have the same module. */
  readonly archetype: MPCalArchetype;
}

/** Throws a Refusal if the settings do not fit the spec or its configuration. */
export function compiledFor(spec: string, settings: Settings, configure: Configure): CompiledSpec {
  const compilation = compilationFor(settings);
  const configured = configure(compilation);
  const { typescript, config, overridden, values } = configured;
  requireClaimable(compilation.claims, configured.claimable);
  const commonJs = quickCommonJsOf(typescript);
  const [archetype] = archetypesIn(exportsOf(commonJs), spec);
  for (const [name, { place }] of settings.entries('constants'))
    if (overridden.includes(name) && !(name in values))
      throw new Refusal(`${place}: ${config ?? '--const'} replaces ${name} too. Remove one of the two.`);
  return { spec, configured, commonJs, archetype };
}

export function compilationFor(settings: Settings): Required<Compilation> {
  return {
    claims: claimsIn(settings),
    leaveOut: leftOutIn(settings),
    operators: settings
      .entries('constants')
      .flatMap(([name, { value }]) => (typeof value === 'function' ? name : [])),
  };
}

export function inputsOf(
  { spec, commonJs, configured: { removed } }: CompiledSpec,
  sources: Sources,
  folder: DataFolder,
  { values, keepsModelValues, standIns }: RunConstants,
): Inputs {
  const constants = encoded(values);
  return { ...sources, spec, commonJs, removed, constants, folder, keepsModelValues, standIns };
}

export function keptBoundWarnings({ config, keptBounds }: ConfiguredSpec): readonly string[] {
  if (config === undefined) return [];
  return keptBounds.map(
    (name) =>
      `warning: the archetypes depend on the elements of ${name}, so the program keeps the replacement of ${config}, also in its types. If that only bounds the search, give the set a constant of its own.`,
  );
}

/** Does the job of the compiler's `commonJsOf` without ts-morph, which takes longer to load than a short run takes. */
export function quickCommonJsOf(typescript: string): string {
  return transform(typescript, { transforms: ['typescript', 'imports'] }).code;
}
