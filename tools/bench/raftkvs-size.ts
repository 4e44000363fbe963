/** Measures the memory and the directory of one raftkvs server, as it stores values and overwrites them. */
import { randomBytes } from 'node:crypto';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts, LocalCluster } from '../../systems/raftkvs/local-cluster.ts';
import { builtProgram } from './built-program.ts';
import { publish, tableHead, tableRow } from './page.ts';
import { grpcClient, leaderAmong } from './raftkvs/grpc-client.ts';
import type { GrpcClient } from './raftkvs/grpc-client.ts';
import { peakMemoryMegabytes } from './raftkvs/processes.ts';

const pairCount = 150_000;
const valueBytes = 1024;
const pairsInTransaction = 100;
const megabyte = 1024 * 1024;

async function storeAll(client: GrpcClient): Promise<void> {
  for (let first = 0; first < pairCount; first += pairsInTransaction) {
    const pairs = Array.from({ length: pairsInTransaction }, (_, offset) => ({
      key: `key${first + offset}`,
      // LevelDB would compress a repeated value.
      value: randomBytes((valueBytes * 3) / 4).toString('base64'),
    }));
    await client.putAll(pairs);
  }
}

function directoryBytes(directory: string): number {
  // LevelDB may delete a file after it was listed.
  const sizeOf = (name: string): number =>
    statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0;
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).reduce(
    (sum, name) => sum + sizeOf(name),
    0,
  );
}

async function usedBytes(cluster: LocalCluster): Promise<number> {
  const status = await cluster.status(1);
  if (status?.usedBytes === undefined) throw new Error('the server does not report the bytes that it uses');
  return status.usedBytes;
}

async function rowOf(moment: string, cluster: LocalCluster): Promise<string> {
  const megabytes = [
    (await usedBytes(cluster)) / megabyte,
    peakMemoryMegabytes(cluster.pid(1)),
    directoryBytes(cluster.directory) / megabyte,
  ];
  return tableRow([moment, ...megabytes.map((figure) => figure.toFixed(0))]);
}

const serverProgram = builtProgram('server');
if (serverProgram === undefined)
  throw new Error('dist/ is missing or older than the sources: run make build first');
const [port] = await freePorts(1);
const address = `127.0.0.1:${port}`;
const cluster = await LocalCluster.start({
  numServers: 1,
  numClients: 1,
  serverProgram,
  serverFlags: () => ['--etcd', address],
});
try {
  const client = await grpcClient(await leaderAmong([`http://${address}`]));
  const lines = [...tableHead(['moment', '`raftkvs_used_bytes`, MB', 'most resident MB', 'directory, MB'])];
  lines.push(await rowOf('empty', cluster));
  await storeAll(client);
  lines.push(await rowOf('after storing the values', cluster));
  await storeAll(client);
  await storeAll(client);
  lines.push(await rowOf('after overwriting each twice', cluster));
  await client.close();
  process.stdout.write(`${lines.join('\n')}\n`);
  publish('raftkvs size', lines);
} finally {
  await cluster.stop();
}
