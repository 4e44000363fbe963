/** `mpcal-ts/launch`: runs the processes of a compiled spec, as `mpcal-ts run` does. */
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { reasonOf } from '../kernel/errors.ts';
import { launchFlags } from './flags.ts';
import type { Flags } from './flags.ts';
import { constantsOf, valuesAmong } from './planning/constants.ts';
import { findDataFolder, projectOf } from './planning/data-folder.ts';
import type { DataFolder } from './planning/data-folder.ts';
import { archetypesIn, planDeployment } from './planning/deployment.ts';
import type { Deployment } from './planning/deployment.ts';
import { requireCheckableForm, requireStoredForm } from './planning/form-of-ids.ts';
import type { ProgramIds } from './planning/form-of-ids.ts';
import { Settings } from './planning/settings.ts';
import { loadSettings, readSources } from './planning/sources.ts';
import type { Sources } from './planning/sources.ts';
import { adoptStandIns, standInsAmong } from './planning/stand-ins.ts';
import { Refusal, reportRefusal } from './refusal.ts';
import { isForkedNode, serveSupervisor } from './running/child.ts';
import { supervise } from './running/supervisor.ts';
import type { Factory, LaunchSettings } from './types.ts';

export type { LaunchSettings, ResourceMaker } from './types.ts';

/**
 * Takes over the process: its arguments, standard streams, signals and exit code. It starts the program again for each
 * node, so the code before the call runs in all of them.
 * @param factories The generated factory of each archetype, by its name: `{ AShop: newAShop }`.
 */
export function launch<Factories extends Record<string, Factory>>(
  factories: Factories,
  settings: NoInfer<LaunchSettings<Factories>> = {},
): void {
  const plan = async (sources: Sources & { readonly folder?: DataFolder }): Promise<Deployment> => {
    const archetypes = archetypesIn({ ...factories }, 'launch');
    const all = await loadSettings(sources, settings);
    const namesAt = (key: string): readonly string[] => all.get<readonly string[]>(key)?.value ?? [];
    const declared = { names: namesAt('standIns'), records: namesAt('standInRecords') };
    // The constants may already mix ids with other values. They will then show which ids are in use.
    adoptStandIns(declared, {});
    const own = constantsOf(archetypes[0], new Settings([{ data: settings, placeOf: () => 'launch' }]), {});
    if (all.get('needsSettings')?.value === true && sources.yaml === undefined)
      throw new Refusal(
        'This program has the constants of the model, and its real ones are in a file of settings. Pass that file with --settings.',
        2,
      );
    const inProject = all.get<boolean | string>('dataInProject')?.value ?? false;
    const home =
      inProject === false
        ? '.'
        : join(
            projectOf(dirname(realpathSync(process.argv[1] as string))),
            inProject === true ? '' : inProject,
          );
    // The nodes take the folder as the supervisor has found it, since they change it while they start.
    const folder = sources.folder ?? (await findDataFolder(all, archetypes[0].module.name, home));
    const keepsModelValues = all.get('keepModelValues')?.value === true;
    const warnings: string[] = [];
    const constants = constantsOf(archetypes[0], all, own, {
      keepsModelValues,
      warn: (text) => warnings.push(text),
    });
    const values = valuesAmong(constants);
    const standIns = adoptStandIns(declared, values);
    const deployment = planDeployment(archetypes, all, constants, { folder, keepsModelValues, standIns });
    const ids: ProgramIds = deployment.keepsModelValues
      ? { form: 'model values', names: [...standInsAmong(values, archetypes[0])], isFixed: true }
      : { form: 'strings', names: standIns, isFixed: true };
    requireStoredForm(ids, all, folder);
    requireCheckableForm(ids, all);
    return { ...deployment, notes: [...warnings, ...deployment.notes] };
  };
  if (isForkedNode()) return serveSupervisor(plan);
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  const run = async (): Promise<number> => {
    const sources = readSources(flagsOfProcess());
    const deployment = await plan(sources);
    const inputs = { ...sources, folder: deployment.folder };
    const outcome = await supervise(deployment, sources.flags, process.argv[1] as string, inputs);
    return outcome.exitCode;
  };
  void run()
    .catch(reportRefusal)
    .then((code) => process.exit(code));
}

function flagsOfProcess(): Flags {
  const help = Object.entries(launchFlags)
    .map(([name, text]) => `  --${name.padEnd(12)}${text}`)
    .join('\n');
  if (process.argv.includes('--help')) throw new Refusal(help, 0);
  try {
    return parseArgs({
      options: Object.fromEntries(
        Object.keys(launchFlags).map((name) => [name, { type: 'string' } as const]),
      ),
    }).values;
  } catch (error) {
    throw new Refusal(`${reasonOf(error)}\n${help}`, 2);
  }
}
