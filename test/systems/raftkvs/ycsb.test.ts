import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { fill, runStep } from '../../../tools/bench/raftkvs/load.ts';
import type { StoreClient } from '../../../tools/bench/raftkvs/load.ts';
import { workloadNamed } from '../../../tools/bench/raftkvs/workloads.ts';
import { newDummy } from '../../../runtime/index.ts';
import { sized } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';

useVirtualTime();

const clients = 5;
const keyCount = 50;
const stepsPerClient = sized(6, 30);

describe('three servers under the workloads of YCSB', () => {
  let cluster: TestCluster;
  let store: StoreClient;

  beforeAll(async () => {
    cluster = await TestCluster.start({
      servers: 3,
      clients,
      interpose: (name, resource) => (name === 'allAreNew' ? newDummy(true) : resource),
    });
    const connection = await cluster.connect();
    store = {
      put: (_client, key, value) => connection.put(key, value),
      get: (_client, key) => connection.get(key),
      list: (_client, from, limit) => connection.list({ from, limit }),
      close: () => connection.close(),
    };
    await fill(store, clients, keyCount, 100);
  });

  afterAll(() => cluster.stop());

  it.each(['A', 'B', 'C', 'D', 'E', 'F'])(
    'give every read of workload %s the values of its keys',
    async (name) => {
      const steps = workloadNamed(name).start(keyCount);
      let done = 0;
      const run = async (client: number): Promise<void> => {
        const next = steps(client);
        for (let step = 0; step < stepsPerClient; step += 1) {
          await runStep(store, client, next(), 100);
          done += 1;
        }
      };
      await Promise.all(Array.from({ length: clients }, (_, client) => run(client)));
      expect(done).toBe(clients * stepsPerClient);
    },
  );
});
