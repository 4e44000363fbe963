/**
 * The destination of a server's log. A log must not stop its server: the disk under it may be full, and the next line is
 * often that of an election, which all servers write at once. pino's own destination throws then. With a handler for
 * that, it keeps the lines in memory, either without a limit or without ever writing again.
 */
import { writeSync } from 'node:fs';
import { codeOf } from './text.ts';

/** Writes some of the bytes, and returns their number. */
export type WriteBytes = (bytes: Uint8Array) => number;

const newline = 0x0a;
const busyPauseMilliseconds = 100;

/** Blocks while a slow reader has no room. Node makes a pipe non-blocking. */
function writeStandardOutput(bytes: Uint8Array): number {
  for (;;) {
    try {
      return writeSync(1, bytes);
    } catch (error) {
      if (codeOf(error) !== 'EAGAIN' && codeOf(error) !== 'EBUSY') throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, busyPauseMilliseconds);
    }
  }
}

export interface LossObserver {
  /** Called for the first line of each gap. */
  onLoss(error: unknown): void;
  /** Called after the first line that follows a gap. It may log. */
  onRecovery(lostLines: number): void;
}

/** Writes each line at once, and drops those that cannot be written. */
export class LogOutput {
  private readonly observer: LossObserver;
  private readonly writeBytes: WriteBytes;
  private lostLines = 0;
  /** True if only a part of the last line was written. The next must not continue it. */
  private isInsideLine = false;

  constructor(observer: LossObserver, writeBytes: WriteBytes = writeStandardOutput) {
    this.observer = observer;
    this.writeBytes = writeBytes;
  }

  write(line: string): void {
    let rest = Buffer.from(this.isInsideLine ? `\n${line}` : line);
    try {
      while (rest.length > 0) {
        const written = this.writeBytes(rest);
        if (written > 0) this.isInsideLine = rest[written - 1] !== newline;
        rest = rest.subarray(written);
      }
    } catch (error) {
      this.lostLines += 1;
      if (this.lostLines === 1) this.observer.onLoss(error);
      return;
    }
    const { lostLines } = this;
    this.lostLines = 0;
    if (lostLines > 0) this.observer.onRecovery(lostLines);
  }
}
