import type { Admits } from './mail.ts';
import type { Duplex } from './wire/duplex.ts';
import type { Introduction } from './wire/introduction.ts';

/**
 * The addresses that authenticated callers claim. A certificate proves a name but no port, and a caller that claimed
 * another's address would get its messages. So a claim counts once the caller may receive what we send to that address.
 */
export class Claims {
  private readonly onProved: (duplex: Duplex, introduction: Introduction) => void;
  /** By address. Both live as long as the hub's link or the caller's connection. */
  private readonly owners = new Map<string, Admits>();
  private readonly unproved = new Map<string, Map<Duplex, Introduction>>();
  private readonly addresses = new WeakMap<Duplex, string>();

  constructor(onProved: Claims['onProved']) {
    this.onProved = onProved;
  }

  add(duplex: Duplex, introduction: Introduction): void {
    const { address } = introduction;
    if (address === '') return;
    this.addresses.set(duplex, address);
    this.unproved.set(address, (this.unproved.get(address) ?? new Map()).set(duplex, introduction));
    this.settle(address);
  }

  /** Records who belongs at an address. */
  expect(address: string, admits: Admits): void {
    this.owners.set(address, admits);
    this.settle(address);
  }

  remove(duplex: Duplex): void {
    const address = this.addresses.get(duplex) ?? '';
    const claims = this.unproved.get(address);
    claims?.delete(duplex);
    if (claims?.size === 0) this.unproved.delete(address);
  }

  private settle(address: string): void {
    const admits = this.owners.get(address);
    if (admits === undefined) return;
    for (const [duplex, introduction] of this.unproved.get(address) ?? []) {
      const { peer } = duplex.wire;
      if (peer === undefined || !admits(peer)) continue;
      this.remove(duplex);
      this.onProved(duplex, introduction);
    }
  }
}
