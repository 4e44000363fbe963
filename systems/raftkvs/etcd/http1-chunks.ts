/**
 * Sends a response without a length in HTTP/1. Some clients take each chunk for a message, and node:http makes a chunk of
 * each buffer. So this frames the chunks itself, and a message can consist of buffers that many responses share.
 */
import type { ServerResponse } from 'node:http';
import { lengthOf } from './frames.ts';

/** The socket gets this much at a time, which shows whether a client is still reading a long message. */
const sliceBytes = 128 * 1024;

const lineBreak = Buffer.from('\r\n');

export class ChunkWriter {
  sentBytes = 0;
  private readonly response: ServerResponse;
  /** False for a client of HTTP/1.0, whose response ends with the connection. */
  private readonly isChunked: boolean;
  private queue: (Buffer | (() => void))[] = [];
  private isBusy = false;

  /** The response must have its headers. */
  constructor(response: ServerResponse) {
    this.response = response;
    this.isChunked = response.chunkedEncoding;
    response.chunkedEncoding = false;
  }

  /** Queues one chunk. `onSent` may never follow if the connection ends. */
  write(parts: readonly Buffer[], onSent: () => void): void {
    const length = lengthOf(parts);
    const isFramed = this.isChunked && length > 0;
    if (isFramed) this.queue.push(Buffer.from(`${length.toString(16)}\r\n`));
    for (const part of parts) this.queue.push(part);
    if (isFramed) this.queue.push(lineBreak);
    this.enqueue(onSent);
  }

  end(): void {
    this.enqueue(() => {
      // node:http then adds the last chunk.
      this.response.chunkedEncoding = this.isChunked;
      this.response.end();
    });
  }

  private enqueue(callback: () => void): void {
    this.queue.push(callback);
    if (this.isBusy) return;
    this.isBusy = true;
    process.nextTick(this.sendSlice);
  }

  private readonly sendSlice = (): void => {
    const { parts, callbacks } = this.takeSlice();
    const proceed = (error?: Error | null): void => {
      if (error) return;
      this.sentBytes += lengthOf(parts);
      for (const callback of callbacks) callback();
      this.isBusy = this.queue.length > 0;
      // A fast reader of a long response must not keep the event loop from turning.
      if (this.isBusy) setImmediate(this.sendSlice);
    };
    if (parts.length === 0) return proceed();
    parts.forEach((part, index) =>
      this.response.write(part, index === parts.length - 1 ? proceed : undefined),
    );
  };

  private takeSlice(): { readonly parts: readonly Buffer[]; readonly callbacks: readonly (() => void)[] } {
    const parts: Buffer[] = [];
    const callbacks: (() => void)[] = [];
    let left = sliceBytes;
    let taken = 0;
    for (const item of this.queue) {
      if (typeof item === 'function') callbacks.push(item);
      else if (item.length <= left) {
        parts.push(item);
        left -= item.length;
      } else {
        parts.push(item.subarray(0, left));
        this.queue[taken] = item.subarray(left);
        break;
      }
      taken += 1;
    }
    this.queue = this.queue.slice(taken);
    return { parts: parts.filter(({ length }) => length > 0), callbacks };
  }
}
