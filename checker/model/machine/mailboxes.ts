import { TlaRecord } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { withResults } from './parts-of-values.ts';

/** Maps `image` over the mailboxes in a value from `NewMailboxes` or `NewBoundedMailboxes`. */
export function withMailboxes(value: Value, image: (mailbox: TlaRecord) => Value): Value {
  const isMailbox = value instanceof TlaRecord && value.get('unread') !== undefined;
  return isMailbox ? image(value) : withResults(value, (part) => withMailboxes(part, image));
}
