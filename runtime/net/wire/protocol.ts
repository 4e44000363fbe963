import { TlaCodecError, decodeValue } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import type { ByteReader } from './bytes.ts';
import type { FrameBuilder } from './frames.ts';
import type { Life } from '../lives/known-lives.ts';
import type { NetEnvironment } from '../transport.ts';

/**
 * The frames of mailbox links. If both sides support introductions, each has a sending half and a receiving half, which
 * replies with acknowledgements and grants. With an older version, only the dialling side sends messages.
 *
 * - hello (reliable, dialling side first): name, session, target, link.
 * - welcome (reliable, the reply): link, number of the last message delivered.
 * - open: any number of (channel, mailbox id). The sender numbers a link's channels from 1.
 * - data: number of the first message (on relaxed links, one of `relaxedLayouts`), then any number of (channel, payload).
 *   Channel 0 has no payload and requests an immediate acknowledgement.
 * - control (reliable): number of the last message delivered, then any number of
 *   (channel, message limit, byte limit). The limits count from the start of the link.
 */
export const frameKinds = { hello: 1, welcome: 2, open: 3, data: 4, control: 5 } as const;

/** In a frame `withSources`, a message is (channel, number of its source, payload). See `sourcesChannel`. */
export const relaxedLayouts = { plain: 0, withSources: 1 } as const;

/** Longest text in a handshake, in bytes. */
const textLimitBytes = 512;
/** Longest encoded mailbox id. */
export const idLimitBytes = 2 * 1024;
/**
 * This channel number and higher ones are reserved for the hub. It introduces itself by opening this channel, with the
 * introduction as the mailbox id. Older versions see an unknown mailbox that never gets a message.
 */
export const introductionChannel = 2 ** 32;
/** A relaxed link opens this channel to number its connections; see relaxed/succession.ts. */
export const successionChannel = 2 ** 33;
/**
 * A hub opens this channel after its introduction on a relaxed connection, to say that it reads frames `withSources`. The
 * id is `<<FALSE>>`, which older versions read as an announcement of no mailboxes, or as an unknown mailbox.
 */
export const sourcesChannel = successionChannel + 1;
/** This channel names the sender, and those above the next one carry the ids of lives; see lives/notices.ts. */
export const senderChannel = 2 ** 34;
export const newsChannel = 2 ** 35;
/** A message is smaller than the frame limit by at least this. */
export const dataOverheadBytes = 64;

export interface Hello {
  /** The sending process: a restarted one keeps its name. */
  readonly name: string;
  /** A random id, chosen when the sending link is created. */
  readonly session: string;
  /** The dialled address. A process may reach a peer at several addresses, with one link each. */
  readonly target: string;
  /** The receiver's id for this link from the last handshake, or empty on the first. */
  readonly link: string;
}

export interface Welcome {
  /** A random id for the receiver's side. A new id means that the receiver has no record of earlier messages. */
  readonly link: string;
  readonly delivered: number;
}

export function buildHello(frame: FrameBuilder, hello: Hello): void {
  frame.begin(frameKinds.hello);
  frame.text(hello.name);
  frame.text(hello.session);
  frame.text(hello.target);
  frame.text(hello.link);
}

export function readHello(reader: ByteReader): Hello {
  const hello = {
    name: reader.text(textLimitBytes),
    session: reader.text(textLimitBytes),
    target: reader.text(textLimitBytes),
    link: reader.text(textLimitBytes),
  };
  reader.expectEnd();
  return hello;
}

export function buildWelcome(frame: FrameBuilder, welcome: Welcome): void {
  frame.begin(frameKinds.welcome);
  frame.text(welcome.link);
  frame.integer(welcome.delivered);
}

export function readWelcome(reader: ByteReader): Welcome {
  const welcome = { link: reader.text(textLimitBytes), delivered: reader.integer() };
  reader.expectEnd();
  return welcome;
}

/** The receiver's id for a new link. Older senders treat it as opaque, so it can also carry the receiver's life. */
export function newLinkId(environment: NetEnvironment, life: Life): string {
  const timeOfDay = life.unixMilliseconds === undefined ? '' : Math.floor(life.unixMilliseconds);
  return `${randomId(environment)}/${life.id}/${life.ageMilliseconds}/${timeOfDay}`;
}

/** The life in the `link` of a welcome. Undefined for an older version. */
export function lifeInLink(link: string): Life | undefined {
  const [, id, age, timeOfDay] = /^\w+\/(\w+)\/(\d+)\/(\d+)? /.exec(link) ?? [];
  if (id === undefined) return undefined;
  const unixMilliseconds = timeOfDay === undefined ? undefined : Number(timeOfDay);
  return { id, ageMilliseconds: Number(age), unixMilliseconds };
}

/** 64 random bits as text. */
export function randomId(environment: NetEnvironment): string {
  const word = (): string =>
    Math.floor(environment.random() * 2 ** 32)
      .toString(16)
      .padStart(8, '0');
  return word() + word();
}

/** Decodes a mailbox id, or returns undefined if the bytes are invalid. */
export function readId(encoded: Uint8Array): Value | undefined {
  try {
    return decodeValue(encoded);
  } catch (error) {
    if (error instanceof TlaCodecError) return undefined;
    throw error;
  }
}
