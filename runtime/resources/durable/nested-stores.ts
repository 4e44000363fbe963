/**
 * The data folder of `mpcal-ts run` has a directory for each node, but a host's `directory` names one store. A host that
 * is given the whole folder creates an empty store there, and starts from the initial values.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ResourceError } from '../errors.ts';

/** Every LevelDB database has the file CURRENT. */
export const isStore = (path: string): boolean => existsSync(join(path, 'CURRENT'));

/** A warning if the directory is no store yet, but has stores in it. Call it before the store is opened. */
export function nestedStoreWarning(directory: string): ResourceError | undefined {
  if (isStore(directory)) return undefined;
  let names: readonly string[];
  try {
    names = readdirSync(directory);
  } catch {
    // The directory is new, or else opening the store reports the cause.
    return undefined;
  }
  const nested = names.map((name) => join(directory, name)).find(isStore);
  if (nested === undefined) return undefined;
  return new ResourceError(
    'RESOURCE_BAD_OPTION',
    `openNode: the node starts with new data in ${directory}, although that holds the directory ${nested}. To resume the data of a node, pass its own directory.`,
  );
}
