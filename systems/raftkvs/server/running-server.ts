import { asFunction, fieldOf } from 'mpcal-ts/runtime';
import type { Environment, Monitor, SystemNode, Timer, TlaFunctionLike, Value } from 'mpcal-ts/runtime';
import type { Logger } from '../../shared/log.ts';
import { codeOf, isStorageFailure, messageOf } from '../../shared/text.ts';
import { packageVersion } from '../../shared/version.ts';
import type { RaftkvsConfig } from '../config/config.ts';
import { defaultSnapshotEntries } from '../config/schema.ts';
import { RaftkvsError } from '../errors.ts';
import type { CompiledSpec } from '../module/compiled-spec.ts';
import { constantsOf } from '../protocol/constants.ts';
import type { Description } from '../protocol/descriptions.ts';
import type { Interpose } from '../protocol/interpose.ts';
import { linkOptions } from '../protocol/links.ts';
import { serversOf, votersOf } from '../protocol/members.ts';
import { loggedLevel } from '../protocol/peer-versions.ts';
import { commandsByType } from '../protocol/request-kinds.ts';
import {
  historyExtentOf,
  lastIndexOf,
  lastTermOf,
  leasesOf,
  newServerVariables,
  nil,
  revisionOf,
} from '../protocol/server-variables.ts';
import type { HistoryExtent, ServerVariables } from '../protocol/server-variables.ts';
import { BackupSource } from './backup-source.ts';
import { BulkTimer } from './bulk-timer.ts';
import { candidacyOf } from './candidacy.ts';
import { CompactionPolicy, staggered } from './compaction-policy.ts';
import { Contacts } from './contacts.ts';
import { FoundingTimer } from './founding-timer.ts';
import { FormerCluster, foundingMilliseconds } from './founding.ts';
import type { Circumstances } from './founding.ts';
import { HandOver } from './hand-over.ts';
import { Health } from './health.ts';
import { quotaParameter } from './history-room.ts';
import { IncarnationGuard } from './incarnation-guard.ts';
import { LaterSurvivorGuard } from './later-survivor.ts';
import { LocalReads } from './local-reads.ts';
import { ServerLog } from './log.ts';
import type { MemoryBudget } from './memory.ts';
import { newServerMetrics } from './metrics.ts';
import type { ServerMetrics } from './metrics.ts';
import { ServerNetwork } from './network.ts';
import { findNonMemberSurvivor } from './non-member-survivor.ts';
import { runArchetypes } from './parameters.ts';
import { Quota } from './quota.ts';
import { reportRecovery } from './recovery-report.ts';
import { RequestTimes } from './request-times.ts';
import { RulesGuard } from './rules-guard.ts';
import type { Rules } from './rules-guard.ts';
import type { ServerSecurity } from './security.ts';
import { describeServer, progressOf } from './self-description.ts';
import type { DescribedParts } from './self-description.ts';
import type { Observable, ServerHealth, ServerStatus } from './status.ts';
import type { ServerStorage } from './storage.ts';
import { TombstoneNote } from './tombstone-note.ts';
import { Tombstones } from './tombstones.ts';
import { WaitReport } from './wait-report.ts';

