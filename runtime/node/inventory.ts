/**
 * Stored bytes do not say what they mean. Node 2 could be started on the directory of node 1, or an edited spec could
 * read an old variable as something else, and both would run on with wrong data. So each store has an *inventory*,
 * which says whose data it holds and what they are. A start that contradicts it is refused.
 *
 * | key | says | a start is refused if |
 * | --- | --- | --- |
 * | `node:owner` | which node the data belong to | the node has another id |
 * | `binding:NAME:` | what a default name stands for | the name now stands for something else |
 * | `node:contents` | all that the launcher keeps there | the launcher would leave some of it behind |
 *
 * The inventory lies among the data, so a copy or a backup has it too. No entry reaches the disk later than the changes
 * of the sections that it describes. Only this module reads and writes it, and released versions read the same keys.
 *
 * A host program may open only a part of its data, or open it late. So only the launcher, which knows the whole run in
 * advance, writes and compares the contents.
 */
import type { DurableStore, Storage, StorageOperation } from '../kernel/index.ts';
import { directoryOf } from '../resources/durable/directory-size.ts';
import { escapedName, openRecord, sealRecord } from '../resources/durable/durable-record.ts';
import type { IdentifiedStorage } from '../resources/durable/identified-storage.ts';
import { ResourceError } from '../resources/errors.ts';
import { fromValue, sameValue, toTlaString, toValue } from '../tla/index.ts';
import type { Plain, Value } from '../tla/index.ts';
import { isAddress } from './peers.ts';

export const ownerKey = 'node:owner';
const contentsKey = 'node:contents';
const ownerPrefix = 'the node ';

/** Says whether the stored data have the model values of the configuration as such, or as strings. */
export type FormOfIds = 'strings' | 'model values';

/** The launcher's list of what it keeps in a store. The names of the fields are stored. */
export interface Contents {
  /** Such as `the variable disk of 2`. Stored data and users' settings have these texts, so they must never change. */
  readonly entries: readonly string[];
  readonly formOfIds: FormOfIds;
  /** The name of the node that has written the list. The file CONTENTS does not have it. */
  readonly node?: string;
  /**
   * The lines that the file CONTENTS had when this list was written. Release 0.3.0 keeps its entries in that file,
   * beside the store.
   */
  readonly fileLines: readonly string[];
  /** The names of the constants that a file of settings gave, if any. */
  readonly constantsOfFile?: readonly string[];
  /** The kind of each name that the constants have had, by a digest of the name, since a string may be secret. */
  readonly kindsOfNames?: Readonly<Record<string, KindOfName>>;
  /** The elements that the node has used of each stored global variable, if it has any such variable. */
  readonly usedElements?: readonly UsedElements[];
}

export interface UsedElements {
  /** The name under which the variable is stored. */
  readonly name: string;
  /** The first indices, in the notation of TLA+. Absent if the node may use any. */
  readonly indices?: readonly string[];
}

/** A stand-in is a string for which the check had a model value. */
export type KindOfName = 'model value' | 'stand-in' | 'string';

export interface Inventory {
  /** The id of the node that has written the store, in the notation of TLA+. Undefined if that is unknown, or an address. */
  readonly owner: string | undefined;
  /** Undefined if the launcher has never run on the store. */
  readonly contents: Contents | undefined;
}

type Reader = Pick<Storage, 'entries'>;

async function valueAt(storage: Reader, key: string): Promise<Value | undefined> {
  const record = (await storage.entries(key))[0]?.[1];
  return record && openRecord(key, record);
}

/**
 * Rejects with STORAGE_CORRUPT if an entry is damaged.
 * @param fileLines The present lines of the file CONTENTS, if it exists.
 */
export async function readInventory(
  storage: Reader,
  fileLines: readonly string[] | undefined,
): Promise<Inventory> {
  const owner = await valueAt(storage, ownerKey);
  const record = await valueAt(storage, contentsKey);
  const stored = record === undefined ? undefined : (fromValue(record) as unknown as Contents);
  const hasId = typeof owner === 'string' && owner.startsWith(ownerPrefix);
  return {
    owner: hasId ? owner.slice(ownerPrefix.length) : undefined,
    contents: fileLines === undefined ? stored : withChangesOfFile(stored, fileLines),
  };
}

