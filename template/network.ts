import { newTcpMailboxes, nodeEnvironment, startHub } from 'mpcal-ts/runtime';

export const deskAddress = process.env['DESK'] ?? '127.0.0.1:7400';

/**
 * Starts listening; port 0 picks a free port. A process uses its address as
 * its id in the spec, so the desk needs no list of customers.
 */
export async function listen(listenAddress: string) {
  const hub = await startHub({ environment: nodeEnvironment(), listenAddress });
  const self = hub.address ?? listenAddress;
  const net = newTcpMailboxes({ hub, local: [self], addressOf: String });
  return { self, net };
}
