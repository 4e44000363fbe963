import type { NeedsIndex, Readable } from '../../kernel/contract/directions.ts';
import { Resource, UnsupportedOperation } from '../../kernel/resource.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { ElementOf } from '../variables/element.ts';
import { ResourceError } from '../errors.ts';
import type { LocalMailbox } from './local-mailbox.ts';
import type { Mailboxes } from './mailboxes.ts';

/** Mailboxes with any type of message. */
type AnyMailboxes = Resource & Pick<Mailboxes, 'localMailbox'>;

/**
 * The number of unread messages in each local mailbox, indexed by node id. Messages taken by the current step do not
 * count. A reader parks on the mailbox itself, so it wakes when the length changes.
 */
export class MailboxLength extends Resource {
  declare readonly '~read'?: NeedsIndex;
  declare readonly '~write'?: NeedsIndex;
  declare readonly '~index'?: (id: unknown) => Readable<number> & {
    readonly '~write'?: ['the spec writes this parameter, but a mailbox length cannot be written'];
  };
  private readonly mailboxes: AnyMailboxes;

  constructor(mailboxes: AnyMailboxes) {
    super();
    this.mailboxes = mailboxes;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['MailboxLength'];
  }

  override innerResources(): readonly Resource[] {
    return [this.mailboxes];
  }

  override readAt(attempt: Attempt, id: Value): Value | undefined {
    return this.mailbox(id).readLength(attempt);
  }

  override writeAt(_attempt: Attempt, _id: Value, _value: Value): boolean {
    throw new UnsupportedOperation(this, 'write');
  }

  override index(id: Value, _attempt: Attempt): Resource {
    this.mailbox(id);
    return new ElementOf(this, id);
  }

  override commit(): void {
    // Each mailbox commits itself.
  }

  override abort(): void {
    // Each mailbox aborts itself.
  }

  private mailbox(id: Value): LocalMailbox {
    const mailbox = this.mailboxes.localMailbox(id);
    if (mailbox !== undefined) return mailbox;
    throw new ResourceError(
      'RESOURCE_INDEX_OUTSIDE_DOMAIN',
      `${toTlaString(id)} is no local mailbox: only those of this node have a length here. ` +
        'Start its reader on this node first, list it in the option local, or let its reader report the length in a message',
    );
  }
}

/** Creates a read-only resource that gives the number of unread messages in each local mailbox of a set. */
export function mailboxLength(mailboxes: AnyMailboxes): MailboxLength {
  return new MailboxLength(mailboxes);
}
