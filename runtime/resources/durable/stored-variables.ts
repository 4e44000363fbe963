/** Reads what a storage holds, without its program. */
import type { Value } from '../../tla/index.ts';
import { corrupt, escapedName, keyPrefixes, openRecord, unescapedName } from './durable-record.ts';
import { archetypePrefix } from './durable-state.ts';
import type { StorageReader } from './level-reader.ts';
import { SpreadVariables } from './spread-variables.ts';
import { loadStructure } from './stored-structure.ts';

export interface StoredVariable {
  readonly name: string;
  readonly read: () => Promise<Value>;
}

/** The names under which replicated variables keep their own records. */
const ofReplica = /^(incarnation of )?replica .+ of /su;

/** The names below `common`, each with the prefix of its records. */
async function* namesIn(
  storage: StorageReader,
  common: string,
): AsyncGenerator<[name: string, prefix: string]> {
  for (let after = ''; ;) {
    const key = (await storage.page(common, after, 1))[0]?.[0];
    if (key === undefined) return;
    const end = key.indexOf(':', common.length);
    if (end < 0) throw corrupt(`${key} is no key of a structure`);
    yield [unescapedName(key.slice(common.length, end)), key.slice(0, end + 1)];
    // The semicolon follows the colon, so this skips its other records.
    after = `${key.slice(0, end)};`;
  }
}

async function structureAt(prefix: string, storage: StorageReader): Promise<Value> {
  return (await loadStructure(prefix, storage)).value as Value;
}

/** Lists the durable archetypes. `read` gives the value of a `StoredState`. */
export async function* storedArchetypes(storage: StorageReader): AsyncGenerator<StoredVariable> {
  for await (const [name, prefix] of namesIn(storage, keyPrefixes.structure + escapedName(archetypePrefix)))
    yield { name, read: async () => new SpreadVariables().fromDisk(await structureAt(prefix, storage)) };
}

/** Lists the persistent variables that have been written. */
export async function* storedVariables(storage: StorageReader): AsyncGenerator<StoredVariable> {
  for await (const [name, prefix] of namesIn(storage, keyPrefixes.structure))
    if (!name.startsWith(archetypePrefix) && !name.startsWith('crdt:'))
      yield { name, read: () => structureAt(prefix, storage) };
  for await (const [name, key] of namesIn(storage, keyPrefixes.value))
    if (!ofReplica.test(name))
      yield { name, read: async () => openRecord(key, (await storage.get(key)) ?? new Uint8Array()) };
}

/** Names all that is stored apart from archetypes and instances: variables, replicas, CRDTs and logs. */
export async function* storedResourceNames(storage: StorageReader): AsyncGenerator<string> {
  for (const common of [keyPrefixes.structure, keyPrefixes.value, keyPrefixes.log])
    for await (const [name] of namesIn(storage, common))
      if (!name.startsWith(archetypePrefix) && !name.startsWith('incarnation of replica ')) yield name;
}

/** The values of all variables, replicas and durable archetypes, and the entries of all logs, in their stored form. */
export async function* allStoredValues(storage: StorageReader): AsyncGenerator<Value> {
  for await (const [, prefix] of namesIn(storage, keyPrefixes.structure)) yield structureAt(prefix, storage);
  for (const common of [keyPrefixes.value, keyPrefixes.log])
    for await (const [, prefix] of namesIn(storage, common))
      for (const [key, record] of await storage.entries(prefix)) yield openRecord(key, record);
}
