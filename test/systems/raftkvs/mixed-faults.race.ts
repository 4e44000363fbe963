import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { connect } from '../../../systems/raftkvs/client/connect.ts';
import type { RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import type { ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import type { ServerStatus } from '../../../systems/raftkvs/server/status.ts';
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';
import { Cable } from './cables.ts';
import { keyValueModel, newHistory, randomRequests } from './random-requests.ts';
import { programArguments } from './run-program.ts';

// Five server processes suffer every kind of fault once, in an order that the seed gives, while four clients work.

const seeds = process.env['SEED'] === undefined ? [1, 2, 3, 4, 5] : [Number(process.env['SEED'])];
const ids = [1, 2, 3, 4, 5];
const patience = 60_000;

/** A cluster whose servers reach each other only through cables. */
class WiredCluster {
  readonly cluster: LocalCluster;
  private readonly cables: { readonly from: number; readonly to: number; readonly cable: Cable }[] = [];

  constructor(cluster: LocalCluster) {
    this.cluster = cluster;
  }

  /** Restarts each server with a configuration of its own, which has the addresses of its cables. */
  async wire(): Promise<void> {
    // While the servers run, no cable can take one of their ports.
    await this.whole('the first start');
    for (const from of ids) {
      const servers: Record<number, ServerAddresses> = {};
      for (const [to, addresses] of this.cluster.config.servers) {
        const cable = await Cable.to(addresses.mailboxAddr);
        this.cables.push({ from, to, cable });
        servers[to] = from === to ? addresses : { ...addresses, mailboxAddr: cable.address };
      }
      const common = parse(readFileSync(this.cluster.configPath, 'utf8')) as object;
      writeFileSync(this.configOf(from), stringify({ ...common, servers }));
    }
    await this.kill(ids);
    this.heal();
  }

  unplug(isCut: (from: number, to: number) => boolean): void {
    for (const { from, to, cable } of this.cables) cable.plug(!isCut(from, to));
  }

  async kill(victims: readonly number[]): Promise<void> {
    await Promise.all(victims.map((id) => this.cluster.stopServer(id, 'SIGKILL')));
  }

  heal(): void {
    this.unplug(() => false);
    for (const id of ids) {
      if (this.cluster.running.includes(id)) process.kill(this.cluster.pid(id), 'SIGCONT');
      else this.cluster.startServer(id, this.configOf(id));
    }
  }

  /** Waits until all five servers vote and pass the test. */
  whole(what: string, test: (status: ServerStatus) => boolean = () => true): Promise<true> {
    return this.cluster.waitFor(what, patience, async () => {
      const statuses = await this.cluster.statuses();
      const voting = statuses.filter(({ isLearner, voters }) => !isLearner && voters.length === ids.length);
      return voting.filter(test).length === ids.length ? true : undefined;
    });
  }

  async stop(): Promise<void> {
    await this.kill(this.cluster.running);
    await this.cluster.stop();
    for (const { cable } of this.cables) cable.close();
  }

  private configOf(id: number): string {
    return join(this.cluster.directory, `config-${id}.yaml`);
  }
}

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
