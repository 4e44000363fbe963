/** Reads a file of settings with the launcher's own code, so that a check and a run accept the same files. */
import { relative, resolve, sep } from 'node:path';
import {
  claimsIn,
  durableIn,
  listedNodesIn,
  requireKeysOfDurable,
} from '../runtime/launch/planning/description.ts';
import { Settings } from '../runtime/launch/planning/settings.ts';
import { yamlLayer } from '../runtime/launch/planning/sources.ts';
import { Refusal } from '../runtime/launch/refusal.ts';
import { numberFault } from '../runtime/option-faults.ts';
import { isPlainObject } from '../runtime/tla/host/plain.ts';
import type {
  Capacity,
  ParameterSetting,
  ProgramSettings,
  ResourceSettings,
  SettingsName,
} from './config/index.ts';
import { CheckerError } from './errors.ts';

const capacityOptions = ['capacity', 'receiveChanSize', 'sendChanSize', 'receiveChanBytes', 'sendChanBytes'];

/** See `parseSettings`. */
export async function settingsIn(file: string, text: string): Promise<ProgramSettings> {
  try {
    return programSettingsOf(file, new Settings([await yamlLayer(file, text)]));
  } catch (error) {
    throw error instanceof Refusal ? new CheckerError('OPTION_INVALID', error.message) : error;
  }
}

function programSettingsOf(file: string, settings: Settings): ProgramSettings {
  const namesUnder = (key: string): SettingsName[] =>
    settings.entries(key).map(([name, { place }]) => ({ name, place }));
  const archetypes = namesUnder('archetypes');
  const leftOut = settings.get<readonly string[]>('leaveOut');
  return {
    file,
    nodes: listedNodesIn(settings),
    hasAddresses: namesUnder('nodes').some(
      ({ name }) => settings.get('nodes', name, 'address') !== undefined,
    ),
    archetypes,
    durable: durableIn(settings),
    versions: archetypes.flatMap(({ name }) => versionIn(settings, name) ?? []),
    claims: claimsIn(settings).map(({ subject, model, place, options }) => ({
      subject,
      model,
      place,
      capacities: capacitiesIn(options, place),
      ...storageIn(options, settings.get('macros', subject)?.folder),
    })),
    parameters: [...parametersIn(settings, 'archetypes'), ...parametersIn(settings, 'nodes')],
    leaveOut: leftOut?.value.map((name) => ({ name, place: leftOut.place })) ?? [],
    constants: namesUnder('constants'),
    keepsModelValues: settings.get('keepModelValues')?.value === true,
    modulePlace: settings.get('module')?.place,
  };
}

function versionIn(settings: Settings, archetype: string): ProgramSettings['versions'][number] | undefined {
  const durable = settings.get('archetypes', archetype, 'durable');
  if (durable === undefined || !isPlainObject(durable.value)) return undefined;
  const { value, place } = durable;
  requireKeysOfDurable(durable);
  const { version } = value;
  if (version === undefined) return undefined;
  if (!Number.isSafeInteger(version)) throw new Refusal(`${place}: version needs a whole number, such as 2.`);
  return { version: version as number, place };
}

function parametersIn(settings: Settings, section: ParameterSetting['section']): ParameterSetting[] {
  return settings.entries(section).flatMap(([owner]) =>
    settings.entries(section, owner, 'params').map(([name, { value, place, folder }]) => ({
      name,
      place,
      section,
      owner,
      capacities: isPlainObject(value) ? capacitiesIn(value, place) : [],
      ...storageIn(value, folder),
    })),
  );
}

/** The options that say where a resource keeps its data. For a file system, a string stands for the `directory`. */
function storageIn(options: unknown, folder = ''): Omit<ResourceSettings, 'capacities'> {
  const normalised = (path: string): string =>
    relative(folder, resolve(folder, path)).split(sep).join('/') || '.';
  if (typeof options === 'string') return { directory: normalised(options) };
  if (!isPlainObject(options)) return {};
  const { name, directory, subfolders } = options;
  return {
    ...(typeof name === 'string' && { storedName: name }),
    ...(typeof directory === 'string' && { directory: normalised(directory) }),
    ...(typeof subfolders === 'boolean' && { hasSubfolders: subfolders }),
  };
}

/** A value parameter may be a record with a field of such a name, so only the spec can tell that a wrong one is a mistake. */
function capacitiesIn(options: Readonly<Record<string, unknown>>, place: string): Capacity[] {
  return capacityOptions.flatMap((option) => {
    const given = options[option];
    if (given === undefined || given === Infinity) return [];
    const isCount = numberFault(option, given, 1, true) === undefined;
    return [{ option, most: isCount ? (given as number) : 0, place }];
  });
}
