import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { inDoubt } from '../../node/instances/requests.ts';
import type { InstanceHost } from '../../node/instances/table.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { Database, Warn } from '../connection/database.ts';
import { LockHolder } from '../connection/lock-holder.ts';
import type { SessionSource, SessionUse, SharedSessions } from '../connection/shared-sessions.ts';
import type { Candidacy } from './candidacy.ts';
import { abstention, LegacyMembers } from './legacy-members.ts';
import { Evictor } from './evictor.ts';
import { StaleViews, Misjudged } from './stale-views.ts';
import { VersionHistory } from './version-history.ts';
import { Locks } from './locks.ts';
import { everyone, Notifier } from './notifier.ts';
import { Requests } from './requests.ts';
import {
  announce,
  laneTagOf,
  changeStanding,
  companionKeyOf,
  isLegacy,
  readRoster,
  withdraw,
} from './roster.ts';
import type { Peer, Standing } from './roster.ts';
import type { SpecHistory } from './spec-history.ts';
import { isOfEarlierRelease, ownersAmong } from './succession.ts';
import { Rounds } from '../rounds.ts';
import { heartbeatMilliseconds, ignore } from '../connection/session.ts';
import type { Session } from '../connection/session.ts';
import { quotaOf, shardCount, shardOf } from '../shards.ts';
import type { Tenure } from '../shards.ts';
import { instanceTableOf, lockClassOf, numberOf } from '../tables/tables.ts';
import { Writer } from '../committing/writer.ts';

export interface MemberServices {
  readonly source: SessionSource;
  readonly database: Database;
  readonly name: string;
  readonly host: InstanceHost;
  readonly specs: SpecHistory;
  readonly candidacy: Candidacy;
  /** That of the next member. */
  readonly firstStanding: Standing;
  /** False while stays of an earlier session are still in memory. */
  mayTake(): boolean;
  /** The owner of some shard may have changed. */
  changed(): void;
}

interface Membership {
  readonly number: number;
  readonly lockClass: number;
  readonly self: number;
  readonly secret: string;
}

/**
 * One of the processes that share the instances of a name. Its locks are its whole standing: one with a
 * random number makes it a member, and one for each shard makes it that shard's owner. At each heartbeat it reads
 * everyone's locks, and takes free shards or gives up its own until it has its quota.
 *
 * The members of other names use the same sessions. So a member that fails ends no session, but loses its holder, which
 * releases its locks. To the other processes, the two look alike.
 */
export class Member {
  readonly sessions: SharedSessions;
  readonly holder: LockHolder;
  readonly number: number;
  readonly writer: Writer;
  readonly tenures = new Map<number, Tenure>();
  private readonly services: MemberServices;
  private readonly self: number;
  private readonly lockClass: number;
  private readonly locks: Locks;
  private readonly notifier: Notifier;
  private readonly requests: Requests;
  private readonly use: SessionUse;
  private readonly versions: VersionHistory;
  private readonly staleViews = new StaleViews();
  private readonly legacyMembers: LegacyMembers;
  private readonly evictor: Evictor;
  /** As of the last look. */
  private roster: readonly Peer[] = [];
  private holders = new Map<number, Peer>();
  /** The members that should divide the shards, as of the last balance. */
  private owners: readonly Peer[] = [];
  /** Members that have said goodbye, but whose sessions may last another moment. */
  private readonly departed = new Set<number>();
  private readonly moves = new Set<Promise<unknown>>();
  private heartbeat: NodeJS.Timeout | undefined = undefined;
  private readonly looks = new Rounds(() => this.guarded(() => this.readLocks()));
  /** These may wait behind a write, and looks must not. */
  private readonly balances = new Rounds(() => this.guarded(() => this.balance()));
  /** False until it has the lock with its number. */
  private hasJoined = false;
  private isClosing = false;
  /** Resolves once a lost holder's locks are released. */
  private withdrawal: Promise<void> = Promise.resolve();

