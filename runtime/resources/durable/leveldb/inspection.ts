import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { uint32At, uint64At } from './byte-reader.ts';
import { asDamageIfMissing, Damage } from './damage.ts';
import { readLog } from './log-file.ts';
import type { LogFault, LogRecord } from './log-file.ts';
import { readManifest } from './manifest.ts';
import type { ListedTable } from './manifest.ts';
import { logNumberOf, readSyncMark, syncMarkFile } from './sync-mark.ts';
import type { SyncMark } from './sync-mark.ts';
import { checkTable } from './table.ts';

export interface Inspection {
  /** Number of puts and deletes that the database has seen. */
  readonly writes: number;
  /** Describes a write that a crash interrupted, if any. LevelDB will discard it. */
  readonly interrupted: string | undefined;
}

/** Receives the parts of a database as they are found. */
export interface DatabaseVisitor {
  table(file: string, listed: ListedTable): Promise<void> | void;
  /** A batch in a write-ahead log. They come in order. */
  write?(batch: Uint8Array): void;
}

function tableChecker(directory: string): DatabaseVisitor {
  return { table: async (file, { size }) => checkTable(file, size, await readPresent(directory, file)) };
}

/**
 * Checks every file of a LevelDB database without modifying it, and throws a Damage if synced data is missing. LevelDB
 * itself silently drops damaged writes, and starts a new database if it cannot find the old one.
 * @param visitor Takes over the checking of tables.
 */
export async function inspectDatabase(
  directory: string,
  visitor = tableChecker(directory),
): Promise<Inspection> {
  const names = await readdir(directory);
  if (!names.includes('CURRENT')) {
    const rest = names.find((name) => /\.(log|ldb|sst)$/.test(name) || name === syncMarkFile);
    if (rest === undefined) return { writes: 0, interrupted: undefined };
    throw new Damage('CURRENT', `is missing, although there is ${rest}`);
  }
  const read = (file: string): Promise<Uint8Array> => readPresent(directory, file);
  const current = new TextDecoder().decode(await read('CURRENT'));
  const manifestFile = /^(MANIFEST-\d+)\n$/.exec(current)?.[1];
  if (manifestFile === undefined) throw new Damage('CURRENT', 'is damaged: it does not name a MANIFEST');
  const manifest = readManifest(manifestFile, await read(manifestFile));
  for (const [number, listed] of manifest.tables) {
    const file = names.find((name) => /^\d+\.(ldb|sst)$/.test(name) && parseInt(name, 10) === number);
    if (file === undefined) throw new Damage(`${fileNumber(number)}.ldb`, 'is missing');
    await visitor.table(file, listed);
  }
  const mark = names.includes(syncMarkFile)
    ? readSyncMark(new TextDecoder().decode(await read(syncMarkFile)))
    : undefined;
  const logs = new LogChain(mark);
  const needed = new Set(names.map(logNumberOf).filter((number) => (number ?? -1) >= manifest.logNumber));
  // LevelDB deletes a log only after the MANIFEST names a later one.
  if (manifest.logNumber > 0) needed.add(manifest.logNumber);
  if (mark !== undefined && mark.log >= manifest.logNumber) needed.add(mark.log);
  const numbers = [...needed].filter((number) => number !== undefined).sort((a, b) => a - b);
  for (const number of numbers) {
    const file = `${fileNumber(number)}.log`;
    for (const { data } of logs.add(number, file, await read(file))) visitor.write?.(data);
  }
  return { writes: Math.max(manifest.lastSequence, logs.lastSequence), interrupted: logs.interrupted };
}

async function readPresent(directory: string, file: string): Promise<Uint8Array> {
  try {
    return await readFile(join(directory, file));
  } catch (cause) {
    throw asDamageIfMissing(file, cause);
  }
}

function fileNumber(number: number): string {
  return String(number).padStart(6, '0');
}

/** The write-ahead logs, in order. Only the last write may be incomplete. */
class LogChain {
  lastSequence = 0;
  interrupted: string | undefined = undefined;
  private readonly mark: SyncMark | undefined;
  private emptyFile: string | undefined = undefined;

  constructor(mark: SyncMark | undefined) {
    this.mark = mark;
  }

  add(number: number, file: string, bytes: Uint8Array): readonly LogRecord[] {
    const synced = this.syncedBytesOf(number);
    if (synced !== undefined && bytes.length < synced) {
      throw new Damage(file, `is cut off at byte ${bytes.length} of at least ${synced}`);
    }
    const { records, fault } = readLog(bytes);
    if (fault !== undefined && !isInterruption(fault, synced)) {
      throw new Damage(file, `is damaged: the write at byte ${fault.offset} ${fault.reason}`);
    }
    const [first] = records;
    if (this.interrupted !== undefined && first !== undefined) {
      throw new Damage(file, `has writes after one that is missing: ${this.interrupted}`);
    }
    // LevelDB starts a log when the previous one is full, after the write that precedes each of our compactions, or on
    // opening, when older logs become obsolete. So an empty log cannot precede one with data.
    if (first === undefined) this.emptyFile ??= file;
    else if (this.emptyFile !== undefined) {
      throw new Damage(this.emptyFile, `is cut off at its beginning, although there is ${file}`);
    }
    for (const record of records) this.follow(file, record);
    if (fault !== undefined)
      this.interrupted = `the write at byte ${fault.offset} of ${file} ${fault.reason}`;
    return records;
  }

  /** The mark itself is not synced, so after a power failure it may still name an earlier log. */
  private syncedBytesOf(log: number): number | undefined {
    if (this.mark === undefined || log < this.mark.log) return undefined;
    return log === this.mark.log ? this.mark.bytes : 0;
  }

  /** Checks sequence numbers to detect missing writes. */
  private follow(file: string, { offset, data }: LogRecord): void {
    if (data.length < 12) throw new Damage(file, `is damaged: the record at byte ${offset} is no write`);
    const sequence = uint64At(data, 0);
    if (this.lastSequence > 0 && sequence !== this.lastSequence + 1) {
      throw new Damage(file, `lacks writes before byte ${offset}`);
    }
    this.lastSequence = sequence + uint32At(data, 8) - 1;
  }
}

/** @param synced The length of the log that is known to be synced, if any. */
function isInterruption(fault: LogFault, synced: number | undefined): boolean {
  if (synced === undefined) return fault.isEnd;
  return fault.offset >= synced && !fault.isFollowed;
}
