/** Encodes the responses of the Watch service. The parts of a message are encodings of their own, which watchers share. */
import type { Change } from '../protocol/operations.ts';
import { lengthOf, prefixBytes } from './frames.ts';
import { eventTypes, watchFilters, WatchResponse } from './messages.ts';
import type { WatchCreateRequest } from './messages.ts';

/** A part of this size is sent by reference. Smaller ones are copied together. */
const sharedBytes = 1024;

/** As in etcd, a fragment stays below the size of the largest request, unless it has one event. */
const fragmentBytes = 2 * 1024 * 1024;

/** More than the fields of a response besides its events. */
const headBytes = 64;

const isFragment = WatchResponse.encode({ fragment: true });

/** Consecutive parts of an encoding. */
export type Parts = readonly Buffer[];

/** A watcher's choice of events, and of their form. There is one object for each choice. */
export class EventView {
  private static readonly views = new Map<string, EventView>();
  /** The events without and with previous pairs. An entry lasts as long as a watcher has still to take its change. */
  private static readonly encodings = [new WeakMap<Change, Buffer>(), new WeakMap<Change, Buffer>()] as const;
  private readonly lists = new WeakMap<readonly Change[], Parts>();
  private readonly hasPuts: boolean;
  private readonly hasDeletes: boolean;
  private readonly hasPrevious: boolean;

  private constructor(hasPuts: boolean, hasDeletes: boolean, hasPrevious: boolean) {
    this.hasPuts = hasPuts;
    this.hasDeletes = hasDeletes;
    this.hasPrevious = hasPrevious;
  }

  static of({ filters, prevKv }: WatchCreateRequest): EventView {
    const lacks = (filter: (typeof watchFilters)[number]): boolean =>
      !filters.includes(watchFilters.indexOf(filter));
    const choice = [lacks('noPut'), lacks('noDelete'), prevKv] as const;
    const view = EventView.views.get(choice.join()) ?? new EventView(...choice);
    EventView.views.set(choice.join(), view);
    return view;
  }

  /** The events of each response that these changes need. There is none if the filters leave no event. */
  responsesOf(changes: readonly Change[], mayFragment: boolean): readonly Parts[] {
    let parts = this.lists.get(changes);
    if (parts === undefined) this.lists.set(changes, (parts = joined(this.eventsOf(changes))));
    if (parts.length === 0) return [];
    return mayFragment && headBytes + lengthOf(parts) >= fragmentBytes
      ? fragmentsOf(this.eventsOf(changes))
      : [parts];
  }

  private eventsOf(changes: readonly Change[]): Parts {
    return (this.hasPrevious ? withCommittedPrevious(changes) : changes)
      .filter(({ pair }) => (pair.version === 0 ? this.hasDeletes : this.hasPuts))
      .map((change) => {
        const { pair, before } = change;
        const prevKv = this.hasPrevious && before.version > 0 ? before : undefined;
        const encodings = EventView.encodings[prevKv === undefined ? 0 : 1];
        const type = eventTypes.indexOf(pair.version === 0 ? 'delete' : 'put');
        const event = encodings.get(change) ?? WatchResponse.encode({ events: [{ type, kv: pair, prevKv }] });
        encodings.set(change, event);
        return event;
      });
  }
}

/** A transaction may put a key and then delete it. etcd gives that delete the pair from before the transaction. */
function withCommittedPrevious(changes: readonly Change[]): readonly Change[] {
  const followsPut = ({ before, revision }: Change): boolean => before.modified === revision;
  if (!changes.some(followsPut)) return changes;
  const firsts = new Map<string, Change>();
  return changes.map((change) => {
    const first = firsts.get(change.pair.key);
    if (first?.revision !== change.revision) firsts.set(change.pair.key, change);
    else if (followsPut(change)) return { ...change, before: first.before };
    return change;
  });
}

function fragmentsOf(events: Parts): readonly Parts[] {
  const fragments: Parts[] = [];
  let [start, bytes] = [0, headBytes];
  for (const [position, { length }] of events.entries()) {
    if (position > start && bytes + length >= fragmentBytes) {
      fragments.push(joined([isFragment, ...events.slice(start, position)]));
      [start, bytes] = [position, headBytes];
    }
    bytes += length;
  }
  return [...fragments, joined(events.slice(start))];
}

/** The same bytes, with each run of small parts in one. */
function joined(parts: Parts): Parts {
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

/** Collects gRPC messages for one write. */
export class Batch {
  bytes = 0;
  private parts: Buffer[] = [];
  /** The watchers of one key need few different prefixes. */
  private prefix = Buffer.alloc(prefixBytes);

  add(head: Buffer, id: Buffer, events: Parts): void {
    const length = head.length + id.length + lengthOf(events);
    if (this.prefix.readUInt32BE(1) !== length) {
      this.prefix = Buffer.allocUnsafe(prefixBytes);
      this.prefix.writeUInt32BE(length, this.prefix.writeUInt8(0));
    }
    this.parts.push(this.prefix, head, id);
    for (const part of events) this.parts.push(part);
    this.bytes += prefixBytes + length;
  }

  take(): Parts {
    const parts = joined(this.parts);
    this.parts = [];
    this.bytes = 0;
    return parts;
  }
}
