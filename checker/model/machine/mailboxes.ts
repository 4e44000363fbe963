import { TlaRecord, TlaSet, elements, isTuple } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { withResults } from './parts-of-values.ts';

/** Maps `image` over the mailboxes in a value from `NewMailboxes` or `NewBoundedMailboxes`. */
export function withMailboxes(value: Value, image: (mailbox: TlaRecord) => Value): Value {
  const isMailbox = value instanceof TlaRecord && value.get('unread') !== undefined;
  return isMailbox ? image(value) : withResults(value, (part) => withMailboxes(part, image));
}

/** The messages of one such mailbox, from all senders. Empty for any other value. */
export function unreadMessagesIn(mailbox: Value): readonly Value[] {
  const queues = mailbox instanceof TlaRecord ? mailbox.get('unread') : undefined;
  if (!(queues instanceof TlaSet)) return [];
  return elements(queues).flatMap((queue) => {
    const messages = queue instanceof TlaRecord ? queue.get('messages') : undefined;
    return messages !== undefined && isTuple(messages) ? [...messages] : [];
  });
}
