/**
 * Commits the changes of one name that have statements of the host, one transaction at a time. So a function may read a
 * row and write it back, and serial numbers become visible in their order, as long as no other client interferes.
 *
 * The oldest changes share a transaction. If that fails, the queue finds the change at fault, and commits the others.
 */
import { InstanceFault } from '../../node/instances/table.ts';
import type { Warn } from '../connection/database.ts';
import type { FlightResult, Statement } from '../connection/flight.ts';
import type { Lanes } from '../connection/lane-pool.ts';
import type { LockHolder } from '../connection/lock-holder.ts';
import { ignore, outOfMemoryState, sqlStateOf } from '../connection/session.ts';
import type { Changes, Session } from '../connection/session.ts';
import { isAborted } from './backend.ts';
import { DeferredTriggers } from './deferred-triggers.ts';
import { Gate } from './gate.ts';
import type { AdvisoryLock } from './gate.ts';
import { StatementProfiles } from './host-call.ts';
import { ourLockLimit, SharedTransaction } from './shared-transaction.ts';
import type { Ending } from './shared-transaction.ts';
import { StallClock } from './stall-clock.ts';
import type { HostWork } from './statements.ts';
import { readOnlyState } from './failure.ts';
import type { TransactionFailure } from './failure.ts';

/** It is stored whole or not at all. Changes that are in a queue together may commit in any order. */
export interface Change {
  /** Names its author in the database. */
  readonly key: string;
  readonly works: readonly HostWork[];
  readonly bytes: number;
  /** `end` is set once the change may no longer be stored. */
  readonly tenure?: { readonly end: Error | undefined };
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export interface QueueServices<C> {
  /** Has the locks that entitle this process to make the changes. */
  readonly holder: LockHolder;
  readonly lanes: Lanes;
  /** See `Terms.laneTag`. */
  readonly laneTag?: AdvisoryLock;
  readonly warn?: Warn;
  endingOf(changes: readonly C[]): Promise<Ending>;
}

interface Entry<C> {
  readonly change: C;
  /** The reading of the `StallClock` when it joined the queue. */
  readonly arrival: number;
  /** The largest group that it may join. */
  mostChanges: number;
  mayGuess: boolean;
  /** It has failed in company, and now runs as if it had the connection to itself. Only a failure then is its fault. */
  isIsolated: boolean;
  /** Set once it has met a transient failure. Other changes overtake it until `dueAt`. */
  retry: { readonly since: number; readonly count: number; readonly dueAt: number } | undefined;
}

/** These bound a transaction, and so the work that a rollback repeats. */
export const mostBytes = 4_000_000;
const mostWorks = 200;
const largestGroup = 200;

const firstPauseMilliseconds = 10;
const longestPauseMilliseconds = 500;

/**
 * A change rejects with an InstanceFault if it is at fault, and with STORAGE_UNUSABLE if other failures last too long.
 * Neither has stored anything. If a commit is in doubt, the holder is lost.
 */
export class CommitQueue<C extends Change> {
  private readonly services: QueueServices<C>;
  private readonly holder: LockHolder;
  private readonly profiles = new StatementProfiles();
  private readonly triggers = new DeferredTriggers();
  private readonly gate = new Gate();
  private readonly stalls: StallClock;
  /** In the order of their arrival, or of their last retry. An entry stays here while its transaction runs. */
  private readonly entries = new Set<Entry<C>>();
  /** True from the moment that a transaction is due until it has ended. */
  private isBusy = false;
  /** Starts the next transaction, if all entries are pausing. */
  private alarm: NodeJS.Timeout | undefined = undefined;
  private warnedAt = -Infinity;

  constructor(services: QueueServices<C>) {
    this.services = services;
    this.holder = services.holder;
    this.stalls = new StallClock(services.holder.database.timeoutMilliseconds);
    this.holder.lost.onFailure((error) => {
      clearTimeout(this.alarm);
      this.reject([...this.entries], error);
    });
  }

