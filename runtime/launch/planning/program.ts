/**
 * Plans the run of a program that calls `launch`. Such a program has no configuration file: its constants are written
 * in its settings, and a file of `--settings` may override them. This file works out the constants and the data folder,
 * and then calls `planDeployment`. `mpcal-ts run` does the same from a configuration, in cli/launching.
 *
 * The supervisor and each node call it with the same arguments, and must come to the same deployment.
 */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Refusal } from '../refusal.ts';
import { constantsOf, valuesAmong } from './constants.ts';
import { findDataFolder, projectOf } from './data-folder.ts';
import type { DataFolder } from './data-folder.ts';
import { archetypesIn, planDeployment } from './deployment.ts';
import type { Deployment } from './deployment.ts';
import { requireCheckableForm, requireStoredForm } from './form-of-ids.ts';
import type { ProgramIds } from './form-of-ids.ts';
import { Settings } from './settings.ts';
import { loadSettings } from './sources.ts';
import type { Sources } from './sources.ts';
import { adoptStandIns, standInsAmong } from './stand-ins.ts';

export interface ProgramInputs extends Sources {
  /**
   * The data folder as the supervisor found it. A node must not look for itself, since other nodes change it as they
   * start.
   */
  readonly folder?: DataFolder;
}

/** The first two arguments are those of `launch`. Rejects with a Refusal. */
export async function planProgram(
  factories: object,
  ownSettings: object,
  inputs: ProgramInputs,
): Promise<Deployment> {
  const archetypes = archetypesIn({ ...factories }, 'launch');
  const [first] = archetypes;
  const settings = await loadSettings(inputs, ownSettings);
  const namesAt = (key: string): readonly string[] => settings.get<readonly string[]>(key)?.value ?? [];
  const declared = { names: namesAt('standIns'), records: namesAt('standInRecords') };
  // A constant such as {"n1", 0} mixes an id with other values, so we must allow that before we read any. The last
  // call of `adoptStandIns`, below, finds out which ids are in use.
  adoptStandIns(declared, {});
  const ownConstants = constantsOf(first, new Settings([{ data: ownSettings, placeOf: () => 'launch' }]), {});
  // The settings are compared with these, so we must know which of their strings were model values.
  adoptStandIns(declared, valuesAmong(ownConstants));
  if (settings.get('needsSettings')?.value === true && inputs.yaml === undefined)
    throw new Refusal(
      'This program has the constants of the model, and its real ones are in a file of settings. Pass that file with --settings.',
      2,
    );

  const home = homeOfData(settings);
  const folder = inputs.folder ?? (await findDataFolder(settings, first.module.name, home));
  const keepsModelValues = settings.get('keepModelValues')?.value === true;
  const warnings: string[] = [];
  const constants = constantsOf(first, settings, ownConstants, {
    keepsModelValues,
    warn: (text) => warnings.push(text),
  });
  const values = valuesAmong(constants);
  const standIns = adoptStandIns(declared, values);
  const deployment = planDeployment(archetypes, settings, constants, { folder, keepsModelValues, standIns });

  const ids: ProgramIds = deployment.keepsModelValues
    ? { form: 'model values', names: [...standInsAmong(values, first)], isFixed: true }
    : { form: 'strings', names: standIns, isFixed: true };
  requireStoredForm(ids, settings, folder);
  requireCheckableForm(ids, settings);
  return { ...deployment, notes: [...warnings, ...deployment.notes] };
}

/** The folder that holds `NAME.data`, unless the setting `data` names another. */
function homeOfData(settings: Settings): string {
  const inProject = settings.get<boolean | string>('dataInProject')?.value ?? false;
  if (inProject === false) return '.';
  const project = projectOf(dirname(realpathSync(process.argv[1] as string)));
  return inProject === true ? project : join(project, inProject);
}
