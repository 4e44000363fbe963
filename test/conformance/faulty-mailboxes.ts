import { Resource } from '../../runtime/kernel/index.ts';
import type { Attempt } from '../../runtime/kernel/index.ts';
import type { Value } from '../../runtime/tla/index.ts';

const faultyMessage = 3;

/** Mailboxes that mishandle the third message of their sender. */
export class FaultyMailboxes extends Resource {
  private readonly inner: Resource;
  private readonly fault: 'lose' | 'duplicate' | 'reorder';
  private sent = 0;
  private held: { readonly index: Value; readonly value: Value } | undefined = undefined;

  constructor(inner: Resource, fault: FaultyMailboxes['fault']) {
    super();
    this.inner = inner;
    this.fault = fault;
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    return this.inner.readAt(attempt, index);
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    const { inner, fault, held } = this;
    const isFaulty = this.sent + 1 === faultyMessage;
    if ((!isFaulty || fault === 'duplicate') && !inner.writeAt(attempt, index, value)) return false;
    this.sent += 1;
    if (held?.index === index && inner.writeAt(attempt, index, held.value)) this.held = undefined;
    if (isFaulty && fault !== 'lose') this.held = { index, value };
    return true;
  }

  override commit(): void {
    // The inner mailboxes take part in sections themselves.
  }

  override abort(): void {
    // See `commit`.
  }
}