/** A server that runs in this process. */
export interface RunningServer extends Observable {
  readonly id: number;
  /** For the HTTP API, like the next. They may change in any release. */
  readonly spec?: CompiledSpec;
  readonly security: ServerSecurity;
  /**
   * Rejects with RAFTKVS_FAILED on a fatal error, or with RAFTKVS_CANNOT_START if the cluster applies the log by other
   * rules than this server's module, or has replaced its data directory. The caller must then still call `stop`. Never
   * resolves.
   */
  readonly failed: Promise<never>;
  /** For the HTTP API. The server is not ready while `condition` returns a cause. It may change in any release. */
  requireForReadiness(condition: () => string | undefined): void;
  /** Adds a request to the histogram `raftkvs_http_request_seconds`. `operation` must come from a small set. */
  recordHttpRequest(operation: string, statusCode: number, seconds: number): void;
  /** For the etcd API, like the next six. They may change in any release. */
  recordEtcdCall(method: string, code: string, seconds: number): void;
  /** Tells the other servers where this one serves the etcd API. */
  advertiseEtcd(url: string): void;
  /** The part of the status that costs nothing to read. `cluster` is empty until the cluster has a name. */
  glance(): Pick<ServerStatus, 'term' | 'leader'> & { readonly cluster: string };
  historyExtent(): HistoryExtent | undefined;
  /** From the first call on, the server also keeps its tombstones across restarts. */
  keepTombstones(): Tombstones;
  description(): Description;
  /** The cause for which the server is not ready, unless it is only that the server is a learner. */
  obstacle(): string | undefined;
  /** From the first call on, the server notes on its disk how far it has applied the log. */
  localReads(): LocalReads;
  /**
   * If this server leads, makes another one the leader and redirects its clients there. Call it before `stop`. Resolves
   * to false if the server does not lead, or if none has taken over within the election timeout; it then serves again.
   */
  handOver(): Promise<boolean>;
  /**
   * Flushes to disk and releases the addresses and the directory. Rejects with RAFTKVS_FAILED if the disk hangs or fails
   * meanwhile. Idempotent.
   */
  stop(): Promise<void>;
}

/** Milliseconds between reports of connections dropped because of misbehaving peers. */
const dropReportInterval = 10_000;
/** Milliseconds between measurements of the data. One every second would cost a busy server two percent. */
const usageReportInterval = 30_000;

interface ServerParts {
  readonly spec: CompiledSpec;
  readonly rules: Rules;
  readonly node: SystemNode<number>;
  readonly interpose: Interpose | undefined;
  readonly logger: Logger;
  readonly storage: ServerStorage;
  readonly security: ServerSecurity;
  readonly monitor: Monitor;
  readonly isVouchedFor: boolean;
  readonly budget: MemoryBudget;
}

export class Server implements RunningServer {
  readonly id: number;
  readonly spec: CompiledSpec;
  readonly security: ServerSecurity;
  readonly failed: Promise<never>;
  private readonly config: RaftkvsConfig;
  private readonly parts: ServerParts;
  private readonly variables: ServerVariables;
  private readonly network: ServerNetwork;
  private readonly backups: BackupSource;
  private readonly serverMetrics: ServerMetrics;
  private readonly requestTimes: RequestTimes;
  private readonly contacts: Contacts;
  private readonly quota: Quota;
  private readonly compaction: CompactionPolicy;
  private readonly checkup: Health;
  private readonly described: DescribedParts;
  private readonly succession: HandOver;
  private readonly log: ServerLog;
  private readonly waitReport: WaitReport;
  private readonly tombstones: Tombstones;
  private readonly tombstoneNote: TombstoneNote | undefined;
  private readonly rulesGuard: RulesGuard;
  private readonly incarnationGuard: IncarnationGuard;
  private readonly survivorGuard: LaterSurvivorGuard;
  private rejectFailed: (error: RaftkvsError) => void = () => undefined;
  private etcdUrl: string | undefined = undefined;
  private reads: LocalReads | undefined = undefined;
  private stopping: Promise<void> | undefined = undefined;

