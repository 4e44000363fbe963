/** Binds the archetypes of specs/locksvc to TCP. Node `id` listens at `addresses[id]`. The server is node 0. */
import { newHashMap, newOutputChannel, newTcpMailboxes, nodeEnvironment, startHub } from 'mpcal-ts/runtime';
import type { MPCalContext, Resource } from 'mpcal-ts/runtime';
import { newAClient, newAServer } from '../../generated/locksvc/locksvc.ts';
import { oneOf, record, within } from '../shared/shapes.ts';

const serverId = 0;

async function openNetwork(self: number, addresses: readonly string[]): Promise<Resource> {
  const listenAddress = addresses[self];
  if (listenAddress === undefined) throw new RangeError(`node ${self} has no address`);
  const request = record({ mtype: oneOf('lkr', 'ulr'), msource: within(1, addresses.length - 1) });
  const grant = record({ mtype: oneOf('lkg'), msource: within(serverId, serverId) });
  return newTcpMailboxes({
    hub: await startHub({ environment: nodeEnvironment(), listenAddress }),
    local: [self],
    addressOf: (id) => addresses[Number(id)],
    isAcceptable: self === serverId ? request : grant,
  });
}

/** Starts listening and returns the server's context. The caller runs and closes it. */
export async function openServer(addresses: readonly string[]): Promise<MPCalContext> {
  const net = await openNetwork(serverId, addresses);
  return newAServer({ self: serverId, params: { net } });
}

/** Acquires the lock as client `self`, runs `work`, and releases the lock even if `work` fails. */
export async function withLock(
  self: number,
  addresses: readonly string[],
  work: () => Promise<void>,
): Promise<void> {
  let outcome: Promise<void> | undefined;
  // With room for one value, `hasLock[self] := FALSE` blocks until the consumer has finished with TRUE.
  const hasLock = newOutputChannel({
    capacity: 1,
    consumer: async (isHeld) => {
      if (isHeld === false) return client.stop();
      outcome = Promise.resolve().then(work);
      await Promise.allSettled([outcome]);
    },
  });
  const net = await openNetwork(self, addresses);
  const client: MPCalContext = newAClient({
    self,
    params: { net, hasLock: newHashMap([[self, hasLock]]), server: serverId },
  });
  try {
    await client.run();
  } finally {
    await client.close();
  }
  await outcome;
}
