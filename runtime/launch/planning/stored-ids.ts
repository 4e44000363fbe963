/**
 * A name in the settings sorts and prints in another way if the configuration has a model value of that name. For example,
 * with `Shards: [east, west]`, `CHOOSE s \in Shards : TRUE` gives `west` under `Shards = {west}`, and `east` under
 * `Shards = {east, west}`. A program that places its keys in this way would no longer find them after an edit of the
 * configuration. So the stored data say which names were model values, and each run compares that.
 */
import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import type { Contents, StoredNames } from '../../node/inventory.ts';
import { defaultInitValue } from '../../tla/index.ts';
import { modelValueNamesIn, stringsIn } from '../../tla/leaves.ts';
import { listed, Refusal } from '../refusal.ts';
import { valuesAmong } from './constants.ts';
import type { Deployment } from './deployment.ts';
import { storedFormOfIds } from './form-of-ids.ts';

/** The names among the constants of a run. None is in both lists. */
interface Names {
  /** Those that are model values, or stand for one. */
  readonly standIns: readonly string[];
  readonly others: readonly string[];
}

function namesOf({ constants, keepsModelValues, standIns: replaced }: Deployment): Names {
  const values = Object.values(valuesAmong(constants));
  const kept = new Set(values.flatMap(modelValueNamesIn));
  kept.delete(defaultInitValue.name);
  const standIns = keepsModelValues ? [...kept] : replaced;
  const strings = new Set(values.flatMap(stringsIn));
  return { standIns, others: [...strings].filter((text) => !standIns.includes(text)) };
}

/** It is short, since it only has to tell a few names apart. */
function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

/** The names that have changed their kind since a directory was written. None if the setting `standIns` accepts the present kinds. */
function changedNames(deployment: Deployment, stored: StoredNames | undefined): readonly string[] {
  if (stored === undefined) return [];
  const { standIns, others } = namesOf(deployment);
  const given = deployment.settings.get<readonly string[]>('standIns');
  const isAccepted =
    given?.folder !== undefined &&
    standIns.every((name) => given.value.includes(name)) &&
    others.every((text) => !given.value.includes(text));
  if (isAccepted) return [];
  return [
    ...stored.standIns.filter((name) => others.includes(name)),
    ...standIns.filter((name) => stored.digests.includes(digestOf(name))),
  ];
}

/**
 * The inventory's part on ids. A change that nobody has accepted is not stored. So each later run warns of it again, and the
 * user can still restore the configuration.
 */
export function idsToStore(
  deployment: Deployment,
  earlier: Contents | undefined,
): Pick<Contents, 'formOfIds' | 'strings'> {
  if (earlier?.strings !== undefined && changedNames(deployment, earlier.strings).length > 0)
    return { formOfIds: earlier.formOfIds, strings: earlier.strings };
  const { standIns, others } = namesOf(deployment);
  return {
    formOfIds: deployment.keepsModelValues ? 'model values' : 'strings',
    strings: { standIns, digests: others.map(digestOf) },
  };
}

/**
 * Throws a Refusal if a name has changed its kind. Release 0.3.0 went on after such an edit, so data in its form only get
 * a warning, which this function returns.
 */
export function compareStoredIds(deployment: Deployment): readonly string[] {
  const { directories, path } = deployment.folder;
  const changed = directories.flatMap(({ contents }) => changedNames(deployment, contents?.strings));
  if (changed.length === 0) return [];
  const problem = [
    `${relative('', path)}: the configuration has gained or lost the model values ${listed(changed)} since these data were written. CHOOSE and ToString may then give other results, for example another server for a key.`,
    '  Restore the configuration, and check other ids with --const or in a second file.',
    `  If the data do not depend on that, set this key in the file of --settings: standIns: ${JSON.stringify(namesOf(deployment).standIns)}`,
  ].join('\n');
  if (storedFormOfIds(deployment.folder) === 'model values') return [`warning: ${problem}`];
  throw new Refusal(problem);
}
