import type { ChannelOptions, DurableStore, Hub, PeerIdentity, Registration } from 'mpcal-ts/runtime';
import type { Role } from '../config/roles.ts';
import {
  inquiryMailbox,
  inquirySchema,
  receiveJson,
  replyMailbox,
  sendJson,
} from '../protocol/descriptions.ts';
import type { Description, Inquiry } from '../protocol/descriptions.ts';

/** An inquirer hears of changes for this long after its last inquiry. */
const leaseMilliseconds = 10_000;
const mostInquirers = 65_536;

export interface DescriberOptions {
  readonly hub: Hub;
  readonly link: ChannelOptions;
  readonly store: DurableStore;
  readonly addressOf: (node: number) => string | undefined;
  readonly describe: () => Description;
  readonly roleOf: (peer: PeerIdentity | undefined) => Role | undefined;
}

type Asked = Inquiry & { readonly peer: PeerIdentity | undefined };

/** Answers the inquiries of clients and other servers, and tells them of changes. */
export class Describer {
  private readonly options: DescriberOptions;
  private readonly registration: Registration;
  /** In the order in which their leases end. */
  private readonly inquirers = new Map<string, Asked & { readonly endMilliseconds: number }>();
  /** The inquirers that await a reply. At most one batch waits for the disk, so a disk that hangs costs no memory. */
  private readonly unanswered = new Map<string, Asked>();
  private awaitsDisk = false;

  constructor(options: DescriberOptions) {
    this.options = options;
    this.registration = receiveJson(options.hub, inquiryMailbox, inquirySchema, (sent, peer) => {
      if (peer?.mayActAs(sent.node) === false) return;
      const inquiry = { ...sent, peer };
      const key = `${inquiry.node} ${inquiry.address}`;
      this.inquirers.delete(key);
      this.inquirers.set(key, { ...inquiry, endMilliseconds: this.now() + leaseMilliseconds });
      this.unanswered.set(key, inquiry);
      this.endLeases();
      this.reply();
    });
  }

  /** Call when the membership, the leader or the roles have changed, and when revisions have started. */
  announce(): void {
    this.endLeases();
    for (const [key, inquiry] of this.inquirers) this.unanswered.set(key, inquiry);
    this.reply();
  }

  close(): void {
    this.inquirers.clear();
    this.unanswered.clear();
    this.registration.end();
  }

  private now(): number {
    return this.options.hub.environment.clock.nowMilliseconds();
  }

  private endLeases(): void {
    for (const [key, { endMilliseconds }] of this.inquirers) {
      if (endMilliseconds > this.now() && this.inquirers.size <= mostInquirers) return;
      this.inquirers.delete(key);
      this.unanswered.delete(key);
    }
  }

  private reply(): void {
    if (this.awaitsDisk || this.unanswered.size === 0) return;
    const inquirers = [...this.unanswered.values()];
    this.unanswered.clear();
    this.awaitsDisk = true;
    const { hub, store, addressOf, describe, roleOf } = this.options;
    const description = describe();
    // Clients keep the name of a cluster for good, so a crash must not undo it.
    store.release(() => {
      for (const { node, address, peer } of hub.isClosed ? [] : inquirers) {
        const link = { ...this.options.link, admits: (other: PeerIdentity) => other.mayActAs(node) };
        const route = addressOf(node);
        const mailbox = replyMailbox(node);
        const channel =
          route === undefined ? hub.openRouted(mailbox, link) : hub.openRelaxed(route, mailbox, link);
        sendJson(channel, { address, description: { ...description, access: roleOf(peer) } });
      }
      this.awaitsDisk = false;
      this.reply();
    });
  }
}