/**
 * Applies to the stored list whatever has changed in the file CONTENTS since the list was written.
 *
 * We never change that file, because it guards the directory after a rollback to 0.3.0. That release may then add
 * lines, and its user may delete some. For example:
 *
 *     stored entries   a b c     (written when the file had a b)
 *     the file now     b d       (a was deleted, and d added)
 *     result           b c d
 */
function withChangesOfFile(stored: Contents | undefined, fileLines: readonly string[]): Contents {
  if (stored === undefined) return { entries: fileLines, formOfIds: 'model values', fileLines };
  const before = new Set(stored.fileLines);
  const now = new Set(fileLines);
  const kept = stored.entries.filter((entry) => now.has(entry) || !before.has(entry));
  const added = fileLines.filter((line) => !before.has(line));
  return { ...stored, entries: [...new Set([...kept, ...added])], fileLines };
}

/** Puts the contents into the store's next batch. Rejects with STORAGE_CORRUPT if the earlier ones are damaged. */
export async function writeContents(store: DurableStore, contents: Contents): Promise<void> {
  const value = toValue(contents as unknown as Plain);
  const earlier = await valueAt(store.storage, contentsKey);
  if (earlier === undefined || !sameValue(earlier, value))
    store.markDirty({ collect: (batch) => batch.put(contentsKey, sealRecord(contentsKey, value)) });
}

/** The entry of `Contents.entries` for the durable archetype that is stored under this name. */
export function archetypeEntry(name: string): string {
  return `the durable archetype ${name}`;
}

/** The entries that a run with only the entries `resumed` would leave behind. */
export function entriesLeftBy(resumed: Iterable<string>, contents: Contents | undefined): readonly string[] {
  const known = new Set(resumed);
  return contents?.entries.filter((entry) => !known.has(entry)) ?? [];
}

function meaningKey(name: string): string {
  return `binding:${escapedName(name)}:`;
}

/** Undefined unless the name has been used as a default name. */
export async function storedMeaning({ storage }: DurableStore, name: string): Promise<string | undefined> {
  const stored = (await storage.entries(meaningKey(name)))[0]?.[1];
  return stored && new TextDecoder().decode(stored);
}

/** Resolves with what a default name has stood for so far. A new name gets `meaning`, in the store's next batch. */
export async function settleMeaning(store: DurableStore, name: string, meaning: string): Promise<string> {
  const stored = await storedMeaning(store, name);
  if (stored !== undefined) return stored;
  store.markDirty({ collect: (batch) => batch.put(meaningKey(name), new TextEncoder().encode(meaning)) });
  return meaning;
}

/** An address may change from one start to the next, so all such ids count as one owner. */
function ownerOf(self: Value | undefined): string {
  return self === undefined || isAddress(self)
    ? 'a node whose id is its address'
    : ownerPrefix + toTlaString(self);
}

/** The options of `openNode` that decide whether it may use a directory. */
export interface OwnerIds {
  readonly self: Value | undefined;
  readonly formerSelf: Value | undefined;
}

/**
 * Checks that a directory belongs to this node. If it belongs to another, closes it and rejects with
 * STORAGE_IDENTITY_MISMATCH.
 *
 * A directory without an owner gets one with its first write, and not when it opens. It may come from an earlier
 * release, which stored no owner. A node that opens it by mistake must not claim it before its resources have had their
 * chance to refuse the data.
 */
export async function ownedStorage(
  storage: IdentifiedStorage,
  directory: string,
  { self, formerSelf }: OwnerIds,
): Promise<IdentifiedStorage> {
  const owner = ownerOf(self);
  try {
    const found = await valueAt(storage, ownerKey);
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

/** The same storage, except that its first batch begins with `operation`. */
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
