/**
 * The notices about lives that precede the messages on a connection. Each opens a reserved channel for the id
 * `<<FALSE, <<text, ...>>>>`. On a relaxed connection, older versions read that as the announcement that a mailbox has
 * closed, or as an unknown mailbox. A reliable link sends them only to a peer whose welcome has a life.
 */
import { createHash } from 'node:crypto';
import { encodeValue, isTuple, makeTuple, makeTupleFrom } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { DropCause } from '../counters.ts';
import type { HubContext } from '../hub-context.ts';
import type { Duplex } from '../wire/duplex.ts';
import { dataOverheadBytes, frameKinds, newsChannel, senderChannel } from '../wire/protocol.ts';

/** A name travels as a digest of this many characters, so that it fits into the smallest frame. */
const nameLength = 32;
/** The largest notice, and the room that one id takes in it. */
const noticeLimitBytes = 1024;
const idBytes = 20;

/** Sends the notices that the peer has not got on this connection. Call it before each data frame. */
export function sendNotices({ lives, frameLimitBytes }: HubContext, duplex: Duplex): void {
  if (duplex.toldLives === lives.count || duplex.isAnonymous) return;
  if (duplex.toldLives === undefined && lives.name !== undefined) {
    const digest = createHash('sha256').update(lives.name).digest('hex').slice(0, nameLength);
    sendNotice(duplex, senderChannel, [digest, lives.own]);
  }
  const news = [...lives.newsSince(duplex.toldLives ?? 0)];
  duplex.toldLives = lives.count;
  const idsInNotice = Math.floor((Math.min(frameLimitBytes, noticeLimitBytes) - dataOverheadBytes) / idBytes);
  while (news.length > 0) {
    const ids = news.splice(0, idsInNotice);
    // No channel may be opened twice.
    sendNotice(duplex, newsChannel + lives.count - news.length, ids);
  }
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
    if (typeof name !== 'string' || name.length !== nameLength || !isLifeId(life)) return 'malformed';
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
