import type { Introduction } from './wire/introduction.ts';

interface Peer {
  holders: number;
  features: readonly string[] | undefined;
  refusal?: string | undefined;
  isLost?: boolean;
}

/** Peers' introductions by address, kept while a link or connection refers to them. */
export class Peers {
  /** The introduction of this process. */
  own: Introduction;
  private readonly byAddress = new Map<string, Peer>();
  private readonly listeners = new Set<() => void>();

  constructor(own: Introduction) {
    this.own = own;
  }

  /**
   * The features that the process at `address` announced when it last connected. Empty for an older version, and
   * undefined if unknown.
   */
  featuresOf(address: string): readonly string[] | undefined {
    return address === this.own.address ? this.own.features : this.byAddress.get(address)?.features;
  }

  refusalAt(address: string): string | undefined {
    return this.byAddress.get(address)?.refusal;
  }

  isLostAt(address: string): boolean {
    return this.byAddress.get(address)?.isLost === true;
  }

  noteConnected(address: string): void {
    const peer = this.byAddress.get(address);
    if (peer !== undefined) Object.assign(peer, { isLost: false, refusal: undefined });
  }

  /** Records that a connection has ended, or an attempt has failed. `refusal` is given if that was over credentials. */
  noteLoss(address: string, refusal: string | undefined): void {
    const peer = this.byAddress.get(address);
    if (peer !== undefined) Object.assign(peer, { isLost: true, refusal });
  }

  /** Keeps the entry for `address` until a matching `release`. */
  hold(address: string): void {
    const peer = this.byAddress.get(address) ?? { holders: 0, features: undefined };
    this.byAddress.set(address, peer);
    peer.holders += 1;
  }

  release(address: string): void {
    const peer = this.byAddress.get(address);
    if (peer === undefined) return;
    peer.holders -= 1;
    if (peer.holders > 0) return;
    this.byAddress.delete(address);
    if (peer.features !== undefined) this.announceChange();
  }

  /** Records a peer's introduction. Undefined means an older version that sends none. */
  note(address: string, introduction: Introduction | undefined): void {
    const peer = this.byAddress.get(address);
    const features = introduction?.features ?? [];
    if (peer === undefined || peer.features?.join(' ') === features.join(' ')) return;
    peer.features = features;
    this.announceChange();
  }

  /** Calls `listener` whenever a result of `featuresOf` may have changed. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Notifies the subscribers. */
  announceChange(): void {
    for (const listener of [...this.listeners]) listener();
  }
}
