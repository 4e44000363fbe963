import { setTimeout as sleep } from 'node:timers/promises';
import { errorOf } from '../../kernel/errors.ts';
import { DurableStore } from '../../kernel/index.ts';
import type { Storage, WriteBatch } from '../../kernel/index.ts';
import { titleOf } from '../../node/instances/requests.ts';
import { InstanceFault } from '../../node/instances/table.ts';
import type {
  InstanceFilter,
  InstanceHost,
  InstanceRow,
  InstanceStatus,
} from '../../node/instances/table.ts';
import type { InstanceTable, TimedId } from '../../node/instances/table.ts';
import { onAbort } from '../../abort.ts';
import { closedError, ResourceError } from '../../resources/errors.ts';
import { crashLogOf } from './crash-log.ts';
import { Candidacy } from './candidacy.ts';
import type { CandidacyServices } from './candidacy.ts';
import type { Database } from '../connection/database.ts';
import { Misjudged } from './stale-views.ts';
import { Member } from './member.ts';
import type { MemberServices } from './member.ts';
import { specKeyOf, standingBy } from './roster.ts';
import { SpecHistory } from './spec-history.ts';
import { holdTrial } from './trial.ts';
import type { TrialTerms, Verdict } from './trial.ts';
import { RowReader } from '../tables/rows.ts';
import { ignore } from '../connection/session.ts';
import type { Row } from '../connection/session.ts';
import type { SessionSource } from '../connection/shared-sessions.ts';
import type { FlightMerger } from '../connection/flight-merger.ts';
import { shardOf } from '../shards.ts';
import type { Tenure } from '../shards.ts';
import type { HostWork } from '../committing/statements.ts';
import type { RowChange } from '../committing/writer.ts';

const firstPauseMilliseconds = 50;
const longestPauseMilliseconds = 500;
const onlyRows =
  'an instance in PostgreSQL stores only its own variables and statements. Bind no other durable resource to it.';

/** The storage of one stay. It works only during the tenure in which the stay began. */
export class StayStorage implements Storage {
  readonly database: Database;
  private readonly id: string;
  private readonly member: Member | undefined;
  private readonly tenure: Tenure | undefined;

  constructor(database: Database, id: string, member: Member | undefined) {
    this.database = database;
    this.id = id;
    this.member = member;
    const tenure = member?.tenures.get(shardOf(id));
    this.tenure = tenure?.phase === 'waiting' ? undefined : tenure;
  }

  isLeased(): boolean {
    return (
      this.tenure !== undefined && this.tenure.end === undefined && this.member?.holder.isLeased === true
    );
  }

  entries(): ReturnType<Storage['entries']> {
    return Promise.resolve([]);
  }

