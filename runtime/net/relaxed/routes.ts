import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { isAdmitted } from '../mail.ts';
import type { Admits } from '../mail.ts';
import type { PeerIdentity } from '../transport.ts';
import type { Duplex } from '../wire/duplex.ts';

/** Mailboxes one connection may announce. */
export const routeLimit = 4096;

interface Announced {
  readonly mailboxes: ValueMap<Value>;
  count: number;
}

/**
 * Routes to mailboxes without an address. Every process announces its mailboxes on its connections, and the latest
 * announcement by an admitted peer wins. A connection's routes are removed when it closes.
 */
export class Routes {
  /** The connections that have announced each mailbox, oldest first. */
  private readonly usual = new ValueMap<Duplex[]>();
  private readonly urgent = new ValueMap<Duplex[]>();
  private readonly announced = new Map<Duplex, Announced>();

  /** Falls back to the other kind of connection if the peer has only one. */
  get(mailbox: Value, isUrgent: boolean, admits?: Admits): Duplex | undefined {
    const [first, second] = isUrgent ? [this.urgent, this.usual] : [this.usual, this.urgent];
    return latest(first.get(mailbox), admits) ?? latest(second.get(mailbox), admits);
  }

  /** The peer that announced the mailbox first, among those that are still connected. */
  holderOf(mailbox: Value): PeerIdentity | undefined {
    return this.usual.get(mailbox)?.[0]?.wire.peer;
  }

  /** True if the peer has announced the mailbox, or may have it without being able to announce it. */
  mayLeadTo(duplex: Duplex, mailbox: Value): boolean {
    const known = this.announced.get(duplex);
    return duplex.isAnonymous || known?.count === routeLimit || known?.mailboxes.get(mailbox) !== undefined;
  }

  /** False if the connection has announced too many mailboxes. */
  open(duplex: Duplex, mailbox: Value): boolean {
    const known = this.announced.get(duplex) ?? { mailboxes: new ValueMap(), count: 0 };
    this.announced.set(duplex, known);
    if (known.mailboxes.get(mailbox) === undefined) {
      if (known.count >= routeLimit) return false;
      known.count += 1;
      known.mailboxes.set(mailbox, mailbox);
      const ways = this.routesFor(duplex);
      ways.set(mailbox, [...(ways.get(mailbox) ?? []), duplex]);
    }
    return true;
  }

  close(duplex: Duplex, mailbox: Value): void {
    const known = this.announced.get(duplex);
    if (known?.mailboxes.get(mailbox) === undefined) return;
    known.mailboxes.delete(mailbox);
    known.count -= 1;
    this.forgetRoute(duplex, mailbox);
  }

  /** Removes the routes of a closed connection. Returns true if it had announced any. */
  forget(duplex: Duplex): boolean {
    for (const mailbox of this.announced.get(duplex)?.mailboxes.values() ?? [])
      this.forgetRoute(duplex, mailbox);
    return this.announced.delete(duplex);
  }

  private forgetRoute(duplex: Duplex, mailbox: Value): void {
    const ways = this.routesFor(duplex);
    const rest = ways.get(mailbox)?.filter((other) => other !== duplex) ?? [];
    if (rest.length === 0) ways.delete(mailbox);
    else ways.set(mailbox, rest);
  }

  private routesFor(duplex: Duplex): ValueMap<Duplex[]> {
    return duplex.isUrgent ? this.urgent : this.usual;
  }
}

function latest(ways: readonly Duplex[] | undefined, admits: Admits | undefined): Duplex | undefined {
  return ways?.findLast(({ wire }) => isAdmitted(wire.peer, admits));
}
