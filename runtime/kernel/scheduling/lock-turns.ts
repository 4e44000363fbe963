/**
 * Decides who runs after a slow commit. Its locks wake their waiters one resource after the other, and in that order two
 * workers could pass the locks to each other for ever:
 *
 *     A and B wait for x, C waits for y        the commits of A and B lock both, and wake x first
 *
 * So a context draws a ticket when it meets a lock, and the rivals of a commit run in the order of their tickets. They only
 * swap places with each other, so that thousands of them cannot hold up a context that needs no lock.
 */
import type { Resource } from '../resource.ts';
import type { Runnable, Scheduler } from './scheduler.ts';

interface Ticket {
  /** A lower number has waited longer. */
  number: number;
  /** True if the context has committed since it got that number. */
  hasMovedOn: boolean;
  /** The locks that the context has met since it drew the ticket. */
  readonly locks: WeakSet<Resource>;
}

let lastTicketNumber = 0;

/** The ticket and the rivals of one context. */
export class LockTurns {
  private readonly context: Runnable;
  private readonly isQueued: () => boolean;
  private ticket: Ticket | undefined = undefined;
  /** The resources of the last commit that has blocked this context. */
  private contested: readonly Resource[] = [];
  /** The contexts that the locks of the current commit have blocked. */
  private readonly rivals = new Set<LockTurns>();

  constructor(context: Runnable, isQueued: () => boolean) {
    this.context = context;
    this.isQueued = isQueued;
  }

  waitFor(lock: Resource, owner: LockTurns, locksOfOwner: readonly Resource[]): void {
    this.contested = locksOfOwner;
    owner.rivals.add(this);
    this.ticket ??= { number: ++lastTicketNumber, hasMovedOn: false, locks: new WeakSet() };
    this.ticket.locks.add(lock);
  }

  /**
   * A commit on other resources keeps the ticket, since `either { x := 1 } or { skip }` goes round while it waits for x. So
   * does a commit while some contested resources are locked, since another branch may need those.
   */
  committed(touched: readonly Resource[]): void {
    const { ticket } = this;
    if (ticket === undefined) return;
    const hasHadItsTurn =
      touched.some((resource) => ticket.locks.has(resource)) &&
      this.contested.every(({ owner }) => owner === undefined);
    if (hasHadItsTurn) this.ticket = undefined;
    else ticket.hasMovedOn = true;
  }

  /** A new wait begins at the back. Otherwise the first worker of a pool would get every job. */
  parked(): void {
    const { ticket } = this;
    if (ticket?.hasMovedOn !== true) return;
    ticket.number = ++lastTicketNumber;
    ticket.hasMovedOn = false;
  }

  /** Call it once the locks have woken their waiters. A vetoed section runs before them all, unless it backs off. */
  passOn(scheduler: Scheduler): void {
    const ranks = new Map<Runnable, number>();
    if (this.isQueued()) ranks.set(this.context, 0);
    else this.ticket = undefined;
    for (const { context, isQueued, ticket } of this.rivals)
      if (ticket !== undefined && isQueued()) ranks.set(context, ticket.number);
    this.rivals.clear();
    scheduler.reorder(ranks);
  }
}
