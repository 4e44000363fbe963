import { closeSync, constants, mkdirSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { TracingOptions } from './options.ts';
import type { RecordingTarget } from './target.ts';

/** The part of a scheduler that recording uses. */
export interface TraceHost {
  readonly environment: {
    readonly warn?: ((problem: Error) => void) | undefined;
    readonly simulation?: RecordingTarget;
  };
  firstAtSliceEnd(action: () => void): void;
}

const mostPendingBytes = 1 << 16;
/** For encoding. A character takes up to three bytes. */
const scratch = Buffer.allocUnsafeSlow(4 * mostPendingBytes);

/** The files with unwritten lines, for each scheduler. */
const unflushed = new WeakMap<TraceHost, TraceFiles[]>();
/** Closes the file of a context that was dropped without being stopped, as in a simulated crash. */
const abandoned = new FinalizationRegistry<number>(closeSync);
let lastSerial = 0;

/** The files of one context. Lines are written at the end of each slice, before its messages and disk writes leave the process. */
export class TraceFiles {
  private readonly directory: string;
  private readonly maxFileBytes: number;
  private readonly maxBytes: number;
  private readonly name: string;
  private readonly header: string;
  private readonly host: TraceHost;
  private readonly queue: TraceFiles[];
  private pending = '';
  private pendingMark = '';
  private readonly hasDefaultLimit: boolean;
  private descriptor: number | undefined = undefined;
  /** Of the last file. Undefined once recording has stopped early. */
  private path: string | undefined = undefined;
  private fileBytes = 0;
  private totalBytes = 0;
  private fileCount = 0;

  constructor(options: TracingOptions, name: string, header: string, host: TraceHost) {
    this.directory = options.directory;
    this.maxFileBytes = options.maxFileBytes ?? 1 << 26;
    this.maxBytes = options.maxBytes ?? 1 << 30;
    this.hasDefaultLimit = options.maxBytes === undefined;
    lastSerial += 1;
    this.name = `${name}-${lastSerial}`;
    this.header = header;
    this.host = host;
    this.queue = unflushed.get(host) ?? [];
    unflushed.set(host, this.queue);
  }

  /** Starts the next file. Never overwrites one. */
  open(): void {
    this.fileCount += 1;
    const part = this.fileCount === 1 ? '' : `.${this.fileCount}`;
    try {
      this.closeFile();
      mkdirSync(this.directory, { recursive: true });
      this.path = join(this.directory, `${this.name}${part}.log`);
      this.descriptor = openSync(this.path, 'ax');
      abandoned.register(this, this.descriptor, this);
    } catch (error) {
      this.fail(error);
    }
    this.fileBytes = 0;
    this.pending += `${this.header}\n`;
    this.flush();
  }

  /** Applies the size limits before a line is added. Returns false once recording has stopped. */
  isRecording(): boolean {
    if (this.descriptor === undefined) return false;
    if (this.totalBytes + this.pending.length >= this.maxBytes) {
      this.close({ stopped: 'limit', ...(this.hasDefaultLimit && { default: true }) });
      this.path = undefined;
      this.warn(`at the limit of ${this.maxBytes} bytes. Raise MPCAL_TRACE_MAX_BYTES to record more.`);
      return false;
    }
    if (this.fileBytes + this.pending.length >= this.maxFileBytes) {
      this.flush();
      if (this.descriptor !== undefined) this.open();
    }
    return true;
  }

  add(line: string): void {
    if (this.pending.length === 0) this.scheduleFlush();
    else if (this.pending.length >= mostPendingBytes) this.flush();
    this.pending += line;
  }

  /** Adds a line that makes the previous mark needless, if that is not written yet. */
  mark(line: string, isUrgent = false): void {
    if (this.pending.length + this.pendingMark.length === 0) this.scheduleFlush();
    this.pendingMark = line;
    if (isUrgent) this.flush();
  }

  /** Writes a line at once, also after `close`. */
  append(line: string): void {
    if (this.path === undefined) return;
    const wasClosed = this.descriptor === undefined;
    try {
      this.descriptor ??= openSync(this.path, constants.O_WRONLY | constants.O_APPEND);
    } catch (error) {
      return this.fail(error);
    }
    this.pending += line;
    this.flush();
    if (wasClosed) this.closeFile();
  }

  /** Writes the pending lines and a last line that says why the log ends. */
  close(trailer: object): void {
    this.flush();
    this.pending = `${JSON.stringify(trailer)}\n`;
    this.flush();
    this.closeFile();
  }

  private scheduleFlush(): void {
    const { queue } = this;
    if (queue.push(this) > 1) return;
    const flushAll = (): void => {
      for (const files of queue.splice(0)) files.flush();
    };
    this.host.firstAtSliceEnd(flushAll);
    // An asynchronous commit happens outside a slice.
    void Promise.resolve().then(flushAll);
  }

  private flush(): void {
    const { descriptor } = this;
    this.pending += this.pendingMark;
    this.pendingMark = '';
    const fits = this.pending.length * 3 <= scratch.length;
    const bytes = fits ? scratch : Buffer.from(this.pending);
    const length = fits ? scratch.write(this.pending) : bytes.length;
    this.pending = '';
    if (descriptor === undefined) return;
    try {
      for (let written = 0; written < length;)
        written += writeSync(descriptor, bytes, written, length - written);
    } catch (error) {
      this.fail(error);
    }
    this.fileBytes += length;
    this.totalBytes += length;
  }

  private fail(error: unknown): void {
    this.path = undefined;
    this.closeFile();
    this.warn(
      `because ${this.directory} cannot be written: ${error instanceof Error ? error.message : String(error)}`,
    );
  }

  private warn(reason: string): void {
    const warning = new Error(`${this.name}: recording stopped ${reason}`);
    this.host.environment.warn?.(Object.assign(warning, { code: 'RECORDING_STOPPED' }));
  }

  private closeFile(): void {
    const { descriptor } = this;
    this.descriptor = undefined;
    abandoned.unregister(this);
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
