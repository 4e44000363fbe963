import { closeSync, constants, fstatSync, fsyncSync, openSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

/** LevelDB ignores files with names it does not recognise. */
export const syncMarkFile = 'SYNCED';

/** The synced length of a write-ahead log. */
export interface SyncMark {
  /** Number of the log. */
  readonly log: number;
  readonly bytes: number;
}

const numberDigits = 16;

function textOf({ log, bytes }: SyncMark): string {
  const text = `${String(log).padStart(numberDigits, '0')}.log ${String(bytes).padStart(numberDigits, '0')}`;
  return `${text} ${crc32(text).toString(16).padStart(8, '0')}\n`;
}

/** Parses a sync mark. Returns undefined if it is invalid, as after a crash during its creation. */
export function readSyncMark(content: string): SyncMark | undefined {
  const [, log, bytes] = /^(\d{16})\.log (\d{16}) /.exec(content) ?? [];
  const mark = { log: Number(log), bytes: Number(bytes) };
  return log !== undefined && content === textOf(mark) ? mark : undefined;
}

/** The number of a write-ahead log, or undefined for other files. */
export function logNumberOf(name: string): number | undefined {
  const digits = /^(\d+)\.log$/.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/**
 * Records the length of the newest log after each sync, so that truncation between two records can be detected. The
 * mark itself is not synced. After a power failure it may lag behind the log, but is never ahead.
 */
export class SyncMarkWriter {
  private readonly directory: string;
  private readonly file: number;
  private log: { readonly number: number; readonly file: number } | undefined = undefined;
  private bytes = 0;

  constructor(directory: string) {
    this.directory = directory;
    this.file = openSync(join(directory, syncMarkFile), constants.O_RDWR | constants.O_CREAT, 0o644);
    this.update();
    fsyncSync(this.file);
  }

  /** Call after each synced write, before acknowledging it. */
  update(): void {
    const bytes = this.log === undefined ? 0 : fstatSync(this.log.file).size;
    // Each write makes the log longer, unless LevelDB has begun a new one.
    if (bytes === this.bytes) this.findLog();
    else this.bytes = bytes;
    if (this.log !== undefined) writeSync(this.file, textOf({ log: this.log.number, bytes: this.bytes }), 0);
  }

  close(): void {
    fsyncSync(this.file);
    closeSync(this.file);
    if (this.log !== undefined) closeSync(this.log.file);
    this.log = undefined;
  }

  /**
   * Moves to the log that has the last write. A compaction may already have begun a later one, which is still empty and
   * need not survive a power failure. It may even have deleted the log, and then the write is in a table.
   */
  private findLog(): void {
    const numbers = readdirSync(this.directory).flatMap((name) => logNumberOf(name) ?? []);
    for (const number of numbers.sort((a, b) => b - a)) {
      if (number <= (this.log?.number ?? 0)) return;
      const file = this.openLog(number);
      if (file === undefined) return;
      const bytes = fstatSync(file).size;
      if (bytes > 0 || this.log === undefined) {
        if (this.log !== undefined) closeSync(this.log.file);
        this.log = { number, file };
        this.bytes = bytes;
        return;
      }
      closeSync(file);
    }
  }

  private openLog(number: number): number | undefined {
    try {
      return openSync(join(this.directory, `${String(number).padStart(6, '0')}.log`), constants.O_RDONLY);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
      throw error;
    }
  }
}
