import { Resource } from '../../../runtime/kernel/index.ts';
import type { Attempt } from '../../../runtime/kernel/index.ts';
import { fieldOf } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Random } from '../../seeded-random.ts';

interface Change {
  readonly queue: Value[];
  readonly written: Value | undefined;
}

/**
 * Mailboxes with one connection per sender. Each sender's messages stay in order, but senders interleave
 * freely. One resource serves all processes, indexed by node.
 */
export class PairLinks extends Resource {
  private readonly random: Random;
  private readonly senderField: string;
  private readonly queues = new Map<Value, Map<Value, Value[]>>();
  private changes: Change[] = [];

  /** @param senderField The field of a message that names its sender. */
  constructor(random: Random, senderField: string) {
    super();
    this.random = random;
    this.senderField = senderField;
  }

  /** A section reads one message at most. */
  override readAt(attempt: Attempt, index: Value): Value | undefined {
    attempt.touch(this);
    const waiting = [...this.sendersTo(index).values()].filter((queue) => queue.length > 0);
    const queue = waiting[Math.floor(this.random() * waiting.length)];
    if (queue === undefined) return undefined;
    this.changes.push({ queue, written: undefined });
    return queue[0];
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    attempt.touch(this);
    const senders = this.sendersTo(index);
    const sender = fieldOf(value, this.senderField);
    const queue = senders.get(sender) ?? [];
    senders.set(sender, queue);
    this.changes.push({ queue, written: value });
    return true;
  }

  override commit(): void {
    for (const { queue, written } of this.changes) {
      if (written === undefined) queue.shift();
      else queue.push(written);
    }
    const isChanged = this.changes.length > 0;
    this.changes = [];
    if (isChanged) this.wake();
  }

  override abort(): void {
    this.changes = [];
  }

  private sendersTo(node: Value): Map<Value, Value[]> {
    const senders = this.queues.get(node) ?? new Map<Value, Value[]>();
    this.queues.set(node, senders);
    return senders;
  }
}
