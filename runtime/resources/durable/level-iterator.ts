/**
 * classic-level bundles LevelDB 1.20, in which an open snapshot can bring back an overwritten or deleted value. A
 * compaction then keeps several versions of a key, and may end a table between them. A later compaction can move the newer
 * version down alone, and `get` finds the older one above it.
 *
 * So no snapshot of ours may last until a later write has reached a table. classic-level takes one for each iterator, but
 * LevelDB needs it only to create the iterator, which from then on pins the files that it reads.
 */
import type { Iterator, IteratorOptions } from 'level';
import type { Database } from './level-identity.ts';

/** abstract-level's method for implementations. The public `close` would make the iterator refuse to go on. */
interface NativeSnapshot {
  _close(): Promise<void>;
}

/** As `database.iterator`: it sees the entries of this moment. But it holds no snapshot. */
export async function openIterator<Key>(
  database: Database,
  options: IteratorOptions<Key, Uint8Array>,
): Promise<Iterator<Database, Key, Uint8Array>> {
  const snapshot = database.snapshot();
  try {
    return database.iterator<Key, Uint8Array>({ ...options, snapshot });
  } finally {
    // Closing the database would release it a second time.
    database.detachResource(snapshot);
    await (snapshot as unknown as NativeSnapshot)._close();
  }
}
