import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { connect } from '../../systems/raftkvs/client/connect.ts';
import type { RaftkvsClient } from '../../systems/raftkvs/client/connect.ts';
import { LocalCluster } from '../../systems/raftkvs/local-cluster.ts';
import { seededRandom } from '../seeded-random.ts';
import { raftkvsAssumptions, recordedSpec } from '../systems/raftkvs/recorded-spec.ts';
import type { Recording } from './recording.ts';
import { recorded, validated } from './recording.ts';

export interface ClusterRun {
  readonly servers: number;
  /** Requests before, during and after each crash. */
  readonly requests: number;
  /** The number of times that the leader is killed under load and restarted. */
  readonly crashes: number;
  readonly hasSlowDisks?: boolean;
}

const numClients = 5;
const patienceMilliseconds = 120_000;

/** Runs the built servers as processes, over TCP and LevelDB. */
export async function runCluster({
  servers,
  requests,
  crashes,
  hasSlowDisks = false,
}: ClusterRun): Promise<void> {
  const cluster = await LocalCluster.start({
    numServers: servers,
    numClients,
    settings: crashes > 0 ? { snapshotEntries: 20 } : {},
    serverProgram: [fileURLToPath(new URL('../../dist/systems/raftkvs/server.js', import.meta.url))],
    nodeArguments: hasSlowDisks
      ? ['--import', import.meta.resolve('tsx'), '--import', import.meta.resolve('./slow-disk.ts')]
      : [],
  });
  let client: RaftkvsClient | undefined;
  try {
    await cluster.leader(patienceMilliseconds);
    client = await connect(cluster.config, { requestTimeoutMilliseconds: patienceMilliseconds });
    const random = seededRandom(servers);
    await load(client, requests, random);
    for (let crash = 0; crash < crashes; crash += 1) {
      const { id } = await cluster.leader(patienceMilliseconds);
      const during = load(client, requests, random);
      await sleep(10 + 40 * random());
      await cluster.stopServer(id, 'SIGKILL');
      if (servers > 1) await during;
      cluster.startServer(id);
      await during;
      await cluster.waitFor(
        'the restart',
        patienceMilliseconds,
        async () => (await cluster.status(id))?.leader ?? undefined,
      );
      await load(client, requests, random);
    }
  } finally {
    await client?.close();
    await cluster.stop();
  }
}

export async function recordCluster(run: ClusterRun): Promise<Recording> {
  const logs = await recorded(() => runCluster(run));
  return (text) => validated(recordedSpec(text), logs, raftkvsAssumptions);
}

async function load(client: RaftkvsClient, requests: number, random: () => number): Promise<void> {
  const user = async (): Promise<void> => {
    for (let count = 0; count < requests / numClients; count += 1) {
      const key = `key${Math.floor(random() * 20)}`;
      const dice = random();
      if (dice < 0.55) await client.put(key, `value${count}`);
      else if (dice < 0.85) await client.get(key);
      else if (dice < 0.95) await client.delete(key);
      else await client.list({ prefix: 'key1', limit: 3 });
    }
  };
  await Promise.all(Array.from({ length: numClients }, user));
}
