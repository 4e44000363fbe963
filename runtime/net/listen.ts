import { formatAddress, isLoopback, parseAddress } from './address.ts';
import { NetworkError } from './errors.ts';
import type { Connection, Listener } from './transport.ts';
import type { NetContext } from './wire/wire.ts';

export const usualHandshakeMilliseconds = 5_000;

/** Listens for a hub or a monitor. Warns if other machines can use the port without credentials. */
export async function listenOn(
  { transport, counters, environment }: NetContext,
  address: string,
  accept: (connection: Connection) => void,
  timeoutMilliseconds = usualHandshakeMilliseconds,
): Promise<Listener> {
  const listener = await transport.listen(parseAddress(address), accept, {
    timeoutMilliseconds,
    onDropped: (cause) => void (counters.droppedConnections[cause] += 1),
  });
  if (transport.acceptsPlain === true && !isLoopback(listener.address.host)) {
    const message =
      `${formatAddress(listener.address)} accepts plain TCP from other machines, so anyone who reaches it can ` +
      'read and forge messages. Require TLS, or listen on loopback';
    environment.warn?.(new NetworkError('PORT_UNPROTECTED', message));
  }
  return listener;
}
