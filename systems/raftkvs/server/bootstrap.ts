import {
  cardinality,
  ensureMPCalContextConfigs,
  fieldOf,
  newMonitor,
  nodeEnvironment,
  Scheduler,
  startHub,
  withDurability,
  withScheduler,
} from 'mpcal-ts/runtime';
import type { Environment, Hub, Monitor, MPCalContext } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { messageOf } from '../../shared/text.ts';
import { serversInWords } from '../config/config.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { defaultSnapshotEntries } from '../config/schema.ts';
import { RaftkvsError } from '../errors.ts';
import { bindServer } from '../protocol/bind-server.ts';
import type { Interpose } from '../protocol/bind-server.ts';
import { clusterConstants } from '../protocol/constants.ts';
import { serversOf, votersOf } from '../protocol/members.ts';
import { NodeIds } from '../protocol/node-ids.ts';
import { versionFeature } from '../protocol/peer-versions.ts';
import { frameLimitBytes } from '../protocol/requests.ts';
import { lastIndexOf, newServerVariables, nil } from '../protocol/server-variables.ts';
import type { ServerVariables } from '../protocol/server-variables.ts';
import { startFailure } from '../start-failure.ts';
import { scheduling } from '../protocol/scheduling.ts';
import { CompactionPolicy } from './compaction-policy.ts';
import { ServerLog } from './log.ts';
import { newServerMetrics } from './metrics.ts';
import type { ServerMetrics } from './metrics.ts';
import { ServerNetwork } from './network.ts';
import { serverParameters } from './parameters.ts';
import type { Observable, ServerStatus } from './status.ts';
import { openServerStorage } from './storage.ts';
import type { ServerStorage } from './storage.ts';

export interface ServerOptions {
  readonly logger: Logger;
  /** The clock, randomness and event loop. Defaults to Node's. */
  readonly environment?: Environment;
  /** Wraps each resource, for tests. */
  readonly interpose?: Interpose;
  /** Lets the data directory with this incarnation vote before the cluster accepts it. May lose acknowledged writes. */
  readonly trustData?: string | undefined;
}

/** A server that runs in this process. */
export interface RunningServer extends Observable {
  readonly id: number;
  /** Rejects with RAFTKVS_FAILED on a fatal error, after which the caller must still call `stop`. Never resolves. */
  readonly failed: Promise<never>;
  /** Flushes to disk and releases the addresses and the directory. Idempotent. */
  stop(): Promise<void>;
}

/** Every client process holds a connection. */
const connectionLimit = 65_536;

/** Milliseconds between reports of connections dropped because of misbehaving peers. */
const dropReportInterval = 10_000;

/**
 * Starts a server of a cluster in this process and recovers what it had on disk. Rejects with RAFTKVS_CANNOT_START when an address is in
 * use, or the data directory cannot be used, belongs to another server or holds damaged data.
 */
export async function startServer(
  config: RaftkvsConfig,
  id: number,
  options: ServerOptions,
): Promise<RunningServer> {
  const addresses = config.servers.get(id);
  if (addresses === undefined) {
    throw new RaftkvsError(
      'RAFTKVS_CANNOT_START',
      `there is no server ${id}: the configuration has ${serversInWords(config)}`,
    );
  }
  const { logger, environment = nodeEnvironment(), interpose, trustData } = options;
  const scheduler = new Scheduler(environment, scheduling);
  const opened: (() => Promise<void>)[] = [];
  try {
    const storage = await openServerStorage(config, id, scheduler);
    opened.push(() => storage.store.close());
    const isVouchedFor = trustData !== undefined;
    if (isVouchedFor && trustData !== storage.incarnation) {
      const message = `--trust-data names ${trustData}, but the data directory is ${storage.incarnation}: omit the flag`;
      throw new RaftkvsError('RAFTKVS_CANNOT_START', message);
    }
    const hubOptions = { environment, frameLimitBytes, connectionLimit, features: [versionFeature] };
    const hub = await startHub({ listenAddress: addresses.mailboxAddr, ...hubOptions }).catch(
      (error: unknown) => {
        throw startFailure(error, `servers.${id}.mailboxAddr ${addresses.mailboxAddr}`);
      },
    );
    opened.push(() => hub.close());
    const monitor = await newMonitor(addresses.monitorAddr, { environment, connectionLimit }).catch(
      (error: unknown) => {
        throw startFailure(error, `servers.${id}.monitorAddr ${addresses.monitorAddr}`);
      },
    );
    return new Server(config, id, {
      environment,
      scheduler,
      interpose,
      logger,
      storage,
      hub,
      monitor,
      isVouchedFor,
    });
  } catch (error) {
    for (const close of opened.reverse()) await close();
    throw error;
  }
}

interface ServerParts {
  readonly environment: Environment;
  readonly scheduler: Scheduler;
  readonly interpose: Interpose | undefined;
  readonly logger: Logger;
  readonly storage: ServerStorage;
  readonly hub: Hub;
  readonly monitor: Monitor;
  readonly isVouchedFor: boolean;
}

