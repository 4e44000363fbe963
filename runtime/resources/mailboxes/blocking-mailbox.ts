import { Resource } from '../../kernel/resource.ts';
import type { Attempt, Waiter } from '../../kernel/resource.ts';
import type { Hub } from '../../net/index.ts';
import type { Value } from '../../tla/index.ts';
import { BlockedWriters } from './blocked-writers.ts';
import type { Bottleneck } from './blocked-writers.ts';

/** A mailbox that tells BlockedWriters who waits for room in it. */
export abstract class BlockingMailbox extends Resource implements Bottleneck {
  readonly id: Value;
  readonly mayGrow: () => boolean;
  protected readonly writers: BlockedWriters;
  /** The context whose write has just found no room. Others park here to read, or because of another resource. */
  protected refused: Attempt | undefined = undefined;

  constructor(id: Value, hub: Hub, mayGrow: () => boolean) {
    super();
    this.id = id;
    this.mayGrow = mayGrow;
    this.writers = BlockedWriters.on(hub);
  }

  abstract grow(): number;

  abstract chase(token: string): void;

  override park(waiter: Waiter): void {
    super.park(waiter);
    const { refused } = this;
    this.refused = undefined;
    if (refused !== undefined && Object.is(refused, waiter)) this.writers.noteParked(refused, this);
  }

  override unpark(waiter: Waiter): void {
    super.unpark(waiter);
    this.writers.noteWoken(waiter);
  }
}