  /** The flight that commits changes without statements on the holder's own session. Give its result to `settleDirect`. */
  directFlight(ours: Changes): Statement[] {
    return [ourLockLimit, this.holder.session.writing(ours)];
  }

  /** If the server has refused the changes, they join the queue. Never rejects. */
  async settleDirect(changes: readonly C[], { answers, error }: FlightResult): Promise<void> {
    if (error !== undefined) return changes.forEach((change) => this.add(change));
    this.holder.session.written(answers.at(-1));
    await this.confirm(changes);
  }

  add(change: C): void {
    const { lost, database } = this.holder;
    if (lost.failure !== undefined) return change.reject(lost.failure);
    const entry = {
      change,
      arrival: this.stalls.now,
      mostChanges: largestGroup,
      mayGuess: true,
      isIsolated: false,
      retry: undefined,
    };
    this.entries.add(entry);
    if (change.works.length > 0 && database.cuts.has(change.key)) this.isolate(entry);
    this.startSoon();
  }

  /** Waits for the end of the current slice, whose further changes then share the transaction. */
  private startSoon(): void {
    if (this.isBusy || this.entries.size === 0) return;
    this.isBusy = true;
    clearTimeout(this.alarm);
    setImmediate(() => void this.run());
  }

  private async run(): Promise<void> {
    const { lanes } = this.services;
    const lane = await this.takeLane();
    const stalledBefore = this.stalls.now;
    const group = await lane.turn(async () => {
      const next = this.nextGroup();
      if (next.length > 0) await this.attempt(lane, next);
      return next;
    });
    lanes.giveBack(lane, this.stalls.now - stalledBefore);
    this.isBusy = false;
    if (group.length > 0) return this.startSoon();
    let dueAt = Infinity;
    for (const { retry } of this.entries) dueAt = Math.min(dueAt, retry?.dueAt ?? 0);
    if (dueAt < Infinity)
      this.alarm = setTimeout(() => this.startSoon(), Math.max(1, dueAt - performance.now()));
  }

  /** The wait counts as a stall as far as other names were stuck meanwhile, and not if they were only busy. */
  private async takeLane(): Promise<Session> {
    const { lanes } = this.services;
    const began = performance.now();
    const stalledBefore = lanes.stalledMilliseconds;
    const lane = await lanes.take();
    this.stalls.advance(Math.min(performance.now() - began, lanes.stalledMilliseconds - stalledBefore));
    return lane;
  }

  private nextGroup(): Entry<C>[] {
    const now = performance.now();
    const group: Entry<C>[] = [];
    let mostChanges = this.triggers.areExpected ? 1 : largestGroup;
    let works = 0;
    let bytes = 0;
    for (const entry of this.entries) {
      if (group.length >= mostChanges || works >= mostWorks || bytes >= mostBytes) break;
      const { change, retry } = entry;
      if (change.tenure?.end !== undefined) this.reject([entry], change.tenure.end);
      else if (entry.mostChanges > group.length && (retry === undefined || retry.dueAt <= now)) {
        group.push(entry);
        mostChanges = Math.min(mostChanges, entry.mostChanges);
        works += change.works.length;
        bytes += change.bytes;
      }
    }
    return group;
  }

