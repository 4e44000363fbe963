/**
 * The server's end of an HTTP/2 connection (RFC 9113), without push and priorities. node:http2 does not serve here: a call
 * through it costs more than the store's own work, it ends a connection after a thousand cancellations, it refuses the
 * `:authority` of etcd's Go clients, and it cannot widen the window of one stream.
 */
import { messageOf } from '../../../shared/text.ts';
import type { Socket } from '../../server/security.ts';
import { firstWindowBytes, headerLimitBytes } from '../exchange.ts';
import type { Accept } from '../exchange.ts';
import { HeaderDecoder } from './hpack.ts';
import { isRequest, isTrailers } from './request-headers.ts';
import { Sender } from './sender.ts';
import { Http2Stream } from './stream.ts';
import type { StreamHost } from './stream.ts';
import {
  errors,
  flags,
  frameHeadBytes,
  mostOf24Bits,
  mostOf31Bits,
  payloadLimitBytes,
  settings,
  types,
  Violation,
  words,
} from './wire.ts';

const mostStreams = 16_384;
const connectionWindowBytes = 4 * 1024 * 1024;

/** The frames of one request's headers. */
const blockLimitBytes = 4 * headerLimitBytes;

/** After this many frames, others get a turn, and the peer must take our answers. That bounds any flood. */
const framesPerTurn = 2_048;

const nothing: Buffer = Buffer.alloc(0);

const ownSettings = Buffer.concat([
  Buffer.of(0, settings.streams),
  words(mostStreams),
  Buffer.of(0, settings.headerListSize),
  words(headerLimitBytes),
]);

/** Whether each type of frame belongs to a stream, and the size of its payload, where those are fixed. */
const shapes: Readonly<Record<number, { readonly hasStream?: boolean; readonly bytes?: number }>> = {
  [types.data]: { hasStream: true },
  [types.headers]: { hasStream: true },
  [types.priority]: { hasStream: true, bytes: 5 },
  [types.reset]: { hasStream: true, bytes: 4 },
  [types.settings]: { hasStream: false },
  [types.ping]: { hasStream: false, bytes: 8 },
  [types.goAway]: { hasStream: false },
  [types.windowUpdate]: { bytes: 4 },
};

export class Http2Connection implements StreamHost {
  readonly socket: Socket;
  readonly sender: Sender;
  streamWindowBytes = firstWindowBytes;
  private readonly accept: Accept;
  private readonly decoder = new HeaderDecoder();
  private readonly streams = new Map<number, Http2Stream>();
  private state: 'open' | 'closing' | 'broken' = 'open';
  private lastId = 0;
  private allowedBytes = firstWindowBytes;
  private isThrottled = false;
  private hasNewWindow = false;
  private frames = 0;
  /** The start of a frame. */
  private rest = nothing;
  /** Headers whose next frame must follow. */
  private block:
    { readonly id: number; readonly bits: number; readonly parts: Buffer[]; bytes: number } | undefined =
    undefined;

  /** The preface has been read from the socket. */
  constructor(socket: Socket, accept: Accept) {
    this.socket = socket;
    this.accept = accept;
    this.sender = new Sender(socket);
    this.sender.control(types.settings, 0, 0, ownSettings);
    this.replenish();
    socket.on('data', (chunk: Buffer) => this.read(chunk));
    socket.on('end', () => socket.destroy()).on('close', () => this.discardAll());
  }

  throttle(isOn: boolean): void {
    this.isThrottled = isOn;
    this.replenish();
  }

  close(): void {
    this.goAway(errors.none, '');
    if (this.streams.size === 0) this.sender.end();
  }

  remove({ id }: Http2Stream): void {
    this.streams.delete(id);
    if (this.state === 'closing' && this.streams.size === 0) this.sender.end();
  }

  private goAway(code: number, cause: string): void {
    if (this.state !== 'open') return;
    this.state = 'closing';
    this.sender.control(types.goAway, 0, 0, Buffer.concat([words(this.lastId, code), Buffer.from(cause)]));
  }

