/** Works out the constants of a run from the configuration, the settings and `--const`. */
import type { MPCalArchetype } from '../../runtime/kernel/archetype.ts';
import { constantsOf, valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { DataFolder } from '../../runtime/launch/planning/data-folder.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import { adoptStandIns, standInsAmong, withoutStandIns } from '../../runtime/launch/planning/stand-ins.ts';
import { storedFormOfIds } from '../../runtime/launch/planning/stored-state.ts';
import { at, listed, Refusal } from '../../runtime/launch/refusal.ts';
import { defaultInitValue, encodeValue, isModelValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { leavesOf, modelValueNamesIn } from '../../runtime/tla/leaves.ts';
import { decoded } from './compiled-module.ts';
import type { Encoded } from './compiled-module.ts';
import type { ConfiguredSpec } from './configured-spec.ts';

type Values = Readonly<Record<string, Value>>;

export interface RunConstants {
  readonly values: Values;
  /** The names of those that the settings give. */
  readonly ofSettings: readonly string[];
  readonly keepsModelValues: boolean;
  /** The model values of the configuration that have become strings. */
  readonly standIns: readonly string[];
  readonly notes: readonly string[];
}

export function encoded(values: Values): Encoded {
  return Object.fromEntries(
    Object.entries(values).map(([name, one]) => [name, at(name, () => encodeValue(one))]),
  );
}

/**
 * Throws a Refusal.
 * @param folder The folder of the stored data, whose ids must keep their form.
 */
export function runConstants(
  configured: ConfiguredSpec,
  archetype: MPCalArchetype,
  settings: Settings,
  folder: DataFolder,
): RunConstants {
  const standIns = standInsAmong(decoded(configured.values), archetype);
  const wanted = settings.get<boolean>('keepModelValues');
  const stored = storedFormOfIds(folder);
  if (wanted?.value !== true && stored !== 'model values')
    return withStringsFor(standIns, configured, archetype, settings);

  const kept = withModelValues(configured, archetype, settings);
  const used = Object.values(kept.values)
    .flatMap(modelValueNamesIn)
    .filter((name) => standIns.has(name));
  // The settings have replaced all stand-ins, so both forms store the same.
  if (used.length === 0)
    return wanted?.value === true ? kept : withStringsFor(standIns, configured, archetype, settings);
  if (wanted === undefined) {
    const note = `The stored data have ${listed(used)} as model values, so this run keeps them. With --node, every machine needs keepModelValues: true in the file of --settings.`;
    return { ...kept, notes: [note] };
  }
  if (wanted.value && stored !== 'strings') return kept;
  throw new Refusal(
    `${wanted.place}: the data in ${folder.path} have ${listed(used)} as ${stored}. Remove keepModelValues, or pass --data with a new folder.`,
  );
}

/** The constants of release 0.3.0, for the data that it has stored. */
function withModelValues(
  configured: ConfiguredSpec,
  archetype: MPCalArchetype,
  settings: Settings,
): RunConstants {
  const own = valuesAmong(constantsOf(archetype, settings, decoded(configured.values), true));
  const values = decoded(configured.constantsWith(encoded(own)));
  return { values, ofSettings: Object.keys(own), keepsModelValues: true, standIns: [], notes: [] };
}

export function withStringsFor(
  standIns: ReadonlySet<string>,
  { values: given, constantsWith }: ConfiguredSpec,
  archetype: MPCalArchetype,
  settings: Settings,
): RunConstants {
  const model = withoutStandIns(decoded(given), standIns);
  // The types of the settings' constants, and the computed constants, may already compare ids.
  adoptStandIns(standIns, model);
  // The model's values of constants such as `Order <- MCOrder` show whether a list in the settings is a set.
  const own = valuesAmong(
    constantsOf(archetype, settings, {
      ...decoded(constantsWith(encoded(model), { skipsFailures: true })),
      ...model,
    }),
  );
  const computed = decoded(constantsWith(encoded({ ...model, ...own })));
  const values = withoutStandIns(computed, standIns);
  const used = Object.entries(values)
    .flatMap(([name, value]) => (name in own ? [] : leavesOf(value)))
    .filter((leaf): leaf is string => typeof leaf === 'string' && standIns.has(leaf));
  return {
    values,
    ofSettings: Object.keys(own),
    keepsModelValues: false,
    standIns: [...standIns],
    notes: [
      ...(used.length === 0 ? [] : [`The program has strings for the model values ${listed(used)}.`]),
      ...loneMarkerNotes(values, archetype),
    ],
  };
}

/** The checker lets `none` of `Nobody = none` pass as an element of STRING, and a program's types do not. */
function loneMarkerNotes(values: Values, { module }: MPCalArchetype): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    isModelValue(value) && value !== defaultInitValue && !module.constantNames.includes(value.name)
      ? `${name} = ${value.name} stays a marker, which is no string. If it stands for one, give ${name} in the file of --settings.`
      : [],
  );
}