  constructor(config: RaftkvsConfig, parts: ServerParts) {
    const { node, interpose, logger, storage, monitor, isVouchedFor, budget } = parts;
    const { self: id, environment, hub } = node;
    this.id = id;
    this.spec = parts.spec;
    this.config = config;
    this.parts = parts;
    this.security = parts.security;
    this.serverMetrics = newServerMetrics(this, node);
    this.requestTimes = new RequestTimes(this.serverMetrics, environment.clock);
    this.log = new ServerLog(logger, storage);
    this.contacts = new Contacts(config, storage);
    const circumstances = { ...this.contacts.circumstances, isVouchedFor };
    const hadCluster = new FormerCluster(circumstances);
    this.rulesGuard = new RulesGuard({
      ...parts,
      hasEntries: () => lastIndexOf(this.variables.log.value) > 0,
      refuse: (message) => this.refuse('otherRules', message),
    });
    this.network = new ServerNetwork(config, {
      ...parts,
      checkSender: (message, features) => this.rulesGuard.check(message, features),
      admits: (message, features) => this.admits(message, features),
      onMessage: (message) => {
        this.log.message(message);
        this.waitReport.message(message);
        if (storage.cluster.value === '') hadCluster.observe(message);
        this.checkup.observe(message);
        this.requestTimes.received(message);
      },
      onSent: (message) => this.requestTimes.sent(message),
      describe: () => this.description(),
    });
    this.waitReport = new WaitReport(logger, config, this.network.addresses);
    const compaction = new CompactionPolicy(
      config.snapshotEntries ?? defaultSnapshotEntries,
      staggered(budget, id),
      environment.clock,
    );
    this.compaction = compaction;
    const bulkTimeout = new BulkTimer((index) => compaction.bytesAfter(index), environment);
    this.variables = this.newVariables(compaction, bulkTimeout);
    const guarded = { id, storage, logger, variables: this.variables, addresses: this.network.addresses };
    this.survivorGuard = new LaterSurvivorGuard({
      ...guarded,
      contacts: this.contacts.ids,
      listed: new Set(config.servers.keys()),
      isVouchedFor,
    });
    this.incarnationGuard = new IncarnationGuard({
      ...guarded,
      onDoubtsChanged: () => this.askPeers(),
      refuse: (message) => this.refuse('outdatedDirectory', message),
    });
    if (storage.directory !== undefined && environment.simulation === undefined)
      this.tombstoneNote = new TombstoneNote(
        storage.directory,
        storage.requireInPlace,
        storage.incarnation,
        logger,
      );
    this.tombstones = new Tombstones(this.tombstoneNote?.read());
    this.observeApplied();
    this.quota = new Quota(config.quota ?? budget.quotaBytes, this.variables);
    this.checkup = new Health(id, this.variables, storage, this.network.addresses);
    this.described = { ...parts, ...guarded, contacts: this.contacts.ids, health: this.checkup };
    // In the mode allow, nobody needs the certificate yet.
    if (config.tls?.mode !== 'allow') this.requireForReadiness(() => this.security.certificateFault());
    this.backups = new BackupSource(id, {
      ...parts,
      hub,
      link: linkOptions(config),
      variables: this.variables,
    });
    this.succession = new HandOver(id, {
      variables: this.variables,
      isCurrent: (server) => this.network.isCurrent(server),
      timeoutMilliseconds: config.leaderElection.timeout,
      clock: environment.clock,
      logger,
    });
    this.reportStart(circumstances);
    this.learn(this.variables.members.value);
    const running = runArchetypes(node, config, {
      spec: this.spec,
      constants: constantsOf(config, this.contacts.ids),
      variables: this.variables,
      network: this.network,
      isFull: this.quota,
      quotaBytes: quotaParameter(config, this.quota.limitBytes),
      isHandingOver: this.succession,
      storage,
      bulkTimeout,
      foundingTimeout: new FoundingTimer(foundingMilliseconds(config.leaderElection, circumstances), {
        id,
        contacts: this.contacts.ids,
        variables: this.variables,
        net: this.network.net,
        environment,
        logger,
      }),
      compaction,
      circumstances,
      hadCluster,
      electionHold: this.survivorGuard,
      interpose,
    });
    this.failed = new Promise((_resolve, reject) => (this.rejectFailed = reject));
    running.catch((cause) => this.rejectFailed(this.fail(cause)));
    // Callers need not await `failed`.
    this.failed.catch(() => undefined);
    const reports = [
      repeat(environment, dropReportInterval, () => this.reportDrops()),
      repeat(environment, usageReportInterval, () => this.reportUsage()),
      repeat(environment, 1_000, () => this.review()),
    ];
    // The node also closes when an archetype fails.
    hub.onClose(() => {
      for (const report of reports) report.cancel();
      this.backups.close();
      this.network.close();
    });
    monitor.register(id);
  }

