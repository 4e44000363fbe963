/**
 * With `Tills = {t1}`, release 0.3.0 ran and stored the model value `t1`. Later releases have the string `"t1"`. The
 * two are unequal, so a program that resumed data of the other *form* would not find `served[t1]`.
 *
 * Each store therefore records its form of ids. `run` adopts the stored form, unless the setting `keepModelValues` asks
 * for one. A program whose form differs from that of its data is refused. Nothing converts stored data.
 */
import type { FormOfIds } from '../../node/inventory.ts';
import { formatList, Refusal } from '../refusal.ts';
import type { DataFolder } from './data-folder.ts';
import type { Settings } from './settings.ts';

export interface ProgramIds {
  readonly form: FormOfIds;
  /** The ids among its constants. Without any, both forms store the same. */
  readonly names: readonly string[];
  /** The constants are written in the program, so no setting changes their form. */
  readonly isFixed: boolean;
}

/** The form that the settings ask for, else that of the stored data, else strings. */
export function preferredFormOfIds(settings: Settings, folder: DataFolder): FormOfIds {
  return wantedFormOfIds(settings) ?? storedFormOfIds(folder) ?? 'strings';
}

/** Undefined unless the settings have `keepModelValues`. */
export function wantedFormOfIds(settings: Settings): FormOfIds | undefined {
  const keeps = settings.get<boolean>('keepModelValues')?.value;
  if (keeps === undefined) return undefined;
  return keeps ? 'model values' : 'strings';
}

/** Undefined if the folder is new. */
export function storedFormOfIds({ directories }: DataFolder): FormOfIds | undefined {
  // A store without a list may be one of release 0.3.0 whose file CONTENTS is gone.
  const forms = directories.flatMap(
    ({ owner, contents }) => contents?.formOfIds ?? (owner === undefined ? [] : ('model values' as const)),
  );
  return forms.includes('strings') ? 'strings' : forms[0];
}

/** True if there are data, but no list says which form they have. A host program may have written them with strings. */
export function isFormAssumed(folder: DataFolder): boolean {
  return (
    storedFormOfIds(folder) !== undefined &&
    folder.directories.every(({ contents }) => contents === undefined)
  );
}

/** Throws a Refusal if the stored data have the ids in the other form. */
export function requireStoredForm(
  { form, names, isFixed }: ProgramIds,
  settings: Settings,
  folder: DataFolder,
): void {
  const stored = storedFormOfIds(folder) ?? form;
  if (stored === form || names.length === 0) return;
  // `requireIdsOfHost` compares the user's word with the stored values.
  if (isFormAssumed(folder) && wantedFormOfIds(settings) === form) return;
  const problem = `the data in ${folder.path} have ${formatList(names)} as ${stored}`;
  if (!isFixed)
    throw new Refusal(
      `${settings.get('keepModelValues')?.place}: ${problem}. Remove keepModelValues, or pass --data with a new folder.`,
    );
  // The setting cannot change this program, so here it is the user's word that the data have none of these ids.
  if (wantedFormOfIds(settings) === form) return;
  const remedy =
    stored === 'strings'
      ? 'Give it strings'
      : 'Give it the constants of the program of release 0.3.0, and remove its standIns';
  throw new Refusal(
    `launch: ${problem}, but the program has ${form}. ${remedy}. If the data have none of those ids yet, add keepModelValues: ${form === 'model values'} to the settings.`,
  );
}

/**
 * A check does not see the data, so only the settings can tell it which form of ids to hand to `migrate`. Throws a
 * Refusal if it would choose the other form.
 */
export function requireCheckableForm({ form, names }: ProgramIds, settings: Settings): void {
  if (settings.migration.migrate === undefined || names.length === 0) return;
  if (form === 'strings' || wantedFormOfIds(settings) === form) return;
  throw new Refusal(
    `${settings.get('module')?.place}: migrate would get ${formatList(names)} as model values, but check --from gives it strings. Add keepModelValues: true to the file of --settings, and check the deployment again.`,
  );
}

export const formOfIdsRemedy =
  'Set keepModelValues in the file of --settings: true for model values, false for strings.';

/**
 * Release 0.3.0 refuses these keys, so settings with one of them were written later. It also refuses `leaveBehind` and
 * `keepModelValues: true`, but those prove nothing, because an old program may need them for its upgrade.
 */
const newKeys = [
  'macros',
  'standIns',
  'standInRecords',
  'refuseAmbiguousTexts',
  'dataInProject',
  'needsSettings',
];

/** False if the settings show that they were written for a later release than 0.3.0. */
export function mayBeForRelease030(settings: Settings): boolean {
  return (
    wantedFormOfIds(settings) !== 'strings' &&
    newKeys.every((key) => settings.get(key) === undefined) &&
    Object.keys(settings.migration).length === 0
  );
}

/** True if the user may still expect model values as ids, and so needs the warnings about strings. */
export function mayPredateStrings(settings: Settings): boolean {
  return wantedFormOfIds(settings) === undefined && mayBeForRelease030(settings);
}
