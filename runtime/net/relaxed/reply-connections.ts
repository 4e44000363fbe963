/**
 * A peer that has no address for this process can reach it only on a connection that we have dialled. Sending opens
 * that connection. If it breaks while this process only reads, nobody would open it again, and every later message
 * would be lost, however often the peer repeats it. So readers ask for connections too.
 */
import type { Dialer } from '../wire/dialer.ts';

/**
 * Dials a hub's broken reply connections while a step reads or waits at one of its relaxed mailboxes. Any of these
 * counts, because a connection serves them all. Only a waiting step lets a dialer set its timer, so a process whose
 * steps have ended can exit.
 */
export class ReplyConnections {
  /** The dialers of the links that replies depend on, and that have no established connection. */
  private readonly broken = new Set<Dialer>();
  /** The number of mailboxes at which a step waits. */
  private awaitedMailboxes = 0;

  /** Call whenever the connection of such a link ends, or an attempt to open it fails. */
  add(dialer: Dialer): void {
    this.broken.add(dialer);
    if (this.awaitedMailboxes > 0) dialer.redial();
  }

  /** Call when the link is connected, or replies no longer depend on it. */
  delete(dialer: Dialer): void {
    if (this.broken.delete(dialer)) dialer.cancelRedial();
  }

  /** A step looks into a mailbox. One that polls may never wait there. */
  noteRead(): void {
    if (this.broken.size === 0) return;
    for (const dialer of this.broken) dialer.redialIfDue();
  }

  /** Call once when a mailbox gets its first waiting step, and once when it loses its last. */
  noteAwaited(isAwaited: boolean): void {
    this.awaitedMailboxes += isAwaited ? 1 : -1;
    if (this.broken.size === 0) return;
    for (const dialer of this.broken) {
      if (this.awaitedMailboxes > 0) dialer.redial();
      else dialer.cancelRedial();
    }
  }
}
