/** One client does the heaviest things that the limits allow. Another keeps a lock, quiet watches and prompt writes. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import type { RequestOp } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { seededRandom } from '../../seeded-random.ts';
import { campaign } from '../../simulation/hosts.ts';
import { guest } from './client-scene.ts';
import { TestCluster } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { fillRoom, lineOfLeader } from './full-line.ts';
import { deeds, fill } from './heavy-client.ts';
import type { Deed } from './heavy-client.ts';
import { withSite } from './simulated-site.ts';

// SEED and COUNT choose other runs.
const { seeds } = campaign(1);
const limit = { timeout: 900_000 };

/** It has the smallest history, of 8 MiB. */
const quota = '24MB';

/** So many watches share a poll of all keys. */
const quietKeys = [...'abcdefgxyz'];

function shuffledDeeds(random: () => number): (readonly [string, Deed])[] {
  const ranked = Object.entries(deeds).map((deed) => ({ deed, rank: random() }));
  return ranked.sort((a, b) => a.rank - b.rank).map(({ deed }) => deed);
}

interface Bystander {
  readonly ttlSeconds: number;
  readonly now: () => number;
  readonly rest: () => Promise<void>;
}

/** Takes a lock and starts watches. The result writes until a deed has ended, and returns the longest wait. */
async function standBy(
  { store }: Connection,
  { ttlSeconds, now, rest }: Bystander,
): Promise<(deed: Promise<unknown>) => Promise<number>> {
  const lock = await store.lock('quiet', { ttlSeconds });
  const watches = await Promise.all(quietKeys.map((key) => store.watch(key)));
  return async (deed) => {
    const events = Promise.all(
      watches.map((watch) => watch.next().then(({ value }) => value?.revision, String)),
    );
    const ended = deed.then(() => true);
    let longest = 0;
    while ((await Promise.race([ended, rest()])) !== true) {
      const start = now();
      await store.put('pulse', '');
      longest = Math.max(longest, now() - start);
    }
    lock.signal.throwIfAborted();
    const { ok, revision } = await store.transaction({
      if: [lock.guard],
      then: quietKeys.map((put) => ({ put, value: '' })),
    });
    assert.ok(ok, 'the lock has passed on');
    assert.deepEqual(
      await events,
      quietKeys.map(() => revision),
    );
    return longest;
  };
}

// Work takes no simulated time, so this finds what the protocol loses or delays.
it.for(seeds)('in simulated time, also when the leader restarts (seed %i)', limit, (seed) =>
  withSite({ quota, snapshotEntries: 2_000 }, async (site) => {
    const { world } = site;
    const random = seededRandom(seed);
    const start = (name: string) => world.start(name, () => openConnection(site.config, guest));
    const heavy = start('heavy');
    const quiet = start('quiet');
    const during = await quiet.call((connection) =>
      standBy(connection, {
        ttlSeconds: 3,
        now: () => world.nowMilliseconds,
        rest: () => world.sleep(200 * random()),
      }),
    );
    for (const [name, deed] of shuffledDeeds(random)) {
      const means = {
        size: 17_000 + Math.floor(3_000 * random()),
        random,
        sleep: (time: number) => world.sleep(time),
      };
      const work = heavy
        .call((connection) => deed({ ...connection, ...means }))
        .then(async () => {
          await world.sleep(100);
          if (random() < 0.5) await site.restart((await site.leader()).id, 200);
        });
      expect(await quiet.call(() => during(work)), name).toBeLessThan(site.config.leaderElection.timeout);
    }
  }),
);

// The server and both clients run in this process. Its CPU time for plain writes is the unit, which suits any machine.
it.for(seeds)(
  'no write waits for a third of the work that storing the pairs took (seed %i)',
  limit,
  async (seed, context) => {
    const random = seededRandom(seed);
    const cluster = await TestCluster.during(context, {
      servers: 1,
      settings: `quota: ${quota}\nclientRequestTimeout: 120s`,
    });
    const patient = { requestTimeoutMilliseconds: limit.timeout };
    const heavy = await cluster.open(patient);
    const quiet = await cluster.open(patient);
    const now = (): number => process.cpuUsage().user;
    const size = 40_000 + Math.floor(10_000 * random());
    const start = now();
    await fill(heavy, size);
    const unit = now() - start;
    await heavy.store.transaction({ then: [{ delete: { prefix: 'heavy/' } }] });
    const during = await standBy(quiet, { ttlSeconds: 600, now, rest: () => sleep(20 * random()) });
    for (const [name, deed] of shuffledDeeds(random)) {
      const share = (await during(deed({ ...heavy, size, random, sleep }))) / unit;
      console.log(`${share.toFixed(2)} of ${Math.round(unit / 1000)} ms during ${name}`);
      expect.soft(share, name).toBeLessThan(1 / 3);
    }
  },
);

it.for(seeds)(
  "small writes of etcd's API do not wait behind large calls (seed %i)",
  limit,
  async (seed, context) => {
    const random = seededRandom(seed);
    const below = (bound: number): number => Math.floor(bound * random());
    const cluster = await TestCluster.during(context, { servers: 1, settings: 'clientRequestTimeout: 120s' });
    const { client } = await serveEtcdDuring(context, cluster, 1, { timeoutMilliseconds: limit.timeout });
    const line = await lineOfLeader(cluster);
    context.onTestFinished(fillRoom(line));
    vi.spyOn(line, 'join').mockImplementation(({ ticket }) => ticket.caller.reset());
    const operationsOn = (key: string): Draft<RequestOp>[] => [
      { requestPut: { key, prevKv: random() < 0.5 } },
      { requestDeleteRange: { key, rangeEnd: `${key}z`, prevKv: random() < 0.5 } },
      { requestRange: { key, rangeEnd: 'z', limit: below(20) } },
      { requestTxn: { success: [{ requestPut: { key, prevKv: true } }] } },
    ];
    for (let count = 0; count < 100; count += 1) {
      const keys = [...'abcdefghijkl'].slice(below(12));
      const success = keys.flatMap((key) => operationsOn(key)[below(4)] ?? []);
      await expect(client.call('Txn', { success }), JSON.stringify(success)).resolves.toMatchObject({
        succeeded: true,
      });
    }
  },
);
