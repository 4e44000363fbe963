import type { Attempt, Waiter } from '../../kernel/resource.ts';
import { NetworkError } from '../../net/index.ts';
import type { Hub } from '../../net/index.ts';
import { sameValue, toTlaString } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';

/** A mailbox that can turn a writer away, as one process sees it. */
export interface Bottleneck {
  readonly id: Value;
  /** False if the host or the spec has asked for its bound. */
  mayGrow(): boolean;
  /** Doubles the room until the buffer is next empty, and wakes the writers. Returns the multiple of the usual size. */
  grow(): number;
  /** Passes a token to the mailbox's reader, wherever it runs. */
  chase(token: string): void;
}

interface Wait {
  readonly token: string;
  readonly bottleneck: Bottleneck;
  /** The tokens that it has passed on. */
  readonly seen: Set<string>;
}

/** Marks the token of a wait whose buffer must not grow. */
const boundedMark = '!';
const seenLimit = 4096;
/** Each doubling from this multiple on is reported. */
const alarmingMultiple = 64;

const byHub = new WeakMap<Hub, BlockedWriters>();

/**
 * Ends deadlocks among the writers of full TCP mailboxes, which the model `NewMailboxes` does not have.
 *
 * A process that parks at a full mailbox sends a token to that mailbox's reader. If the reader is parked at full
 * mailboxes too, it passes the token on to theirs. A token that comes back has found a cycle, and its owner's buffer
 * grows. The last process to park closes the cycle, so every cycle is found. A token for a reader that is merely slow
 * goes no further, so a pipeline keeps its back-pressure. This is known as edge chasing.
 */
export class BlockedWriters {
  private readonly hub: Hub;
  private readonly waits = new Map<Attempt, Wait[]>();
  private tokens = 0;

  private constructor(hub: Hub) {
    this.hub = hub;
  }

  /** A cycle may lead through several sets of mailboxes. */
  static on(hub: Hub): BlockedWriters {
    const known = byHub.get(hub) ?? new BlockedWriters(hub);
    byHub.set(hub, known);
    return known;
  }

  noteParked(writer: Attempt, bottleneck: Bottleneck): void {
    this.tokens += 1;
    const token = `${bottleneck.mayGrow() ? '' : boundedMark}${this.hub.life}/${this.tokens}`;
    const wait: Wait = { token, bottleneck, seen: new Set() };
    this.waits.set(writer, [...(this.waits.get(writer) ?? []), wait]);
    bottleneck.chase(token);
  }

  /** A waiter leaves all its resources at once. */
  noteWoken(waiter: Waiter): void {
    if (this.waits.size > 0) this.waits.delete(waiter as Waiter & Attempt);
  }

  /** Takes a token that has reached a mailbox. Until its `reader` has tried to read it, that is known only as `self`. */
  chase(token: string, reader: Attempt | undefined, self: Value): void {
    const writer = reader ?? [...this.waits.keys()].find((one) => sameValue(one.self, self));
    for (const wait of (writer && this.waits.get(writer)) ?? []) this.pass(token, wait);
  }

  private pass(token: string, { token: own, bottleneck, seen }: Wait): void {
    if (token === own) {
      if (bottleneck.mayGrow()) this.grow(bottleneck);
      return;
    }
    if (seen.has(token)) return;
    if (seen.size >= seenLimit) seen.clear();
    seen.add(token);
    // The owner of a bounded buffer cannot end the deadlock, so the next process that can takes over.
    bottleneck.chase(token.startsWith(boundedMark) && bottleneck.mayGrow() ? own : token);
  }

  private grow(bottleneck: Bottleneck): void {
    const multiple = bottleneck.grow();
    if (multiple < alarmingMultiple) return;
    const message =
      `the buffer for mailbox ${toTlaString(bottleneck.id)} has grown to ${multiple} times its size, because its reader ` +
      'and its writer wait for each other. Read the replies while you send, or set sendChanSize to bound it.';
    this.hub.environment.warn?.(new NetworkError('MAILBOX_GROWING', message));
  }
}
