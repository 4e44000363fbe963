import type { PeerIdentity } from './transport.ts';

const senderLimit = 65_536;

/** A receiver's record of each sender. Beyond the limit, it forgets the one that connected the longest ago. */
export class RecentSenders<Sender> {
  private readonly senders = new Map<string, Sender>();

  /** Notes that a sender has connected, and returns its record. An unknown one gets the record `fresh`. */
  connected(name: string, peer: PeerIdentity | undefined, fresh: Sender): Sender {
    // No peer can end the connection of another by using its name.
    const key = JSON.stringify([name, peer]);
    const sender = this.senders.get(key) ?? fresh;
    this.senders.delete(key);
    this.senders.set(key, sender);
    if (this.senders.size > senderLimit) this.senders.delete(this.senders.keys().next().value as string);
    return sender;
  }
}
