import type { Spool, SpoolFile } from './spool.ts';

const sliceBytes = 128 * 1024;

/** The way of a response to its client. */
export interface Outlet {
  readonly isClosed: boolean;
  /** `onSent` follows later, once the slice has left. It may never follow if the connection ends. */
  write(slice: Buffer, onSent: () => void): void;
  end(): void;
  reset(): void;
}

/**
 * Sends a response slice by slice, as fast as its client reads. The unsent part can move to a file, so that a slow client
 * holds no memory that others need. That part is then the rest of the file, followed by any chunks that are still in memory.
 */
export class Delivery {
  private readonly outlet: Outlet;
  private readonly spool: Spool;
  /** Undefined once all are taken, so that nothing keeps them alive. */
  private chunks: Iterator<Buffer, unknown> | undefined;
  /** The unsent part of the chunk that was taken last. */
  private rest: Buffer | undefined = undefined;
  private file: SpoolFile | undefined = undefined;
  private writtenBytes = 0;
  private readBytes = 0;
  private spilling: Promise<void> | undefined = undefined;
  private maySpill = true;
  private isClosed = false;

  constructor(chunks: Iterable<Buffer>, outlet: Outlet, spool: Spool) {
    this.chunks = chunks[Symbol.iterator]();
    this.outlet = outlet;
    this.spool = spool;
  }

  /** True while the response is being written to its file. The client gets nothing then. */
  get isSpilling(): boolean {
    return this.spilling !== undefined && this.file !== undefined;
  }

  /** Sends the next slice, and the others after it. */
  readonly send = (): void => {
    if (this.isClosed || this.outlet.isClosed) return;
    if (this.spilling !== undefined) void this.spilling.then(this.send);
    else if (this.file !== undefined && this.readBytes < this.writtenBytes) void this.sendFrom(this.file);
    else this.sendFromMemory();
  };

  /** Moves the unsent part, of about this size, to a file if the spool has space. Calls `onMoved` when its memory is free. */
  spill(bytes: number, onMoved: () => void): void {
    if (!this.maySpill || this.spilling !== undefined) return;
    this.spilling = this.moveToFile(bytes, onMoved)
      .catch((error: unknown) => {
        this.maySpill = false;
        this.spool.onFailure(error);
      })
      .finally(() => (this.spilling = undefined));
  }

  /** Frees the file. Nothing more is sent. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    void Promise.resolve(this.spilling).then(() => this.file?.close());
  }

  private sendFromMemory(): void {
    const chunk = this.peek();
    if (chunk === undefined) return this.outlet.end();
    this.rest = chunk.length > sliceBytes ? chunk.subarray(sliceBytes) : undefined;
    // Without the copy, a slice that the client does not take would keep its whole chunk alive.
    this.outlet.write(Buffer.from(chunk.subarray(0, sliceBytes)), this.send);
  }

  private async sendFrom({ handle }: SpoolFile): Promise<void> {
    const slice = Buffer.allocUnsafe(Math.min(sliceBytes, this.writtenBytes - this.readBytes));
    try {
      const { bytesRead } = await handle.read(slice, 0, slice.length, this.readBytes);
      if (bytesRead === 0) throw new Error('its file ends too early');
      this.readBytes += bytesRead;
      this.outlet.write(slice.subarray(0, bytesRead), this.send);
    } catch (error) {
      this.spool.onFailure(error);
      this.outlet.reset();
    }
  }

  private async moveToFile(bytes: number, onMoved: () => void): Promise<void> {
    this.file = await this.spool.create(bytes);
    if (this.file === undefined) return;
    this.maySpill = false;
    for (let chunk = this.peek(); chunk !== undefined && !this.isClosed; chunk = this.peek()) {
      await this.file.handle.appendFile(chunk);
      this.writtenBytes += chunk.length;
      this.rest = undefined;
    }
    onMoved();
  }

  /** Returns the first unsent bytes in memory, or undefined at the end. */
  private peek(): Buffer | undefined {
    if (this.rest !== undefined) return this.rest;
    const next = this.chunks?.next();
    if (next === undefined || next.done === true) this.chunks = undefined;
    else this.rest = next.value;
    return this.rest;
  }
}