  private discardAll(): void {
    this.state = 'broken';
    for (const stream of this.streams.values()) stream.discard();
  }

  private replenish(): void {
    const usedBytes = connectionWindowBytes - this.allowedBytes;
    if (this.isThrottled || usedBytes < connectionWindowBytes / 4) return;
    this.allowedBytes = connectionWindowBytes;
    this.sender.control(types.windowUpdate, 0, 0, words(usedBytes));
  }

  private read(chunk: Buffer): void {
    if (this.state === 'broken') return;
    try {
      this.split(this.rest.length === 0 ? chunk : Buffer.concat([this.rest, chunk]));
    } catch (error) {
      this.goAway(error instanceof Violation ? error.code : errors.internal, messageOf(error));
      this.discardAll();
      return this.sender.end();
    }
    if (this.hasNewWindow) for (const stream of this.streams.values()) stream.widen(0);
    this.hasNewWindow = false;
    this.replenish();
    if (this.frames < framesPerTurn) return;
    this.frames = 0;
    this.socket.pause();
    this.sender.afterWrite(() => setImmediate(() => this.socket.resume()));
  }

  private split(bytes: Buffer): void {
    let start = 0;
    while (start + frameHeadBytes <= bytes.length) {
      const length = bytes.readUInt32BE(start) >>> 8;
      if (length > payloadLimitBytes) throw new Violation('frameSize', 'a frame is too large');
      const end = start + frameHeadBytes + length;
      if (end > bytes.length) break;
      const type = bytes[start + 3] as number;
      const id = bytes.readInt32BE(start + 5) & mostOf31Bits;
      const bits = bytes[start + 4] as number;
      this.check(type, bits, id, length);
      this.onFrame(type, bits, id, bytes.subarray(end - length, end));
      this.frames += 1;
      start = end;
    }
    this.rest = start === bytes.length ? nothing : bytes.subarray(start);
  }

  private check(type: number, bits: number, id: number, length: number): void {
    const shape = shapes[type];
    const isInOrder = type === types.continuation ? this.block?.id === id : this.block === undefined;
    if (!isInOrder || type === types.pushPromise || shape?.hasStream === (id === 0))
      throw new Violation('protocol', `a frame of type ${type} is out of place on stream ${id}`);
    if (!isSizeRight(type, bits, length))
      throw new Violation('frameSize', `a frame of type ${type} has ${length} bytes`);
  }

  /** Other types need no reaction. After its GOAWAY, a client ends the connection itself. */
  private onFrame(type: number, bits: number, id: number, payload: Buffer): void {
    if (type === types.data) this.onData(bits, id, payload);
    else if (type === types.headers)
      this.onFragment(bits, id, contentOf(payload, bits, bits & flags.priority ? 5 : 0));
    else if (type === types.continuation) this.onFragment(bits, id, payload);
    else if (type === types.reset) this.find(id)?.discard();
    else if (type === types.windowUpdate) this.onWindow(id, payload.readInt32BE() & mostOf31Bits);
    else if (bits & flags.ack) return;
    else if (type === types.settings) this.onSettings(payload);
    else if (type === types.ping) this.sender.control(types.ping, flags.ack, 0, Buffer.from(payload));
  }

  /** Frames may still arrive for a stream that we have closed. */
  private find(id: number): Http2Stream | undefined {
    if (id > this.lastId) throw new Violation('protocol', `stream ${id} has not begun`);
    return this.streams.get(id);
  }

  private onData(bits: number, id: number, payload: Buffer): void {
    if ((this.allowedBytes -= payload.length) < 0)
      throw new Violation('flowControl', 'the data exceed the window');
    this.find(id)?.receive(contentOf(payload, bits, 0), payload.length, (bits & flags.endStream) !== 0);
  }

