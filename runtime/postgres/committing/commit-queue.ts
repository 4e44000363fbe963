import { reasonOf } from '../../kernel/errors.ts';
import { InstanceFault } from '../../node/instances/table.ts';
import type { Warn } from '../connection/database.ts';
import { Habits } from './host-call.ts';
import { hurry, isAborted } from './lanes.ts';
import type { Lane, Lanes } from './lanes.ts';
import { ignore, sqlStateOf } from '../connection/session.ts';
import type { Changes, Session } from '../connection/session.ts';
import { lockLimit, SharedTransaction } from './shared-transaction.ts';
import type { Ending, Terms } from './shared-transaction.ts';
import type { HostWork } from './statements.ts';
import { readOnlyState } from './trouble.ts';
import type { Trouble } from './trouble.ts';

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

/**
 * - `fresh` changes share a transaction with short limits, so that none holds up the others.
 * - `delayed` ones have met passing trouble. They are tried apart from the fresh ones, after a pause.
 * - A change runs `alone` if it was slow, or has failed in company. Only a failure without company is its fault.
 * - One `patient` change at a time waits long for its locks, since short waits may never get a busy row.
 */
type Line = 'fresh' | 'delayed' | 'alone' | 'patient';

interface Entry<C> {
  readonly change: C;
  queuedAt: number;
  /** The largest group that it may join. */
  most: number;
  mayGuess: boolean;
  isAlone: boolean;
  delay:
    | { readonly since: number; readonly count: number; readonly dueAt: number; readonly trouble: Trouble }
    | undefined;
}

export const mostBytes = 4_000_000;
const [mostWorks, mostUnhurried, fewWorks] = [200, 3, 8];
/** Far below `deadlock_timeout`. The second one applies while a row is known to stay locked. */
const [lockMilliseconds, probeMilliseconds] = [50, 2];
/** A transaction takes further changes for the first time, and a change in company may take the second. */
const [admissionMilliseconds, hurriedMilliseconds] = [100, 250];
const [tickMilliseconds, overtakeMilliseconds, longestPauseMilliseconds] = [10, 30, 500];
const [gatedMilliseconds, ungatedMilliseconds, patientAfterMilliseconds] = [10_000, 2000, 1000];
/** A gate or a line counts as stuck once nothing has passed it for this long. */
const stuckMilliseconds = 1000;
/** A cut counts twice if the owner's session has survived, since an outage does not explain it then. */
const [mostCuts, mostSuspects] = [6, 10_000];

/**
 * Commits changes in groups, and decides who is at fault if that fails. A change rejects with an InstanceFault if it is,
 * and with STORAGE_UNUSABLE if passing trouble lasts for `timeoutMilliseconds`. Neither has stored anything. If a commit is
 * in doubt, the owner's session is ended.
 */
export class CommitQueue<C extends Change> {
  private readonly owner: Session;
  private readonly lanes: Lanes;
  private readonly endingOf: (changes: readonly C[], lane: Lane) => Promise<Ending>;
  private readonly warn: Warn | undefined;
  private readonly habits = new Habits();
  private readonly lines: Record<Line, Entry<C>[]> = { fresh: [], delayed: [], alone: [], patient: [] };
  private readonly running = new Set<{
    readonly line: Line;
    readonly since: number;
    readonly isUnhurried: boolean;
  }>();
  private readonly movedAt: Record<Line, number> = { fresh: 0, delayed: 0, alone: 0, patient: 0 };
  private readonly committedAt: Record<Line, number> = { ...this.movedAt };
  /** Groups lock rows in any order. So for some time after a conflict, they take turns at the gate. */
  private gated = { from: 0, until: 0, usefulAt: 0 };
  /** The size of the next delayed group, and its earliest start. */
  private retry = { size: 1, from: 0 };
  private warnedAt = -Infinity;
  private ticks: NodeJS.Timeout | undefined = undefined;
  private isDue = false;

  /** @param owner The session that holds the locks. */
  constructor(owner: Session, lanes: Lanes, endingOf: CommitQueue<C>['endingOf'], warn?: Warn) {
    this.warn = warn;
    this.owner = owner;
    this.lanes = lanes;
    this.endingOf = endingOf;
  }

  /**
   * Commits changes without statements in one round trip, within a turn of the owner. If the server refuses them, they
   * join the queue. Never rejects.
   */
  async commitAtOnce(changes: readonly C[], ours: Changes): Promise<void> {
    const { owner } = this;
    const { answers, error } = await owner.fly([lockLimit(lockMilliseconds), owner.writing(ours)]);
    if (error !== undefined) return changes.forEach((change) => this.add(change));
    owner.written(answers[1]);
    await this.confirm(changes);
  }

