import type { Environment, TlsTransport } from 'mpcal-ts/runtime';
import { nameOfPattern, idInName } from '../config/certificate-names.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { RaftkvsError } from '../errors.ts';
import { hubEnvironment } from '../protocol/hub-environment.ts';
import { openTls } from '../start-failure.ts';

export interface ClientCredentials {
  /** Paths of PEM files: the servers' authority, which defaults to the configuration's, and this client's own. */
  readonly tls?:
    | {
        readonly ca?: string | undefined;
        readonly cert?: string | undefined;
        readonly key?: string | undefined;
      }
    | undefined;
  /** Stands in for a certificate. It is sent only over TLS, to a peer that has proved to be a server. */
  readonly token?: string | undefined;
}

/** Undefined means plain TCP, which a client uses only if it has no credentials at all. */
export function clientTransport(
  config: RaftkvsConfig,
  { tls, token }: ClientCredentials,
  environment: Environment,
): TlsTransport | undefined {
  const { ca = config.tls?.ca, cert, key } = tls ?? {};
  const isRequired = config.tls?.mode === 'require';
  if (cert === undefined && key === undefined && token === undefined) {
    if (!isRequired && tls?.ca === undefined) return undefined;
    const message = 'the cluster uses TLS, but this client has no certificate or token';
    throw new RaftkvsError('RAFTKVS_UNAUTHENTICATED', message);
  }
  if (ca === undefined) {
    const message =
      'credentials are sent only over TLS. Give the authority that signed the servers as tls.ca';
    throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
  }
  return openTls(hubEnvironment(environment), {
    ca,
    cert,
    key,
    token,
    nameOf: nameOfPattern(config.tls?.names),
    // During a move to TLS, servers may still dial a configured client without it.
    mode: isRequired || config.tls === undefined ? 'require' : 'prefer',
    mayActAs: ({ name }, node) => idInName('server', name) === node,
    refusalOf: ({ name }) =>
      idInName('server', name) ? undefined : `the certificate of ${JSON.stringify(name)} is not a server's`,
  });
}

/**
 * The configured client whose address this process may use: client 1 on plain TCP, and N with a certificate for
 * `client-N`. Undefined if it can only be a guest.
 */
export function clientNamedBy(
  transport: TlsTransport | undefined,
  token: string | undefined,
): number | undefined {
  if (transport === undefined) return 1;
  return token === undefined ? idInName('client', transport.identity?.name ?? '') : undefined;
}