  /** Settles the changes of a group, or leaves them in the queue for another attempt. Never rejects. */
  private async attempt(lane: Session, group: readonly Entry<C>[]): Promise<void> {
    const { holder, services } = this;
    const [first] = group as [Entry<C>];
    const changes = group.map(({ change }) => change);
    const isAlone = group.length === 1 && (first.isIsolated || first.change.works.length <= 1);
    const limitMilliseconds = this.stalls.limitFor(first.arrival);
    const transaction = new SharedTransaction(lane, {
      locking: holder.session,
      limitMilliseconds,
      profiles: this.profiles,
      triggers: this.triggers,
      gate: this.gate.lock,
      laneTag: services.laneTag,
    });
    const stopListening = holder.lost.onFailure((error) => lane.lose(error));
    try {
      for (const { change, mayGuess } of group) await transaction.add(change.works, mayGuess && !isAlone);
      await transaction.commit(() => services.endingOf(changes));
    } catch (error) {
      const doubtful = lane.lost.failure && transaction.committing;
      const failure = await transaction.rollBack(error);
      if (doubtful !== undefined && !(await isAborted(holder.session, doubtful))) {
        holder.lose(failure.cause);
        return;
      }
      // This shows whether the holder's session has ended too.
      if (lane.isLost) await holder.session.ping().catch(ignore);
      this.respondTo(failure, group, isAlone, limitMilliseconds);
      this.noteStall(
        performance.now() - transaction.advancedAt,
        failure,
        group.slice(0, failure.position ?? 0),
      );
      return;
    } finally {
      stopListening();
    }
    this.remove(group);
    for (const { key, works } of changes) if (works.length > 0) holder.database.cuts.forget(key);
    // The next transaction need not wait if the lease must be renewed first.
    void this.confirm(changes);
  }

  private async confirm(changes: readonly C[]): Promise<void> {
    const { session, lost } = this.holder;
    const settle = ({ tenure, resolve, reject }: C): void => {
      const end = lost.failure ?? tenure?.end;
      if (end === undefined) resolve();
      else reject(end);
    };
    await session
      .whileLeased(() => changes.forEach(settle))
      .catch((error: unknown) => changes.forEach(({ reject }) => reject(error)));
  }

  /** @param limit The time in milliseconds that each function had. */
  private respondTo(
    failure: TransactionFailure,
    group: readonly Entry<C>[],
    wasAlone: boolean,
    limit: number,
  ): void {
    const { holder } = this;
    const { kind } = failure;
    if (holder.lost.failure !== undefined) {
      // An outage is the likelier cause, but a statement that crashes the server must not do so for ever.
      if (kind !== 'cut') return;
      for (const { change } of group)
        if (change.works.length > 0)
          holder.database.cuts.note(change.key, 'with all sessions', failure.message);
      return;
    }
    // These four concern the whole group.
    switch (kind) {
      case 'gate':
        return this.gate.noteTimeout();
      case 'unshareable':
        return this.triggers.noteSeen();
      case 'fenced':
        if (group.every(({ change }) => change.tenure?.end === undefined))
          holder.lose(
            new Error('a statement has released its locks, or changed its rows in the table holders'),
            'has refused a write',
          );
        return;
      case 'server':
        if (group.length > 1 && sqlStateOf(failure.cause) === outOfMemoryState) return this.halve(group);
        return this.retryLater(group, failure);
      default:
    }
    if (kind === 'overlap') this.gate.noteOverlap();
    const position = group.length === 1 ? 0 : failure.position;
    if (position === undefined) return this.halve(group);
    // The changes before the culprit have worked, so they commit first.
    for (const entry of group.slice(0, position)) entry.mostChanges = position;
    const culprit = group[position] as Entry<C>;
    switch (kind) {
      case 'guess':
        culprit.mayGuess = false;
        return;
      case 'overlap':
      case 'locked':
        return this.retryLater([culprit], failure);
      case 'fault':
        return wasAlone ? this.park(culprit, failure) : this.isolate(culprit);
      case 'cut':
        return this.respondToCut(culprit, failure, wasAlone);
      case 'slow':
      case 'blocked':
        return this.respondToTimeout(culprit, failure, limit);
    }
  }

  private respondToCut(culprit: Entry<C>, failure: TransactionFailure, wasAlone: boolean): void {
    if (culprit.change.works.length === 0) return this.retryLater([culprit], failure);
    if (wasAlone) {
      this.holder.database.cuts.note(culprit.change.key, 'alone', failure.message);
      this.sendBack([culprit]);
    }
    this.isolate(culprit);
  }

