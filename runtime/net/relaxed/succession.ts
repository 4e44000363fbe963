import { encodeValue, isTuple, makeTuple } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { RecentSenders } from '../recent-senders.ts';
import { frameKinds, successionChannel } from '../wire/protocol.ts';
import type { Wire } from '../wire/wire.ts';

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
  private readonly links = new RecentSenders<{ latest: number }>();

  /** Reads the id from `sendSuccession`. Returns a test of whether a later connection has come; undefined for a wrong id. */
  note({ peer }: Wire, id: Value): (() => boolean) | undefined {
    const [, pair] = isTuple(id) ? id : [];
    const [linkId, connection] = pair !== undefined && isTuple(pair) ? pair : [];
    if (typeof linkId !== 'string' || linkId.length > longestLinkId || typeof connection !== 'number')
      return undefined;
    const link = this.links.connected(linkId, peer, { latest: connection });
    link.latest = Math.max(link.latest, connection);
    return () => link.latest > connection;
  }
}
