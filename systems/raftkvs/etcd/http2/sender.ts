/** The sending half of a connection. All frames of one step of the event loop share a write. */
import type { Socket } from '../../server/security.ts';
import { firstWindowBytes } from '../exchange.ts';
import type { Fields } from '../exchange.ts';
import { encodeFields, noTable } from './hpack.ts';
import { flags, FrameWriter, types } from './wire.ts';

/** A write is put together in one step, so all connections can share this. */
const writer = new FrameWriter();

/** The time that a peer gets to close its half of the socket. */
const lingerMilliseconds = 5_000;

export interface Source {
  /** Adds at most one payload of data, with the headers around it. */
  fill(writer: FrameWriter): void;
}

export class Sender {
  /** The data that the peer still takes on this connection. */
  windowBytes = firstWindowBytes;
  /** After the peer has set the size of its table, the next headers must name ours. */
  owesTableSize = false;
  private readonly socket: Socket;
  private readonly controls: Parameters<FrameWriter['add']>[] = [];
  /** These take turns. */
  private readonly ready = new Set<Source>();
  /** These wait for the connection's window. */
  private readonly starved = new Set<Source>();
  private callbacks: (() => void)[] = [];
  private isBusy = false;
  private isEnding = false;

  constructor(socket: Socket) {
    this.socket = socket;
  }

  /** Queues a frame that overtakes those of the streams. */
  control(...frame: Parameters<FrameWriter['add']>): void {
    this.controls.push(frame);
    this.schedule();
  }

  wake(source: Source): void {
    this.ready.add(source);
    this.schedule();
  }

  starve(source: Source): void {
    this.starved.add(source);
  }

  forget(source: Source): void {
    this.ready.delete(source);
    this.starved.delete(source);
  }

  widen(bytes: number): void {
    this.windowBytes += bytes;
    if (this.starved.size > 0) this.schedule();
  }

  /** Only from within `fill`. */
  addFields(id: number, fields: Fields, bits: number): void {
    const block = this.owesTableSize ? Buffer.concat([noTable, encodeFields(fields)]) : encodeFields(fields);
    this.owesTableSize = false;
    writer.add(types.headers, flags.endHeaders | bits, id, block);
  }

  /** Calls back when the write that is being filled, or else the next one, has left or failed. */
  afterWrite(callback: () => void): void {
    this.callbacks.push(callback);
    this.schedule();
  }

  /** Ends the socket after all that is queued. */
  end(): void {
    if (this.isEnding) return;
    this.isEnding = true;
    setTimeout(() => this.socket.destroy(), lingerMilliseconds).unref();
    this.schedule();
  }

  private schedule(): void {
    if (this.isBusy) return;
    this.isBusy = true;
    process.nextTick(this.flush);
  }

  private readonly flush = (): void => {
    this.fill();
    const { socket, callbacks } = this;
    const bytes = writer.take();
    this.callbacks = [];
    const proceed = (): void => {
      for (const callback of callbacks) callback();
      const mayFeed = this.starved.size > 0 && this.windowBytes > 0;
      this.isBusy = mayFeed || this.controls.length + this.ready.size + this.callbacks.length > 0;
      // A fast reader of a long response must not keep the event loop from turning.
      if (this.isBusy) setImmediate(this.flush);
      else if (this.isEnding) socket.end();
    };
    if (bytes.length > 0 && socket.writable) socket.write(bytes, proceed);
    else proceed();
  };

  private fill(): void {
    const { controls, starved, ready } = this;
    while (controls.length > 0 && !writer.isFull)
      writer.add(...(controls.shift() as (typeof controls)[number]));
    for (const source of starved) {
      if (writer.isFull || this.windowBytes <= 0) break;
      starved.delete(source);
      source.fill(writer);
    }
    for (const source of ready) {
      if (writer.isFull) break;
      ready.delete(source);
      source.fill(writer);
    }
  }
}
