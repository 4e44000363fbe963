import { encodeValue, isTuple, makeTupleFrom } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { DropCause } from '../counters.ts';
import type { Duplex } from '../wire/duplex.ts';
import { comfortableBodyBytes } from '../wire/frames.ts';
import { frameKinds, idLimitBytes, introductionChannel } from '../wire/protocol.ts';
import { routeLimit } from './routes.ts';
import type { Routes } from './routes.ts';

/** The number of mailboxes per announcement. A mailbox with a long id is announced alone. */
const groupSize = 64;
const shortIdBytes = idLimitBytes / groupSize - 1;

/**
 * Announces a hub's mailboxes, so that peers can write to them without an address. Like an introduction, an
 * announcement opens a channel, here for the id `<<isOpen, mailbox, ...>>`. Older versions treat that as an unknown
 * mailbox.
 */
export class Announcements {
  private readonly mailboxes: () => Iterable<Value>;
  /** The subscribed peers, each with the last channel number used. */
  private readonly audience = new Map<Duplex, number>();
  /** The suspended peers, each with the mailboxes that it knows. */
  private readonly suspended = new WeakMap<Duplex, readonly Value[]>();

  constructor(mailboxes: () => Iterable<Value>) {
    this.mailboxes = mailboxes;
  }

  /** Announces all mailboxes on a connection, and subscribes it to changes. */
  begin(duplex: Duplex): void {
    this.audience.set(duplex, introductionChannel);
    this.tell(duplex, this.current(), true);
  }

  /** Call when the peer seems not to support announcements. It would count each as a channel. */
  suspend(duplex: Duplex): void {
    this.end(duplex);
    this.suspended.set(duplex, this.current());
  }

  /** Brings a suspended peer up to date, once it has turned out to be merely slow. */
  resume(duplex: Duplex): void {
    const known = this.suspended.get(duplex);
    if (known === undefined) return;
    this.suspended.delete(duplex);
    this.tell(duplex, known, false);
    this.begin(duplex);
  }

  /** Call when the connection ends. */
  end(duplex: Duplex): void {
    this.audience.delete(duplex);
  }

  changed(mailbox: Value, isOpen: boolean): void {
    for (const duplex of this.audience.keys()) this.tell(duplex, [mailbox], isOpen);
  }

  private current(): readonly Value[] {
    return [...this.mailboxes()].slice(-routeLimit);
  }

  private tell(duplex: Duplex, mailboxes: readonly Value[], isOpen: boolean): void {
    if (mailboxes.length === 0) return;
    const { wire } = duplex;
    const { frame } = wire;
    let channel = this.audience.get(duplex) ?? introductionChannel;
    frame.begin(frameKinds.open);
    for (const id of groups(mailboxes, isOpen)) {
      if (frame.bodyBytes > comfortableBodyBytes) {
        wire.sendFrame();
        frame.begin(frameKinds.open);
      }
      channel += 1;
      frame.integer(channel);
      frame.block(id);
    }
    wire.sendFrame();
    this.audience.set(duplex, channel);
  }
}

/** Yields the announcement ids. Skips any mailbox whose id is too long to fit in one. */
function* groups(mailboxes: readonly Value[], isOpen: boolean): Generator<Uint8Array> {
  let group: Value[] = [];
  for (const mailbox of mailboxes) {
    if (encodeValue(mailbox).length > shortIdBytes) {
      const id = encodeValue(makeTupleFrom([isOpen, mailbox]));
      if (id.length <= idLimitBytes) yield id;
      continue;
    }
    group.push(mailbox);
    if (group.length < groupSize) continue;
    yield encodeValue(makeTupleFrom([isOpen, ...group]));
    group = [];
  }
  if (group.length > 0) yield encodeValue(makeTupleFrom([isOpen, ...group]));
}

/** Applies a peer's announcement to the routes. */
export function noteAnnouncement(routes: Routes, duplex: Duplex, id: Value): DropCause | undefined {
  if (!isTuple(id)) return 'malformed';
  const [isOpen, ...mailboxes] = id;
  if (typeof isOpen !== 'boolean') return 'malformed';
  for (const mailbox of mailboxes) {
    if (!isOpen) routes.close(duplex, mailbox);
    else if (!routes.open(duplex, mailbox)) return 'tooMany';
  }
  return undefined;
}
