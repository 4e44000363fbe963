/** Reads a data directory for a copy, in pages that bound the memory. */
import { createHash } from 'node:crypto';
import { EntryReader, instanceNames } from '../../node/instances/entry-table.ts';
import type { InstanceReader, InstanceRow } from '../../node/instances/table.ts';
import { ownerKey } from '../../node/inventory.ts';
import { corrupt } from '../../resources/durable/durable-record.ts';
import type { StoredEntry } from '../../resources/durable/durable-record.ts';
import type { LevelReader } from '../../resources/durable/level-reader.ts';

const mostItems = 500;
const mostBytes = 1_000_000;
/** The size of a row is known only after reading it. */
const rowsPerRead = 32;
/** The session's heartbeat needs the event loop. */
const entriesPerTurn = 10_000;

export interface Survey {
  /** Of all keys and values. */
  readonly digest: string;
  readonly instances: ReadonlyMap<string, InstanceReader>;
  /** The number of entries that are the node's own state. */
  readonly ownCount: number;
  ownEntries(): AsyncIterable<StoredEntry[]>;
}

/** Reads everything once, so a damaged file shows before the database is touched. */
export async function survey(storage: LevelReader): Promise<Survey> {
  const instances = new Map(
    (await instanceNames(storage)).map((name) => [name, new EntryReader(storage, name)]),
  );
  const tables = [...instances.values()];
  // In a database, the storage's name takes the place of the owner.
  const isOwn = (key: string): boolean => key !== ownerKey && !tables.some((table) => table.hasKey(key));
  const hash = createHash('sha256');
  let ownCount = 0;
  for (const [key, value] of storage.all()) {
    hash.update(`${key.length} ${value.length} ${key}`).update(value);
    if (isOwn(key)) ownCount += 1;
  }
  async function* own(): AsyncGenerator<StoredEntry> {
    let seen = 0;
    for (const entry of storage.all()) {
      if (isOwn(entry[0])) yield entry;
      if ((seen += 1) % entriesPerTurn === 0) await new Promise(setImmediate);
    }
  }
  const ownEntries: Survey['ownEntries'] = () => inPages(own(), ([key, value]) => key.length + value.length);
  return { digest: hash.digest('hex'), instances, ownCount, ownEntries };
}

export function rowsOf(reader: InstanceReader): AsyncIterable<InstanceRow[]> {
  async function* rows(): AsyncGenerator<InstanceRow> {
    for (let after: string | undefined = ''; after !== undefined;) {
      const some: InstanceRow[] = await reader.list({ after, limit: rowsPerRead });
      const damage = some.find((row) => row.damage !== undefined)?.damage;
      if (damage !== undefined)
        throw corrupt(`${damage}. Nothing was copied. Restore that instance, or have the node delete it.`);
      yield* some;
      after = some.at(-1)?.id;
    }
  }
  return inPages(rows(), ({ state }) => state.length);
}

async function* inPages<Item>(
  items: AsyncIterable<Item>,
  bytesOf: (item: Item) => number,
): AsyncGenerator<Item[]> {
  let page: Item[] = [];
  let bytes: number = 0;
  for await (const item of items) {
    bytes += bytesOf(item);
    if (page.push(item) < mostItems && bytes < mostBytes) continue;
    yield page;
    page = [];
    bytes = 0;
  }
  if (page.length > 0) yield page;
}
