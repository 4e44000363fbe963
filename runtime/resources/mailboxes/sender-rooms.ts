/**
 * The model of a TCP mailbox gives each sender room of its own. If the senders of a node shared theirs, a busy one could take
 * the place of a job that the reader must put back, and both would block for ever.
 */
import { ValueMap } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** A node can run any number of instances. Senders beyond this number share one room, so that memory stays bounded. */
const mostRooms = 64;

/** The unread messages of one local sender. */
export interface Room {
  /** Undefined for the shared room. */
  readonly sender: Value | undefined;
  messages: number;
  bytes: number;
}

export class SenderRooms {
  /** Only the rooms that hold a message. */
  private readonly own = new ValueMap<Room>();
  private ownCount = 0;
  private readonly shared: Room = { sender: undefined, messages: 0, bytes: 0 };

  /** The room that the sender's next message would take. */
  of(sender: Value): Room {
    return (
      this.own.get(sender) ?? (this.ownCount < mostRooms ? { sender, messages: 0, bytes: 0 } : this.shared)
    );
  }

  take(sender: Value, bytes: number): Room {
    const room = this.of(sender);
    if (room.messages === 0 && room !== this.shared) {
      this.own.set(sender, room);
      this.ownCount += 1;
    }
    room.messages += 1;
    room.bytes += bytes;
    return room;
  }

  free(room: Room | undefined, bytes: number): void {
    if (room === undefined) return;
    room.messages -= 1;
    room.bytes -= bytes;
    if (room.messages === 0 && room.sender !== undefined) {
      this.own.delete(room.sender);
      this.ownCount -= 1;
    }
  }
}