  private constructor(services: MemberServices, use: SessionUse, membership: Membership) {
    const { number, lockClass, self, secret } = membership;
    const { host, name } = services;
    const { sessions } = use;
    const holder = new LockHolder(sessions.locking);
    const warn = warningsOf(host);
    this.services = services;
    this.use = use;
    this.sessions = sessions;
    this.holder = holder;
    this.number = number;
    this.self = self;
    this.lockClass = lockClass;
    this.locks = new Locks(holder, number, lockClass);
    this.writer = new Writer({ sessions, holder, laneTag: laneTagOf(lockClass, self), name, number, warn });
    this.notifier = new Notifier(sessions.messages, self, lockClass, secret, {
      receive: (from, words) => this.receive(from, words),
      undelivered: (_, lines) => {
        this.requests.undelivered(lines);
        void this.look();
      },
      refused: (error) => holder.lose(error, 'has refused a notification'),
    });
    this.versions = new VersionHistory(sessions.reader, number, host.version);
    this.requests = new Requests(this.notifier, host.version, (id, request, signal, version) =>
      host.serve(id, request, signal, version ?? this.versions.presumedVersion),
    );
    this.legacyMembers = new LegacyMembers(
      this.notifier,
      this.requests,
      this.doubt('this process has given up its share'),
    );
    this.evictor = new Evictor(sessions.messages, `instances of ${name}`, warn);
    holder.lost.onFailure((error) => this.onLost(error));
  }

  /** Becomes a member. It takes its first shards with `begin`. */
  static async join(services: MemberServices): Promise<Member> {
    const { database, name, host } = services;
    const use = await services.source.use(name, warningsOf(host));
    const { reader } = use.sessions;
    let member: Member | undefined;
    try {
      // Creating a table may wait for another process, which the session with the locks must not.
      member = new Member(services, use, await reader.turn(() => newMembership(reader, name)));
      await member.enter();
      return member;
    } catch (error) {
      const failure = database.error('STORAGE_UNUSABLE', 'cannot be used', error);
      await (member === undefined ? use.end(() => Promise.resolve()) : member.leave(failure));
      throw failure;
    }
  }

  /** Never rejects. */
  async begin(): Promise<void> {
    if (this.holder.lost.failure !== undefined) return;
    this.heartbeat = setInterval(() => {
      if (this.tenures.size > 0) void this.sessions.renewals.next();
      void this.look();
    }, heartbeatMilliseconds);
    await this.look();
    if (this.isOwner) this.notifier.send(everyone, 'look');
  }

  /** See `InstanceTable.noteUnfit`. */
  noteUnfit(id: string, obstacle: Error): void {
    this.services.candidacy.noteUnfit(this.self, id, obstacle);
    if (!this.roster.some(({ number, isTroubled }) => number === this.self && isTroubled)) void this.look();
  }

  get ownShards(): number[] {
    return [...this.tenures.values()].flatMap(({ shard, phase }) => (phase === 'owned' ? [shard] : []));
  }

  owns(id: string): boolean {
    return this.tenures.get(shardOf(id))?.phase === 'owned' && !this.holder.isLost;
  }

  /** Resolves with undefined if the request has had no effect, as when no other member holds the shard. */
  ask(
    id: string,
    request: Uint8Array,
    signal: AbortSignal | undefined,
    runsSpec: boolean,
  ): Promise<Uint8Array | undefined> {
    const holder = this.holders.get(shardOf(id));
    const canAsk =
      holder !== undefined &&
      this.canReach(holder) &&
      !this.mayRejoin &&
      (!runsSpec || (this.understands(holder) && !this.mayRelieve(holder)));
    return canAsk ? this.requests.ask(holder.number, id, request, signal) : Promise.resolve(undefined);
  }

  /** Describes the holder of an instance, if its version keeps this process from asking it. */
  otherVersionAt(id: string): string | undefined {
    const holder = this.holders.get(shardOf(id));
    if (holder === undefined || this.understands(holder)) return undefined;
    if (!isLegacy(holder)) return `version ${holder.version}`;
    const { legacyVersion } = this.versions;
    return `mpcal-ts 0.2.0, whose stored instances show ${legacyVersion === undefined ? 'no version' : `version ${legacyVersion}`}`;
  }

