import type { ChannelOptions, NodeMailboxesOptions } from 'mpcal-ts/runtime';
import type { RaftkvsConfig } from '../config/config.ts';

/** Room for a hundred clients that send or get the largest values at the same time. */
const bufferBytes = 160 * 1024 * 1024;

/** The limits of every link of a process. They must agree, because a link keeps the timeouts of its first user. */
export function linkOptions({ mailboxes }: RaftkvsConfig): ChannelOptions {
  return {
    bufferMessages: mailboxes.receiveChanSize,
    bufferBytes,
    dialTimeoutMilliseconds: mailboxes.dialTimeout,
    writeTimeoutMilliseconds: mailboxes.writeTimeout,
  };
}

/** Messages to nodes without an address use the connections that those nodes opened. */
export function mailboxesOptions(config: RaftkvsConfig): NodeMailboxesOptions {
  const { bufferMessages, dialTimeoutMilliseconds, writeTimeoutMilliseconds } = linkOptions(config);
  return {
    replyRoutes: true,
    // A client that has left is not worth a warning.
    dropsUnaddressed: false,
    receiveChanSize: bufferMessages,
    receiveChanBytes: bufferBytes,
    sendChanBytes: bufferBytes,
    dialTimeoutMilliseconds,
    writeTimeoutMilliseconds,
  };
}