  add(change: C): void {
    const { lost, database } = this.owner;
    if (lost.failure !== undefined) return change.reject(lost.failure);
    const isAlone = change.works.length > 0 && database.suspects.has(change.key);
    const entry = {
      change,
      queuedAt: performance.now(),
      most: mostWorks,
      mayGuess: true,
      isAlone,
      delay: undefined,
    };
    if (isAlone) this.isolate(entry);
    else this.lines.fresh.push(entry);
    this.startSoon();
  }

  private startSoon(): void {
    if (this.isDue) return;
    this.isDue = true;
    setImmediate(() => {
      this.isDue = false;
      this.start();
      if (Object.values(this.lines).some(({ length }) => length > 0))
        this.ticks ??= setTimeout(() => this.tick(), tickMilliseconds);
    });
  }

  /** Rejects the changes that have waited long enough. A line that moves may be of any length. */
  private tick(): void {
    const { owner, lines } = this;
    const overdue = performance.now() - owner.database.timeoutMilliseconds;
    for (const line of Object.keys(lines) as Line[])
      lines[line] = lines[line].filter(({ change, queuedAt, delay }) => {
        // A change that runs alone may take the whole time limit to fail, so that is no progress.
        const progressAt = (line === 'alone' ? this.committedAt : this.movedAt)[line];
        const isLate = (delay?.since ?? Math.max(queuedAt, progressAt)) < overdue;
        const end =
          owner.lost.failure ?? change.tenure?.end ?? (isLate ? this.giveUp(delay?.trouble) : undefined);
        if (end !== undefined) change.reject(end);
        return end === undefined;
      });
    this.ticks = undefined;
    this.startSoon();
  }

  private giveUp(trouble: Trouble | undefined): Error {
    const { owner } = this;
    const { database } = owner;
    // Another server may be the primary by now.
    if (sqlStateOf(trouble?.cause) === readOnlyState) return owner.lose(trouble, 'has refused a write');
    const cause =
      trouble ?? new Error(reasonOf(this.lanes.failure ?? 'slow statements occupy its connections'));
    const problem = `has not taken a write in ${database.timeoutMilliseconds} ms`;
    const error = database.error('STORAGE_UNUSABLE', problem, cause);
    if (performance.now() > this.warnedAt + database.timeoutMilliseconds) {
      this.warnedAt = performance.now();
      this.warn?.(error);
    }
    return error;
  }

  private start(): void {
    const { lines, owner } = this;
    if (owner.lost.failure !== undefined) return;
    const now = performance.now();
    const isGated = this.gated.from <= now && now < this.gated.until;
    const runs = (line: Line, since = 0): boolean =>
      [...this.running].some((run) => run.line === line && run.since > since);
    const hasRoom = (): boolean => [...this.running].filter((run) => run.isUnhurried).length < mostUnhurried;
    const isReady: Record<Line, () => boolean> = {
      fresh: () => !runs('fresh', now - (isGated ? stuckMilliseconds : overtakeMilliseconds)),
      delayed: () => !runs('delayed') && now >= this.retry.from,
      alone: hasRoom,
      patient: hasRoom,
    };
    // If lanes are scarce, the lines take turns.
    for (const line of (Object.keys(lines) as Line[]).sort((a, b) => this.movedAt[a] - this.movedAt[b])) {
      if (!isReady[line]() || !lines[line].some(isDue)) continue;
      const lane = this.lanes.take();
      if (lane === undefined) return;
      if (line === 'delayed') lines.delayed.sort((a, b) => (a.delay?.count ?? 0) - (b.delay?.count ?? 0));
      const [first] = lines[line].splice(lines[line].findIndex(isDue), 1) as [Entry<C>];
      const isOnly = line === 'fresh' && (lines.fresh.length === 0 || first.most === 1);
      const isUnhurried = line === 'alone' || line === 'patient' || (isOnly && !isGated && hasRoom());
      const run = { line, since: now, isUnhurried };
      this.running.add(run);
      void lane.session
        .turn(() => this.attempt(lane, line, first, isUnhurried, isGated && !isUnhurried))
        .then(() => {
          this.movedAt[line] = performance.now();
          this.running.delete(run);
          this.lanes.giveBack(lane);
          this.startSoon();
        });
    }
  }