  private onFragment(bits: number, id: number, fragment: Buffer): void {
    const isLast = (bits & flags.endHeaders) !== 0;
    if (isLast && this.block === undefined) return this.onHeaders(bits, id, fragment);
    const block = (this.block ??= { id, bits, parts: [], bytes: 0 });
    block.parts.push(fragment);
    if ((block.bytes += Math.max(1024, fragment.length)) > blockLimitBytes)
      throw new Violation('excessiveLoad', 'the headers are too large, or have too many frames');
    if (!isLast) return;
    this.block = undefined;
    this.onHeaders(block.bits, id, Buffer.concat(block.parts));
  }

  private onHeaders(bits: number, id: number, block: Buffer): void {
    if (id % 2 === 0) throw new Violation('protocol', 'a client must give its streams odd ids');
    const headers = this.decoder.decode(block);
    const isLast = (bits & flags.endStream) !== 0;
    if (id > this.lastId)
      return this.open(new Http2Stream(this, id, headers, this.decoder.listBytes), isLast);
    // Trailers may still arrive for a stream that we have closed, but no request may begin there.
    const stream = this.find(id);
    if (stream === undefined && !isTrailers(headers))
      throw new Violation('protocol', `a new stream needs an id above ${this.lastId}, but has ${id}`);
    if (isLast && isTrailers(headers) && !this.decoder.isMalformed) stream?.receive(nothing, 0, true);
    else stream?.reset(errors.protocol);
  }

  private open(stream: Http2Stream, isWhole: boolean): void {
    this.lastId = stream.id;
    if (this.state !== 'open' || this.streams.size >= mostStreams) return stream.reset(errors.refusedStream);
    const isCut = stream.headerBytes > headerLimitBytes;
    if (this.decoder.isMalformed || !(isCut || isRequest(stream.headers)))
      return stream.reset(errors.protocol);
    this.streams.set(stream.id, stream);
    stream.receiver = this.accept(stream);
    if (isWhole) this.find(stream.id)?.receive(nothing, 0, true);
  }

  private onWindow(id: number, bytes: number): void {
    if (bytes === 0) throw new Violation('protocol', 'a window grows by nothing');
    (id === 0 ? this.sender : this.find(id))?.widen(bytes);
    if (this.sender.windowBytes > mostOf31Bits) throw new Violation('flowControl', 'the window is too large');
  }

  private onSettings(payload: Buffer): void {
    for (let start = 0; start < payload.length; start += 6) {
      const name = payload.readUInt16BE(start);
      const value = payload.readUInt32BE(start + 2);
      if (name === settings.tableSize) this.sender.owesTableSize = true;
      if (name === settings.push && value > 1) throw new Violation('protocol', 'ENABLE_PUSH must be 0 or 1');
      if (name === settings.frameSize && (value < payloadLimitBytes || value > mostOf24Bits))
        throw new Violation('protocol', 'the limit on frames is out of range');
      if (name !== settings.window) continue;
      if (value > mostOf31Bits) throw new Violation('flowControl', 'the window is too large');
      this.streamWindowBytes = value;
      this.hasNewWindow = true;
    }
    this.sender.control(types.settings, flags.ack, 0, nothing);
  }
}

function isSizeRight(type: number, bits: number, length: number): boolean {
  if (type === types.settings) return bits & flags.ack ? length === 0 : length % 6 === 0;
  return type === types.goAway ? length >= 8 : (shapes[type]?.bytes ?? length) === length;
}

/** A payload without its padding, and without its first bytes. */
function contentOf(payload: Buffer, bits: number, skippedBytes: number): Buffer {
  const isPadded = (bits & flags.padded) !== 0;
  if (!isPadded && skippedBytes === 0) return payload;
  const start = skippedBytes + Number(isPadded);
  const end = payload.length - (isPadded ? (payload[0] ?? 0) : 0);
  if (start > end) throw new Violation('protocol', 'a frame is shorter than its padding');
  return payload.subarray(start, end);
}