  private respondToTimeout(culprit: Entry<C>, failure: TransactionFailure, limit: number): void {
    const hadWholeLimit = limit === this.holder.database.timeoutMilliseconds;
    if (failure.kind === 'slow' && hadWholeLimit) return this.park(culprit, failure);
    // The limit was that of the group's first change. A culprit that has more time left is tried again.
    if (limit >= this.stalls.limitFor(culprit.arrival)) this.giveUp([culprit], failure);
  }

  private park(entry: Entry<C>, { message, cause }: TransactionFailure): void {
    this.reject([entry], new InstanceFault(`its transaction failed: ${message}`, { cause }));
  }

  private isolate(entry: Entry<C>): void {
    entry.isIsolated = true;
    entry.mostChanges = 1;
    const reason = this.holder.database.cuts.takeVerdict(entry.change.key);
    if (reason !== undefined)
      this.reject([entry], new InstanceFault(`its transaction was cut off again and again: ${reason}`));
  }

  private retryLater(entries: readonly Entry<C>[], failure: TransactionFailure): void {
    const { cuts, timeoutMilliseconds } = this.holder.database;
    const now = performance.now();
    const longestPause = Math.min(longestPauseMilliseconds, timeoutMilliseconds / 10);
    // Two processes that keep meeting must fall out of step.
    const jitter = (1 + Math.random()) / 2;
    const overdue: Entry<C>[] = [];
    for (const entry of entries) {
      const { since = now, count = 0 } = entry.retry ?? {};
      const pause = Math.min(2 ** count * firstPauseMilliseconds, longestPause);
      entry.retry = { since, count: count + 1, dueAt: now + jitter * pause };
      cuts.forget(entry.change.key);
      if (now >= since + timeoutMilliseconds) overdue.push(entry);
    }
    this.sendBack(entries);
    this.giveUp(overdue, failure);
  }

  /** This finds a culprit whose position is unknown, and shrinks a transaction that takes more locks than the server has. */
  private halve(group: readonly Entry<C>[]): void {
    for (const entry of group) entry.mostChanges = group.length >> 1;
    this.sendBack(group);
  }

  /** A few changes that each take a while to fail would otherwise always come before the others. */
  private sendBack(entries: readonly Entry<C>[]): void {
    this.remove(entries);
    for (const entry of entries) this.entries.add(entry);
  }

  /** @param proven These entries have just worked, and commit next. */
  private noteStall(milliseconds: number, failure: TransactionFailure, proven: readonly Entry<C>[]): void {
    // A quick fault takes its change out of the way, so the queue is moving, however many of them there are.
    const isQuick = milliseconds < this.holder.database.timeoutMilliseconds / 20;
    if (isQuick && (failure.kind === 'fault' || failure.kind === 'guess')) return;
    this.stalls.advance(milliseconds);
    const overdue = [...this.entries].filter(
      (entry) => this.stalls.isOverdue(entry.arrival) && !proven.includes(entry),
    );
    this.giveUp(overdue, failure);
  }

  private giveUp(entries: readonly Entry<C>[], failure: TransactionFailure): void {
    if (entries.length === 0) return;
    const { session, database } = this.holder;
    // Another server may be the primary by now.
    if (sqlStateOf(failure.cause) === readOnlyState) return void session.lose(failure, 'has refused a write');
    const problem = `has not taken a write in ${database.timeoutMilliseconds} ms`;
    const error = database.error('STORAGE_UNUSABLE', problem, failure);
    if (performance.now() > this.warnedAt + database.timeoutMilliseconds) {
      this.warnedAt = performance.now();
      this.services.warn?.(error);
    }
    this.reject(entries, error);
  }

  private reject(entries: readonly Entry<C>[], error: Error): void {
    this.remove(entries);
    for (const { change } of entries) change.reject(error);
  }

  private remove(entries: readonly Entry<C>[]): void {
    for (const entry of entries) this.entries.delete(entry);
  }
}
