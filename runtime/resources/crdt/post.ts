/** The messages between replicas, and the mailboxes that carry them. */
import { reasonOf } from '../../kernel/errors.ts';
import type { Attempt, CommitScope, Resource } from '../../kernel/resource.ts';
import { NetworkError } from '../../net/index.ts';
import type { Hub } from '../../net/index.ts';
import * as schema from '../../schema/builders.ts';
import { abbreviate } from '../../tla/errors.ts';
import { fieldOf, fromValue, makeRecordFromObject, makeTupleFrom, toValue } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { newRelaxedMailboxes } from '../mailboxes/mailboxes.ts';
import type { Mailboxes, MailboxesOptions } from '../mailboxes/mailboxes.ts';
import type { Position } from './replica.ts';

/**
 * - `push` asks for an `ack`. If the receiver's life is `to`, its `changes` take the receiver to `position`.
 * - `ack` answers the push `round` of the life `to`, with the receiver's position.
 * - `bye` says that the sender has closed, so nobody need wait for it.
 */
export interface Message {
  readonly kind: 'push' | 'ack' | 'bye';
  readonly from: Value;
  readonly life: string;
  readonly to: string;
  readonly round: number;
  readonly position: Position;
  readonly changes: readonly Value[];
}

export interface PostOptions extends Pick<MailboxesOptions, 'hub' | 'addressOf'> {
  readonly name: string;
  readonly self: Value;
}

/** Uses relaxed mailboxes outside any section, so each access commits at once. */
export class Post {
  private readonly hub: Hub;
  private readonly name: string;
  private readonly mailboxes: Pick<Mailboxes, 'index' | 'readdress' | 'close'>;
  private readonly attempt: Attempt;
  private readonly scope: CommitScope = { durable: () => undefined, release: (effect) => effect() };
  private hasWarned = false;
  private isClosed = false;

  /** @param receive Throws to refuse a message, which the hub then counts and reports. */
  constructor({ hub, addressOf, name, self }: PostOptions, receive: (message: Message) => void) {
    const { any, natural, oneOf, record, sequence, string, tuple } = schema;
    const header = { kind: oneOf('push', 'ack', 'bye'), from: any, life: string, to: string, round: natural };
    this.hub = hub;
    this.name = name;
    this.attempt = { self, touch: () => undefined };
    this.mailboxes = newRelaxedMailboxes({
      hub,
      addressOf,
      name: `crdt:${name}`,
      local: [self],
      replyRoutes: true,
      dropsUnaddressed: true,
      schema: record({ ...header, position: tuple(string, natural), changes: sequence(any) }),
      senderOf: (message) => fieldOf(message, 'from'),
      // Only a merge shows whether a change is valid, so a message takes effect here, and is then thrown away.
      isAcceptable: (message) => {
        try {
          receive(messageIn(message));
          return true;
        } catch (cause) {
          throw new NetworkError('MESSAGE_REFUSED', reasonOf(cause), { cause });
        }
      },
    });
    const inbox = this.mailboxes.index(self, this.attempt);
    inbox.park({ wake: () => this.discard(inbox) });
  }

  send(peer: Value, { position, changes, ...header }: Message): void {
    if (this.isClosed || this.hub.isClosed) return;
    const fields = { ...header, position: toValue(position), changes: makeTupleFrom([...changes]) };
    try {
      const mailbox = this.mailboxes.index(peer, this.attempt);
      mailbox.write(this.attempt, makeRecordFromObject(fields));
      void mailbox.commit(this.scope);
    } catch (cause) {
      // No section could report a wrong address, or a state beyond the limit of a message.
      const code = cause instanceof NetworkError ? cause.code : 'UNKNOWN_MAILBOX';
      const message = `the CRDT ${this.name} cannot update its peer ${abbreviate(peer)}: ${reasonOf(cause)}`;
      if (!this.hasWarned) this.hub.environment.warn?.(new NetworkError(code, message, { cause }));
      this.hasWarned = true;
    }
  }

  /** Looks up the peer's address again. */
  readdress(peer: Value): void {
    this.mailboxes.readdress(peer);
  }

  close(): Promise<void> {
    this.isClosed = true;
    return this.mailboxes.close();
  }

  private discard(inbox: Resource): void {
    if (!this.isClosed && inbox.read(this.attempt) !== undefined) void inbox.commit(this.scope);
  }
}

function messageIn(record: Value): Message {
  const header = ['kind', 'from', 'life', 'to', 'round'].map((name) => [name, fieldOf(record, name)]);
  return {
    ...(Object.fromEntries(header) as Message),
    position: fromValue(fieldOf(record, 'position')) as Position,
    changes: (fieldOf(record, 'changes') as TlaTuple).toArray(),
  };
}
