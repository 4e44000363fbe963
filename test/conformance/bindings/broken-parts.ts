import { nodeEnvironment } from '../../../runtime/index.ts';
import type { Mailboxes, Resource, Storage, SystemNode, Value } from '../../../runtime/index.ts';
import { patch } from './flaw.ts';

// The mistakes that several faults share. Each changes a correct resource in place.

export const now = (): number => nodeEnvironment().clock.nowMilliseconds();

/** True at every third call. */
export function everyThird(): () => boolean {
  let calls = 0;
  return () => (calls += 1) % 3 === 0;
}

/** Confirms each write at once, and passes it on later. */
export function writesBehind(milliseconds: number): (storage: Storage) => void {
  return (storage) =>
    patch(storage, 'write', (write, batch) => {
      nodeEnvironment().clock.setTimer(milliseconds, () => void write(batch));
      return Promise.resolve();
    });
}

export function splitsBatches(storage: Storage): void {
  patch(storage, 'write', async (write, batch) => {
    for (const operation of batch) await write([operation]);
  });
}

/** Mishandles every third message that arrives. A message that is held back follows the next one. */
export function mishandles(mistake: 'drop' | 'repeat' | 'hold back') {
  return (net: Mailboxes, { self }: Pick<SystemNode, 'self'>): void => {
    const mailbox = net.localMailbox(self as Value);
    if (mailbox === undefined) throw new Error('the node has no mailbox');
    const isDue = everyThird();
    const nobody = { consumed: (): void => undefined };
    const held: Uint8Array[] = [];
    patch(mailbox, 'accept', (accept, payload, origin) => {
      if (!isDue()) {
        const verdict = accept(payload, origin);
        for (const late of held.splice(0)) accept(late, nobody);
        return verdict;
      }
      if (mistake === 'repeat') {
        accept(payload, nobody);
        return accept(payload, origin);
      }
      if (mistake === 'hold back') held.push(Uint8Array.from(payload));
      origin?.consumed(payload.length);
      return 'taken';
    });
  };
}

/** Changes the receiver or the content of each message that leaves. */
export function sends(change: (to: Value, message: Value) => readonly [Value, Value]) {
  return (net: Resource): void =>
    patch(net, 'writeAt', (writeAt, attempt, to, message) => writeAt(attempt, ...change(to, message)));
}

/** Changes each value that is read. `change` is called once for each binding. */
export function reads<Read extends Value>(change: () => (value: Read) => Value) {
  return (resource: Resource): void => {
    const changed = change();
    patch(resource, 'read', (read, attempt) => {
      const value = read(attempt);
      return value === undefined ? undefined : changed(value as Read);
    });
  };
}

export function ignoresWrites(resource: Resource): void {
  patch(resource, 'write', () => true);
}
