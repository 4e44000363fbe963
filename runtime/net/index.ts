/**
 * The network layer carries encoded messages between processes. It knows nothing about sections.
 *
 * From the bottom up: a Transport moves bytes, over TCP or tls/, and wire/ frames them. In reliable/ and relaxed/, a
 * link sends messages and a session receives them. With lives/, both tell a restarted process from its predecessor.
 * A Hub connects these to mailboxes, and monitor/ serves the failure detector. A new
 * transport implements transport.ts. A new frame goes in wire/protocol.ts and must be harmless to older versions.
 */
export { formatAddress, parseAddress } from './address.ts';
export type { Address } from './address.ts';
export { dropCauses, newCounters } from './counters.ts';
export type { DropCause, NetworkCounters } from './counters.ts';
export { NetworkError } from './errors.ts';
export type { NetworkErrorCode } from './errors.ts';
export { Hub, startHub } from './hub.ts';
export type { ChannelOptions, HubOptions, Registration } from './hub.ts';
export type { Inbox, Letter, MessageOrigin, MessageSource, OutgoingChannel } from './mail.ts';
export { MonitorClient } from './monitor/client.ts';
export { MonitorServer } from './monitor/server.ts';
export type { MonitorServerOptions } from './monitor/server.ts';
export { tcpTransport } from './tcp-transport.ts';
export { newTlsTransport, transportOf } from './tls/index.ts';
export type { TlsOptions, TlsTransport, TransportOptions } from './tls/index.ts';
export type {
  Connection,
  ConnectionHandler,
  Listener,
  NetEnvironment,
  NetTimer,
  PeerIdentity,
  PeerName,
  Transport,
} from './transport.ts';
export type { NetContext } from './wire/wire.ts';