  private termsOf(
    { session }: Lane,
    line: Line,
    first: Entry<C>,
    isUnhurried: boolean,
    isGated: boolean,
  ): Terms {
    const { timeoutMilliseconds } = session.database;
    const workMilliseconds = isUnhurried
      ? timeoutMilliseconds
      : Math.min(hurriedMilliseconds, timeoutMilliseconds >> 1 || 1);
    const left = (first.delay?.since ?? 0) + timeoutMilliseconds - performance.now();
    const isStuck = this.isStuck('delayed') && this.isStuck('patient');
    const staysLocked = isGated && isStuck && this.lines.delayed.some(({ delay }) => (delay?.count ?? 0) > 1);
    const wanted = line === 'patient' ? left : staysLocked ? probeMilliseconds : lockMilliseconds;
    // A wait for a lock must end as such, and not as a slow statement or a lost session.
    const longest = Math.min(workMilliseconds, session.settings.transactionMilliseconds) / 2;
    return { isGated, workMilliseconds, lockMilliseconds: Math.max(1, Math.ceil(Math.min(wanted, longest))) };
  }

  private isStuck(line: Line): boolean {
    return performance.now() > this.committedAt[line] + stuckMilliseconds;
  }

  /** Settles each change of a group, or queues it again. Never rejects. */
  private async attempt(
    lane: Lane,
    line: Line,
    first: Entry<C>,
    isUnhurried: boolean,
    isGated: boolean,
  ): Promise<void> {
    const { owner } = this;
    const transaction = new SharedTransaction(
      lane.session,
      this.habits,
      this.termsOf(lane, line, first, isUnhurried, isGated),
    );
    const group: Entry<C>[] = [];
    const changes = (): C[] => group.map(({ change }) => change);
    const isExact = isUnhurried && (first.isAlone || first.change.works.length <= fewWorks);
    let most = isUnhurried ? 1 : line === 'delayed' ? this.retry.size : mostWorks;
    let [works, bytes] = [0, 0];
    const isCommitting = (): boolean => transaction.committing !== undefined;
    const stopHurrying = isUnhurried ? ignore : hurry(owner, lane, hurriedMilliseconds, isCommitting);
    try {
      for (let entry: Entry<C> | undefined = first; entry !== undefined;) {
        group.push(entry);
        most = Math.min(most, entry.most);
        works += entry.change.works.length;
        bytes += entry.change.bytes;
        await transaction.add(entry.change.works, entry.mayGuess && !isExact);
        const isOld = performance.now() > (transaction.answeredAt ?? Infinity) + admissionMilliseconds;
        if (isOld || group.length >= most || works >= mostWorks || bytes >= mostBytes) break;
        const next = this.lines[line].findIndex((other) => other.most > group.length && isDue(other));
        entry = next < 0 ? undefined : this.lines[line].splice(next, 1)[0];
      }
      await transaction.commit(() => this.endingOf(changes(), lane));
    } catch (error) {
      const inDoubt = lane.session.lost.failure && transaction.committing;
      const trouble = await transaction.rollBack(error, owner);
      if (line === 'delayed') this.retry = { size: 1, from: performance.now() + tickMilliseconds };
      if (inDoubt !== undefined && !(await isAborted(owner, inDoubt))) {
        const failure = owner.lose(trouble.cause);
        return changes().forEach(({ reject }) => reject(failure));
      }
      // This shows whether the owner's session has ended too.
      if (lane.session.isLost) await owner.ping().catch(ignore);
      return this.assign(trouble, group, line, isExact);
    } finally {
      stopHurrying();
    }
    this.committedAt[line] = performance.now();
    if (isGated) this.gated.usefulAt = performance.now();
    if (line === 'delayed') this.retry.size = Math.min(4 * this.retry.size, mostWorks);
    for (const { change } of group) if (change.works.length > 0) owner.database.suspects.delete(change.key);
    await this.confirm(changes());
  }

  private async confirm(changes: readonly C[]): Promise<void> {
    const settle = ({ tenure, resolve, reject }: C): void =>
      tenure?.end === undefined ? resolve() : reject(tenure.end);
    await this.owner
      .whileLeased(() => changes.forEach(settle))
      .catch((error: unknown) => changes.forEach(({ reject }) => reject(error)));
  }

