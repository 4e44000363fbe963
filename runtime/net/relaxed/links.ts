import type { Value } from '../../tla/index.ts';
import { formatAddress } from '../address.ts';
import type { Address } from '../address.ts';
import type { LinkLimits } from '../wire/dialer.ts';
import type { Duplex } from '../wire/duplex.ts';
import type { HubContext } from '../hub-context.ts';
import type { Admits, OutgoingChannel } from '../mail.ts';
import { RelaxedLink } from './link.ts';
import { RoutedChannel } from './routed-channel.ts';

/** The relaxed links of one hub: one for each address, another for its urgent messages, and one for each connection of callers that have no address. */
export class RelaxedLinks {
  private readonly context: HubContext;
  private readonly byAddress = new Map<string, RelaxedLink>();
  private readonly byCaller = new WeakMap<Duplex, RelaxedLink>();

  constructor(context: HubContext) {
    this.context = context;
  }

  /** The link to the process at `target`. `caller` returns that peer's incoming connection, if any. */
  to(target: Address, limits: LinkLimits, caller: () => Duplex | undefined): RelaxedLink {
    const address = formatAddress(target);
    const key = linkKey(address, limits.isUrgent === true);
    const known = this.byAddress.get(key);
    if (known !== undefined) {
      known.widenBuffer(limits);
      return known;
    }
    const link = new RelaxedLink(this.context, target, limits);
    this.byAddress.set(key, link);
    this.context.peers.hold(address);
    const duplex = caller();
    if (duplex !== undefined) link.offer(duplex);
    return link;
  }

  /** The channel to a mailbox that has no address. */
  toMailbox(id: Value, limits: LinkLimits, admits: Admits | undefined): OutgoingChannel {
    const { counters, routes } = this.context;
    return new RoutedChannel(() => {
      const duplex = routes.get(id, limits.isUrgent === true, admits);
      if (duplex === undefined) counters.messagesDroppedNoRoute += 1;
      return duplex === undefined ? undefined : this.by(duplex, limits).open(id);
    });
  }

  /** The link to the process at the other end, if it has an address. */
  of({ address = '', isUrgent }: Pick<Duplex, 'address' | 'isUrgent'>): RelaxedLink | undefined {
    return this.byAddress.get(linkKey(address, isUrgent));
  }

  /** @param callers The open connections that peers have dialled. */
  close(callers: Iterable<Duplex>): void {
    for (const link of this.byAddress.values()) link.close();
    for (const duplex of [...callers]) this.byCaller.get(duplex)?.close();
  }

  /** Only one link may send on a connection. If the peer has an address, it is that address's link. */
  private by(duplex: Duplex, limits: LinkLimits): RelaxedLink {
    const known = this.byCaller.get(duplex) ?? this.of(duplex);
    if (known !== undefined) {
      known.widenBuffer(limits);
      return known;
    }
    const link = new RelaxedLink(this.context, undefined, limits);
    this.byCaller.set(duplex, link);
    link.offer(duplex);
    return link;
  }
}

function linkKey(address: string, isUrgent: boolean): string {
  return isUrgent ? `${address} urgent` : address;
}
