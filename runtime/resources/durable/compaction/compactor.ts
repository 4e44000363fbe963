/** Keeps the size of a database's files near that of its live entries. README.md says why LevelDB does not. */
import { randomInt } from 'node:crypto';
import type { StorageOperation } from '../../../kernel/environment.ts';
import { dataPrefix } from '../level-identity.ts';
import type { Database } from '../level-identity.ts';
import { openIterator } from '../level-iterator.ts';
import { entryBytes, LiveBytes } from './live-bytes.ts';
import { piecesOf, unusedKeysIn } from './pieces.ts';
import type { Piece } from './pieces.ts';
import { binaryKeys, RangeCompactor } from './range-compactor.ts';
import type { CompactedStorage } from './range-compactor.ts';

/** A round starts when this share of the live bytes may have become garbage. It compacts the pieces that have as much. */
const garbageShare = 0.5;
/** Less garbage is not worth a round, or the compaction of a piece. */
const leastRoundBytes = 16 * 2 ** 20;
const leastPieceBytes = 2 ** 20;
/** The most that `finish` has left to examine. */
const mostOwedBytes = 64 * 2 ** 20;
/** Neighbouring pieces are compacted together, up to this multiple of the bytes written during the last compaction. */
const compactedPerWritten = 4;
const mostJoinedBytes = 256 * 2 ** 20;
const entriesPerTurn = 1_000;

interface MeasuredPiece extends Piece {
  readonly fileBytes: number;
}

/** Works in rounds. Each compares the files of every piece with its live bytes, and compacts the piece if that pays. */
export class Compactor {
  private readonly database: Database;
  private readonly ranges: RangeCompactor;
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
  private joinedBytes = 0;
  private rounds: Promise<void> | undefined = undefined;
  private isFinishing = false;

  constructor(database: Database, storage: CompactedStorage) {
    this.database = database;
    this.ranges = new RangeCompactor(database, storage, () => this.mayStop());
    this.storage = storage;
    this.accountedBytes = this.ranges.tables().reduce((sum, { bytes }) => sum + bytes, 0);
    this.startIfDue();
  }

  /** Call after each write. */
  noteWrite(batch: readonly StorageOperation[]): void {
    let batchBytes = 0;
    for (const operation of batch) {
      const bytes = entryBytes(operation.key, operation.kind === 'put' ? operation.value : undefined);
      if (operation.kind === 'put') this.live.put(operation.key, bytes);
      else this.live.delete(operation.key);
      this.overtaken?.add(operation.key);
      batchBytes += bytes;
    }
    this.accountedBytes += batchBytes;
    this.writtenBytes += batchBytes;
    this.ranges.noteWrite(batchBytes);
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
    if (this.writtenBytes > 0) await this.ranges.flush();
    const tables = this.ranges.tables();
    let hasCompacted = false;
    for await (const piece of this.wastefulAmong(piecesOf(tables))) {
      const before = this.writtenBytes;
      await this.ranges.compact(piece, unusedKeysIn(piece, tables));
      this.joinedBytes = Math.min(compactedPerWritten * (this.writtenBytes - before), mostJoinedBytes);
      this.examinedBytes += piece.fileBytes;
      hasCompacted = true;
    }
    if (this.mayStop()) return;
    this.knowsAllEntries = true;
    if (hasCompacted) await this.ranges.flush();
    if (hasCompacted || this.writtenBytes > 0) await this.ranges.confirm();
  }

  /** Yields the pieces that have much garbage. It joins neighbours as far as that is needed to outrun the writers. */
  private async *wastefulAmong(pieces: readonly Piece[]): AsyncGenerator<MeasuredPiece> {
    let liveBytes = this.live.inEach(pieces);
    let joined: MeasuredPiece | undefined;
    for (const position of visitingOrder(pieces.length)) {
      if (this.mayStop()) return;
      const piece = pieces[position] as Piece;
      const pieceLiveBytes = this.knowsAllEntries ? (liveBytes[position] as number) : await this.read(piece);
      const fileBytes = await this.ranges.fileBytes(piece);
      const isWasteful = fileBytes > (1 + garbageShare) * pieceLiveBytes + leastPieceBytes;
      if (isWasteful)
        joined = {
          start: piece.start,
          end: (joined ?? piece).end,
          fileBytes: fileBytes + (joined?.fileBytes ?? 0),
        };
      else this.examinedBytes += fileBytes;
      if (joined === undefined) continue;
      // After the first piece comes the last, which is no neighbour.
      if (isWasteful && position > 0 && joined.fileBytes < this.joinedBytes) continue;
      yield joined;
      joined = undefined;
      liveBytes = this.live.inEach(pieces);
    }
    if (joined !== undefined) yield joined;
  }

  /** Adds the entries of a piece to the sample, and returns the size of those that are still live. */
  private async read({ start, end }: Piece): Promise<number> {
    const overtaken = (this.overtaken = new Set<string>());
    const options = { ...binaryKeys, gte: start, lt: end, highWaterMarkBytes: 2 ** 20 };
    const iterator = await openIterator<Buffer>(this.database, options);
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
}

/**
 * Starts anywhere, so that rounds that are cut short still reach every piece in time. Goes backwards, because a reader
 * steps over all the garbage that follows its piece.
 */
function visitingOrder(count: number): number[] {
  const first = randomInt(count);
  return Array.from({ length: count }, (_, step) => (first + count - step) % count);
}