  /** @param isExact The change ran without company, haste or guesses. */
  private assign(trouble: Trouble, group: Entry<C>[], line: Line, isExact: boolean): void {
    const { owner } = this;
    const { kind, position = group.length === 1 ? 0 : undefined } = trouble;
    const now = performance.now();
    if (kind === 'fenced' && group.every(({ change }) => change.tenure?.end === undefined))
      owner.lose(new Error('its rows in the table holders have changed'), 'has refused a write');
    if (kind === 'conflict') this.gated = { from: 0, until: now + gatedMilliseconds, usefulAt: now };
    // A gate that is only busy must not be bypassed, since the groups would then abort each other.
    if (kind === 'gate' && now > this.gated.usefulAt + stuckMilliseconds)
      this.gated.from = now + ungatedMilliseconds;
    if (owner.lost.failure !== undefined) {
      if (kind === 'cut' && line !== 'patient')
        for (const { change } of group) this.suspect(change, 1, trouble);
    } else if (kind === 'server') for (const entry of group.splice(0)) this.delay(entry, trouble);
    else if (kind !== 'gate' && kind !== 'fenced') {
      // The changes before the culprit have worked, so they commit first. Without a culprit, halving finds one.
      if (position === undefined || kind === 'long')
        for (const entry of group) entry.most = (position ?? group.length) >> 1 || 1;
      else {
        for (const entry of group.slice(0, position)) entry.most = position;
        this.blame(group.splice(position, 1)[0] as Entry<C>, trouble, line, isExact);
      }
    }
    for (const entry of group.reverse()) {
      const end = owner.lost.failure ?? entry.change.tenure?.end;
      if (end === undefined) this.lines[line].unshift(entry);
      else entry.change.reject(end);
    }
  }

  private blame(entry: Entry<C>, trouble: Trouble, line: Line, isExact: boolean): void {
    const { change } = entry;
    if (trouble.kind === 'guess') {
      entry.mayGuess = false;
      this.lines[line].unshift(entry);
    } else if (trouble.kind === 'conflict' || (trouble.kind === 'cut' && change.works.length === 0))
      this.delay(entry, trouble);
    // A patient change may have spent its time on locks.
    else if (!isExact || line === 'patient') this.isolate(entry);
    else if (trouble.kind === 'fault')
      change.reject(
        new InstanceFault(`its transaction failed: ${trouble.message}`, { cause: trouble.cause }),
      );
    else {
      this.suspect(change, 2, trouble);
      this.isolate(entry);
    }
  }

  private suspect({ key, works }: C, weight: number, { message }: Trouble): void {
    const { suspects } = this.owner.database;
    if (suspects.size === mostSuspects) suspects.clear();
    if (works.length > 0)
      suspects.set(key, { cuts: (suspects.get(key)?.cuts ?? 0) + weight, reason: message });
  }

  private isolate(entry: Entry<C>): void {
    const { suspects } = this.owner.database;
    const { key, works, reject } = entry.change;
    const { cuts = 0, reason } = suspects.get(key) ?? {};
    if (cuts >= mostCuts && works.length > 0) {
      suspects.delete(key);
      return reject(new InstanceFault(`its transaction was cut off again and again: ${reason}`));
    }
    entry.isAlone = true;
    entry.queuedAt = performance.now();
    this.lines.alone.push(entry);
  }

  private delay(entry: Entry<C>, trouble: Trouble): void {
    const { lines } = this;
    const { suspects, timeoutMilliseconds } = this.owner.database;
    const now = performance.now();
    const { since = now, count = 0 } = entry.delay ?? {};
    const pause = Math.min(2 ** count * tickMilliseconds, longestPauseMilliseconds, timeoutMilliseconds / 10);
    // Two changes that keep meeting must fall out of step.
    entry.delay = { since, count: count + 1, dueAt: now + (pause * (1 + Math.random())) / 2, trouble };
    entry.most = mostWorks;
    suspects.delete(entry.change.key);
    // A patient change bypasses the gate, and aborts the groups that it meets. Those must not all become patient in turn.
    const isStarved =
      this.isStuck('delayed') || (now > since + timeoutMilliseconds / 2 && this.isStuck('patient'));
    const isPatient =
      isStarved &&
      trouble.kind === 'conflict' &&
      now > since + patientAfterMilliseconds &&
      lines.patient.length === 0 &&
      ![...this.running].some(({ line }) => line === 'patient');
    lines[isPatient ? 'patient' : entry.isAlone ? 'alone' : 'delayed'].push(entry);
  }
}

function isDue({ delay }: Entry<unknown>): boolean {
  return delay === undefined || delay.dueAt <= performance.now();
}