  /** Reads the locks soon, and balances the shards. Never rejects. */
  async look(): Promise<void> {
    await this.looks.next();
    await this.balances.next();
  }

  /** All stays have ended. The others take over at once, and send again what this member has not served. */
  async close(): Promise<void> {
    const { notifier } = this;
    const { database } = this.services;
    this.isClosing = true;
    clearInterval(this.heartbeat);
    const hasAnswered = await this.requests.finish(database.timeoutMilliseconds);
    await this.look();
    await Promise.all([...this.moves, notifier.sent()]);
    const held = [...this.tenures.values()].filter(({ phase }) => phase !== 'waiting');
    // The marks that stay behind make an outdated legacy member wait, until another member has evicted it.
    if (held.length > 0 && this.outdatedLegacyMembers.length === 0) await this.giveUp(held).catch(ignore);
    if (hasAnswered) notifier.send(everyone, 'goodbye');
    await notifier.sent();
    await this.leave(database.error('RESOURCE_CLOSED', 'was closed by this process'));
  }

  /** Nobody sends to a member before it listens, since the lock with its number comes last. */
  private async enter(): Promise<void> {
    const { holder, notifier, lockClass, self } = this;
    const { host, firstStanding } = this.services;
    await notifier.listen();
    await announce(host, firstStanding, this.sessions, lockClass, self);
    const text = 'select pg_advisory_lock($1, $2), case when not $3 then pg_notify($4, $5) end';
    const values = [lockClass, self, firstStanding.isActive, ...notifier.broadcastOf(abstention)];
    await holder.turn(() => holder.session.rows(text, values));
    this.hasJoined = true;
  }

  private leave(reason: Error): Promise<void> {
    this.holder.lost.fail(reason);
    return this.withdrawal;
  }

  private get peers(): Peer[] {
    return this.roster.filter(({ number, isListening }) => isListening && !this.departed.has(number));
  }

  private get isOwner(): boolean {
    return this.owners.some(({ number }) => number === this.self);
  }

  /** They take any shard that is free, although they must have none. */
  private get outdatedLegacyMembers(): Peer[] {
    const { peers } = this;
    return ownersAmong(peers, this.versions).some(isLegacy) ? [] : peers.filter(isLegacy);
  }

  /** A passed trial ends this membership if an earlier release has seen it, and open requests would then be in doubt. */
  private get mayRejoin(): boolean {
    return this.services.candidacy.isUndecided && this.peers.some(isOfEarlierRelease);
  }

  private canReach(peer: Peer): boolean {
    const { number, isListening } = peer;
    if (number === this.self || this.holder.isLost) return false;
    // An outdated legacy member would report a newer instance as failed, and our goodbye would drop the request.
    if (isLegacy(peer) && !(this.owners.some(isLegacy) && (this.isOwner || this.legacyMembers.wasTold(peer))))
      return false;
    return isListening && !this.departed.has(number) && !this.requests.isMute(number);
  }

  /** A newer member converts or refuses our request. A legacy member would read it whatever its version is. */
  private understands({ version }: Peer): boolean {
    const own = this.services.host.version;
    return version === undefined ? this.versions.legacyVersion === own : version >= own;
  }

  /** True if `holder` may be unable to serve a request, and this member's program may soon get its shards. */
  private mayRelieve(holder: Peer): boolean {
    if (this.succeeds(holder)) return true;
    return this.services.candidacy.isUndecided && this.owners.some(({ isTroubled }) => isTroubled);
  }

  private succeeds(holder: Peer): boolean {
    return this.isOwner && !this.owners.some(({ number }) => number === holder.number);
  }

  private get isAtWork(): boolean {
    return this.hasJoined && !this.isClosing && this.holder.lost.failure === undefined;
  }

  private async guarded(work: () => Promise<void>): Promise<void> {
    if (!this.isAtWork) return;
    await work().catch((error: unknown) => this.holder.lose(error, 'has refused a lock'));
    this.services.changed();
  }

