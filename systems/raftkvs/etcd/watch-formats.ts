/**
 * The responses of the Watch service in gRPC and in JSON. A response is put together from a head, further fields and
 * events. Each is an encoding of its own, so that watchers can share it.
 */
import { joined, lengthOf, prefixBytes } from './frames.ts';
import type { Parts } from './frames.ts';
import { jsonOf } from './json/mapping.ts';
import { WatchResponse } from './messages.ts';
import type { ResponseHeader } from './messages.ts';
import type { Draft } from './protobuf.ts';

export interface WatchFormat {
  readonly name: string;
  head(header: ResponseHeader): Buffer;
  /** Takes any fields but the header and the events. */
  fields(fields: Draft<WatchResponse>): Buffer;
  /** Takes protobuf's encodings of responses with one event each. */
  events(events: Parts): Parts;
  newBatch(): Batch;
}

/** Collects the responses that a stream sends together. */
export interface Batch {
  readonly bytes: number;
  add(head: Buffer, fields: Buffer, events: Parts): void;
  /** Empties the batch, and returns the parts for each call of `Stream.write`. */
  take(): readonly Parts[];
}

class GrpcBatch implements Batch {
  bytes = 0;
  private parts: Buffer[] = [];
  /** The watchers of one key need few different prefixes. */
  private prefix = Buffer.alloc(prefixBytes);

  add(head: Buffer, fields: Buffer, events: Parts): void {
    const length = head.length + fields.length + lengthOf(events);
    if (this.prefix.readUInt32BE(1) !== length) {
      this.prefix = Buffer.allocUnsafe(prefixBytes);
      this.prefix.writeUInt32BE(length, this.prefix.writeUInt8(0));
    }
    this.parts.push(this.prefix, head, fields);
    for (const part of events) this.parts.push(part);
    this.bytes += prefixBytes + length;
  }

  take(): readonly Parts[] {
    const parts = joined(this.parts);
    this.parts = [];
    this.bytes = 0;
    return [parts];
  }
}

const grpc: WatchFormat = {
  name: 'grpc',
  head: (header) => WatchResponse.encode({ header }),
  fields: (fields) => WatchResponse.encode(fields),
  events: (events) => events,
  newBatch: () => new GrpcBatch(),
};

const listStart = Buffer.from(',"events":[');
const comma = Buffer.from(',');
const listEnd = Buffer.from(']');
const lineEnd = Buffer.from('}}\n');

class JsonBatch implements Batch {
  bytes = 0;
  private lines: Parts[] = [];

  add(head: Buffer, fields: Buffer, events: Parts): void {
    const line = joined([head, fields, ...events, lineEnd]);
    this.lines.push(line);
    this.bytes += lengthOf(line);
  }

  take(): readonly Parts[] {
    const { lines } = this;
    this.lines = [];
    this.bytes = 0;
    return lines;
  }
}

/** The way through protobuf's encoding leaves out the same defaults. */
function jsonOfEncoded(response: Buffer): { readonly events?: readonly unknown[] } {
  return jsonOf(WatchResponse, WatchResponse.decode(response)) as object;
}

/** The fields as they stand in a JSON object, without its braces. */
function membersOf(fields: Draft<WatchResponse>): string {
  return JSON.stringify(jsonOfEncoded(WatchResponse.encode(fields))).slice(1, -1);
}

const jsonEvents = new WeakMap<Buffer, Buffer>();

function jsonEventOf(event: Buffer): Buffer {
  let text = jsonEvents.get(event);
  if (text === undefined)
    jsonEvents.set(event, (text = Buffer.from(JSON.stringify(jsonOfEncoded(event).events?.[0]))));
  return text;
}

const json: WatchFormat = {
  name: 'json',
  head: (header) => Buffer.from(`{"result":{${membersOf({ header })}`),
  fields: (fields) => {
    const members = membersOf(fields);
    return Buffer.from(members === '' ? '' : `,${members}`);
  },
  events: (events) => [
    ...events.flatMap((event, position) => [position === 0 ? listStart : comma, jsonEventOf(event)]),
    listEnd,
  ],
  newBatch: () => new JsonBatch(),
};

export const watchFormats = { grpc, json } as const;
