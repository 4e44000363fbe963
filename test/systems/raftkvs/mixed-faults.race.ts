import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { connect } from '../../../systems/raftkvs/client/connect.ts';
import type { RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import type { ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';
import { keyValueModel, newHistory, randomRequests } from './random-requests.ts';
import { programArguments } from './run-program.ts';
import { patience, WiredCluster } from './wired-cluster.ts';

// Five server processes suffer every kind of fault once, in an order that the seed gives, while four clients work.

const seeds = process.env['SEED'] === undefined ? [1, 2, 3, 4, 5] : [Number(process.env['SEED'])];
const ids = [1, 2, 3, 4, 5];

type Fault = (leader: number, follower: number) => unknown;

function faultsOf(wired: WiredCluster, operator: RaftkvsClient, random: Random): readonly Fault[] {
  const { cluster } = wired;
  const either = (one: number, other: number): number => (random() < 0.5 ? one : other);
  return [
    (leader, follower) => wired.kill([leader, follower]),
    () => wired.kill(ids),
    (leader) => process.kill(cluster.pid(leader), 'SIGSTOP'),
    (leader) => wired.unplug((_, to) => to === leader),
    (...minority) => wired.unplug((from, to) => minority.includes(from) !== minority.includes(to)),
    () => wired.unplug(() => random() < 0.4),
    async (leader, follower) => {
      await wired.whole('five voters before a loss of data');
      await wired.kill([follower]);
      rmSync(join(cluster.config.dataDir, `server-${follower}`), { recursive: true });
      wired.heal();
      await cluster.waitFor('the start without data', patience, () => cluster.status(follower));
      await sleep(random() * 500);
      await wired.kill([either(leader, follower)]);
    },
    async (leader, follower) => {
      const removed = either(leader, follower);
      // The leader refuses while it has not heard from enough of the others.
      await cluster.waitFor('the removal', patience, () =>
        operator.removeServer(removed).then(
          () => true,
          () => undefined,
        ),
      );
      await wired.kill([(await cluster.leader(patience)).id]);
      await sleep(random() * 1000);
      wired.heal();
      await operator.addServer(removed, cluster.config.servers.get(removed) as ServerAddresses);
    },
  ];
}

describe.each(seeds)('under mixed faults with seed %d, a cluster', (seed) => {
  it('answers linearizably, and all servers end with the same data', async ({ onTestFinished }) => {
    const random = seededRandom(seed);
    const options = { settings: { snapshotEntries: 50 }, serverProgram: programArguments('server') };
    const cluster = await LocalCluster.start({ numServers: ids.length, numClients: 1, ...options });
    const wired = new WiredCluster(cluster);
    onTestFinished(() => wired.stop());
    await wired.wire();
    const store = await connect(cluster.config, { clientIds: [], requestTimeoutMilliseconds: patience });
    onTestFinished(() => store.close());
    // With this much data, a snapshot is sent in several parts.
    const ballast = ids.map((id) => [`ballast/${id}`, String(id).repeat(400_000)] as const);
    for (const [key, value] of ballast) await store.put(key, value);

    let isOver = false;
    const history = newHistory();
    const continues = (): Promise<boolean> => sleep(10, !isOver);
    const clients = Promise.all(
      [0, 1, 2, 3].map((index) => randomRequests(store, history, 10 * seed + index, continues)),
    );
    const shuffled = faultsOf(wired, store, random).map((fault) => ({ fault, rank: random() }));
    const disturb = async (): Promise<void> => {
      for (const { fault } of shuffled.sort((a, b) => a.rank - b.rank)) {
        const { id: leader } = await cluster.leader(patience);
        await fault(leader, ((leader + Math.floor(random() * (ids.length - 1))) % ids.length) + 1);
        await sleep(500 + random() * 1500);
        wired.heal();
        await sleep(random() * 1000);
      }
    };
    const [answers] = await Promise.all([clients, disturb().finally(() => (isOver = true))]);

    expect(answers.flat().length).toBeGreaterThan(100);
    history.assertLinearizable(keyValueModel);
    for (const [key, value] of ballast) expect((await store.get(key)) === value).toBe(true);
    const keys = ballast.length + (await store.list({ prefix: 'linear/' })).length;
    await wired.whole('the same number of keys everywhere', (status) => status.keys === keys);
  });
});