  /** The listener asks, so that a member's last lines arrive before the news that it has gone. */
  private async readLocks(): Promise<void> {
    const { requests, departed } = this;
    const { timeoutMilliseconds } = this.services.database;
    // A later partner may have joined after the query.
    const { partners } = requests;
    const roster = await readRoster(this.sessions.messages, this.lockClass, this.roster);
    this.roster = roster;
    this.services.specs.meet(roster);
    const members = new Set(roster.flatMap(({ number, isListening }) => (isListening ? [number] : [])));
    const held = roster.filter(({ number }) => !departed.has(number));
    this.holders = new Map(held.flatMap((peer) => peer.shards.map((shard) => [shard, peer])));
    if (!members.has(this.self)) throw new Error('the session no longer has its locks');
    for (const gone of partners)
      if (!members.has(gone)) requests.forget(gone, this.doubt('its process has lost its session'));
    for (const member of departed) if (!members.has(member)) departed.delete(member);
    requests.watch(timeoutMilliseconds, this.doubt(`its process was silent for ${timeoutMilliseconds} ms`));
    if (this.services.host.takesShare)
      await this.evictor.evictBlocked(this.lockClass, (pid, key) => this.patienceWith(pid, key));
  }

  /** The time for which a backend may be blocked. A live process may be sending or reading much, until it gives up by itself. */
  private patienceWith(pid: number, key: number): number {
    const member = this.roster.find((peer) => peer.pid === pid || companionKeyOf(peer.number) === key);
    if (member === undefined) return 0;
    const isAlive = member.pid !== pid || member.number === this.self;
    return (
      this.sessions.locking.silenceMilliseconds + (isAlive ? this.services.database.timeoutMilliseconds : 0)
    );
  }

  /** Announces this member's standing, and reads everyone's again, until it is the right one. */
  private async settleStanding(): Promise<void> {
    const { staleViews, versions } = this;
    const { silenceMilliseconds } = this.sessions.locking;
    const { candidacy, database } = this.services;
    const { timeoutMilliseconds } = database;
    while (this.isAtWork) {
      if (this.peers.some(isLegacy)) await versions.refresh();
      const { peers } = this;
      candidacy.warnOfOtherSpec(peers);
      const self = peers.find(({ number }) => number === this.self);
      if (self?.takesShare !== true) return;
      const standing = candidacy.review({ self, peers, versions, silenceMilliseconds, timeoutMilliseconds });
      if (standing.isActive === self.isActive && standing.isTroubled === self.isTroubled) {
        if (staleViews.areWrong(self, peers)) this.holder.lost.fail(new Misjudged(standing));
        return;
      }
      await changeStanding(this.holder, this.lockClass, self, standing);
      this.notifier.send(everyone, 'look');
      await this.looks.next();
      if (standing.isActive !== self.isActive) staleViews.noteChange(this.peers);
    }
  }

  /** Returns this member's quota of shards, and asks or forces members of release 0.2.0 to free them. */
  private async settleQuota(): Promise<number> {
    const { peers, legacyMembers, outdatedLegacyMembers } = this;
    this.owners = ownersAmong(peers, this.versions);
    if (!this.isOwner) {
      if (this.tenures.size === 0) legacyMembers.abstain(peers);
      return 0;
    }
    for (const legacy of outdatedLegacyMembers)
      if (legacy.shards.length > 0 && (await this.evictor.evict(legacy))) this.lookSoon();
    if (outdatedLegacyMembers.length > 0) return shardCount;
    return quotaOf(
      this.self,
      this.owners.map(({ number }) => number),
    );
  }

  private lookSoon(): void {
    setTimeout(() => void this.look(), 10).unref();
  }

