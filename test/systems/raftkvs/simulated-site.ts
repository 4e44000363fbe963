import assert from 'node:assert/strict';
import { pino } from 'pino';
import { SimulationError } from 'mpcal-ts/testing';
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import { parseConfig, RaftkvsError, startServer } from '../../../systems/raftkvs/index.ts';
import type { RaftkvsClient, RaftkvsConfig, RunningServer } from '../../../systems/raftkvs/index.ts';
import type { Interpose } from '../../../systems/raftkvs/protocol/interpose.ts';
import { notePath } from '../../../systems/raftkvs/server/note-files.ts';
import type { ServerStatus } from '../../../systems/raftkvs/server/status.ts';
import { dataDirectory } from '../../../systems/raftkvs/server/storage.ts';
import type { Logger } from '../../../systems/shared/log.ts';
import { play } from '../../simulation/play.ts';
import { ask, newHistory, randomRequest } from './random-requests.ts';
import type { Request } from './random-requests.ts';

/** All kinds but the forgetful disk: Raft assumes that a confirmed write stays. */
export const faults = [
  'delay',
  'loss',
  'partition',
  'crash',
  'pause',
  'clockJump',
  'slowDisk',
  'fullDisk',
] as const;

const silent = pino({ level: 'silent' });

export const addressesOf = (id: number) => ({ mailboxAddr: `server${id}:1`, monitorAddr: `server${id}:2` });

export interface SiteOptions {
  readonly hooks?: { readonly interpose?: Interpose };
  /** The logger of all servers. Default: a silent one. */
  readonly logger?: Logger;
  /** Runs first in each life of a server. */
  readonly beforeStart?: () => void;
  /** These servers run from the start, and may be added to the cluster later. */
  readonly spares?: readonly number[];
  /** Replaces keys of the configuration file. */
  readonly settings?: object;
}

/** The real servers and clients of raftkvs in a simulated world. */
export class Site {
  readonly history = newHistory();
  /** The configuration file, which the operator keeps up to date. */
  config: RaftkvsConfig;
  /** The longest time that `work` has waited for an answer. */
  longestMilliseconds = 0;
  /** The servers that start with an earlier file. */
  readonly outdatedConfigs = new Map<number, RaftkvsConfig>();
  readonly world: World;
  readonly servers = new Map<number, SimulatedNode<RunningServer>>();
  readonly clients: SimulatedNode<RaftkvsClient>[] = [];
  private readonly founders: readonly number[];
  /** The latest life of each server, which may be over. */
  private readonly lives = new Map<number, RunningServer>();
  private readonly notes = new Map<number, Map<string, string>>();
  /** The directory that the operator trusts, for each server that has one. */
  private readonly trusted = new Map<number, string>();
  private readonly options: SiteOptions;
  private requests = 0;
  private lastTask: Promise<void> = Promise.resolve();

  constructor(world: World, founders: readonly number[], options: SiteOptions = {}) {
    const { spares = [] } = options;
    this.options = options;
    this.world = world;
    this.founders = founders;
    this.config = this.configWith(spares);
    for (const id of [...founders, ...spares]) this.startServer(id);
  }

  server(id: number): SimulatedNode<RunningServer> {
    return this.servers.get(id) as SimulatedNode<RunningServer>;
  }

  /** Waits for a leader, and returns the status of the one with the latest term. It may have crashed. */
  async leader(): Promise<ServerStatus> {
    const leaders = (): ServerStatus[] =>
      [...this.lives.values()].map((one) => one.status()).filter(({ role }) => role === 'leader');
    while (leaders().length === 0) await this.world.sleep(5);
    return leaders().reduce((best, one) => (one.term > best.term ? one : best));
  }

  /** Without an id, the client is a guest. `onOpen` runs in each of its lives. */
  startClient(
    name: string,
    id?: number,
    requestTimeoutMilliseconds?: number,
    onOpen?: (connection: Connection) => void,
  ): SimulatedNode<RaftkvsClient> {
    const client = this.world.start(name, async () => {
      const connection = await openConnection(this.config, {
        clientIds: id === undefined ? [] : [id],
        requestTimeoutMilliseconds,
        tls: { cert: 'missing.pem', key: 'missing.key' },
        ...this.options.hooks,
      });
      onOpen?.(connection);
      return connection.store;
    });
    this.clients.push(client);
    return client;
  }

  newRequest(): Request {
    return randomRequest(this.world.random, `value${(this.requests += 1)}`);
  }

