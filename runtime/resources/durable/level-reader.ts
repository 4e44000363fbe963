import type { Storage } from '../../kernel/environment.ts';
import type { StoredEntry } from './durable-record.ts';
import { corruptDatabase, databaseFailure, readSteadily } from './level-errors.ts';
import { dataPrefix } from './level-identity.ts';
import { Damage } from './leveldb/damage.ts';
import { Snapshot } from './leveldb/snapshot.ts';

export type StorageReader = Required<Pick<Storage, 'entries' | 'keys' | 'page' | 'get'>>;

/**
 * Reads a data directory as it is now, even while a node uses it. Creates and changes nothing. Opening and reading reject
 * with STORAGE_CORRUPT or STORAGE_UNUSABLE.
 */
export async function openLevelReader(directory: string): Promise<StorageReader & Pick<Storage, 'close'>> {
  const snapshot = await readSteadily(directory, () => Snapshot.of(directory));
  const scan = async (prefix: string, start: string, limit: number): Promise<StoredEntry[]> => {
    const found: StoredEntry[] = [];
    try {
      for (const [key, value] of snapshot.entries(dataPrefix + prefix, dataPrefix + start))
        if (found.push([key.slice(dataPrefix.length), value]) >= limit) break;
    } catch (error) {
      throw error instanceof Damage
        ? corruptDatabase(directory, error)
        : databaseFailure(directory, 'read', error);
    }
    return Promise.resolve(found);
  };
  const entries = async (prefix: string): Promise<StoredEntry[]> =>
    (await scan(prefix, '', Infinity)).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    entries,
    keys: async (prefix) => (await entries(prefix)).map(([key]) => key),
    page: (prefix, after, limit) => scan(prefix, after === '' ? '' : `${after}\0`, limit),
    get: async (key) => (await scan(key, '', 1)).find(([found]) => found === key)?.[1],
    close: () => Promise.resolve(snapshot.close()),
  };
}