  private async balance(): Promise<void> {
    await this.settleStanding();
    if (!this.isAtWork) return;
    const quota = await this.settleQuota();
    const staying = [...this.tenures.values()].filter(({ phase }) => phase !== 'leaving');
    const excess = staying.length - quota;
    const leaving = excess > 0 ? staying.filter(({ phase }) => phase === 'owned').slice(-excess) : [];
    if (leaving.length > 0) this.move(this.handOver(leaving));
    if (excess >= 0 || !this.services.mayTake()) return;
    // An outranked member that is still active may be about to take the same shards.
    if (this.peers.some((peer) => peer.isActive && !isOfEarlierRelease(peer) && this.succeeds(peer))) return;
    const isFree = (shard: number): boolean => !this.holders.has(shard) && !this.tenures.has(shard);
    const free = Array.from({ length: shardCount }, (_, shard) => shard).filter(isFree);
    if (free.length === 0) return;
    await this.versions.record(this.sessions.locking);
    await this.services.specs.record(this.sessions.locking, this.number);
    const { taken, readyAt } = await this.locks.take(free.slice(0, -excess));
    // Another member was after the same ones.
    if (taken.length < Math.min(free.length, -excess)) this.lookSoon();
    const tenures = taken.map((shard): Tenure => ({ shard, phase: 'waiting', end: undefined }));
    for (const tenure of tenures) this.tenures.set(tenure.shard, tenure);
    if (tenures.length > 0) this.move(this.takeOver(tenures, readyAt));
  }

  private async takeOver(tenures: readonly Tenure[], readyAt: number): Promise<void> {
    while (performance.now() < readyAt) await sleep(Math.ceil(readyAt - performance.now()));
    if (this.holder.isLost) return;
    for (const tenure of tenures) tenure.phase = this.isClosing ? 'leaving' : 'owned';
    if (this.isClosing) return;
    this.services.host.gained();
    this.services.changed();
    this.notifier.send(everyone, 'look');
  }

  private async handOver(tenures: readonly Tenure[]): Promise<void> {
    for (const tenure of tenures) tenure.phase = 'leaving';
    await this.services.host.release(false);
    await this.giveUp(tenures);
    this.notifier.send(everyone, 'look');
  }

  private async giveUp(tenures: readonly Tenure[]): Promise<void> {
    const end = new ResourceError('STORAGE_WRITE_FAILED', 'the instance has moved to another process');
    for (const tenure of tenures) tenure.end ??= end;
    await this.locks.giveUp(tenures.map(({ shard }) => shard));
    for (const { shard } of tenures) this.tenures.delete(shard);
  }

  private move(work: Promise<void>): void {
    const moving = work
      .catch((error: unknown) => this.holder.lose(error, 'has refused a hand-over'))
      .finally(() => this.moves.delete(moving));
    this.moves.add(moving);
  }

  private receive(from: number, words: readonly string[]): void {
    if (words[0] === 'goodbye') {
      if (words.join(' ') === abstention) return;
      this.departed.add(from);
      this.services.candidacy.noteGoodbye(from);
      this.requests.forget(from);
    }
    if (words[0] === 'goodbye' || words[0] === 'look') void this.look();
    else this.requests.receive(from, words);
  }

  private onLost(error: Error): void {
    clearInterval(this.heartbeat);
    for (const tenure of this.tenures.values()) tenure.end ??= error;
    this.tenures.clear();
    for (const member of this.requests.partners) this.requests.forget(member, this.doubt(error.message));
    this.withdrawal = this.use.end(() =>
      Promise.all([this.notifier.close(), withdraw(this.sessions, this.lockClass)]),
    );
  }

  private doubt(reason: string): (id: string) => Error {
    return (id) => inDoubt(this.services.name, id, reason);
  }
}

function warningsOf(host: InstanceHost): Warn {
  return (problem) => host.scheduler.environment.warn?.(problem);
}

async function newMembership(session: Session, name: string): Promise<Membership> {
  const { schema } = session.database;
  const number = await numberOf(session, 'instances', name);
  const lockClass = await lockClassOf(session, instanceTableOf(schema, number));
  const text = `select replace(secret::text, '-', '') from ${schema}.names where number = $1`;
  const [[secret] = []] = await session.rows(text, [number]);
  return { number, lockClass, self: randomInt(shardCount, 2 ** 31), secret: String(secret) };
}
