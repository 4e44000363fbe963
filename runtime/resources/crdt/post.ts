/** The messages between replicas, and the mailboxes that carry them. */
import { reasonOf } from '../../kernel/errors.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { NetworkError } from '../../net/index.ts';
import type { Hub } from '../../net/index.ts';
import { Throttle } from '../../net/warnings.ts';
import * as schema from '../../schema/builders.ts';
import { abbreviate } from '../../tla/errors.ts';
import { fieldOf, fromValue, makeRecordFromObject, makeTupleFrom, toValue } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { newRelaxedMailboxes } from '../mailboxes/mailboxes.ts';
import type { Mailboxes, MailboxesOptions } from '../mailboxes/mailboxes.ts';
import type { Piece } from './pieces.ts';
import { keepConnected } from './reconnection.ts';
import type { Position } from './replica.ts';

/**
 * - `push` asks for an `ack`. If the receiver's life is `to`, its `changes` take the receiver to `position`.
 * - `piece` is a push whose `changes` are a `Piece`.
 * - `ack` answers the push `round` of the life `to`, with the receiver's position. Its `changes` are a `Receipt`.
 * - `bye` says that the sender has closed, so nobody need wait for it. It has its last position too.
 *
 * Former replicas refuse other fields, and get neither pieces nor receipts.
 */
export interface Message {
  readonly kind: 'push' | 'piece' | 'ack' | 'bye';
  readonly from: Value;
  readonly life: string;
  readonly to: string;
  readonly round: number;
  readonly position: Position;
  readonly changes: readonly Value[];
}

/** The sender's latest version, the receiver's position in its log, and how much it has of a transfer. */
export type Receipt = readonly [latest: number, delivered: number, transfer: number, receivedBytes: number];

export interface PostOptions extends Pick<MailboxesOptions, 'hub' | 'addressOf'> {
  readonly name: string;
  readonly self: Value;
  readonly peers: readonly Value[];
}

/** Sends through relaxed mailboxes outside any section, so each write commits at once. */
export class Post {
  private readonly hub: Hub;
  private readonly name: string;
  private readonly mailboxes: Pick<Mailboxes, 'index' | 'readdress' | 'close'>;
  private readonly attempt: Attempt;
  private readonly scope: CommitScope = { durable: () => undefined, release: (effect) => effect() };
  private readonly warnings: Throttle;
  private readonly stopConnecting: () => void;
  private isClosed = false;

  /** @param receive Throws to refuse a message, which the hub then counts and reports. */
  constructor({ hub, addressOf, name, self, peers }: PostOptions, receive: (message: Message) => void) {
    const { any, natural, oneOf, record, sequence, string, tuple } = schema;
    const header = {
      kind: oneOf('push', 'piece', 'ack', 'bye'),
      from: any,
      life: string,
      to: string,
      round: natural,
    };
    this.hub = hub;
    this.name = name;
    this.attempt = { self, touch: () => undefined };
    this.warnings = new Throttle(hub.environment);
    const mailboxes = newRelaxedMailboxes({
      hub,
      addressOf,
      name: `crdt:${name}`,
      local: [self],
      replyRoutes: true,
      dropsUnaddressed: true,
      schema: record({ ...header, position: tuple(string, natural), changes: sequence(any) }),
      senderOf: (message) => fieldOf(message, 'from'),
      keepsReceived: false,
      onReceived: (message) => {
        try {
          receive(messageIn(message));
        } catch (cause) {
          throw new NetworkError('MESSAGE_REFUSED', reasonOf(cause), { cause });
        }
      },
    });
    this.mailboxes = mailboxes;
    this.stopConnecting = keepConnected(peers, mailboxes, { hub, addressOf }, (peer, cause) =>
      this.warn(peer, cause),
    );
  }

  send(peer: Value, { position, changes, ...header }: Message): void {
    if (this.isClosed || this.hub.isClosed) return;
    const fields = { ...header, position: toValue(position), changes: makeTupleFrom([...changes]) };
    try {
      const mailbox = this.mailboxes.index(peer, this.attempt);
      mailbox.write(this.attempt, makeRecordFromObject(fields));
      void mailbox.commit(this.scope);
    } catch (cause) {
      this.warn(peer, cause);
    }
  }

  /** No section could report a wrong address, or a state that is too large. */
  warn(peer: Value, cause: unknown): void {
    const code = cause instanceof NetworkError ? cause.code : 'MESSAGES_UNDELIVERED';
    const message = `the CRDT ${this.name} cannot update its peer ${abbreviate(peer)}: ${reasonOf(cause)}`;
    this.warnings.warn(code, message, { cause });
  }

  /** Looks up the peer's address again. */
  readdress(peer: Value): void {
    this.mailboxes.readdress(peer);
  }

  close(): Promise<void> {
    this.isClosed = true;
    this.stopConnecting();
    return this.mailboxes.close();
  }
}

/** Throws unless the changes of a message are a piece. */
export function pieceIn({ changes }: Message): Piece {
  if (changes.length !== 4 || !changes.slice(0, 3).every(isCount) || typeof changes[3] !== 'string')
    throw new Error('a piece must have three natural numbers and a string');
  return changes as Piece;
}

/** Throws unless the changes of a message are a receipt. */
export function receiptIn({ changes }: Message): Receipt {
  if (changes.length !== 4 || !changes.every(isCount))
    throw new Error('a receipt must have four natural numbers');
  return changes as Receipt;
}

function isCount(value: Value): boolean {
  return typeof value === 'number' && value >= 0;
}

function messageIn(record: Value): Message {
  const header = ['kind', 'from', 'life', 'to', 'round'].map((name) => [name, fieldOf(record, name)]);
  return {
    ...(Object.fromEntries(header) as Message),
    position: fromValue(fieldOf(record, 'position')) as Position,
    changes: (fieldOf(record, 'changes') as TlaTuple).toArray(),
  };
}
