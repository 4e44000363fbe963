import { numberFault, optionCheck } from '../option-faults.ts';
import type { OptionCheck } from '../option-faults.ts';

/**
 * - `ADDRESS_INVALID`: the text is not `host:port`.
 * - `ADDRESS_IN_USE`, `ADDRESS_NOT_AVAILABLE`, `ADDRESS_FORBIDDEN`, `LISTEN_FAILED`: listening failed.
 * - `MESSAGE_TOO_LARGE`: a message exceeds the frame limit.
 * - `UNKNOWN_MAILBOX`: an id is not local and has no address.
 * - `MAILBOX_TAKEN`: the hub already has a mailbox with this id.
 * - `MAILBOXES_SHARED` (a warning): two specs on one node use the same set of mailboxes by default.
 * - `MAILBOX_COPIED` (a warning): a node opens the mailbox of a process that may run on another node.
 * - `MAILBOX_UNREACHABLE` (a warning): a node does not listen, and may wait for a peer to which it has not connected.
 * - `MESSAGE_REFUSED` (a warning): a mailbox rejected an incoming message.
 * - `BUFFER_FULL` (a warning): a relaxed mailbox or its send buffer has begun to drop messages for lack of room.
 * - `MESSAGES_UNDELIVERED` (a warning): the hub closed or gave up on a peer before all messages arrived.
 * - `PEER_UNREACHABLE` (a warning): attempts to connect to a peer have failed for five seconds.
 * - `MAILBOX_MISSING` (a warning): a message was sent to a mailbox that this hub does not have.
 * - `CREDENTIALS_INVALID`: a certificate or key cannot be used. After the start it is a warning, and the old ones stay.
 * - `CERTIFICATE_EXPIRING` (a warning): this process's certificate is in the last tenth of its life.
 * - `PEER_REFUSED` (a warning): one side of a connection did not accept the other's credentials.
 * - `PORT_UNPROTECTED` (a warning): a port beyond loopback accepts plain TCP.
 * - `OPTION_INVALID`: an option has an invalid value.
 * - `CLOSED`: the hub was used after `close`.
 */
export type NetworkErrorCode =
  | 'ADDRESS_INVALID'
  | 'ADDRESS_IN_USE'
  | 'ADDRESS_NOT_AVAILABLE'
  | 'ADDRESS_FORBIDDEN'
  | 'LISTEN_FAILED'
  | 'MESSAGE_TOO_LARGE'
  | 'UNKNOWN_MAILBOX'
  | 'MAILBOX_TAKEN'
  | 'MAILBOXES_SHARED'
  | 'MAILBOX_COPIED'
  | 'MAILBOX_UNREACHABLE'
  | 'MESSAGE_REFUSED'
  | 'BUFFER_FULL'
  | 'MESSAGES_UNDELIVERED'
  | 'PEER_UNREACHABLE'
  | 'MAILBOX_MISSING'
  | 'CREDENTIALS_INVALID'
  | 'CERTIFICATE_EXPIRING'
  | 'PEER_REFUSED'
  | 'PORT_UNPROTECTED'
  | 'OPTION_INVALID'
  | 'CLOSED';

/** Validates a numeric option, such as a limit or timeout. */
export function requireOption(name: string, value: unknown, least: number, whole: boolean): void {
  const fault = numberFault(name, value, least, whole);
  if (fault !== undefined) throw new NetworkError('OPTION_INVALID', fault);
}

export const checkNetworkOptions: OptionCheck = optionCheck(
  (message) => new NetworkError('OPTION_INVALID', message),
  ({ environment }) => environment,
);

/** A local network operation failed. A peer's protocol violations are counted, never thrown. */
export class NetworkError extends Error {
  readonly code: NetworkErrorCode;

  constructor(code: NetworkErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'NetworkError';
    this.code = code;
  }
}
