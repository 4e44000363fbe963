/** Loads a compiled spec that is in no file, in the supervisor and in each node. */
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import * as generated from '../../runtime/generated.ts';
import type { Constants } from '../../runtime/launch/planning/constants.ts';
import type { DataFolder } from '../../runtime/launch/planning/data-folder.ts';
import { archetypesIn, planDeployment } from '../../runtime/launch/planning/deployment.ts';
import type { Deployment } from '../../runtime/launch/planning/deployment.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import { loadSettings } from '../../runtime/launch/planning/sources.ts';
import type { Sources } from '../../runtime/launch/planning/sources.ts';
import { adoptStandIns } from '../../runtime/launch/planning/stand-ins.ts';
import type { StandInNames } from '../../runtime/launch/planning/stand-ins.ts';
import { decodeValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { withMixedKinds } from '../../runtime/tla/stand-ins.ts';
import type * as Hooks from './hooks.ts';

/** Values by name, in the binary format. */
export type Encoded = Readonly<Record<string, Uint8Array>>;

/** The supervisor sends this to each node. */
export interface Inputs extends Sources {
  readonly spec: string;
  readonly commonJs: string;
  readonly constants: Encoded;
  readonly removed: readonly string[];
  readonly folder: DataFolder;
  readonly keepsModelValues: boolean;
  /** The model values of the configuration that have become strings. */
  readonly standIns: StandInNames;
}

export function entryPath(name: 'node' | 'hooks'): string {
  const { url } = import.meta;
  return url.endsWith('.ts')
    ? fileURLToPath(new URL(`${name}.ts`, url))
    : createRequire(url).resolve(`#launching/${name}`);
}

/** The hooks are a module of their own, because they resolve `mpcal-ts` from their place in the package. */
export function prepareForUserModules(): void {
  const { installHooks } = createRequire(import.meta.url)(entryPath('hooks')) as typeof Hooks;
  installHooks();
}

export function exportsOf(commonJs: string): object {
  const exports = {};
  new Function('exports', 'require', commonJs)(exports, () => generated);
  return exports;
}

export function decoded(values: Encoded): Record<string, Value> {
  return Object.fromEntries(Object.entries(values).map(([name, bytes]) => [name, decodeValue(bytes)]));
}

export function settingsFrom(sources: Sources): Promise<Settings> {
  return loadSettings(sources, {}, prepareForUserModules);
}

export function deploymentOf(inputs: Inputs, settings: Settings): Deployment {
  const { spec, commonJs, constants, standIns } = inputs;
  const values = withMixedKinds(() => decoded(constants));
  adoptStandIns(standIns, values);
  const operators = settings
    .entries('constants')
    .flatMap(([name, { value }]) => (typeof value === 'function' ? [[name, value]] : []));
  const all = { ...(Object.fromEntries(operators) as Constants), ...values };
  return planDeployment(archetypesIn(exportsOf(commonJs), spec), settings, all, {
    ...inputs,
    standIns: standIns.names,
  });
}
