import { expect } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../../runtime/net/index.ts';
import type { Hub } from '../../../../runtime/net/index.ts';
import { mailboxLength } from '../../../../runtime/resources/mailboxes/mailbox-length.ts';
import type { Mailboxes, MailboxesOptions } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import type { TestAttempt } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';

/** Hubs and mailboxes that `closeAll` closes, in reverse order. */
export const open: { close(): Promise<void> }[] = [];

export async function closeAll(): Promise<void> {
  for (const part of open.splice(0).reverse()) await part.close();
}

type Factory = (options: MailboxesOptions) => Mailboxes;

export function hub(): Promise<Hub> {
  return startHub({
    listenAddress: '127.0.0.1:0',
    environment: { ...nodeEnvironment(), warn: () => undefined },
    lingerMilliseconds: 200,
  });
}

/** Two processes, with mailboxes 1 and 2. */
interface Pair {
  readonly harness: Harness;
  readonly hubs: readonly [Hub, Hub];
  readonly near: Mailboxes;
  readonly far: Mailboxes;
}

export async function pair(make: Factory, options: Partial<MailboxesOptions> = {}): Promise<Pair> {
  const hubs = [await hub(), await hub()] as const;
  const addressOf = (id: Value): string | undefined =>
    id === 1 ? hubs[0].address : id === 2 ? hubs[1].address : undefined;
  const near = make({ hub: hubs[0], local: [1], addressOf, ...options });
  const far = make({ hub: hubs[1], local: [2], addressOf, ...options });
  open.push(...hubs, near, far);
  return { harness: new Harness(), hubs, near, far };
}

export function send(
  { harness }: { harness: Harness },
  mailboxes: Mailboxes,
  id: Value,
  ...values: Value[]
): void {
  const attempt = harness.attempt();
  for (const value of values) expect(mailboxes.writeAt(attempt, id, value)).toBe(true);
  expect(attempt.commitNow()).toBe(true);
}

/** Waits for a message and takes it. */
export async function receive(
  { harness }: { harness: Harness },
  mailboxes: Mailboxes,
  id: Value,
): Promise<Value> {
  for (;;) {
    const attempt = harness.attempt();
    const value = mailboxes.readAt(attempt, id);
    if (value !== undefined) {
      attempt.commitNow();
      return value;
    }
    const parked = attempt.park();
    await until(() => parked.woken);
  }
}

export function lengthOf(mailboxes: Mailboxes, id: Value, attempt: TestAttempt): Value | undefined {
  return mailboxLength(mailboxes).readAt(attempt, id);
}
