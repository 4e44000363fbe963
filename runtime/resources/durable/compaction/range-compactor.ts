/** LevelDB's `CompactRange` is made for a database that is idle. README.md lists what this adds for one that is in use. */
import { setTimeout } from 'node:timers/promises';
import type { Database } from '../level-identity.ts';
import { emptyPiece, fallingKey, tablesIn } from './pieces.ts';
import type { Piece, TableRange } from './pieces.ts';

/** LevelDB aims at 10 MB. It lets the level have three times that while level 0 is urgent, but never more. */
const mostLevelOneBytes = 40 * 2 ** 20;
const pollMilliseconds = 50;
/** A quarter of the log that becomes one table. */
const bytesPerFallingKey = 2 ** 20;

export const binaryKeys = { keyEncoding: 'buffer' } as const;

/** The package `level` does not declare these, because it lacks them in a browser. */
interface NativeMethods {
  getProperty(name: string): string;
  approximateSize(start: Buffer, end: Buffer, options: typeof binaryKeys): Promise<number>;
  compactRange(start: Buffer, end: Buffer, options: typeof binaryKeys): Promise<void>;
}

export interface CompactedStorage {
  /** A synced write, in turn with all others. */
  deleteKeys(keys: readonly Buffer[]): Promise<void>;
  /** Resolves when the scans that are now in progress have ended. */
  scansEnded(): Promise<unknown>;
  fail(error: unknown): void;
}

/** The end of the last compaction that any database of this process has asked for. */
let lastCompaction: Promise<unknown> = Promise.resolve();

export class RangeCompactor {
  private readonly database: NativeMethods;
  private readonly storage: CompactedStorage;
  private readonly isCancelled: () => boolean;
  private fallingKeys = 0;
  /** The bytes written since the last falling key. Undefined between compactions. */
  private unmarkedBytes: number | undefined = undefined;

  /** @param isCancelled If this is true when a compaction's turn comes, it is skipped. */
  constructor(database: Database, storage: CompactedStorage, isCancelled: () => boolean) {
    this.database = database as Database & NativeMethods;
    this.storage = storage;
    this.isCancelled = isCancelled;
  }

  tables(): TableRange[] {
    return tablesIn(this.database.getProperty('leveldb.sstables'));
  }

  fileBytes({ start, end }: Piece): Promise<number> {
    return this.database.approximateSize(start, end, binaryKeys);
  }

  /**
   * Call after each write. A compaction repeats at level 0 while a new table reaches as far as the last one did, so under
   * steady writes it would never end. Each table therefore gets a last key that is lower than that of the one before.
   */
  noteWrite(bytes: number): void {
    if (this.unmarkedBytes === undefined) return;
    this.unmarkedBytes += bytes;
    if (this.unmarkedBytes < bytesPerFallingKey) return;
    this.unmarkedBytes = 0;
    this.confirm().catch((error: unknown) => this.storage.fail(error));
  }

  /** A write that changes no data. It rejects if a compaction has failed. */
  confirm(unusedKeys: readonly Buffer[] = []): Promise<void> {
    this.fallingKeys += 1;
    return this.storage.deleteKeys([...unusedKeys, fallingKey(this.fallingKeys)]);
  }

  /** Turns the log into a table, and deletes the files that only finished scans have needed. */
  flush(): Promise<void> {
    return this.compactInTurn(emptyPiece, []);
  }

  /** @param unusedKeys The tables around these are rewritten even in the deepest level. */
  async compact(piece: Piece, unusedKeys: readonly Buffer[]): Promise<void> {
    while (this.levelOneBytes() > mostLevelOneBytes && !this.isCancelled()) {
      await setTimeout(pollMilliseconds);
      await this.confirm();
    }
    await this.compactInTurn(piece, unusedKeys);
  }

  private levelOneBytes(): number {
    return this.tables().reduce((sum, { level, bytes }) => (level === 1 ? sum + bytes : sum), 0);
  }

  private async compactInTurn({ start, end }: Piece, unusedKeys: readonly Buffer[]): Promise<void> {
    await this.storage.scansEnded();
    const compaction = lastCompaction.then(async () => {
      if (this.isCancelled()) return;
      await this.confirm(unusedKeys);
      this.unmarkedBytes = 0;
      await this.database.compactRange(start, end, binaryKeys);
      this.unmarkedBytes = undefined;
    });
    lastCompaction = compaction.catch(() => undefined);
    await compaction;
  }
}
