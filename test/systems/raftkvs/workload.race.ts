import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import { freePorts, LocalCluster } from '../../../systems/raftkvs/local-cluster.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { codeOf } from '../../../systems/shared/text.ts';
import { seededRandom } from '../../seeded-random.ts';
import { programArguments } from './run-program.ts';
import { patience, WiredCluster } from './wired-cluster.ts';
import { connectOverEtcd } from './workload/over-etcd.ts';
import { Workload } from './workload/workload.ts';
import type { Access, Client } from './workload/workload.ts';

// Three server processes, whose system time keeps jumping, suffer each fault COUNT times under the simulation's workload.

const seed = Number(process.env['SEED'] ?? 1);
const rounds = Number(process.env['COUNT'] ?? 1);
const servers = [1, 2, 3];

/** Preloaded into a server: its system time jumps every 700 ms, by up to an hour either way. */
const jumpingTime = `
  const [offsets, { now }] = [[0, 3_600_000, 900, -3_600_000, -900], Date];
  Date.now = () => now() + offsets[(Math.floor(performance.now() / 700) + process.pid) % offsets.length];`;

/** A connection that may end without a word, like a process that dies. Its users then start again on a new one. */
class MortalClient {
  private readonly open: () => Promise<Access>;
  private current: Promise<Access>;

  constructor(open: () => Promise<Access>) {
    this.open = open;
    this.current = this.open();
  }

  readonly run: Client = async (user) => {
    for (;;) {
      const { current } = this;
      try {
        return await user(await current);
      } catch (error) {
        if (current === this.current || codeOf(error) !== 'RAFTKVS_CLOSED') throw error;
      }
    }
  };

  async crash(): Promise<void> {
    const { store } = await this.current;
    this.current = this.open();
    await store.close();
  }

  async close(): Promise<void> {
    await (await this.current).store.close();
  }
}

type Fault = (leader: number, follower: number) => unknown;

/** The users of the lock are the clients 5 and 6. */
function faultsOf(wired: WiredCluster, clients: readonly MortalClient[]): readonly Fault[] {
  const isolate = (...group: number[]): void =>
    wired.unplug((from, to) => group.includes(from) !== group.includes(to));
  return [
    (leader) => wired.kill([leader]),
    (_, follower) => wired.kill([follower]),
    () => wired.kill(servers),
    (leader) => process.kill(wired.cluster.pid(leader), 'SIGSTOP'),
    (leader) => isolate(leader, 5),
    (leader) => wired.unplug((from, to) => to === leader && servers.includes(from)),
    () => isolate(5),
    () => isolate(6),
    () => Promise.all(clients.map((client) => client.crash())),
  ];
}

it.for(['the library', "etcd's API"])(
  `with seed ${seed}, real servers keep the guarantees of transactions, leases, watches and locks through %s`,
  { timeout: 600_000 * rounds },
  async (api, { onTestFinished }) => {
    const addresses = (await freePorts(servers.length)).map((port) => `127.0.0.1:${port}`);
    const random = seededRandom(seed);
    const faultRandom = seededRandom(seed + 1);
    const cluster = await LocalCluster.start({
      numServers: servers.length,
      numClients: 1,
      settings: { snapshotEntries: 20 },
      serverProgram: programArguments('server'),
      serverFlags: (id) => ['--etcd', addresses[id - 1] ?? '', '--etcd-timeout', '1s'],
      nodeArguments: ['--import', `data:text/javascript,${encodeURIComponent(jumpingTime)}`],
    });
    const wired = new WiredCluster(cluster);
    onTestFinished(() => wired.stop());
    await wired.wire([4, 5, 6]);

    const counts: Record<string, number> = {};
    const workload = new Workload({
      keptChanges: 30_000,
      restMilliseconds: 300,
      shortestTtlSeconds: 2,
      nowMilliseconds: () => performance.now(),
      random,
      sleep,
      note: (name) => void (counts[name] = (counts[name] ?? 0) + 1),
    });
    const start = (id: number, requestTimeoutMilliseconds?: number): MortalClient => {
      const client = new MortalClient(async () => {
        // One client always uses the library, so that the two kinds contend for the lock. Only that kind has cables.
        const access =
          api === 'the library' || id === 5
            ? await openConnection(wired.configOf(id), { clientIds: [], requestTimeoutMilliseconds })
            : connectOverEtcd(addresses);
        workload.ledger.observe(access.operations);
        return access;
      });
      onTestFinished(() => client.close());
      return client;
    };
    const clients = [start(4), start(5), start(6, 700)] as const;
    // With this much data and history, a snapshot is sent in several parts.
    await wired.whole('the start with cables');
    for (const id of servers) {
      const ballast = plainPut(`ballast/${id}`, String(id).repeat(400_000));
      await clients[1].run(({ operations }) => operations.execute(ballast));
    }

    await workload.run([clients[0].run, clients[1].run, clients[2].run], async () => {
      const faults = Array.from({ length: rounds }, () => faultsOf(wired, clients)).flat();
      const shuffled = faults
        .map((fault) => ({ fault, rank: faultRandom() }))
        .sort((a, b) => a.rank - b.rank);
      for (const { fault } of shuffled) {
        const { id: leader } = await cluster.leader(patience);
        await fault(leader, ((leader + Math.floor(2 * faultRandom())) % servers.length) + 1);
        await sleep(1_000 + 2_000 * faultRandom());
        wired.heal();
        const writes = counts['a guarded write'];
        await cluster.waitFor('the next holder', patience, () =>
          Promise.resolve(counts['a guarded write'] !== writes || undefined),
        );
      }
    });
    console.log(api, { answers: workload.ledger.answers, revisions: workload.ledger.revision, ...counts });
    expect(workload.ledger.answers).toBeGreaterThan(100);
  },
);