  /** Records a request in the history. Returns false if its result is unknown, after a crash or a timeout. */
  async submit(client: SimulatedNode<RaftkvsClient>, request: Request): Promise<boolean> {
    const start = this.world.nowMilliseconds;
    const recorded = { ...request };
    const refusal = (error: unknown): string => {
      if (!(error instanceof RaftkvsError)) throw error;
      if (error.code === 'RAFTKVS_KEY_REUSED') return 'reused';
      if (error.code !== 'RAFTKVS_FULL' && error.code !== 'RAFTKVS_NOT_UPGRADED') throw error;
      recorded.isRefused = true;
      return 'refused';
    };
    try {
      await client.call((store) => this.history.record(recorded, () => ask(store, request).catch(refusal)));
    } catch (error) {
      const isInDoubt = error instanceof RaftkvsError && error.code === 'RAFTKVS_NO_ANSWER';
      if (isInDoubt || error instanceof SimulationError) return false;
      throw error;
    }
    this.longestMilliseconds = Math.max(this.longestMilliseconds, this.world.nowMilliseconds - start);
    return true;
  }

  /** Makes random requests until `count` of them have been answered. */
  async work(client: SimulatedNode<RaftkvsClient>, count: number): Promise<void> {
    for (let answered = 0; answered < count; await this.world.sleep(100 * this.world.random()))
      if (await this.submit(client, this.newRequest())) answered += 1;
  }

  /** An operator does one task at a time. */
  inTurn(task: () => Promise<void>): Promise<void> {
    return (this.lastTask = this.lastTask.then(task));
  }

  /** Lists a new server in the configuration file, and starts it. */
  provide(id: number): void {
    this.config = this.configWith([...this.servers.keys(), id].filter((one) => !this.founders.includes(one)));
    this.startServer(id);
  }

  /** The steps of "Adding and removing servers" in docs/raftkvs/operations.md. */
  async add(id: number, operator: SimulatedNode<RaftkvsClient>): Promise<void> {
    this.provide(id);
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

  /** Waits until all members vote, and have committed as much as the leader has now. */
  async allCaughtUp(): Promise<void> {
    const { commitIndex } = await this.leader();
    await this.world.until(async () => {
      const { servers } = await this.leader();
      const statuses = await Promise.all(servers.map((id) => this.server(id).retry((one) => one.status())));
      return statuses.every(
        (one) => !one.isLearner && one.voters.join() === servers.join() && one.commitIndex >= commitIndex,
      );
    });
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
    this.trusted.delete(id);
    if (isWholeDisk) this.notes.get(id)?.clear();
  }

  /** Makes a server a learner at its next start, as a copy of its directory or a missing `ANCHOR` does. */
  unanchor(id: number): void {
    const notes = this.notes.get(id) as Map<string, string>;
    const path = notePath(dataDirectory(this.config, id), 'last');
    notes.set(path, (notes.get(path) as string).replace(/^\w+/u, 'another'));
  }

  /** Restarts a server with `--trust-data`. */
  async trust(id: number): Promise<void> {
    const { incarnation } = await this.server(id).retry((running) => running.status());
    this.trusted.set(id, incarnation);
    await this.server(id).crash({ milliseconds: 50 });
  }

  private startServer(id: number): void {
    const notes = new Map<string, string>();
    const noteFiles = { read: notes.get.bind(notes), write: notes.set.bind(notes) };
    const host = async (): Promise<RunningServer> => {
      this.options.beforeStart?.();
      const { logger = silent } = this.options;
      const options = { logger, noteFiles, trustData: this.trusted.get(id), ...this.options.hooks };
      const server = await startServer(this.outdatedConfigs.get(id) ?? this.config, id, options);
      void server.failed.catch(() => server.stop());
      this.lives.set(id, server);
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
      ...this.options.settings,
    };
    return parseConfig(JSON.stringify(settings), 'simulated.yaml');
  }
}

/** Runs a scene without random faults, on three servers that all vote and a client that has had an answer. */
export async function withSite(
  settings: object,
  scene: (site: Site, client: SimulatedNode<RaftkvsClient>) => Promise<void>,
): Promise<void> {
  await play(async (world) => {
    const site = new Site(world, [1, 2, 3], { settings });
    const client = site.startClient('client1', 1);
    await site.allVote();
    await site.work(client, 1);
    await scene(site, client);
  });
}
