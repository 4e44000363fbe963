import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { pino } from 'pino';
import { SimulationError } from 'mpcal-ts/testing';
import type { SimulatedNode, SimulationOptions, World } from 'mpcal-ts/testing';
import { connect, parseConfig, startServer } from '../../../systems/raftkvs/index.ts';
import type { RaftkvsClient, RaftkvsConfig, RunningServer } from '../../../systems/raftkvs/index.ts';
import type { Interpose } from '../../../systems/raftkvs/protocol/bind-server.ts';

import { ask, keyValueModel, newHistory, randomRequest } from './random-requests.ts';

const specFile = (name: string): string =>
  fileURLToPath(new URL(`../../../specs/raftkvs/${name}`, import.meta.url));

/** All kinds but the forgetful disk: Raft assumes that a confirmed write stays. */
const faults = ['delay', 'loss', 'partition', 'crash', 'pause', 'clockJump', 'slowDisk', 'fullDisk'] as const;

const logger = pino({ level: 'silent' });

const addressesOf = (id: number) => ({ mailboxAddr: `server${id}:1`, monitorAddr: `server${id}:2` });

/** The real servers and clients of raftkvs in a simulated world. */
class Site {
  readonly history = newHistory();
  /** The configuration file, which the operator keeps up to date. */
  config: RaftkvsConfig;
  /** The longest time that `work` has waited for an answer. */
  longestMilliseconds = 0;
  private readonly world: World;
  private readonly founders: readonly number[];
  private readonly servers = new Map<number, SimulatedNode<RunningServer>>();
  private readonly notes = new Map<number, Map<string, string>>();
  private readonly hooks: { readonly interpose?: Interpose };
  private requests = 0;

  constructor(world: World, founders: readonly number[], hooks: Site['hooks'] = {}) {
    this.hooks = hooks;
    this.world = world;
    this.founders = founders;
    this.config = this.configWith([]);
    for (const id of founders) this.startServer(id);
  }

  server(id: number): SimulatedNode<RunningServer> {
    return this.servers.get(id) as SimulatedNode<RunningServer>;
  }

  /** Without an id, the client is a guest. */
  startClient(name: string, id?: number): SimulatedNode<RaftkvsClient> {
    return this.world.start(name, () =>
      connect(this.config, {
        clientIds: id === undefined ? [] : [id],
        tls: { cert: 'missing.pem', key: 'missing.key' },
        ...this.hooks,
      }),
    );
  }

  /** Makes random requests until `count` of them have been answered. */
  async work(client: SimulatedNode<RaftkvsClient>, count: number): Promise<void> {
    for (let answered = 0; answered < count;) {
      const request = randomRequest(this.world.random, `value${(this.requests += 1)}`);
      const start = this.world.nowMilliseconds;
      try {
        await client.call((store) => this.history.record(request, () => ask(store, request)));
        this.longestMilliseconds = Math.max(this.longestMilliseconds, this.world.nowMilliseconds - start);
        answered += 1;
      } catch (error) {
        if (!(error instanceof SimulationError)) throw error;
      }
      await this.world.sleep(100 * this.world.random());
    }
  }

  /** The steps of "Adding and removing servers" in docs/raftkvs-operations.md. */
  async add(id: number, operator: SimulatedNode<RaftkvsClient>): Promise<void> {
    this.config = this.configWith([...this.servers.keys(), id].filter((one) => !this.founders.includes(one)));
    this.startServer(id);
    let tries = 0;
    await operator.retry(async (store) => {
      const isRepeated = (tries += 1) > 1;
      await store.addServer(id, addressesOf(id)).catch((error: unknown) => {
        // The operator crashed after its earlier request had taken effect.
        if (!isRepeated || !String(error).includes('it is a member already')) throw error;
      });
    });
    await this.allVote();
  }

  /** Stops a server as SIGTERM does, starts it again after a time, and waits until it is ready. */
  async restart(id: number, downMilliseconds: number): Promise<void> {
    const server = this.server(id);
    await server.call((running) => running.handOver().then(() => running.stop()));
    // A crash may be a loss of power, which would swallow the last packets.
    await this.world.sleep(5);
    await server.crash({ milliseconds: downMilliseconds });
    await this.world.until(async () => (await server.retry((running) => running.health())).isReady);
  }

  async allVote(): Promise<void> {
    for (const server of this.servers.values()) {
      await this.world.until(async () => {
        const { isLearner, voters } = await server.retry((running) => running.status());
        return !isLearner && voters.length === this.servers.size;
      });
    }
  }

  /** Once a new leader is elected, a client must find it without a timeout. Ends the random faults. */
  async requireFailover(client: SimulatedNode<RaftkvsClient>): Promise<void> {
    const { world } = this;
    const timeout = this.config.clientRequestTimeout;
    world.heal();
    await world.sleep(timeout);
    await this.work(client, 1);
    for (const server of this.servers.values()) {
      const { role } = await server.retry((running) => running.status());
      if (role === 'leader') await server.crash({ milliseconds: Infinity });
    }
    await world.sleep(2 * timeout);
    const start = world.nowMilliseconds;
    await this.work(client, 1);
    assert.ok(
      world.nowMilliseconds - start < timeout,
      'the client waited for its timeout to find the leader',
    );
  }

