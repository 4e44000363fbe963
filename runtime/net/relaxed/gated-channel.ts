import type { OutgoingChannel } from '../mail.ts';

/** A relaxed channel that knows whether a message would reach its mailbox. */
export interface ProbedChannel extends OutgoingChannel {
  /** False unless the mailbox is open and its process is connected. Asks for a connection if there is none. */
  probe(): boolean;
  /** Calls `listener` whenever another probe is worthwhile. Returns a function that unsubscribes. */
  watch(listener: () => void): () => void;
}

/**
 * Makes a relaxed channel turn writers away while its mailbox is unreachable. Each failed dial wakes the blocked
 * sections, whose next attempt asks for another. Dialling therefore ends when no section waits any more.
 */
export function gated(channel: ProbedChannel): OutgoingChannel {
  return {
    hasRoom: () => channel.probe(),
    subscribe: (listener) => channel.watch(listener),
    reserve: (bytes) => channel.reserve(bytes),
    unreserve: (bytes) => channel.unreserve(bytes),
    send: (payload, source) => channel.send(payload, source),
    connect: () => channel.connect?.(),
  };
}