  status(): ServerStatus {
    const { storage } = this.parts;
    const members = this.variables.members.value;
    return {
      id: this.id,
      ...progressOf(this.described),
      leader: this.glance().leader,
      logLength: lastIndexOf(this.variables.log.value),
      lastTerm: lastTermOf(this.variables.log.value),
      leases: leasesOf(this.variables.sm.value).size,
      heldWatches: this.requestTimes.countWatches(),
      usedBytes: this.quota.measure(),
      quotaBytes: this.quota.limitBytes,
      snapshotIndex: fieldOf(storage.snapshot.value, 'index') as number,
      cluster: storage.cluster.value === '' ? null : (storage.cluster.value as string),
      featureLevel: loggedLevel(this.variables.sm.value),
      incarnation: storage.incarnation,
      servers: [...serversOf(members).keys()],
      voters: votersOf(members),
    };
  }

  health(): ServerHealth {
    return this.checkup.check(this.isLeaving);
  }

  obstacle(): string | undefined {
    return this.checkup.obstacle(this.isLeaving);
  }

  localReads(): LocalReads {
    this.reads ??= new LocalReads({
      spec: this.spec,
      constants: constantsOf(this.config, this.contacts.ids),
      variables: this.variables,
      quota: this.quota,
      currentTerm: this.parts.storage.currentTerm,
      store: this.parts.storage.store,
      directory: this.parts.storage.directory,
      requireInPlace: this.parts.storage.requireInPlace,
      logger: this.parts.logger,
    });
    return this.reads;
  }

  requireForReadiness(condition: () => string | undefined): void {
    this.checkup.conditions.push(condition);
  }

  handOver(): Promise<boolean> {
    return this.stopping === undefined ? this.succession.run() : Promise.resolve(false);
  }

  recordHttpRequest(operation: string, statusCode: number, seconds: number): void {
    this.serverMetrics.httpRequestServed(operation, statusCode, seconds);
  }

  recordEtcdCall(method: string, code: string, seconds: number): void {
    this.serverMetrics.etcdCallServed(method, code, seconds);
  }

  advertiseEtcd(url: string): void {
    this.etcdUrl = url;
    this.network.describer.announce();
  }

  historyExtent(): HistoryExtent | undefined {
    return historyExtentOf(this.variables.sm.value);
  }

  keepTombstones(): Tombstones {
    this.tombstones.follow(this.noteTombstones);
    this.noteTombstones();
    return this.tombstones;
  }

  glance(): ReturnType<RunningServer['glance']> {
    const { currentTerm, cluster } = this.parts.storage;
    const leader = Number(this.variables.leader.value);
    return {
      term: Number(currentTerm.value),
      leader: leader === nil ? null : leader,
      cluster: cluster.value as string,
    };
  }

  metrics(): Promise<string> {
    return this.serverMetrics.text();
  }

  stop(): Promise<void> {
    this.stopping ??= this.shutDown();
    return this.stopping;
  }

  private get isLeaving(): boolean {
    return this.succession.isRunning || this.stopping !== undefined;
  }

  private admits(message: TlaFunctionLike, features: readonly string[] | undefined): boolean {
    const command = message.get('mcmd');
    // A stalled leader would keep every request and every retry, until its log outgrows the heap. Clients ask again.
    // A change of members may end the stall, and the log holds at most one that is uncommitted.
    if (command !== undefined && this.checkup.isStalled)
      return commandsByType.get(fieldOf(command, 'type'))?.effect === 'reconfigures';
    return this.incarnationGuard.admits(message, features) && this.survivorGuard.admits(message);
  }

  private fail(cause: unknown): RaftkvsError {
    const message = `cannot continue: ${messageOf(cause)}`;
    this.parts.monitor.markFailed(this.id);
    // A stack trace would suggest a bug.
    const err = isStorageFailure(cause) ? { code: codeOf(cause), message: messageOf(cause) } : cause;
    this.parts.logger.fatal({ event: 'failed', err }, message);
    return new RaftkvsError('RAFTKVS_FAILED', `server ${this.id} ${message}`, { cause });
  }

  private readonly observeApplied = (): void => {
    const { sm, commitIndex, log } = this.variables;
    this.tombstones.observe({ stateMachine: sm.value, index: commitIndex.value as number }, log.value);
  };

