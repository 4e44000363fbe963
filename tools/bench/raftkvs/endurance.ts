import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fill } from './load.ts';
import { startRaftkvs } from './ours.ts';
import type { OurCluster } from './ours.ts';
import { memoryMegabytes } from './processes.ts';
import { table } from './report.ts';

const clients = 500;
const stages = 10;

interface Stage {
  readonly puts: number;
  readonly perSecond: number;
  /** The maximum over all servers. */
  readonly memoryMegabytes: number;
  readonly diskMegabytes: number;
}

export interface Endurance {
  readonly stages: readonly Stage[];
  readonly restartMilliseconds: number;
  /** The memory of that follower at the end of its restart. */
  readonly restartMegabytes: number;
}

function diskMegabytes(directory: string): number {
  const sizes = readdirSync(directory).map(
    (name) => statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0,
  );
  return sizes.reduce((sum, size) => sum + size, 0) / 1024 / 1024;
}

/** Kills a follower, and measures from its start until it has applied everything. */
async function restartFollower({ servers }: OurCluster): Promise<Omit<Endurance, 'stages'>> {
  const leader = await servers.leader();
  const follower = (leader.id % 3) + 1;
  await servers.stopServer(follower, 'SIGKILL');
  const begin = performance.now();
  servers.startServer(follower);
  const restartMilliseconds = await servers.waitFor('the restart', 60_000, async () => {
    const applied = (await servers.status(follower))?.commitIndex ?? 0;
    return applied >= leader.commitIndex ? performance.now() - begin : undefined;
  });
  return { restartMilliseconds, restartMegabytes: memoryMegabytes(servers.pid(follower)) };
}

/** Puts the same keys again and again, and watches the servers' memory and disks. */
export async function endurance(total: number, keyCount: number, valueBytes: number): Promise<Endurance> {
  const cluster = await startRaftkvs(clients);
  try {
    const { running, config } = cluster.servers;
    const results: Stage[] = [];
    for (let puts = 0; puts < total;) {
      const begin = performance.now();
      const before = puts;
      for (; puts < before + total / stages; puts += keyCount)
        await fill(cluster.client, clients, keyCount, valueBytes);
      results.push({
        puts,
        perSecond: (1000 * (puts - before)) / (performance.now() - begin),
        memoryMegabytes: Math.max(...cluster.pids.map(memoryMegabytes)),
        diskMegabytes: Math.max(...running.map((id) => diskMegabytes(join(config.dataDir, `server-${id}`)))),
      });
      process.stderr.write(`${JSON.stringify(results.at(-1))}\n`);
    }
    return { stages: results, ...(await restartFollower(cluster)) };
  } finally {
    await cluster.stop();
  }
}

export function enduranceText(result: Endurance): string {
  const cells = result.stages.map((stage) =>
    [stage.puts, stage.perSecond, stage.memoryMegabytes, stage.diskMegabytes].map((figure) =>
      figure.toFixed(0),
    ),
  );
  const restart = `A killed follower has applied everything ${result.restartMilliseconds.toFixed(0)} ms after its start, with ${result.restartMegabytes.toFixed(0)} MB.`;
  return `${table(['puts so far', 'puts/s', 'memory MB', 'disk MB'], cells)}\n${restart}\n`;
}
