/** A handshake of a process with itself, in memory. It applies all of OpenSSL's rules for chains and extensions. */
import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { connect, createServer } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import type { Usage } from './authorities.ts';
import type { Credentials } from './credentials.ts';

/** The dates are checked elsewhere, by the clock of the environment. */
const codesOfDates = ['CERT_NOT_YET_VALID', 'CERT_HAS_EXPIRED'];

/** For each side of a connection, the reason why a peer with the same authorities refuses the certificate there. */
export async function refusalsOf({
  options,
  context,
}: Credentials): Promise<Record<Usage, string | undefined>> {
  const [near, far] = duplexPair();
  for (const end of [near, far]) end.on('error', () => undefined);
  try {
    const server = createServer({ ...options, requestCert: true, rejectUnauthorized: false });
    server.on('tlsClientError', (error) => server.emit('error', error)).on('error', () => undefined);
    const accepted = once(server, 'secureConnection') as Promise<[TLSSocket]>;
    server.emit('connection', far);
    const client = connect({
      socket: near,
      secureContext: context,
      rejectUnauthorized: false,
      checkServerIdentity: () => undefined,
    }).on('error', () => undefined);
    const [[served]] = await Promise.all([accepted, once(client, 'secureConnect')]);
    return { serverAuth: refusalBy(client), clientAuth: refusalBy(served) };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { serverAuth: code ?? message, clientAuth: code ?? message };
  } finally {
    near.destroy();
    far.destroy();
  }
}

function refusalBy({ authorized, authorizationError }: TLSSocket): string | undefined {
  const code = String(authorizationError);
  return authorized || codesOfDates.includes(code) ? undefined : code;
}
