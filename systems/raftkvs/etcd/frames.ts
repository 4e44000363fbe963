/** gRPC puts five bytes before each message: a flag for compression, and the length. */
import type { Message } from './protobuf.ts';
import type { Reply } from './service.ts';
import { Status } from './statuses.ts';

export const prefixBytes = 5;

/** As in etcd: the largest request, and half a mebibyte. */
export const messageLimitBytes = 2 * 1024 * 1024;

/** A part of this size is sent by reference. Smaller ones are copied together. */
const sharedBytes = 1024;

/** Consecutive parts of an encoding. */
export type Parts = readonly Buffer[];

export function requireSize(bytes: number, limitBytes: number): void {
  if (bytes > limitBytes)
    throw new Status(
      'RESOURCE_EXHAUSTED',
      `grpc: received message larger than max (${bytes} vs. ${limitBytes})`,
    );
}

/** A response with its prefix. */
export function framesOf(type: Message<unknown>, reply: Reply<unknown>): readonly Buffer[] {
  if (!Array.isArray(reply)) return [withPrefix(type.encode(reply, prefixBytes))];
  const parts = reply as readonly Buffer[];
  return [withPrefix(Buffer.alloc(prefixBytes), lengthOf(parts)), ...parts];
}

/** Writes the prefix into the first bytes of `head`. */
export function withPrefix(head: Buffer, messageBytes = head.length - prefixBytes): Buffer {
  head.writeUInt32BE(messageBytes, 1);
  return head;
}

export function lengthOf(parts: readonly Buffer[]): number {
  let length = 0;
  for (const part of parts) length += part.length;
  return length;
}

/** The same bytes, with each run of small parts in one. */
export function joined(parts: Parts): Parts {
  const result: Buffer[] = [];
  let start = 0;
  for (let position = 0; position <= parts.length; position++) {
    const part = parts[position];
    if (part !== undefined && part.length < sharedBytes) continue;
    if (position > start)
      result.push(
        position === start + 1 ? (parts[start] as Buffer) : Buffer.concat(parts.slice(start, position)),
      );
    if (part !== undefined) result.push(part);
    start = position + 1;
  }
  return result;
}

/** Splits the bytes of a stream into messages. It copies what it keeps, so that it holds no larger buffer alive. */
export class FrameReader {
  private readonly limitBytes: number;
  private buffer: Buffer | undefined = undefined;
  private filled = 0;

  constructor(limitBytes: number) {
    this.limitBytes = limitBytes;
  }

  /** The bytes of an incomplete message. */
  get pendingBytes(): number {
    return this.filled;
  }

  /** The rest of that message, once its length is known. */
  get missingBytes(): number {
    return this.filled < prefixBytes
      ? 0
      : prefixBytes + (this.buffer as Buffer).readUInt32BE(1) - this.filled;
  }

  /** Returns the messages that a chunk completes. Throws a Status if one is too large or compressed. */
  read(chunk: Buffer): Buffer[] {
    const bytes = this.buffer === undefined ? chunk : this.append(this.buffer, chunk);
    const messages: Buffer[] = [];
    let start = 0;
    while (bytes.length - start >= prefixBytes) {
      const length = bytes.readUInt32BE(start + 1);
      requireSize(length, this.limitBytes);
      if (bytes[start] !== 0)
        throw new Status('INTERNAL', 'grpc: compressed flag set with identity or empty encoding');
      const end = start + prefixBytes + length;
      if (end > bytes.length) break;
      messages.push(bytes.subarray(start + prefixBytes, end));
      start = end;
    }
    this.filled = bytes.length - start;
    if (this.filled === 0) this.buffer = undefined;
    else if (start > 0 || this.buffer === undefined) this.buffer = Buffer.from(bytes.subarray(start));
    return messages;
  }

  private append(buffer: Buffer, chunk: Buffer): Buffer {
    const filled = this.filled + chunk.length;
    this.buffer =
      filled <= buffer.length ? buffer : Buffer.concat([buffer], Math.max(filled, 2 * buffer.length));
    chunk.copy(this.buffer, this.filled);
    return this.buffer.subarray(0, filled);
  }
}
