/** Keeps the size of a database's files near that of its live entries. README.md says why LevelDB does not. */
import { randomInt } from 'node:crypto';
import type { StorageOperation } from '../../../kernel/environment.ts';
import { dataPrefix } from '../level-identity.ts';
import type { Database } from '../level-identity.ts';
import { entryBytes, LiveBytes } from './live-bytes.ts';
import { emptyPiece, endOfKeys, piecesOf, tablesIn, unusedKeysIn } from './pieces.ts';
import type { Piece, TableRange } from './pieces.ts';

/** A round starts when this share of the live bytes may have become garbage. It compacts the pieces that have as much. */
const garbageShare = 0.5;
/** Less garbage is not worth a round, or the compaction of a piece. */
const leastRoundBytes = 16 * 2 ** 20;
const leastPieceBytes = 2 ** 20;
/** The most that `finish` has left to examine. */
const mostOwedBytes = 64 * 2 ** 20;

const binaryKeys = { keyEncoding: 'buffer' } as const;
const entriesPerTurn = 1_000;

/** The package `level` does not declare these, because it lacks them in a browser. */
interface NativeMethods {
  getProperty(name: string): string;
  approximateSize(start: Buffer, end: Buffer, options: typeof binaryKeys): Promise<number>;
  compactRange(start: Buffer, end: Buffer, options: typeof binaryKeys): Promise<void>;
}

/** The compactor's view of the storage. */
export interface CompactedStorage {
  /** A synced write, in turn with all others. */
  deleteKeys(keys: readonly Buffer[]): Promise<void>;
  /** Resolves when the scans that are now in progress have ended. */
  scansEnded(): Promise<unknown>;
  fail(error: unknown): void;
}

/** The end of the last compaction that any database of this process has asked for. */
let lastCompaction: Promise<unknown> = Promise.resolve();

/** Works in rounds. Each compares the files of every piece with its live bytes, and compacts the piece if that pays. */
export class Compactor {
  private readonly database: Database & NativeMethods;
  private readonly storage: CompactedStorage;
  private readonly live = new LiveBytes();
  /** False until the first round has read the entries that were there on opening. */
  private knowsAllEntries = false;
  /** The keys that were written during the reading of a piece. The reader sees their old values. */
  private overtaken: Set<string> | undefined = undefined;
  /** The live bytes at the last round, and all that was written since. What is not live of this is new garbage. */
  private accountedBytes: number;
  private writtenBytes = 0;
  private examinedBytes = 0;
  private rounds: Promise<void> | undefined = undefined;
  private isFinishing = false;

  constructor(database: Database, storage: CompactedStorage) {
    this.database = database as Database & NativeMethods;
    this.storage = storage;
    this.accountedBytes = this.tables().reduce((sum, { bytes }) => sum + bytes, 0);
    this.startIfDue();
  }

  /** Call after each write. */
  noteWrite(batch: readonly StorageOperation[]): void {
    for (const operation of batch) {
      const bytes = entryBytes(operation.key, operation.kind === 'put' ? operation.value : undefined);
      if (operation.kind === 'put') this.live.put(operation.key, bytes);
      else this.live.delete(operation.key);
      this.overtaken?.add(operation.key);
      this.accountedBytes += bytes;
      this.writtenBytes += bytes;
    }
    this.startIfDue();
  }

  /** Ends the work early. Resolves once the database may be closed. */
  async finish(): Promise<void> {
    this.isFinishing = true;
    await this.rounds;
  }

  /** A program that closes soon after each start must still examine more than it writes, or its garbage would pile up. */
  private mayStop(): boolean {
    return this.isFinishing && this.examinedBytes >= Math.min(4 * this.writtenBytes, mostOwedBytes);
  }

  private isDue(): boolean {
    const { total } = this.live;
    return !this.mayStop() && this.accountedBytes - total >= Math.max(leastRoundBytes, garbageShare * total);
  }

  private startIfDue(): void {
    if (this.rounds === undefined && this.isDue())
      this.rounds = this.runRounds().catch((error: unknown) => this.storage.fail(error));
  }

  private async runRounds(): Promise<void> {
    do await this.runRound();
    while (this.isDue());
    this.rounds = undefined;
  }

  private async runRound(): Promise<void> {
    this.accountedBytes = this.live.total;
    // Only tables are measured, and one large write may still be in the log.
    if (this.writtenBytes > 0) await this.flush();
    const tables = this.tables();
    const pieces = piecesOf(tables);
    let liveBytes = this.live.inEach(pieces);
    let hasCompacted = false;
    for (const position of visitingOrder(pieces.length)) {
      if (this.mayStop()) return;
      const piece = pieces[position] as Piece;
      const pieceLiveBytes = this.knowsAllEntries ? (liveBytes[position] as number) : await this.read(piece);
      const fileBytes = await this.database.approximateSize(piece.start, piece.end, binaryKeys);
      if (fileBytes > (1 + garbageShare) * pieceLiveBytes + leastPieceBytes) {
        await this.compact(piece, unusedKeysIn(piece, tables));
        hasCompacted = true;
        liveBytes = this.live.inEach(pieces);
      }
      this.examinedBytes += fileBytes;
    }
    this.knowsAllEntries = true;
    // LevelDB deletes the tables that a scan has kept alive only after its next flush or compaction.
    if (hasCompacted) await this.flush();
    // This write fails if a compaction has.
    if (hasCompacted || this.writtenBytes > 0) await this.storage.deleteKeys([endOfKeys]);
  }

  /** Adds the entries of a piece to the sample, and returns the size of those that are still live. */
  private async read({ start, end }: Piece): Promise<number> {
    const overtaken = (this.overtaken = new Set<string>());
    const options = { ...binaryKeys, gte: start, lt: end, highWaterMarkBytes: 2 ** 20 };
    const iterator = this.database.iterator<Buffer, Uint8Array>(options);
    let pieceBytes = 0;
    try {
      for (;;) {
        const entries = await iterator.nextv(entriesPerTurn);
        if (entries.length === 0) return pieceBytes;
        const before = this.live.total;
        for (const [storedKey, value] of entries) {
          const text = storedKey.toString();
          const key = text.slice(dataPrefix.length);
          if (!text.startsWith(dataPrefix) || overtaken.has(key)) continue;
          const bytes = entryBytes(key, value);
          pieceBytes += bytes;
          this.live.put(key, bytes);
        }
        this.accountedBytes += this.live.total - before;
      }
    } finally {
      this.overtaken = undefined;
      await iterator.close();
    }
  }

  /** Turns the log into a table. */
  private flush(): Promise<void> {
    return this.compact(emptyPiece, [endOfKeys]);
  }

  private async compact({ start, end }: Piece, unusedKeys: readonly Buffer[]): Promise<void> {
    await this.storage.scansEnded();
    const compaction = lastCompaction.then(async () => {
      if (this.mayStop()) return;
      await this.storage.deleteKeys(unusedKeys);
      await this.database.compactRange(start, end, binaryKeys);
    });
    lastCompaction = compaction.catch(() => undefined);
    await compaction;
  }

  private tables(): TableRange[] {
    return tablesIn(this.database.getProperty('leveldb.sstables'));
  }
}

/**
 * Starts anywhere, so that rounds that are cut short still reach every piece in time. Goes backwards, because a reader
 * steps over all the garbage that follows its piece.
 */
function visitingOrder(count: number): number[] {
  const first = randomInt(count);
  return Array.from({ length: count }, (_, step) => (first + count - step) % count);
}