  private readonly noteTombstones = (): void => this.tombstoneNote?.write(this.tombstones.deletes);

  /** The server stops by itself, because a program need not await `failed`. */
  private refuse(event: string, message: string): void {
    if (this.stopping !== undefined) return;
    this.parts.logger.fatal({ event }, message);
    this.rejectFailed(new RaftkvsError('RAFTKVS_CANNOT_START', message));
    // The caller's own `stop` reports a failure.
    this.stop().catch(() => undefined);
  }

  private newVariables(compaction: CompactionPolicy, bulkTimer: BulkTimer): ServerVariables {
    const { recovered, snapshot, revisionsMark } = this.parts.storage;
    compaction.observeLog(recovered);
    return newServerVariables(recovered, snapshot.value, {
      state: (state) => {
        // The term may belong to the same section, and is committed after the role.
        queueMicrotask(() => this.log.role(state));
        this.quota.forgetLog();
        if (state === 'candidate') this.serverMetrics.electionStarted();
        if (state === 'leader') queueMicrotask(() => reportRecovery(this.variables, this.parts.logger));
        if (state === 'leader') this.serverMetrics.leadershipWon();
      },
      leader: (leader) => {
        if (leader !== nil) this.rulesGuard.settle();
        queueMicrotask(() => {
          this.log.leader(leader, this.id);
          this.network.trust(leader as number);
          this.askPeers();
          this.succession.leaderChanged();
          this.reads?.onChange();
          this.network.describer.announce();
        });
      },
      members: (members) => {
        this.learn(members);
        this.incarnationGuard.observe();
        this.log.members(members, this.id);
        if (fieldOf(members, 'index') === 1)
          queueMicrotask(() => reportRecovery(this.variables, this.parts.logger));
        queueMicrotask(() => this.network.describer.announce());
      },
      log: (log, before) => {
        compaction.observeLog(log);
        revisionsMark.observeLog(log, before);
        if (fieldOf(log, 'index') !== fieldOf(before, 'index')) queueMicrotask(() => this.followUsage());
      },
      sm: (sm, before) => {
        // The log and the commit index may belong to the same section.
        queueMicrotask(this.observeApplied);
        compaction.observeKeys(
          asFunction(fieldOf(sm, 'data')).size,
          asFunction(fieldOf(sm, 'sessions')).size,
        );
        this.noteScale(sm);
        if (revisionOf(before) !== undefined || revisionOf(sm) === undefined) return;
        // A snapshot may bring them without an entry.
        revisionsMark.set();
        queueMicrotask(() => {
          this.log.revisionsStarted();
          this.network.describer.announce();
        });
      },
      commitIndex: () => {
        this.incarnationGuard.observe();
        this.reads?.onChange();
      },
      matchIndex: (matches, before) => compaction.observeMatches(matches, before),
      transfers: (transfers, before) => compaction.observeTransfers(transfers, before),
      spare: (spare) => bulkTimer.observeCommit(spare, this.variables.matchIndex.value),
    });
  }

  description(): Description {
    return describeServer(this.described, this.etcdUrl);
  }

  private learn(members: Value): void {
    this.network.addresses.learn(this.contacts.added(members));
    this.askPeers();
    try {
      this.contacts.remember(members);
    } catch (error) {
      this.log.noteFailed(error);
    }
  }

  private noteScale(stateMachine: Value): void {
    try {
      this.parts.storage.scaleNote?.observe(stateMachine);
    } catch (error) {
      this.log.noteFailed(error);
    }
  }

  private reportStart(circumstances: Circumstances): void {
    const { config, id, quota } = this;
    const { logger, storage, budget } = this.parts;
    const addresses = config.servers.get(id);
    logger.info(
      { event: 'start', id, version: packageVersion, ...addresses },
      `server ${id} of ${config.servers.size} at ${addresses?.mailboxAddr}, version ${packageVersion}`,
    );
    this.security.reportCertificate();
    this.log.recovered();
    if (circumstances.isVouchedFor && storage.isLearner.value === true)
      this.log.vouchedFor(foundingMilliseconds(config.leaderElection, circumstances));
    if (quota.limitBytes > budget.quotaBytes) this.log.largeQuota(quota.limitBytes, budget.quotaBytes);
    this.reportUsage();
  }

