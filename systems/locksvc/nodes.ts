/** Binds the archetypes of specs/locksvc to TCP. Node `id` listens at `addresses[id]`. The server is node 0. */
import { newHashMap, newOutputChannel, openNode } from 'mpcal-ts/runtime';
import type { SystemNode } from 'mpcal-ts/runtime';
import { model, newAClient, newAServer, ToClient } from '../../generated/locksvc/locksvc.ts';

const server = 0;

/** Starts to listen. `serve` runs the server until the node closes. */
export async function openServer(
  addresses: readonly string[],
): Promise<{ node: SystemNode; serve(): Promise<void> }> {
  const node = await openNode({ self: server, listen: addresses[server], peers: addresses });
  const { ToServer } = model({ NumClients: addresses.length - 1 }).schemas;
  const net = node.tcpMailboxes(ToServer);
  return { node, serve: () => node.run(newAServer, { params: { net } }) };
}

/** Acquires the lock as client `self`, runs `work`, and releases the lock even if `work` fails. */
export async function withLock(
  self: number,
  addresses: readonly string[],
  work: () => Promise<void>,
): Promise<void> {
  const node = await openNode({ self, listen: addresses[self], peers: addresses });
  let outcome: Promise<void> | undefined;
  // With room for one value, `hasLock[self] := FALSE` blocks until the consumer has finished with TRUE.
  const hasLock = newOutputChannel({
    capacity: 1,
    consumer: async (isHeld) => {
      if (isHeld === false) return node.close();
      outcome = Promise.resolve().then(work);
      await Promise.allSettled([outcome]);
    },
  });
  const params = { net: node.tcpMailboxes(ToClient), hasLock: newHashMap([[self, hasLock]]), server };
  await node.run(newAClient, { params });
  await outcome;
}
