import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { Duplex } from '../wire/duplex.ts';

/** Mailboxes one connection may announce. */
export const routeLimit = 4096;

interface Announced {
  readonly mailboxes: ValueMap<Value>;
  count: number;
}

/**
 * Routes to mailboxes without an address. Every process announces its mailboxes on its connections, and the latest
 * announcement wins. A connection's routes are removed when it closes.
 */
export class Routes {
  private readonly usual = new ValueMap<Duplex>();
  private readonly urgent = new ValueMap<Duplex>();
  private readonly announced = new Map<Duplex, Announced>();

  /** Falls back to the other kind of connection if the peer has only one. */
  get(mailbox: Value, isUrgent: boolean): Duplex | undefined {
    const [first, second] = isUrgent ? [this.urgent, this.usual] : [this.usual, this.urgent];
    return first.get(mailbox) ?? second.get(mailbox);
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
    }
    this.routesFor(duplex).set(mailbox, duplex);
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
    if (ways.get(mailbox) === duplex) ways.delete(mailbox);
  }

  private routesFor(duplex: Duplex): ValueMap<Duplex> {
    return duplex.isUrgent ? this.urgent : this.usual;
  }
}