  write(batch: Parameters<Storage['write']>[0], attached: readonly object[] = []): Promise<void> {
    return new Promise((resolve, reject) => {
      const { id, member, tenure } = this;
      if (batch.length > 0) throw new InstanceFault(onlyRows);
      if (member === undefined || tenure === undefined)
        throw new ResourceError('STORAGE_WRITE_FAILED', 'the instance belongs to another process');
      const changes = attached.filter((change): change is RowChange => typeof change !== 'function');
      const works = attached.filter((change): change is HostWork => typeof change === 'function');
      member.writer.add({
        id,
        tenure,
        before: changes[0]?.before,
        after: changes.at(-1)?.after,
        works,
        resolve,
        reject,
      });
    });
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** The instances of one name. It outlives its sessions: after losing one, it joins again as a new member. */
export class PostgresTable implements InstanceTable, MemberServices, CandidacyServices {
  readonly source: SessionSource;
  readonly database: Database;
  readonly name: string;
  readonly host: InstanceHost;
  readonly specs: SpecHistory;
  readonly candidacy: Candidacy = new Candidacy(this);
  firstStanding = standingBy;
  private member: Member | undefined = undefined;
  private rows!: RowReader;
  private number!: number;
  /** The reason why there is no member. */
  private outage: Error | undefined = undefined;
  private isReleasing = false;
  private pauseMilliseconds = firstPauseMilliseconds;
  private rejoinedAt = -Infinity;
  private rejoining: Promise<void> = Promise.resolve();
  private readonly waiters = new Set<() => void>();
  private closing: Promise<void> | undefined = undefined;

  private constructor(source: SessionSource, name: string, host: InstanceHost) {
    this.source = source;
    this.database = source.database;
    this.name = name;
    this.host = host;
    this.specs = new SpecHistory(specKeyOf(host.spec), this.database.schema, this.read.bind(this));
  }

  static async open(source: SessionSource, name: string, host: InstanceHost): Promise<PostgresTable> {
    const table = new PostgresTable(source, name, host);
    await table.join();
    return table;
  }

  get(id: string): Promise<InstanceRow | undefined> {
    return this.rows.get(id);
  }

  list(filter: InstanceFilter): Promise<InstanceRow[]> {
    return this.rows.list(filter);
  }

  counts(): Promise<Record<InstanceStatus, number>> {
    return this.rows.counts();
  }

  timed(status: InstanceStatus, after: TimedId | undefined, limit: number): Promise<TimedId[]> {
    return this.rows.timedIn(this.member?.ownShards ?? [], status, after, limit);
  }

  outdated(program: string, after: string | undefined, limit: number): Promise<string[]> {
    return this.rows.outdatedIn(this.member?.ownShards ?? [], program, after, limit);
  }

  crashLog(): ReturnType<typeof crashLogOf> {
    return crashLogOf(this.database, this.name);
  }

  storeFor(id: string): DurableStore {
    return new DurableStore(new StayStorage(this.database, id, this.member), this.host.scheduler);
  }

  collect(batch: WriteBatch, before: InstanceRow | undefined, after: InstanceRow | undefined): void {
    batch.attach?.({ before, after } satisfies RowChange);
  }

  owns(id: string): boolean {
    return this.member?.owns(id) === true;
  }

  async forward(
    id: string,
    request: Uint8Array,
    signal: AbortSignal | undefined,
    runsSpec: boolean,
  ): Promise<Uint8Array | undefined> {
    // The time with an owner does not count, because a request may wait there for days.
    for (let waited = 0; !this.owns(id); waited += await this.change(waited, signal)) {
      if (this.closing !== undefined) throw closedError('storage');
      signal?.throwIfAborted();
      const started = performance.now();
      const reply = await this.member?.ask(id, request, signal, runsSpec);
      if (reply !== undefined || this.owns(id)) return reply;
      if (performance.now() - started > this.database.timeoutMilliseconds) waited = 0;
      // A trial of many instances takes long, and this process may own the instance after it.
      if (this.member !== undefined && this.candidacy.isUndecided) waited = 0;
      if (runsSpec && waited >= this.database.timeoutMilliseconds) this.requireVersionAt(id);
    }
    return undefined;
  }

  close(): Promise<void> {
    // The host may close the storage before its node, and then has stays left.
    this.closing ??= this.rejoining.then(() => this.member?.close()).then(() => this.host.release(true));
    this.changed();
    return this.closing;
  }

  noteUnfit(id: string, obstacle: Error): void {
    this.member?.noteUnfit(id, obstacle);
  }

  mayReturn(spec: string): Promise<boolean> {
    return this.specs.mayReturn(specKeyOf(spec), this.number);
  }

  holdTrial(terms: TrialTerms, failure: Verdict | undefined): Promise<Verdict> {
    return holdTrial(this.rows, this.host, terms, failure);
  }

  lookAgain(): void {
    void this.member?.look();
  }

  mayTake(): boolean {
    return !this.isReleasing;
  }

  changed(): void {
    for (const waiter of [...this.waiters]) waiter();
  }

  private requireVersionAt(id: string): void {
    const other = this.member?.otherVersionAt(id);
    if (other === undefined) return;
    const { obstacle } = this.candidacy;
    const remedy =
      obstacle === undefined
        ? 'Repeat it once that process has been replaced.'
        : `Keep that process running, and mend this program or its migrate, because ${obstacle.message}`;
    const message = `${titleOf(this.name, id)} belongs to a process of ${other}, but this program has version ${this.host.version}. The request has had no effect. ${remedy}`;
    throw new ResourceError('INSTANCE_VERSION', message);
  }

  private async join(): Promise<void> {
    const member = await Member.join(this).finally(() => (this.firstStanding = standingBy));
    this.member = member;
    this.number = member.number;
    this.outage = undefined;
    this.rows = new RowReader((text, values) => this.read(text, values), this.database.schema, member.number);
    await member.begin();
    member.holder.lost.onFailure((error) => {
      if (this.closing === undefined) this.rejoining = this.rejoining.then(() => this.rejoin(error));
    });
  }

  private async rejoin(loss: Error): Promise<void> {
    const warn = (error: unknown): void => this.host.scheduler.environment.warn?.(errorOf(error));
    this.member = undefined;
    this.outage = loss;
    this.isReleasing = true;
    const released = this.host.release(true).catch(warn);
    if (loss instanceof Misjudged) this.firstStanding = loss.standing;
    // A server that refuses all writes ends each new session at once. That is one outage.
    else if (performance.now() - this.rejoinedAt > longestPauseMilliseconds) {
      this.pauseMilliseconds = firstPauseMilliseconds;
      const message = `${loss.message}. The instances of ${this.name} rejoin by themselves.`;
      warn(new ResourceError('STORAGE_UNUSABLE', message));
    }
    while (this.outage !== undefined && this.closing === undefined) {
      await sleep(this.pauseMilliseconds);
      this.pauseMilliseconds = Math.min(2 * this.pauseMilliseconds, longestPauseMilliseconds);
      if (this.closing === undefined)
        await this.join().catch((error: unknown) => (this.outage = errorOf(error)));
    }
    this.rejoinedAt = performance.now();
    const member = this.member as Member | undefined;
    void released.then(() => {
      // A later loss has a release of its own.
      if (member !== this.member) return;
      this.isReleasing = false;
      void member?.look();
    });
  }

  /** A read that a lost session has cut off is repeated on the next one. */
  private async read(text: string, values: readonly unknown[]): Promise<Row[]> {
    for (let waited = 0; ; waited += await this.change(waited, undefined)) {
      if (this.closing !== undefined) throw closedError('storage');
      const reads = this.member?.sessions.reads;
      const started = performance.now();
      const rows = await (reads && this.readOn(reads, text, values, waited));
      if (rows !== undefined) return rows;
      waited += performance.now() - started;
    }
  }

  /** Undefined if the session was lost. The time limit includes the wait behind other reads. */
  private readOn(
    reads: FlightMerger,
    text: string,
    values: readonly unknown[],
    waitedMilliseconds: number,
  ): Promise<Row[] | undefined> {
    const { database } = this;
    const limit = database.timeoutMilliseconds;
    return new Promise((resolve, reject) => {
      const late = (): void =>
        reject(database.error('STORAGE_UNUSABLE', `cannot be read: no answer in ${limit} ms`));
      const timer = setTimeout(late, Math.max(1, limit - waitedMilliseconds));
      const fail = (error: unknown): void =>
        reads.session.isLost
          ? resolve(undefined)
          : reject(database.error('STORAGE_UNUSABLE', 'cannot be read', error));
      void reads
        .rows(text, values)
        .then(resolve, fail)
        .finally(() => clearTimeout(timer));
    });
  }

  /** Waits until trying again may help, and returns the time that took. Throws if the request has waited long enough. */
  private async change(waitedMilliseconds: number, signal: AbortSignal | undefined): Promise<number> {
    const { timeoutMilliseconds } = this.database;
    const started = performance.now();
    if (waitedMilliseconds >= timeoutMilliseconds) {
      const waited = `The request has waited ${timeoutMilliseconds} ms, and has had no effect.`;
      if (this.outage !== undefined)
        throw new ResourceError('STORAGE_UNUSABLE', `${this.outage.message}. ${waited}`, {
          cause: this.outage,
        });
      throw this.database.error(
        'STORAGE_UNUSABLE',
        `has no process that serves this instance of ${this.name}. ${waited}`,
      );
    }
    if (this.closing !== undefined || signal?.aborted === true) return 0;
    let wake = ignore;
    const changed = new Promise<void>((resolve) => this.waiters.add((wake = resolve)));
    const timer = setTimeout(wake, Math.ceil(timeoutMilliseconds - waitedMilliseconds));
    const stopListening = signal && onAbort(signal, wake);
    await changed;
    this.waiters.delete(wake);
    clearTimeout(timer);
    stopListening?.();
    return performance.now() - started;
  }
}
