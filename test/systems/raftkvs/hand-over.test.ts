import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import type { RaftkvsClient, RunningServer } from '../../../systems/raftkvs/index.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { silentLogger, TestCluster } from './cluster.ts';
import { secondVersion } from './second-version.ts';
import { withSite } from './simulated-site.ts';

/** Server 3 runs the second version, and is too slow ever to stand for election. */
async function mixedCluster({ onTestFinished }: TestContext): Promise<readonly [TestCluster, RaftkvsClient]> {
  const cluster = await TestCluster.start({ servers: 3, clients: 1, running: [1, 2] });
  onTestFinished(() => cluster.stop());
  const config = { ...cluster.config, leaderElection: { timeout: 400, timeoutOffset: 1e9 } };
  cluster.servers.set(3, await secondVersion.startServer(config, 3, { logger: silentLogger() }));
  const store = await cluster.connect();
  await store.put('key', '0');
  await cluster.settled();
  return [cluster, store];
}

describe('a leader that hands over', () => {
  useVirtualTime();

  it('passes over a server of the second version, which notices only an election', async (context) => {
    const [cluster, store] = await mixedCluster(context);
    for (let round = 0; round < 3; round += 1) {
      const leader = await cluster.leader();
      const { term } = leader.status();
      const write = store.compareAndSet('key', `${round}`, `${round + 1}`);
      expect(await Promise.all([leader.handOver(), write])).toEqual([true, true]);
      expect(leader.status()).toMatchObject({ leader: 3 - leader.id, term: term + 1 });
    }
    const metrics = await (cluster.servers.get(3) as RunningServer).metrics();
    expect(metrics).toContain('raftkvs_network{counter="messagesRefused"} 0');
    expect((await store.status()).members[2]).toMatchObject({ role: 'unknown', term: null });
  });

  it('serves again if no follower takes over', async (context) => {
    const [cluster, store] = await mixedCluster(context);
    const leader = await cluster.leader();
    expect(await cluster.servers.get(3 - leader.id)?.handOver()).toBe(false);
    await cluster.stopServer(3 - leader.id);
    const attempt = leader.handOver();
    expect(leader.health()).toMatchObject({ isHealthy: true, isReady: false });
    await store.put('key', 'held back');
    expect(await attempt).toBe(false);
    expect(leader.status().role).toBe('leader');
  });
});

it('a client that has given up on its silent leader while idle asks another server at once', () =>
  withSite({ clientRequestTimeout: '10s' }, async (site, client) => {
    const leader = site.server((await site.leader()).id);
    await leader.call((server) => server.handOver().then(() => server.stop()));
    await site.world.sleep(5_000);
    site.longestMilliseconds = 0;
    await site.work(client, 1);
    expect(site.longestMilliseconds).toBeLessThan(50);
  }));
