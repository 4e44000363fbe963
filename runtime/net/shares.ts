/**
 * The model of a relaxed mailbox gives each sender room of its own. A real queue has one limit for all. If the busiest sender
 * could take all of it, another's message might be dropped every time that it is sent.
 *
 * So once a queue is full, what counts is each sender's *share*: the limit, divided by the number of senders that have a
 * message in the queue. With a limit of 1,024 and two senders, that is 512 messages.
 */

/** An amount of messages, such as the limit of a queue. */
export interface Load {
  readonly messages: number;
  readonly bytes: number;
}

/** Counts what each sender has in one queue. Any object can stand for a sender. */
export class Shares {
  private readonly limit: Load;
  private readonly loads = new Map<object | undefined, { messages: number; bytes: number }>();

  constructor(limit: Load) {
    this.limit = limit;
  }

  add(sender: object | undefined, bytes: number): void {
    const load = this.loads.get(sender);
    if (load === undefined) {
      this.loads.set(sender, { messages: 1, bytes });
      return;
    }
    load.messages += 1;
    load.bytes += bytes;
  }

  remove(sender: object | undefined, bytes: number): void {
    const load = this.loads.get(sender);
    if (load === undefined) return;
    load.messages -= 1;
    load.bytes -= bytes;
    if (load.messages === 0) this.loads.delete(sender);
  }

  clear(): void {
    this.loads.clear();
  }

  /** True if the sender has not used up its share. */
  hasRoom(sender: object | undefined): boolean {
    const load = this.loads.get(sender);
    if (load === undefined) return true;
    const senders = this.loads.size;
    return load.messages * senders < this.limit.messages && load.bytes * senders < this.limit.bytes;
  }

  /** True if the sender has more than its share. A single message never is. */
  isExceededBy(sender: object | undefined): boolean {
    const load = this.loads.get(sender);
    if (load === undefined || load.messages === 1) return false;
    const senders = this.loads.size;
    return load.messages * senders > this.limit.messages || load.bytes * senders > this.limit.bytes;
  }
}
