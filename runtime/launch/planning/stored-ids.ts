/**
 * The configuration decides whether a name such as `west` is a model value, a string that stands for one, or a plain
 * string. The three kinds sort and print differently, and a model value equals no string. For example, with
 * `Shards: [east, west]` in the settings, `CHOOSE s \in Shards : TRUE` gives `west` under `Shards = {west}`, and `east`
 * under `Shards = {east, west}`. A program that places its keys in this way would no longer find them after that edit.
 *
 * So the stored data have the kind of each name, and each run compares its own names with them.
 */
import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import type { Contents, FormOfIds, KindOfName } from '../../node/inventory.ts';
import { modelValueNamesIn, stringsIn } from '../../tla/leaves.ts';
import { Refusal } from '../refusal.ts';
import { valuesAmong } from './constants.ts';
import type { Deployment } from './deployment.ts';
import { storedFormOfIds, wantedFormOfIds } from './form-of-ids.ts';

/** The names among the constants of a run. One that is both a model value and a string counts as a model value. */
function kindsOfNames({ constants, standIns }: Deployment): ReadonlyMap<string, KindOfName> {
  const values = Object.values(valuesAmong(constants));
  const kinds = new Map<string, KindOfName>();
  for (const text of values.flatMap(stringsIn))
    kinds.set(text, standIns.includes(text) ? 'stand-in' : 'string');
  for (const name of values.flatMap(modelValueNamesIn)) kinds.set(name, 'model value');
  return kinds;
}

/** A string among the constants may be a secret, so only its digest is stored. A short one tells a few names apart. */
function digestOf(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 12);
}

/** The value of the setting `standIns` that accepts the present kinds: the ids for which the check has model values. */
function acceptanceOf(deployment: Deployment): readonly string[] {
  const wanted: KindOfName = deployment.keepsModelValues ? 'model value' : 'stand-in';
  return [...kindsOfNames(deployment)].flatMap(([name, kind]) => (kind === wanted ? name : []));
}

/**
 * True if the file of settings accepts the present kinds. A program's own `standIns` do not count, since `compile`
 * wrote them.
 */
function isAccepted(deployment: Deployment): boolean {
  const given = deployment.settings.get<readonly string[]>('standIns');
  if (given?.folder === undefined) return false;
  const needed = acceptanceOf(deployment);
  return [...kindsOfNames(deployment).keys()].every(
    (name) => given.value.includes(name) === needed.includes(name),
  );
}

/** Describes each name that has changed its kind since a directory was written, unless the settings accept that. */
function changesSince(contents: Contents | undefined, deployment: Deployment): readonly string[] {
  if (isAccepted(deployment)) return [];
  return [...kindsOfNames(deployment)].flatMap(([name, kind]) => {
    const earlier = contents?.kindsOfNames?.[digestOf(name)] ?? kind;
    return earlier === kind ? [] : `${name} was a ${earlier}, and is now a ${kind}`;
  });
}

/** A run without ids of the configuration fits both forms, so it leaves the form of the stored data as it is. */
function formToStore({ standIns, settings, folder, keepsModelValues }: Deployment): FormOfIds {
  if (standIns.length > 0) return 'strings';
  return (
    wantedFormOfIds(settings) ?? storedFormOfIds(folder) ?? (keepsModelValues ? 'model values' : 'strings')
  );
}

/**
 * The inventory's part on ids. It keeps the names of earlier runs, which the data may still have. A change that nobody
 * has accepted is not stored. So each later run warns of it again, and the user can still restore the configuration.
 */
export function idsToStore(
  deployment: Deployment,
  earlier: Contents | undefined,
): Required<Pick<Contents, 'formOfIds' | 'kindsOfNames'>> {
  const present = Object.fromEntries(
    [...kindsOfNames(deployment)].map(([name, kind]) => [digestOf(name), kind]),
  );
  const stored = earlier?.kindsOfNames;
  return {
    formOfIds: formToStore(deployment),
    kindsOfNames: isAccepted(deployment) ? { ...stored, ...present } : { ...present, ...stored },
  };
}

/**
 * Throws a Refusal if a name has changed its kind. Release 0.3.0 went on after such an edit, so data in its form only
 * get a warning, which this function returns.
 */
export function compareStoredIds(deployment: Deployment): readonly string[] {
  const { directories, path } = deployment.folder;
  const changes = new Set(directories.flatMap(({ contents }) => changesSince(contents, deployment)));
  if (changes.size === 0) return [];
  const problem = [
    `${relative('', path)}: the configuration has other model values than when these data were written: ${[...changes].join('; ')}.`,
    '  A stored model value equals no string. CHOOSE and ToString may give other results too, for example another server for a key.',
    '  Restore the configuration and any --const of the run. To check other ids, give --const to check, or use a second file.',
    `  If the data do not depend on that, set this key in the file of --settings: standIns: ${JSON.stringify(acceptanceOf(deployment))}`,
  ].join('\n');
  if (storedFormOfIds(deployment.folder) === 'model values') return [`warning: ${problem}`];
  throw new Refusal(problem);
}
