import {
  TlaRecord,
  TlaSet,
  asTuple,
  elements,
  except,
  fieldOf,
  isFunctionLike,
  isTuple,
  makeSet,
  makeTupleFrom,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { entriesOf } from '../../../runtime/tla/leaves.ts';
import { withResults } from './parts-of-values.ts';

/** Maps `image` over the mailboxes in a value from `NewMailboxes` or `NewBoundedMailboxes`. */
export function withMailboxes(value: Value, image: (mailbox: TlaRecord) => Value): Value {
  const isMailbox = value instanceof TlaRecord && value.get('unread') !== undefined;
  return isMailbox ? image(value) : withResults(value, (part) => withMailboxes(part, image));
}

/** Gives each mailbox of a variable the capacity that it has in `initial`. */
export function withCapacitiesOf(initial: Value, mailboxes: Value): Value {
  if (!isFunctionLike(initial) || !isFunctionLike(mailboxes)) return mailboxes;
  const capacity = initial instanceof TlaRecord ? initial.get('capacity') : undefined;
  if (typeof capacity === 'number') return except(mailboxes, 'capacity', capacity);
  let whole: Value = mailboxes;
  for (const [key, part] of entriesOf(mailboxes))
    whole = except(whole, key, withCapacitiesOf(initial.get(key) ?? false, part));
  return whole;
}

/** Drops the newest messages of each sender that has more in a mailbox than its capacity. */
export function withoutSurplus(mailboxes: Value): Value {
  return withMailboxes(mailboxes, (mailbox) => {
    const capacity = mailbox.get('capacity');
    if (typeof capacity !== 'number' || capacity <= 0) return mailbox;
    const queues = elements(fieldOf(mailbox, 'unread')).map((queue) => {
      const oldest = [...asTuple(fieldOf(queue, 'messages'))].slice(0, capacity);
      return except(queue, 'messages', makeTupleFrom(oldest));
    });
    return except(mailbox, 'unread', makeSet(queues));
  });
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
