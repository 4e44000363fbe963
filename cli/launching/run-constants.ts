/** Works out the constants of a run from the configuration, the settings and `--const`. */
import type { MPCalArchetype } from '../../runtime/kernel/archetype.ts';
import { constantsOf, valuesAmong } from '../../runtime/launch/planning/constants.ts';
import type { DataFolder } from '../../runtime/launch/planning/data-folder.ts';
import {
  formOfIdsRemedy,
  mayPredateStrings,
  isFormAssumed,
  preferredFormOfIds,
  requireCheckableForm,
  requireStoredForm,
  wantedFormOfIds,
} from '../../runtime/launch/planning/form-of-ids.ts';
import type { Settings } from '../../runtime/launch/planning/settings.ts';
import { adoptStandIns, standInsAmong, withoutStandIns } from '../../runtime/launch/planning/stand-ins.ts';
import type { StandInNames } from '../../runtime/launch/planning/stand-ins.ts';
import { formatList, orRefuse } from '../../runtime/launch/refusal.ts';
import type { FormOfIds } from '../../runtime/node/inventory.ts';
import { defaultInitValue, encodeValue, isModelValue } from '../../runtime/tla/index.ts';
import type { Value } from '../../runtime/tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../runtime/tla/leaves.ts';
import { asChecked } from '../../runtime/tla/stand-ins.ts';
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
  readonly standIns: StandInNames;
  readonly notes: readonly string[];
  /** Those notes that `check --settings` repeats. */
  readonly notesForChecks: readonly string[];
}

export function encoded(values: Values): Encoded {
  return Object.fromEntries(
    Object.entries(values).map(([name, one]) => [name, orRefuse(name, () => encodeValue(one))]),
  );
}

/**
 * Throws a Refusal.
 * @param folder The folder of the stored data, whose ids must keep their form.
 * @param isAlone False if other nodes run elsewhere.
 */
export function runConstants(
  configured: ConfiguredSpec,
  archetype: MPCalArchetype,
  settings: Settings,
  folder: DataFolder,
  isAlone: boolean,
): RunConstants {
  const standIns = standInsAmong(decoded(configured.values), archetype);
  const form = preferredFormOfIds(settings, folder);
  const constants = constantsIn(form, configured, archetype, settings);
  const namesIn = form === 'strings' ? stringsIn : modelValueNamesIn;
  const names = Object.values(constants.values)
    .flatMap(namesIn)
    .filter((name) => standIns.has(name));
  const ids = { form, names, isFixed: false };
  requireStoredForm(ids, settings, folder);
  requireCheckableForm(ids, settings);
  const notes: string[] = [];
  if (form === 'strings') {
    if (names.length > 0) notes.push(noteOnStrings(names, settings, isAlone));
    notes.push(...loneMarkerNotes(constants.values, archetype));
  } else if (wantedFormOfIds(settings) === undefined) {
    // The settings have replaced all stand-ins, so both forms store the same.
    if (names.length === 0) return constantsIn('strings', configured, archetype, settings);
    notes.push(
      isFormAssumed(folder)
        ? `warning: the stored data do not say whether they have ${formatList(names)} as strings, so this run takes them for model values, as release 0.3.0 stored them. If a host program has written strings, this run does not find them. Such data need keepModelValues: false in the file of --settings, from their first run on.`
        : `The stored data have ${formatList(names)} as model values, so this run keeps them. With --node, every machine needs keepModelValues: true in the file of --settings.`,
    );
  }
  return { ...constants, notes: [...constants.notes, ...notes] };
}

/** Throws a Refusal. */
export function constantsIn(
  form: FormOfIds,
  { values: given, constantsWith, recordsWith }: ConfiguredSpec,
  archetype: MPCalArchetype,
  settings: Settings,
): RunConstants {
  const keepsModelValues = form === 'model values';
  const replaced = keepsModelValues ? new Set<string>() : standInsAmong(decoded(given), archetype);
  const standIns = { names: [...replaced], records: recordsWith(replaced) };
  const model = withoutStandIns(decoded(given), replaced);
  // The types of the settings' constants may already compare ids.
  adoptStandIns(standIns, model);
  const hasOwn = settings.entries('constants').length > 0;
  // A constant such as `Leader <- First` is evaluated as in the check, with the model values.
  const allWith = (own: Values, skipsFailures: boolean): Values => {
    const checked = Object.fromEntries(Object.entries(own).map(([name, one]) => [name, asChecked(one)]));
    return withoutStandIns(decoded(constantsWith(encoded(checked), { skipsFailures })), replaced);
  };
  const computed = hasOwn ? allWith({}, true) : {};
  const notes: string[] = [];
  const notesForChecks: string[] = [];
  const warn = (text: string, isForChecks: boolean): void => {
    notes.push(text);
    if (isForChecks) notesForChecks.push(text);
  };
  const reading = { keepsModelValues, computed, warn };
  const own = valuesAmong(constantsOf(archetype, settings, model, reading));
  const values = allWith(own, false);
  return { values, ofSettings: Object.keys(own), keepsModelValues, standIns, notes, notesForChecks };
}

/** The program computes the same with strings. But a peer that was made for release 0.3.0 may not. */
function noteOnStrings(names: readonly string[], settings: Settings, isAlone: boolean): string {
  const fact = `program has strings for the model values ${formatList(names)}.`;
  if (isAlone || !mayPredateStrings(settings)) return `The ${fact}`;
  return `warning: the ${fact} A node that runs release 0.3.0 or has its data takes them for other ids. ${formOfIdsRemedy}`;
}

/** The checker lets `none` of `Nobody = none` pass as an element of STRING, and a program's types do not. */
function loneMarkerNotes(values: Values, { module }: MPCalArchetype): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    isModelValue(value) && value !== defaultInitValue && !module.constantNames.includes(value.name)
      ? `${name} = ${value.name} stays a marker, which is no string. If it stands for one, give ${name} in the file of --settings.`
      : [],
  );
}
