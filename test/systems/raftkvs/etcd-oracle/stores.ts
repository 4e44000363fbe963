import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startEtcd } from '../../../../tools/bench/raftkvs/etcd.ts';
import { freePorts, LocalCluster } from '../../../../systems/raftkvs/local-cluster.ts';
import { programArguments } from '../run-program.ts';

/** A new cluster that serves etcd's API. */
export interface Store {
  /** The leader's comes first. */
  readonly addresses: readonly string[];
  stop(): Promise<void>;
}

export async function startEtcdStore(size: number): Promise<Store> {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-'));
  const cluster = await startEtcd(directory, size);
  return {
    addresses: cluster.urls.map((url) => new URL(url).host),
    async stop() {
      // After SIGTERM, a leader would spend seconds on finding a successor.
      for (const pid of cluster.pids) process.kill(pid, 'SIGKILL');
      await cluster.stop();
      rmSync(directory, { recursive: true });
    },
  };
}

/** Runs `raftkvs-server --etcd`. */
export async function startOurProcesses(size: number): Promise<Store & { readonly cluster: LocalCluster }> {
  const ports = await freePorts(size);
  const addressOf = (id: number): string => `127.0.0.1:${ports[id - 1]}`;
  const cluster = await LocalCluster.start({
    numServers: size,
    numClients: 1,
    // An election would change which server is a follower.
    settings: size === 1 ? {} : { leaderElection: { timeout: '2s', timeoutOffset: '1s' } },
    serverProgram: programArguments('server'),
    serverFlags: (id) => ['--etcd', addressOf(id)],
  });
  const leader = await cluster.leader(60_000);
  for (const id of cluster.running)
    await cluster.waitFor(
      `the start of server ${id}`,
      60_000,
      // A follower of a new cluster may be ready before it knows the name, from which the cluster's id comes.
      async () => ((await cluster.isReady(id)) && (await cluster.status(id))?.cluster) || undefined,
    );
  return {
    cluster,
    addresses: [...new Set([leader.id, ...cluster.running])].map(addressOf),
    stop: () => cluster.stop(),
  };
}
