import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { inDoubt } from '../node/instances/requests.ts';
import type { InstanceHost } from '../node/instances/table.ts';
import { ResourceError } from '../resources/errors.ts';
import type { Database } from './database.ts';
import { Locks } from './locks.ts';
import { everyone, Post } from './post.ts';
import { Requests } from './requests.ts';
import { heartbeatMilliseconds, ignore, Session } from './session.ts';
import { quotaOf, shardCount, shardOf } from './shards.ts';
import type { Tenure } from './shards.ts';
import { instanceTableOf, lockClassOf, numberOf } from './tables.ts';
import { Writer } from './writer.ts';

export interface MemberHome {
  readonly database: Database;
  readonly name: string;
  readonly host: InstanceHost;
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
 * One session among those that share the instances of a name. Its locks are its whole standing: one with a random number
 * makes it a member, and one for each shard makes it that shard's owner. At each heartbeat it reads everyone's locks,
 * and takes free shards or gives up its own until it has its quota.
 */
export class Member {
  readonly session: Session;
  readonly number: number;
  readonly writer: Writer;
  readonly tenures = new Map<number, Tenure>();
  private readonly home: MemberHome;
  private readonly self: number;
  private readonly lockClass: number;
  private readonly locks: Locks;
  private readonly post: Post;
  private readonly requests: Requests;
  /** The member that held each shard at the last look. */
  private holders = new Map<number, number>();
  /** Members that have said goodbye, but whose sessions may last another moment. */
  private readonly departed = new Set<number>();
  private readonly moves = new Set<Promise<unknown>>();
  private heartbeat: NodeJS.Timeout | undefined = undefined;
  private lastLook: Promise<unknown> = Promise.resolve();
  private isLookDue = false;
  private isClosing = false;

  private constructor(home: MemberHome, session: Session, { number, lockClass, self, secret }: Membership) {
    this.home = home;
    this.session = session;
    this.number = number;
    this.self = self;
    this.lockClass = lockClass;
    this.locks = new Locks(session, number, lockClass);
    this.writer = new Writer(session, home.name, number);
    this.post = new Post(session, self, lockClass, secret, {
      receive: (from, words) => this.receive(from, words),
      undelivered: (_, lines) => {
        this.requests.undelivered(lines);
        void this.look();
      },
    });
    this.requests = new Requests(this.post, (id, request, signal) =>
      home.host.serve(id, request, signal, home.host.version),
    );
    session.lost.onFailure((error) => this.onLost(error));
  }

  /** Connects and becomes a member. It takes its first shards with `look`. */
  static async join(home: MemberHome): Promise<Member> {
    const { database, name } = home;
    const session = await Session.openToWrite(database, 3000);
    try {
      const number = await numberOf(session, 'instances', name);
      const lockClass = await lockClassOf(session, instanceTableOf(database.schema, number));
      const self = randomInt(shardCount, 2 ** 31);
      const [[secret] = []] = await session.rows(
        `select replace(secret::text, '-', '') from ${database.schema}.names where number = $1`,
        [number],
      );
      const member = new Member(home, session, { number, lockClass, self, secret: String(secret) });
      // Nobody sends to a member before it listens. It may hear a call to look at once, which must wait for its lock.
      await session.turn(async () => {
        await member.post.listen();
        await session.rows('select pg_advisory_lock($1, $2)', [lockClass, self]);
      });
      member.post.send(everyone, 'look');
      member.heartbeat = setInterval(() => void member.look(), heartbeatMilliseconds);
      return member;
    } catch (error) {
      await session.close();
      throw database.error('STORAGE_UNUSABLE', 'cannot be used', error);
    }
  }

  get ownShards(): number[] {
    return [...this.tenures.values()].flatMap(({ shard, phase }) => (phase === 'owned' ? [shard] : []));
  }

  owns(id: string): boolean {
    return this.tenures.get(shardOf(id))?.phase === 'owned' && !this.session.isLost;
  }

  /** Resolves with undefined if the request has had no effect, as when no other member holds the shard. */
  ask(id: string, request: Uint8Array, signal: AbortSignal | undefined): Promise<Uint8Array | undefined> {
    const holder = this.holders.get(shardOf(id)) ?? this.self;
    const canAsk = holder !== this.self && !this.departed.has(holder) && !this.session.isLost;
    return canAsk ? this.requests.ask(holder, id, request, signal) : Promise.resolve(undefined);
  }

  /** Reads the locks soon, and balances the shards. Never rejects. */
  look(): Promise<unknown> {
    if (this.isLookDue) return this.lastLook;
    this.isLookDue = true;
    return (this.lastLook = this.lastLook.then(async () => {
      this.isLookDue = false;
      if (this.isClosing) return;
      await this.readLocks()
        .then((members) => this.balance(members))
        .catch((error: unknown) => this.session.lose(error, 'has refused a lock'));
      this.home.changed();
    }));
  }