  async requireOneCluster(): Promise<void> {
    const statuses = await Promise.all(
      [...this.servers.values()].map((one) => one.retry((running) => running.status())),
    );
    const names = new Set(statuses.flatMap(({ cluster }) => cluster ?? []));
    if (names.size > 1) throw new Error(`the servers form the clusters ${[...names].join(' and ')}`);
  }

  /** Empties the data directory, and perhaps the rest of the disk too. */
  async loseData(id: number, isWholeDisk: boolean): Promise<void> {
    await this.server(id).crash({ erase: true, milliseconds: Infinity });
    if (isWholeDisk) this.notes.get(id)?.clear();
  }

  private startServer(id: number): void {
    const notes = new Map<string, string>();
    const noteFiles = { read: notes.get.bind(notes), write: notes.set.bind(notes) };
    const host = async (): Promise<RunningServer> => {
      const server = await startServer(this.config, id, { logger, noteFiles, ...this.hooks });
      void server.failed.catch(() => server.stop());
      return server;
    };
    this.notes.set(id, notes);
    this.servers.set(id, this.world.start(`server${id}`, host));
  }

  private configWith(added: readonly number[]): RaftkvsConfig {
    const listed = (ids: readonly number[]): object =>
      Object.fromEntries(ids.map((id) => [id, addressesOf(id)]));
    const settings = {
      numServers: this.founders.length,
      numClients: 2,
      persist: true,
      dataDir: 'data',
      snapshotEntries: 10,
      leaderElection: { timeout: '400ms', timeoutOffset: '400ms' },
      appendEntriesSendInterval: '150ms',
      // A simulation reads none of these files.
      tls: { ca: 'missing.pem', cert: 'missing.pem', key: 'missing.key' },
      servers: listed(this.founders),
      ...(added.length > 0 && { addedServers: listed(added) }),
      clients: { 1: { mailboxAddr: 'client1:1' }, 2: { mailboxAddr: 'client2:1' } },
    };
    return parseConfig(JSON.stringify(settings), 'simulated.yaml');
  }
}

type Trial = readonly [options: SimulationOptions, scenario: (world: World) => Promise<void>];

/** Three servers and two clients. The spec must explain every event. */
export const steadyClusterWith = (hooks: Site['hooks']): Trial => [
  { spec: specFile('recorded.tla'), assumptions: specFile('recorded.json'), faults },
  async (world) => {
    const site = new Site(world, [1, 2, 3], hooks);
    const [first, second] = [site.startClient('client1', 1), site.startClient('client2', 2)];
    await Promise.all([site.work(first, 10), site.work(second, 10)]);
    await site.requireFailover(first);
    site.history.assertLinearizable(keyValueModel);
  },
];

export const steadyCluster = steadyClusterWith({});

/** Servers are restarted in any order. No request waits as long as an election timeout, and the spec explains all. */
export const rollingRestart: Trial = [
  { spec: specFile('recorded.tla'), assumptions: specFile('recorded.json'), faults: [] },
  async (world) => {
    const site = new Site(world, [1, 2, 3]);
    const clients = [site.startClient('client1', 1), site.startClient('client2', 2)];
    await Promise.all([site.allVote(), ...clients.map((client) => site.work(client, 1))]);
    site.longestMilliseconds = 0;
    let isRestarting = true;
    const restartAll = async (): Promise<void> => {
      for (let round = 0; round < 6; round += 1)
        await site.restart(1 + Math.floor(3 * world.random()), 200 + 3_000 * world.random() ** 3);
      isRestarting = false;
    };
    const load = clients.map(async (client, position) => {
      // The second client pauses, and so misses redirects.
      for (; isRestarting; await world.sleep(position * 1_000 * world.random())) await site.work(client, 1);
    });
    await Promise.all([restartAll(), ...load]);
    site.history.assertLinearizable(keyValueModel);
    const { longestMilliseconds, config } = site;
    assert.ok(
      longestMilliseconds < config.leaderElection.timeout,
      `a request waited ${longestMilliseconds} ms`,
    );
  },
];

/**
 * One server grows to three. After a blackout, one of them has lost its data, and they return in any order. In the end,
 * one stays down. No single model explains such a run, because the constant `AddedServers` changes with the file.
 */
export const growingCluster: Trial = [
  { spec: false, faults },
  async (world) => {
    const site = new Site(world, [1]);
    const anyOrder = (): number[] =>
      [1, 2, 3]
        .map((id) => ({ id, rank: world.random() }))
        .sort((a, b) => a.rank - b.rank)
        .map(({ id }) => id);
    const [veteran, operator] = [site.startClient('veteran'), site.startClient('operator')];
    const grow = async (): Promise<void> => {
      for (const id of [2, 3]) await site.add(id, operator);
    };
    await Promise.all([site.work(veteran, 8), grow()]);

    for (const id of [1, 2, 3]) await site.server(id).crash({ milliseconds: Infinity });
    await site.loseData(anyOrder()[0] as number, world.random() < 0.5);
    const comeBack = async (): Promise<void> => {
      for (const id of anyOrder()) {
        site.server(id).restart();
        await world.sleep(5_000 * world.random());
      }
    };
    await Promise.all([
      site.work(site.startClient('newcomer'), 6),
      comeBack().then(() => site.requireOneCluster()),
    ]);
    site.history.assertLinearizable(keyValueModel);

    await site.allVote();
    await site.server(anyOrder()[0] as number).crash({ milliseconds: Infinity });
    await site.work(veteran, 3);
    site.history.assertLinearizable(keyValueModel);
  },
];
