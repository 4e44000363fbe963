import { RecentSenders } from '../recent-senders.ts';
import type { Duplex } from '../wire/duplex.ts';

const formerLimit = 8;

interface Sender {
  life: string;
  /** The highest `serial` of that life's connections. */
  serial: number;
  /** The last few lives that seem to have ended. */
  readonly former: string[];
  /** Several processes use this name at once, so none of them succeeds another. */
  isShared: boolean;
}

/**
 * The latest life of each process that sends to this hub. Messages of a dead life can arrive behind those of its
 * successor, and would then be out of order.
 *
 * Lives need no clock or counter to be ordered. A process sends only after the preambles have been exchanged, so each
 * connection that it has sent on has a lower `serial` here than those of its successor.
 */
export class LatestLives {
  private readonly senders = new RecentSenders<Sender>();

  /** Notes who sends on a connection. Returns a test of whether a later life has come. */
  note({ wire, serial }: Duplex, name: string, life: string): () => boolean {
    const sender = this.senders.connected(name, wire.peer, { life, serial, former: [], isShared: false });
    if (life === sender.life) sender.serial = Math.max(sender.serial, serial);
    else if (serial < sender.serial) retire(sender, life);
    else {
      sender.isShared ||= sender.former.includes(life);
      retire(sender, sender.life);
      sender.life = life;
      sender.serial = serial;
    }
    return () => sender.life !== life && !sender.isShared;
  }
}

function retire({ former }: Sender, life: string): void {
  former.push(life);
  if (former.length > formerLimit) former.shift();
}