  /** All stays have ended. The others take over at once, and send again what this member has not served. */
  async close(): Promise<void> {
    const { session, post } = this;
    this.isClosing = true;
    clearInterval(this.heartbeat);
    const hasAnswered = await this.requests.finish(session.database.timeoutMilliseconds);
    await this.lastLook;
    await Promise.all([...this.moves, post.sent()]);
    await this.giveUp([...this.tenures.values()].filter(({ phase }) => phase !== 'waiting')).catch(ignore);
    if (hasAnswered) post.send(everyone, 'goodbye');
    await post.sent();
    await session.close();
  }

  private async readLocks(): Promise<number[]> {
    const { session, requests, departed } = this;
    // A later partner may have joined after the query.
    const { partners } = requests;
    const rows = await session.turn(() =>
      session.rows(
        `select string_agg(objid::text, ' ' order by objid desc) from pg_locks
          where locktype = 'advisory' and classid = $1::integer::oid and objsubid = 2 and mode = 'ExclusiveLock' and granted
            and database = (select oid from pg_database where datname = current_database())
          group by pid`,
        [this.lockClass],
        0,
      ),
    );
    const locks = rows.map(([keys]) => String(keys).split(' ').map(Number) as [number, ...number[]]);
    const members = locks.map(([member]) => member).filter((member) => member >= shardCount);
    const held = locks.filter(([member]) => member >= shardCount && !departed.has(member));
    this.holders = new Map(held.flatMap(([member, ...shards]) => shards.map((shard) => [shard, member])));
    if (!members.includes(this.self)) throw new Error('the session no longer has its locks');
    for (const gone of partners)
      if (!members.includes(gone)) requests.forget(gone, this.doubt('its process has lost its session'));
    for (const member of departed) if (!members.includes(member)) departed.delete(member);
    return members.filter((member) => !departed.has(member));
  }

  private async balance(members: readonly number[]): Promise<void> {
    const staying = [...this.tenures.values()].filter(({ phase }) => phase !== 'leaving');
    const excess = staying.length - quotaOf(this.self, members);
    const leaving = excess > 0 ? staying.filter(({ phase }) => phase === 'owned').slice(-excess) : [];
    if (leaving.length > 0) this.move(this.handOver(leaving));
    if (excess >= 0 || !this.home.mayTake()) return;
    const isFree = (shard: number): boolean => !this.holders.has(shard) && !this.tenures.has(shard);
    const free = Array.from({ length: shardCount }, (_, shard) => shard).filter(isFree);
    if (free.length === 0) return;
    const { taken, readyAt } = await this.locks.take(free.slice(0, -excess));
    // Another member was after the same ones.
    if (taken.length < Math.min(free.length, -excess)) setTimeout(() => void this.look(), 10).unref();
    const tenures = taken.map((shard): Tenure => ({ shard, phase: 'waiting', end: undefined }));
    for (const tenure of tenures) this.tenures.set(tenure.shard, tenure);
    if (tenures.length > 0) this.move(this.takeOver(tenures, readyAt));
  }

  private async takeOver(tenures: readonly Tenure[], readyAt: number): Promise<void> {
    while (performance.now() < readyAt) await sleep(Math.ceil(readyAt - performance.now()));
    if (this.session.isLost) return;
    for (const tenure of tenures) tenure.phase = this.isClosing ? 'leaving' : 'owned';
    if (this.isClosing) return;
    this.home.host.gained();
    this.home.changed();
    this.post.send(everyone, 'look');
  }

  private async handOver(tenures: readonly Tenure[]): Promise<void> {
    for (const tenure of tenures) tenure.phase = 'leaving';
    await this.home.host.release(false);
    await this.giveUp(tenures);
    this.post.send(everyone, 'look');
  }

  private async giveUp(tenures: readonly Tenure[]): Promise<void> {
    const end = new ResourceError('STORAGE_WRITE_FAILED', 'the instance has moved to another process');
    for (const tenure of tenures) tenure.end ??= end;
    await this.locks.giveUp(tenures.map(({ shard }) => shard));
    for (const { shard } of tenures) this.tenures.delete(shard);
  }

  private move(work: Promise<void>): void {
    const moving = work
      .catch((error: unknown) => this.session.lose(error, 'has refused a hand-over'))
      .finally(() => this.moves.delete(moving));
    this.moves.add(moving);
  }

  private receive(from: number, words: readonly string[]): void {
    if (words[0] === 'goodbye') {
      this.departed.add(from);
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
  }

  private doubt(reason: string): (id: string) => Error {
    return (id) => inDoubt(this.home.name, id, reason);
  }
}
