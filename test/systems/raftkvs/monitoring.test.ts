import { describe, expect, it, vi } from 'vitest';
import { packageManifest } from '../../../cli/own-package.ts';
import { statusTable } from '../../../systems/raftkvs/command/status-table.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until, watchedLogger } from './cluster.ts';

useVirtualTime();

describe('a running cluster', () => {
  it('reports its revision, leases, operations and held watches, and times no watch', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const { store, operations } = await cluster.open();
    const metrics = async (): Promise<string[]> => (await (await cluster.leader()).metrics()).split('\n');
    await operations.execute({ op: 'grant', id: '00000000000000ab', ttl: 600, at: 0 });
    const watch = operations.changes({ key: 'a', end: [] }, 2, new AbortController().signal);
    await until('the watch', async () => (await metrics()).includes('raftkvs_held_watches 1'));
    await Promise.all([watch, ...['a', 'b', 'c'].map((key) => operations.execute(plainPut(key, '')))]);
    const lines = await metrics();
    const expected = [
      'raftkvs_revision 4',
      'raftkvs_leases 1',
      'raftkvs_operations_total{operation="put"} 3',
    ];
    expect(lines).toEqual(expect.arrayContaining(expected));
    expect(lines.filter((line) => line.includes('"watch"'))).toEqual([]);
    expect(statusTable(await store.status())).toContain('led by server 1, at revision 4\n');
  });

  it('reports its requests, a dead follower with its lag, and the loss of its majority', async (context) => {
    const cluster = await TestCluster.start({ servers: 3, clients: 1, running: [] });
    context.onTestFinished(() => cluster.stop());
    const { logger, warning } = watchedLogger();
    const info = vi.spyOn(logger, 'info');
    for (const id of [1, 2, 3]) await cluster.startServer(id, { logger });
    const store = await cluster.connect();
    await store.put('key', 'value');
    await until('readiness', () => [...cluster.servers.values()].every((server) => server.health().isReady));
    await cluster.settled();
    const leader = await cluster.leader();
    const [dead, other] = [1, 2, 3].filter((id) => id !== leader.id) as [number, number];
    const lines = (await leader.metrics()).split('\n');
    expect(lines).toContain('raftkvs_request_seconds_count{type="put"} 1');
    expect(lines).toContainEqual(expect.stringMatching(/^mpcal_sync_seconds_count [1-9]/));
    expect(lines).toContainEqual(expect.stringMatching(/^mpcal_storage_bytes [1-9]/));
    expect(lines).toContainEqual(
      expect.stringMatching(/^mpcal_commits_total\{label="AServer.serverLoop"\} [1-9]/),
    );

    await cluster.stopServer(dead);
    for (const key of ['a', 'b']) await store.put(key, 'value');
    expect(await warning('followerSilent')).toContain(`server ${dead} does not answer`);
    expect(leader.status().followers).toContainEqual({ id: dead, isReachable: false, lagEntries: 2 });
    const status = await store.status();
    expect(status).toMatchObject({ cluster: leader.status().cluster, leader: leader.id });
    expect(status.members[dead - 1]).toMatchObject({ role: 'unreachable', term: null, lagEntries: 2 });
    expect(status.members[other - 1]).toMatchObject({ role: 'follower', keys: 3, lagEntries: 0 });
    const { version } = packageManifest();
    expect(info.mock.calls[0]).toMatchObject([{ event: 'start', version }, expect.stringContaining(version)]);
    expect(leader.status().version).toBe(version);
    expect(lines).toContain(`raftkvs_build_info{version="${version}"} 1`);
    expect([dead, other].map((id) => status.members[id - 1]?.version)).toEqual([null, version]);
    expect(leader.health()).toEqual({ isHealthy: true, isReady: true, cause: null });

    await cluster.stopServer(other);
    await until('the loss of health', () => !leader.health().isHealthy);
    expect(leader.health().cause).toContain('knows no leader');
    await cluster.stopServers();
    // The last announcement of a stopped server may still be on its way.
    await store.status().catch(() => undefined);
    await expect(store.status()).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
  });
});
