import type { Storage } from '../../kernel/environment.ts';
import type { StoredEntry } from './durable-record.ts';
import { corruptDatabase, databaseFailure, readSteadily } from './level-errors.ts';
import { dataPrefix, identityOf, incarnationKey } from './level-identity.ts';
import type { Identity } from './level-identity.ts';
import { Damage } from './leveldb/damage.ts';
import { Snapshot } from './leveldb/snapshot.ts';

export type StorageReader = Required<Pick<Storage, 'entries' | 'keys' | 'page' | 'get'>>;

export interface LevelReader extends StorageReader, Pick<Storage, 'close'> {
  /** Reads one entry at a time, in the order of the keys' UTF-8 bytes. */
  all(): Iterable<StoredEntry>;
  /** The identity that a node would get on opening the directory. */
  identity(): Identity;
}

/**
 * Reads a data directory as it is now, even while a node uses it. Creates and changes nothing. Opening and reading reject
 * with STORAGE_CORRUPT or STORAGE_UNUSABLE.
 */
export async function openLevelReader(directory: string): Promise<LevelReader> {
  const snapshot = await readSteadily(directory, () => Snapshot.of(directory));
  function* read(prefix: string, start: string, space = dataPrefix): Generator<StoredEntry> {
    try {
      for (const [key, value] of snapshot.entries(space + prefix, space + start))
        yield [key.slice(space.length), value];
    } catch (error) {
      throw error instanceof Damage
        ? corruptDatabase(directory, error)
        : databaseFailure(directory, 'read', error);
    }
  }
  const scan = async (prefix: string, start: string, limit: number): Promise<StoredEntry[]> => {
    const found: StoredEntry[] = [];
    for (const entry of read(prefix, start)) if (found.push(entry) >= limit) break;
    return Promise.resolve(found);
  };
  const entries = async (prefix: string): Promise<StoredEntry[]> =>
    (await scan(prefix, '', Infinity)).sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    entries,
    keys: async (prefix) => (await entries(prefix)).map(([key]) => key),
    page: (prefix, after, limit) => scan(prefix, after === '' ? '' : `${after}\0`, limit),
    get: async (key) => (await scan(key, '', 1)).find(([found]) => found === key)?.[1],
    all: () => read('', ''),
    identity: () => identityOf(directory, [...read(incarnationKey, '', '')][0]?.[1]),
    close: () => Promise.resolve(snapshot.close()),
  };
}
