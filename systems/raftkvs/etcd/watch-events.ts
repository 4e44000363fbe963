/** Chooses and encodes the events of a response. Each is encoded once in each format, and watchers share the bytes. */
import type { Change } from '../protocol/operations.ts';
import { joined, lengthOf } from './frames.ts';
import type { Parts } from './frames.ts';
import { eventTypes, watchFilters, WatchResponse } from './messages.ts';
import type { WatchCreateRequest } from './messages.ts';
import type { WatchFormat } from './watch-formats.ts';

/** As in etcd, a fragment stays below the size of the largest request, unless it has one event. */
const fragmentBytes = 2 * 1024 * 1024;

/** More than the fields of a response besides its events. */
const headBytes = 64;

/** The events without and with previous pairs. An entry lasts as long as a watcher has still to take its change. */
const encodings = [new WeakMap<Change, Buffer>(), new WeakMap<Change, Buffer>()] as const;

/** A watcher's choice of events, and of their form. There is one object for each choice. */
export class EventView {
  private static readonly views = new Map<string, EventView>();
  readonly hasPuts: boolean;
  readonly hasPrevious: boolean;
  private readonly hasDeletes: boolean;
  private readonly mayFragment: boolean;
  private readonly format: WatchFormat;
  private readonly responses = new WeakMap<readonly Change[], readonly Parts[]>();

  private constructor({ filters, prevKv, fragment }: WatchCreateRequest, format: WatchFormat) {
    this.hasPuts = !filters.includes(watchFilters.indexOf('noPut'));
    this.hasDeletes = !filters.includes(watchFilters.indexOf('noDelete'));
    this.hasPrevious = prevKv;
    this.mayFragment = fragment;
    this.format = format;
  }

  static of(request: WatchCreateRequest, format: WatchFormat): EventView {
    const view = new EventView(request, format);
    const choice = [view.hasPuts, view.hasDeletes, view.hasPrevious, view.mayFragment, format.name].join();
    if (!EventView.views.has(choice)) EventView.views.set(choice, view);
    return EventView.views.get(choice) as EventView;
  }

  /** The fields after the id, for each response that these changes need. There is none if the filters leave no event. */
  responsesOf(changes: readonly Change[]): readonly Parts[] {
    let responses = this.responses.get(changes);
    if (responses === undefined) this.responses.set(changes, (responses = this.encode(changes)));
    return responses;
  }

  private encode(changes: readonly Change[]): readonly Parts[] {
    const { format } = this;
    const events = this.eventsOf(changes);
    if (events.length === 0) return [];
    const isSplit = this.mayFragment && headBytes + lengthOf(events) >= fragmentBytes;
    const groups = isSplit ? fragmentsOf(events) : [events];
    return groups.map((group) => {
      const list = format.events(group);
      return joined(group === groups.at(-1) ? list : [format.fields({ fragment: true }), ...list]);
    });
  }

  private eventsOf(changes: readonly Change[]): Parts {
    return (this.hasPrevious ? withCommittedPrevious(changes) : changes)
      .filter(({ pair }) => (pair.version === 0 ? this.hasDeletes : this.hasPuts))
      .map((change) => {
        const { pair, before } = change;
        const prevKv = this.hasPrevious && before.version > 0 ? before : undefined;
        const known = encodings[prevKv === undefined ? 0 : 1];
        const type = eventTypes.indexOf(pair.version === 0 ? 'delete' : 'put');
        const event = known.get(change) ?? WatchResponse.encode({ events: [{ type, kv: pair, prevKv }] });
        known.set(change, event);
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
  let start = 0;
  let bytes = headBytes;
  for (const [position, { length }] of events.entries()) {
    if (position > start && bytes + length >= fragmentBytes) {
      fragments.push(events.slice(start, position));
      start = position;
      bytes = headBytes;
    }
    bytes += length;
  }
  return [...fragments, events.slice(start)];
}