class Server implements RunningServer {
  readonly id: number;
  readonly failed: Promise<never>;
  private readonly parts: ServerParts;
  private readonly variables: ServerVariables;
  private readonly network: ServerNetwork;
  private readonly contexts: readonly MPCalContext[];
  private readonly serverMetrics: ServerMetrics;
  private readonly log: ServerLog;
  private readonly reports: readonly NodeJS.Timeout[];
  private stopping: Promise<void> | undefined = undefined;

  constructor(config: RaftkvsConfig, id: number, parts: ServerParts) {
    const { environment, scheduler, interpose, logger, storage, hub, monitor, isVouchedFor } = parts;
    this.id = id;
    this.parts = parts;
    this.serverMetrics = newServerMetrics({
      status: () => this.status(),
      networkCounters: () => hub.counters,
    });
    this.log = new ServerLog(logger, storage);
    this.network = new ServerNetwork(config, id, parts, this.log);
    const compaction = new CompactionPolicy(
      config.snapshotEntries ?? defaultSnapshotEntries,
      environment.clock,
    );
    this.variables = this.newVariables(compaction);
    const resources = { ...this.network.resources, storage, compaction, isVouchedFor };
    const parameters = serverParameters(config, id, this.variables, resources, environment);
    const shared = ensureMPCalContextConfigs(
      clusterConstants(config, this.network.addresses.addedServers),
      withScheduler(scheduler),
      withDurability(storage.store),
    );
    this.contexts = bindServer(new NodeIds(config.numServers), id, parameters, shared, interpose);
    this.network.learn(this.variables.members.value);
    const addresses = config.servers.get(id);
    logger.info(
      { event: 'start', id, ...addresses },
      `server ${id} of ${config.servers.size} at ${addresses?.mailboxAddr}`,
    );
    this.log.recovered();
    this.failed = this.run();
    // Callers need not await `failed`.
    this.failed.catch(() => undefined);
    this.reports = [
      setInterval(() => this.reportDrops(), dropReportInterval).unref(),
      setInterval(() => this.log.standing(), 1_000).unref(),
    ];
    monitor.register(id);
  }

  status(): ServerStatus {
    const { storage } = this.parts;
    const leader = Number(this.variables.leader.value);
    const members = this.variables.members.value;
    const voters = votersOf(members);
    return {
      id: this.id,
      role: this.variables.state.value as ServerStatus['role'],
      term: Number(storage.currentTerm.value),
      leader: leader === nil ? null : leader,
      commitIndex: Number(this.variables.commitIndex.value),
      logLength: lastIndexOf(this.variables.log.value),
      keys: cardinality(this.variables.smDomain.value),
      snapshotIndex: fieldOf(storage.snapshot.value, 'index') as number,
      cluster: storage.cluster.value === '' ? null : (storage.cluster.value as string),
      incarnation: storage.incarnation,
      isLearner: storage.isLearner.value === true || !voters.includes(this.id),
      servers: [...serversOf(members).keys()],
      voters,
    };
  }

  metrics(): Promise<string> {
    return this.serverMetrics.text();
  }

  stop(): Promise<void> {
    this.stopping ??= this.shutDown();
    return this.stopping;
  }

  private run(): Promise<never> {
    return new Promise((_resolve, reject) => {
      for (const context of this.contexts) {
        context.run().catch((cause: unknown) => {
          this.parts.monitor.markFailed(this.id);
          this.parts.logger.fatal({ event: 'failed', err: cause }, `cannot continue: ${messageOf(cause)}`);
          reject(
            new RaftkvsError('RAFTKVS_FAILED', `server ${this.id} cannot continue: ${messageOf(cause)}`, {
              cause,
            }),
          );
        });
      }
    });
  }

  private newVariables(compaction: CompactionPolicy): ServerVariables {
    const { recovered, snapshot } = this.parts.storage;
    compaction.observeLog(recovered);
    return newServerVariables(recovered, snapshot.value, {
      state: (state) => {
        // The term may belong to the same section, and is committed after the role.
        queueMicrotask(() => this.log.role(state));
        if (state === 'candidate') this.serverMetrics.electionStarted();
        if (state === 'leader') this.serverMetrics.leadershipWon();
      },
      leader: (leader) => queueMicrotask(() => this.log.leader(leader, this.id)),
      members: (members) => {
        this.network.learn(members);
        this.log.members(members, this.id);
      },
      log: (log) => compaction.observeLog(log),
      matchIndex: (matches, before) => compaction.observeMatches(matches, before),
      transfers: (transfers, before) => compaction.observeTransfers(transfers, before),
    });
  }

  private reportDrops(): void {
    this.log.drops(this.parts.hub.counters, 'mailbox');
    this.log.drops(this.parts.monitor.counters, 'monitor');
  }

  private async shutDown(): Promise<void> {
    const { storage, hub, monitor, logger } = this.parts;
    for (const report of this.reports) clearInterval(report);
    this.reportDrops();
    await Promise.all([monitor.close(), ...this.contexts.map((context) => context.stop())]);
    // Committed messages are sent once the disk has synced. After a storage failure, none are sent.
    if (storage.store.failure === undefined) await storage.store.whenIdle();
    await this.network.close();
    await hub.close();
    if (storage.store.failure === undefined) await storage.store.close();
    else await storage.store.storage.close();
    logger.info({ event: 'stopped' }, `server ${this.id} stopped`);
  }
}
