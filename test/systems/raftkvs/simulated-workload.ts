import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import type { Site } from './simulated-site.ts';
import { keptChanges } from './small-build.ts';
import { Workload } from './workload/workload.ts';
import type { Stage } from './workload/workload.ts';

/** Runs the workload on three clients, which suffer faults like the servers. A user starts again after a crash. */
export async function useRevisions(site: Site, disturb: () => Promise<void>): Promise<void> {
  const { world } = site;
  const stage: Stage = {
    keptChanges,
    restMilliseconds: 1_500,
    shortestTtlSeconds: 1,
    nowMilliseconds: () => world.nowMilliseconds,
    random: () => world.random(),
    sleep: (milliseconds) => world.sleep(milliseconds),
    note: (name) => world.sometimes(name),
  };
  const workload = new Workload(stage);
  const startClient = (name: string, id?: number, timeoutMilliseconds?: number) => {
    let current: Connection;
    const client = site.startClient(name, id, timeoutMilliseconds, (connection) => {
      workload.ledger.observe(connection.operations);
      current = connection;
    });
    return <T>(user: (connection: Connection) => Promise<T>): Promise<T> => client.retry(() => user(current));
  };
  // A client with an id has one request in flight, so its callers share batches.
  const clients = [
    startClient('client1', 1),
    startClient('guest'),
    startClient('hasty', undefined, 700),
  ] as const;
  await workload.run(clients, disturb);
}
