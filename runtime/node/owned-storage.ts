import type { Storage, StorageOperation } from '../kernel/index.ts';
import { directoryOf } from '../resources/durable/directory-size.ts';
import { openRecord, sealRecord } from '../resources/durable/durable-record.ts';
import type { IdentifiedStorage } from '../resources/durable/identified-storage.ts';
import { ResourceError } from '../resources/errors.ts';
import { toTlaString } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import { isAddress } from './peers.ts';

export const ownerKey = 'node:owner';
const ownerPrefix = 'the node ';

/** An address may change from one start to the next, so all such ids count as one owner. */
function ownerOf(self: Value | undefined): string {
  return self === undefined || isAddress(self)
    ? 'a node whose id is its address'
    : ownerPrefix + toTlaString(self);
}

/** The id of the node that has written a storage, in the notation of TLA+. Undefined if that is unknown, or an address. */
export async function ownerIn(storage: Pick<Storage, 'entries'>): Promise<string | undefined> {
  const record = (await storage.entries(ownerKey))[0]?.[1];
  const owner = record && openRecord(ownerKey, record);
  return typeof owner === 'string' && owner.startsWith(ownerPrefix)
    ? owner.slice(ownerPrefix.length)
    : undefined;
}

/**
 * Refuses the directory of another node with STORAGE_IDENTITY_MISMATCH, and then closes it.
 *
 * A directory gets its owner with the first write. An earlier version has stored none, and a node that opens such a
 * directory by mistake must not claim it before its resources have had their chance to refuse the data.
 */
export async function ownedStorage(
  storage: IdentifiedStorage,
  directory: string,
  { self, formerSelf }: { readonly self: Value | undefined; readonly formerSelf: Value | undefined },
): Promise<IdentifiedStorage> {
  const owner = ownerOf(self);
  try {
    const record = (await storage.entries(ownerKey))[0]?.[1];
    const found = record && openRecord(ownerKey, record);
    if (found === owner) return storage;
    const claim = { kind: 'put', key: ownerKey, value: sealRecord(ownerKey, owner) } as const;
    if (found === undefined) return writingFirst(claim, storage);
    if (formerSelf === undefined || found !== ownerOf(formerSelf))
      throw new ResourceError(
        'STORAGE_IDENTITY_MISMATCH',
        `the directory ${directory} belongs to ${found as string}, but this is ${owner}. Give each node its own directory. If the node has a new id, give the old one as formerSelf.`,
      );
    await storage.write([claim]);
    return storage;
  } catch (error) {
    await storage.close();
    throw error;
  }
}

function writingFirst(operation: StorageOperation, storage: IdentifiedStorage): IdentifiedStorage {
  const unwritten = [operation];
  const write: Storage['write'] = (batch) =>
    storage.write(unwritten.length === 0 ? batch : [...unwritten.splice(0), ...batch]);
  const directory = directoryOf(storage);
  return {
    incarnation: storage.incarnation,
    origin: storage.origin,
    entries: storage.entries.bind(storage),
    close: storage.close.bind(storage),
    write,
    ...(directory !== undefined && { directory }),
    ...(storage.keys && { keys: storage.keys.bind(storage) }),
    ...(storage.page && { page: storage.page.bind(storage) }),
    ...(storage.get && { get: storage.get.bind(storage) }),
    ...(storage.onFailure && { onFailure: storage.onFailure.bind(storage) }),
  };
}
