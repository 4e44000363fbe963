import type { Hub, OutgoingChannel } from '../../net/index.ts';
import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { RemoteMailbox } from './remote-mailbox.ts';
import type { SendingRules } from './remote-mailbox.ts';

/** The maximum number of cached mailboxes for processes without an address. */
const routedLimit = 4096;

/** Opens a channel to a remote mailbox. Without an address, it uses the connection that the peer opened. */
export type OpenWay = (id: Value, address: string | undefined) => OutgoingChannel;

/** The remote mailboxes that one mailbox set writes to. */
export class RemoteMailboxes {
  private readonly hub: Hub;
  private readonly open: OpenWay;
  private readonly rules: SendingRules;
  private readonly addressed = new ValueMap<RemoteMailbox>();
  private routed = new ValueMap<RemoteMailbox>();
  private routedCount = 0;

  constructor(hub: Hub, open: OpenWay, rules: SendingRules) {
    this.hub = hub;
    this.open = open;
    this.rules = rules;
  }

  get(id: Value): RemoteMailbox | undefined {
    return this.addressed.get(id) ?? this.routed.get(id);
  }

  *values(): Generator<RemoteMailbox> {
    yield* this.addressed.values();
    yield* this.routed.values();
  }

  add(id: Value, address: string | undefined): RemoteMailbox {
    const mailbox = new RemoteMailbox(id, this.open(id, address), this.hub, this.rules);
    if (address === undefined) this.keepRouted(id, mailbox);
    else this.addressed.set(id, mailbox);
    return mailbox;
  }

  forget(id: Value): void {
    void this.get(id)?.close();
    this.addressed.delete(id);
    this.routed.delete(id);
  }

  /** Clients come and go, so the cache is bounded. Its mailboxes can always be recreated. */
  private keepRouted(id: Value, mailbox: RemoteMailbox): void {
    if (this.routedCount === routedLimit) {
      this.routed = new ValueMap();
      this.routedCount = 0;
    }
    this.routed.set(id, mailbox);
    this.routedCount += 1;
  }
}
