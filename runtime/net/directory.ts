import { ValueMap } from '../tla/index.ts';
import type { Value } from '../tla/index.ts';
import type { MutableCounters } from './counters.ts';
import { NetworkError } from './errors.ts';
import type { Inbox } from './mail.ts';
import { Place } from './mailbox-slot.ts';
import type { Deliverer, PlaceContext } from './mailbox-slot.ts';
import type { NetEnvironment } from './transport.ts';

/** A hub's mailboxes by id. An id is kept only while it is in use. */
export class Directory {
  private readonly places = new ValueMap<Place>();
  private readonly context: PlaceContext;
  private readonly keptLimitBytes: number;
  /** The bytes held for each closed mailbox, oldest first. */
  private readonly keeping = new Map<Place, number>();
  private keptBytes = 0;

  /** @param keptLimitBytes The total held for closed mailboxes. Beyond it, the oldest ones lose their messages. */
  constructor(
    counters: MutableCounters,
    environment: NetEnvironment,
    keptLimitBytes: number = 64 * 1024 * 1024,
  ) {
    this.keptLimitBytes = keptLimitBytes;
    this.context = {
      counters,
      environment,
      noteKept: (place, bytes) => this.noteKept(place, bytes),
      noteIdle: (place) => this.forgetIdle(place),
    };
  }

  /** Puts a mailbox at `id`. Throws NetworkError `MAILBOX_TAKEN`. */
  register(id: Value, inbox: Inbox): Place {
    const place = this.placeOf(id);
    if (place.inbox !== undefined) {
      throw new NetworkError(
        'MAILBOX_TAKEN',
        `this hub has a mailbox ${String(id)} already: give one of the mailbox sets a \`name\``,
      );
    }
    place.change(inbox);
    return place;
  }

  /** Attaches a sender to the place of mailbox `id`, until `detach`. */
  attach(id: Value, deliverer: Deliverer): Place {
    const place = this.placeOf(id);
    place.deliverers.add(deliverer);
    return place;
  }

  detach(place: Place, deliverer: Deliverer): void {
    place.deliverers.delete(deliverer);
    this.forgetIdle(place);
  }

  /** The number of ids in use. */
  get size(): number {
    return [...this.places.values()].length;
  }

  /** The ids of the mailboxes that exist. */
  *mailboxes(): IterableIterator<Value> {
    for (const place of this.places.values()) if (place.inbox !== undefined) yield place.id;
  }

  has(id: Value): boolean {
    return this.places.get(id)?.inbox !== undefined;
  }

  private placeOf(id: Value): Place {
    const known = this.places.get(id);
    if (known !== undefined) return known;
    const place = new Place(this.context, id);
    this.places.set(id, place);
    return place;
  }

  private forgetIdle(place: Place): void {
    if (place.isIdle && this.places.get(place.id) === place) this.places.delete(place.id);
  }

  private noteKept(place: Place, bytes: number): void {
    const kept = (this.keeping.get(place) ?? 0) + bytes;
    this.keptBytes += bytes;
    if (bytes < 0) this.keeping.delete(place);
    else this.keeping.set(place, kept);
    for (const oldest of this.keeping.keys()) {
      if (this.keptBytes <= this.keptLimitBytes || this.keeping.size === 1) return;
      oldest.dropKept();
    }
  }
}
