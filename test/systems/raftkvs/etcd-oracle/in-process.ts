import { serveEtcd } from '../../../../systems/raftkvs/etcd/serve.ts';
import { freeAddresses, silentLogger, TestCluster } from '../cluster.ts';
import type { Store } from './stores.ts';

const timing =
  'leaderElection: { timeout: 150ms, timeoutOffset: 1ms }\nappendEntriesSendInterval: 50ms\nsnapshotEntries: 100';

/** One server in the test's process. A second one starts much faster than a process does. */
export async function startOurStore({ persist = true } = {}): Promise<Store> {
  const settings = `${timing}\npersist: ${persist}`;
  const cluster = await TestCluster.start({ servers: 1, clients: 1, settings });
  const { mailboxAddr: address } = await freeAddresses();
  const options = { address, logger: silentLogger(), timeoutMilliseconds: 20_000 };
  const api = await serveEtcd(cluster.config, await cluster.leader(), options);
  return { addresses: [address], stop: () => api.close().then(() => cluster.stop()) };
}
