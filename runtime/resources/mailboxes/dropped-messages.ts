import { NetworkError } from '../../net/index.ts';
import { abbreviate } from '../../tla/errors.ts';
import type { Value } from '../../tla/index.ts';

/** The warning of a node that drops the messages to a mailbox without an address. */
export class DroppedMessages extends NetworkError {
  /** The message without its remedy, for a host that has another. */
  readonly problem: string;

  /** @param mayBeClient True if the set also reaches nodes that do not listen. */
  constructor(mailbox: Value, mayBeClient: boolean) {
    const problem = `${unknownMailbox(mailbox)}, so messages to it are dropped.`;
    const forClient = mayBeClient
      ? ' If that node does not listen, list this one in its option connectTo instead.'
      : '';
    super('UNKNOWN_MAILBOX', `${problem} If it is a node of the system, add it to the peers.${forClient}`);
    this.problem = problem;
  }
}

export function unknownMailbox(mailbox: Value): string {
  return `no address is known for mailbox ${abbreviate(mailbox)}`;
}