  private followUsage(): void {
    this.quota.follow(this.parts.node.environment, this.parts.budget.logBytes);
  }

  private reportUsage(): void {
    this.log.usage(this.quota.measure(), this.quota.limitBytes);
    this.compaction.observeUsage(this.quota.lastMeasuredBytes);
  }

  /** Runs every second, and reports the conditions that need an operator. */
  private review(): void {
    const isLearner = this.parts.storage.isLearner.value === true;
    const members = this.variables.members.value;
    // A learner that was accepted no longer needs the servers that it only remembered.
    this.learn(members);
    this.parts.storage.remembered.noteRevision(this.variables.sm.value);
    this.log.standing();
    this.log.followers(this.checkup.followers());
    if (this.security.review()) this.network.describer.announce();
    this.compaction.observeUsage(this.quota.lastMeasuredBytes);
    if (this.quota.wasFull) this.reportUsage();
    else this.followUsage();
    const candidacy = candidacyOf(this.described);
    const others = this.network.addresses.locate(candidacy.electorate.filter((id) => id !== this.id));
    for (const { id, mailboxAddr } of others)
      if (this.config.servers.get(id)?.mailboxAddr !== mailboxAddr) this.log.unlisted(id, mailboxAddr);
    if (this.variables.leader.value !== nil || !serversOf(members).has(this.id)) return this.waitReport.end();
    const addresses = new Map(others.map(({ id, mailboxAddr }) => [id, mailboxAddr]));
    const survivor = findNonMemberSurvivor(candidacy, this.contacts.ids, this.network.addresses);
    this.waitReport.wait(addresses, isLearner, survivor);
  }

  /**
   * A follower's health depends on its leader's description, and the guards read those of the other members, and of
   * doubted senders. A server that may take part in a recovery also needs those of its other contacts.
   */
  private askPeers(): void {
    const mayRecover = this.parts.storage.isLearner.value === true || this.variables.leader.value === nil;
    const ids = [
      ...serversOf(this.variables.members.value).keys(),
      ...this.incarnationGuard.doubtedNonMembers,
      ...(mayRecover ? this.contacts.ids : []),
    ];
    this.network.askServers(ids.filter((id) => id !== this.id));
  }

  private reportDrops(): void {
    this.log.drops(this.parts.node.hub.counters, 'mailbox');
    this.log.drops(this.parts.monitor.counters, 'monitor');
  }

  private async shutDown(): Promise<void> {
    const { node, storage, monitor, logger } = this.parts;
    const hasReportedLoss = storage.store.failure !== undefined;
    this.reportDrops();
    this.backups.close();
    void this.succession.close();
    // Clients turn elsewhere at once, even if this address no longer refuses connections, as when a container ends.
    monitor.markFinished(this.id);
    storage.remembered.noteRevision(this.variables.sm.value);
    try {
      await Promise.all([this.reads?.close(), node.close()]);
    } catch (cause) {
      // The node's own message advises an option that a server lacks.
      const isHung = codeOf(cause) === 'CLOSE_TIMED_OUT';
      const reason = isHung ? 'its disk hangs. No acknowledged write is lost.' : messageOf(cause);
      const message = `server ${this.id} did not stop cleanly: ${reason}`;
      if (!hasReportedLoss) throw new RaftkvsError('RAFTKVS_FAILED', message, { cause });
    } finally {
      await monitor.close();
    }
    await this.tombstoneNote?.flush();
    logger.info({ event: 'stopped' }, `server ${this.id} stopped`);
  }
}

function repeat({ clock }: Environment, intervalMilliseconds: number, action: () => void): Timer {
  const tick = (): void => {
    timer = clock.setTimer(intervalMilliseconds, tick);
    action();
  };
  let timer = clock.setTimer(intervalMilliseconds, tick);
  return { cancel: () => timer.cancel() };
}
