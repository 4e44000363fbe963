/**
 * The model of a relaxed mailbox gives each sending process room of its own. A real mailbox has one capacity for all. If the
 * busiest process could take all of it, another's message might be dropped every time that it is sent.
 *
 * So once a mailbox is full, what counts is each source's *share*: the capacity, divided by the number of sources that have
 * unread messages. With a capacity of 1,024 and two sources, that is 512 messages.
 */
import type { MessageSource } from '../../net/index.ts';

/** An amount of messages. */
interface Load {
  messages: number;
  bytes: number;
}

/** Counts what each source has in one mailbox. Messages of unknown sources have one share together. */
export class Shares {
  private readonly capacity: Readonly<Load>;
  private readonly loads = new Map<MessageSource | undefined, Load>();

  constructor(capacity: Readonly<Load>) {
    this.capacity = capacity;
  }

  add(source: MessageSource | undefined, bytes: number): void {
    const load = this.loads.get(source);
    if (load === undefined) {
      this.loads.set(source, { messages: 1, bytes });
      return;
    }
    load.messages += 1;
    load.bytes += bytes;
  }

  remove(source: MessageSource | undefined, bytes: number): void {
    const load = this.loads.get(source);
    if (load === undefined) return;
    load.messages -= 1;
    load.bytes -= bytes;
    if (load.messages === 0) this.loads.delete(source);
  }

  clear(): void {
    this.loads.clear();
  }

  /** True if the source has not used up its share. */
  hasRoom(source: MessageSource | undefined): boolean {
    const load = this.loads.get(source);
    if (load === undefined) return true;
    const sources = this.loads.size;
    return load.messages * sources < this.capacity.messages && load.bytes * sources < this.capacity.bytes;
  }
}
