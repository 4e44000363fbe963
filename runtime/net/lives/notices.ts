/**
 * The notices about lives that precede the messages on a connection. Each opens a reserved channel for the id
 * `<<FALSE, <<text, ...>>>>`. On a relaxed connection, older versions read that as the announcement that a mailbox has
 * closed, or as an unknown mailbox. A reliable link sends them only to a peer whose welcome has a life.
 */
import { encodeValue, isTuple, makeTuple, makeTupleFrom } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { DropCause } from '../counters.ts';
import type { HubContext } from '../hub-context.ts';
import type { Duplex } from '../wire/duplex.ts';
import { frameKinds, newsChannel, senderChannel } from '../wire/protocol.ts';

/** A longer name would not fit in an id. */
const longestName = 400;

/** Sends the notices that the peer has not got on this connection. Call it before each data frame. */
export function sendNotices({ lives }: HubContext, duplex: Duplex): void {
  if (duplex.toldLives === lives.count || duplex.isAnonymous) return;
  if (duplex.toldLives === undefined && lives.name !== undefined)
    sendNotice(duplex, senderChannel, [lives.name.slice(0, longestName), lives.own]);
  const news = lives.newsSince(duplex.toldLives ?? 0);
  duplex.toldLives = lives.count;
  if (news.length > 0) sendNotice(duplex, newsChannel + lives.count, news);
}

function sendNotice({ wire }: Duplex, channel: number, texts: readonly string[]): void {
  wire.frame.begin(frameKinds.open);
  wire.frame.integer(channel);
  wire.frame.block(encodeValue(makeTuple(false, makeTupleFrom(texts))));
  wire.sendFrame();
}

export function isNotice(channel: number): boolean {
  return channel >= senderChannel;
}

export function takeNotice(
  context: HubContext,
  duplex: Duplex,
  channel: number,
  id: Value,
): DropCause | undefined {
  const [, list] = isTuple(id) ? id : [];
  if (list === undefined || !isTuple(list)) return 'malformed';
  const texts = [...list];
  if (channel === senderChannel) {
    const [name, life] = texts;
    if (typeof name !== 'string' || name.length > longestName || !isLifeId(life)) return 'malformed';
    if (duplex.hasSuccessor !== undefined) return 'malformed';
    duplex.hasSuccessor = context.latestLives.note(duplex, name, life);
    return undefined;
  }
  if (!texts.every(isLifeId)) return 'malformed';
  for (const life of texts) context.lives.learn(life);
  return undefined;
}

function isLifeId(text: Value | undefined): text is string {
  return typeof text === 'string' && /^[0-9a-f]{16}$/.test(text);
}
