import { encodeValue, isTuple, makeTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { frameKinds, successionChannel } from '../wire/protocol.ts';
import type { Wire } from '../wire/wire.ts';

/** The links that a receiver remembers. Beyond that, it forgets the one that connected the longest ago. */
const linkLimit = 65_536;
const longestLinkId = 32;

/**
 * Tells the receiver which of a link's connections this is. Older versions read the id as the announcement that a
 * mailbox has closed, or as an unknown mailbox.
 */
export function sendSuccession(wire: Wire, linkId: string, connection: number): void {
  const { frame } = wire;
  frame.begin(frameKinds.open);
  frame.integer(successionChannel);
  frame.block(encodeValue(makeTuple(false, makeTuple(linkId, connection))));
  wire.sendFrame();
}

/**
 * The latest connection of each relaxed link that sends to this hub. Bytes of a broken connection can arrive after
 * those of its successor, and their messages would then be out of order.
 */
export class Successions {
  private readonly links = new Map<string, { latest: number }>();

  /** Reads the id from `sendSuccession`. Returns a test of whether a later connection has come; undefined for a wrong id. */
  note({ peer }: Wire, id: Value): (() => boolean) | undefined {
    const [, pair] = isTuple(id) ? id : [];
    const [linkId, connection] = pair !== undefined && isTuple(pair) ? pair : [];
    if (typeof linkId !== 'string' || linkId.length > longestLinkId || typeof connection !== 'number')
      return undefined;
    // No peer can end the connection of another by using its id.
    const key = JSON.stringify([linkId, peer]);
    const link = this.links.get(key) ?? { latest: connection };
    link.latest = Math.max(link.latest, connection);
    this.links.delete(key);
    this.links.set(key, link);
    if (this.links.size > linkLimit) this.links.delete(this.links.keys().next().value as string);
    return () => link.latest > connection;
  }
}
