/**
 * In the model, any process can send to any mailbox. But nobody can dial a hub that does not listen, so such a hub has to
 * connect to those who may send to it. It cannot wait for its own first message to them, because it may never send one:
 *
 * - A client restarts at a label where it waits for a reply.
 * - A client asks one server, and another one answers.
 * - A subscriber only reads.
 */
import { formatAddress, parseAddress } from '../../net/index.ts';
import type { ChannelOptions, Hub } from '../../net/index.ts';
import { ValueMap, makeTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** Tells the hub that readers need no longer dial a peer. */
type Cancel = () => void;

/** The processes that may send to a set of relaxed mailboxes. The hub dials them while a step reads; see ReplyConnections. */
export class ExpectedSenders {
  private readonly hub: Hub;
  private readonly addressOf: (id: Value) => string | undefined;
  private readonly limits: ChannelOptions;
  /** The ids given to `add`, by `keyOf`. */
  private named = new ValueMap<Cancel>();
  /** The ids to which the set has sent, by the id and the urgency. */
  private readonly asked = new ValueMap<Cancel>();

  constructor(hub: Hub, addressOf: (id: Value) => string | undefined, limits: ChannelOptions) {
    this.hub = hub;
    this.addressOf = addressOf;
    this.limits = limits;
  }

  /** False if the hub listens, since senders then dial it. */
  get needsNames(): boolean {
    return this.hub.address === undefined;
  }

  /** Expects messages from the current address of `id`. Call it only if `needsNames`. */
  add(id: Value): void {
    const address = this.lookUp(id);
    const cancel = address === undefined ? undefined : this.hub.expectMessages(address, this.limits);
    // An id without an address stays known, so that `readdress` looks it up again.
    replace(this.named, keyOf(id), cancel ?? (() => undefined));
  }

  /** Undoes `add`. */
  delete(id: Value): void {
    replace(this.named, keyOf(id), undefined);
  }

  /** Expects replies on the connection that a message to `id` opens. Even a hub that listens may need that. */
  noteAsked(id: Value, address: string, isUrgent: boolean): void {
    replace(this.asked, makeTuple(id, isUrgent), this.hub.expectReplies(address, isUrgent));
  }

  /** Expects the messages of `id` from its new address. */
  readdress(id: Value): void {
    const keys = [makeTuple(id, false), makeTuple(id, true)];
    const wasAsked = keys.some((key) => this.asked.get(key) !== undefined);
    if (!this.needsNames || (!wasAsked && this.named.get(keyOf(id)) === undefined)) return;
    this.add(id);
    for (const key of keys) replace(this.asked, key, undefined);
  }

  /** Replies stay expected, because they may go to another set. */
  close(): void {
    for (const cancel of this.named.values()) cancel();
    this.named = new ValueMap();
  }

  /**
   * The host's function may throw for an id to which its spec never sends, as `(id) => servers[id].address` does for
   * another client. Such an id has no address. A step that does send to it still gets the error.
   */
  private lookUp(id: Value): string | undefined {
    try {
      const address = this.addressOf(id);
      return address === undefined ? undefined : formatAddress(parseAddress(address));
    } catch {
      return undefined;
    }
  }
}

/** If `peers` is an object or an array, its key "1" stands for the id 1 too. */
function keyOf(id: Value): Value {
  return typeof id === 'number' ? String(id) : id;
}

function replace(cancels: ValueMap<Cancel>, key: Value, next: Cancel | undefined): void {
  cancels.get(key)?.();
  if (next === undefined) cancels.delete(key);
  else cancels.set(key, next);
}
