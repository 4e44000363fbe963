/**
 * Mutual TLS as a transport. credentials.ts reads our files, and reloader.ts keeps them current. lobby.ts limits callers
 * until authenticator.ts has given them an identity. Mailboxes then ask that identity which ids the peer may use.
 */
import { simulated } from '../../simulated.ts';
import { NetworkError } from '../errors.ts';
import { defaultTransport } from '../tcp-transport.ts';
import type { NetEnvironment, Transport } from '../transport.ts';
import { checkTlsOptions } from './options.ts';
import type { TlsOptions } from './options.ts';
import { TlsTransport } from './transport.ts';

export type { TlsOptions } from './options.ts';
export type { TlsTransport } from './transport.ts';

/** The options with which a hub, a monitor or a failure detector reaches the network. */
export interface TransportOptions {
  readonly environment: NetEnvironment;
  /** Encrypts and authenticates every connection. A simulation ignores it. */
  readonly tls?: TlsOptions | undefined;
  /** Default: TCP. */
  readonly transport?: Transport | undefined;
}

/**
 * A transport that several hubs, monitors and HTTPS servers can share. Returns undefined in a simulation, which has no
 * files. Throws NetworkError `OPTION_INVALID` or `CREDENTIALS_INVALID`.
 */
export function newTlsTransport(options: TlsOptions, environment: NetEnvironment): TlsTransport | undefined {
  checkTlsOptions(options);
  return simulated.find?.() === undefined ? new TlsTransport(options, environment) : undefined;
}

export function transportOf({ environment, tls, transport }: TransportOptions): Transport {
  if (tls === undefined) return transport ?? defaultTransport();
  if (transport !== undefined)
    throw new NetworkError('OPTION_INVALID', 'give either tls or transport, not both');
  return newTlsTransport(tls, environment) ?? defaultTransport();
}
