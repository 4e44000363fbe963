/**
 * One transaction for the changes of many instances, which saves them a commit each. Every instance's statements should
 * still behave as on a connection of their own: they start with the configured settings, wait for locks as long as those
 * allow, and find nothing of the previous instance except its rows.
 *
 * It usually takes two round trips. The first has the host's statements, and the second our rows and the commit.
 */
import type { Answer, Row, Statement } from '../connection/flight.ts';
import { ignore, sqlStateOf } from '../connection/session.ts';
import type { Changes, Session } from '../connection/session.ts';
import { currentLevel, lockLimit, setCommitLevel } from '../connection/settings.ts';
import { cancelCommit, cancelStatement } from './backend.ts';
import { hasDeferredTriggers } from './deferred-triggers.ts';
import type { DeferredTriggers } from './deferred-triggers.ts';
import { longestGateWaitMilliseconds } from './gate.ts';
import type { AdvisoryLock } from './gate.ts';
import { fromFirstWord, HostCall, rolledBack } from './host-call.ts';
import type { CallServices, StatementProfiles } from './host-call.ts';
import type { HostWork } from './statements.ts';
import { assertion, isAssertion, kindOf, readOnlyState, TransactionFailure } from './failure.ts';
import type { FailureKind } from './failure.ts';

export interface Terms {
  /** The session that holds our locks. It can cancel a statement, unless the transaction runs on it. */
  readonly locking: Session;
  /** The time that each function may take. We enforce it from outside, so no SQL handler can swallow it. */
  readonly limitMilliseconds: number;
  readonly profiles: StatementProfiles;
  readonly triggers: DeferredTriggers;
  readonly gate: AdvisoryLock | undefined;
  /** Shows other processes whose transaction this is, so that they can end it once its process has fallen silent. */
  readonly laneTag: AdvisoryLock | undefined;
}

/** Our part of a transaction. */
export interface Ending {
  readonly changes: Changes;
  /** Fails an `assertion` unless this process may still make the changes, and keeps that true until the commit. */
  readonly fence?: Statement;
  /** Fails unless this process may make further changes. Any failure counts as `fenced`, so the commit is not repeated. */
  readonly afterCommit?: Statement;
}

interface Step {
  readonly statement: Statement;
  /** The call on whose behalf it runs. */
  readonly call?: HostCall | undefined;
  readonly take?: (answer: Answer) => void;
  /** Overrides `kindOf`. */
  readonly judge?: (error: unknown) => FailureKind | undefined;
}

/** A lane is given up if a cancelled statement goes on for this long. */
const rollbackMilliseconds = 1000;

/** Only a mistake or maintenance locks our rows. A write to them gives way, and is tried again. The host's SQL never has it. */
export const ourLockLimit = lockLimit(50);

function calling(action: 'lock' | 'xact_lock' | 'unlock', { key, isShared }: AdvisoryLock): string {
  return `pg_advisory_${action}${isShared ? '_shared' : ''}(${key})`;
}

/** A tick that a microtask asks for comes after all other microtasks. */
async function afterMicrotasks(): Promise<void> {
  await Promise.resolve();
  await new Promise((resolve) => process.nextTick(resolve));
}

/** One attempt to commit. It needs a turn of its session. If `add` or `commit` rejects, call `rollBack`. */
export class SharedTransaction implements CallServices {
  readonly session: Session;
  readonly profiles: StatementProfiles;
  /** The server's number for the transaction, once its commit has been sent. */
  committing: string | undefined = undefined;
  /** The time at which the transaction last went on to another function, or to its commit. */
  advancedAt = performance.now();
  private readonly terms: Terms;
  private readonly calls: HostCall[] = [];
  /** The statements of the next flight. */
  private steps: Step[] = [];
  /** The number of changes so far. */
  private size = 0;
  private lastWork: HostWork | undefined = undefined;
  /** It has the statements of several instances or archetypes. */
  private isMixed = false;
  /** A function has said `set constraints`, which lasts until the commit and which nothing undoes. */
  private hasSetConstraints = false;
  /** Undefined if statements have run since the server gave it. */
  private id: string | undefined = undefined;
  /** The values of `settings.overridden` that the last function has left. They are as current as `id`. */
  private hostsValues: Row = [];
  /** The commit levels that statements have left, as SQL. */
  private readonly levels = new Set<string>();
  private beganReadOnly = true;
  private failed: HostCall | undefined = undefined;
  private isFlying = false;
  /** The call whose time is running. Undefined until the gate has been passed. */
  private timed: HostCall | undefined = undefined;
  private readonly timer: NodeJS.Timeout;
  private onWake = ignore;
  private onTimeout: (failure: TransactionFailure) => void = ignore;

  constructor(session: Session, terms: Terms) {
    this.session = session;
    this.profiles = terms.profiles;
    this.terms = terms;
    this.timer = setTimeout(() => this.timeOut(), terms.limitMilliseconds);
    this.planStart();
  }

  /** Calls the functions of the next change. With `mayGuess`, their statements may still be unsent afterwards. */
  async add(works: readonly HostWork[], mayGuess: boolean): Promise<void> {
    const position = this.size++;
    for (const work of works) {
      const last = this.calls.at(-1);
      if (last !== undefined && (last.position !== position || work.author !== this.lastWork?.author))
        this.planChangeOfAuthor(last);
      this.lastWork = work;
      const call = new HostCall(this, position, mayGuess);
      this.calls.push(call);
      void call.start(work);
      await this.follow(call, mayGuess);
    }
  }

  /** @param ending Is called once the functions have ended. */
  async commit(ending: () => Promise<Ending>): Promise<void> {
    if (this.steps.length > 0) await this.inTime(this.flush());
    await afterMicrotasks();
    for (const call of this.calls) if (call.review() !== 'nothing') await this.follow(call, false);
    this.requireNoFailure();
    if (this.id === undefined) await this.inTime(this.flush());
    clearTimeout(this.timer);
    this.planEnd(await ending());
    this.advancedAt = performance.now();
    this.committing = this.id;
    await this.sendCommit();
  }

  /** Returns the reason for the failure. Never rejects. */
  async rollBack(error: unknown): Promise<TransactionFailure> {
    const { session, calls } = this;
    const { gate, locking } = this.terms;
    const failure =
      error instanceof TransactionFailure ? error : new TransactionFailure('server', undefined, error);
    const { kind, position } = failure;
    clearTimeout(this.timer);
    const again = rolledBack();
    for (const call of calls) call.abandon(call.position === position ? failure.cause : again);
    const timer = this.isFlying ? setTimeout(() => session.lose(failure), rollbackMilliseconds) : undefined;
    const wasBlocked = this.isFlying && session !== locking && (await cancelStatement(locking, session));
    const cleanUp = [session.settings.forUs];
    // A function that was cut short cannot release the session locks that it has taken.
    if (session !== locking) cleanUp.push('pg_advisory_unlock_all()');
    else if (gate !== undefined && kind !== 'gate') cleanUp.push(calling('unlock', gate));
    await session.rows(`rollback; select ${cleanUp.join()}`).catch((why: unknown) => session.lose(why));
    clearTimeout(timer);
    if (kind !== 'fault' && kind !== 'slow') return failure;
    if (wasBlocked) return this.lateness('blocked', position);
    // A connection that has stopped answering says nothing about the function.
    if (session.isLost) return new TransactionFailure('cut', position, failure.cause);
    // The function may have turned the error into one of its own.
    const own = calls.find((call) => call.position === position && call.failure)?.failure;
    return own === undefined ? failure : new TransactionFailure(kind, position, own.error);
  }

  ask(call: HostCall, statement: Statement, take: (answer: Answer) => void): boolean {
    if (call !== this.calls.at(-1)) return false;
    this.hasSetConstraints ||= /\bset\s+constraints\b/iu.test(statement.text);
    this.steps.push({ statement, take, call });
    return true;
  }

  wake(call: HostCall): void {
    if (call.failure !== undefined) this.failed ??= call;
    this.onWake();
  }

  /**
   * Drops what the last transaction has left, and takes our locks. That happens in a transaction of its own, because the
   * host's `set transaction` must precede any query.
   */
  private planStart(): void {
    const { gate, laneTag } = this.terms;
    const { database, settings } = this.session;
    this.plan('begin', 'close all', 'reset all');
    this.plan(
      `select ${settings.forHost}, ${settings.limits}, ${setCommitLevel('session', settings.floors)}`,
    );
    this.plan('discard temp');
    if (laneTag !== undefined) this.plan(`select ${calling('lock', laneTag)}`);
    if (gate !== undefined) {
      const waitMilliseconds = Math.min(longestGateWaitMilliseconds, database.timeoutMilliseconds / 5);
      this.steps.push(
        { statement: lockLimit(waitMilliseconds), judge: () => 'server' },
        { statement: { text: `select ${calling('lock', gate)}`, isPrompt: true }, judge: () => 'gate' },
      );
    }
    this.plan('commit', 'begin isolation level read committed');
    this.steps.push({
      statement: { text: 'show transaction_read_only' },
      take: ({ rows }) => (this.beganReadOnly = rows[0]?.[0] === 'on'),
    });
  }

  /** Undoes the settings of `call`. Only `reset all` reaches those that the host has made up, such as a tenant. */
  private planChangeOfAuthor(call: HostCall): void {
    this.isMixed = true;
    this.steps.push(
      { statement: { text: 'show synchronous_commit' }, call, take: (answer) => this.noteLevel(answer) },
      { statement: { text: 'reset all' }, call },
      { statement: { text: `select from (select ${this.session.settings.forHost}) settings` }, call },
      { statement: { text: 'discard temp' }, call },
    );
  }

  private planEnd({ changes, fence, afterCommit }: Ending): void {
    const { session, calls } = this;
    const { forUs, floors, restoring } = session.settings;
    const locks = [this.terms.gate, this.terms.laneTag].filter((lock) => lock !== undefined);
    const level = setCommitLevel('transaction', [...floors, ...[...this.levels].sort(), currentLevel]);
    this.planTestForTriggers();
    this.plan(`select ${forUs}`);
    this.steps.push(
      { statement: ourLockLimit },
      {
        statement: session.writing(changes),
        take: (answer) => session.written(answer),
        // Classes 22 and 54 are bad data and exceeded limits. Nothing else in our statement is the fault of a change.
        judge: (error) =>
          /^(22|54)/u.test(sqlStateOf(error) ?? '') || ['locked', 'overlap'].includes(kindOf(error))
            ? undefined
            : 'server',
      },
    );
    if (fence !== undefined)
      this.steps.push({ statement: fence, judge: (error) => (isAssertion(error) ? 'fenced' : 'server') });
    // The locks pass from the session to the transaction, which releases them as it ends.
    for (const lock of locks) this.plan(`select ${calling('xact_lock', lock)}, ${calling('unlock', lock)}`);
    // Deferred triggers can change settings too, and the commit fills a held cursor after they have run.
    this.plan(`declare mpcal_last cursor with hold for select ${level}, ${forUs}`);
    this.steps.push(
      { statement: { text: restoring, values: this.hostsValues }, judge: () => 'server' },
      { statement: { text: 'commit' }, judge: () => (calls.length > 0 ? undefined : 'server') },
    );
    if (afterCommit !== undefined) this.steps.push({ statement: afterCommit, judge: () => 'fenced' });
  }

  private planTestForTriggers(): void {
    const { triggers } = this.terms;
    const isUnshareable = this.hasSetConstraints ? 'true' : hasDeferredTriggers;
    if (this.size > 1) {
      const test = assertion(
        `not ${isUnshareable}`,
        'deferred triggers and set constraints need transactions of their own',
      );
      this.steps.push({
        statement: { text: `select ${test}` },
        judge: (error) => (isAssertion(error) ? 'unshareable' : 'server'),
      });
    } else if (triggers.areExpected) {
      this.steps.push({
        statement: { text: `select ${isUnshareable}` },
        judge: () => 'server',
        take: ({ rows }) => {
          if (rows[0]?.[0] === 't') triggers.noteSeen();
        },
      });
    }
  }

  private plan(...texts: string[]): void {
    for (const text of texts) this.steps.push({ statement: { text }, judge: () => 'server' });
  }

  /** Serves a call until it has ended, or with `mayGuess` until it has made its last statement. */
  private async follow(call: HostCall, mayGuess: boolean): Promise<void> {
    for (;;) {
      await afterMicrotasks();
      const awaits = call.review();
      this.requireNoFailure();
      if (awaits === 'nothing' || (awaits === 'last' && mayGuess)) return;
      if (this.steps.some(({ statement }) => statement.isHosts)) await this.inTime(this.flush());
      else {
        this.time(call);
        await this.inTime(new Promise((resolve) => (this.onWake = resolve)));
      }
    }
  }

  private requireNoFailure(): void {
    const { position, failure } = this.failed ?? {};
    if (failure !== undefined)
      throw new TransactionFailure(
        failure.isWrongGuess ? 'guess' : kindOf(failure.error),
        position,
        failure.error,
      );
  }

  /** Starts the time of a call, unless that is running. One flight can carry many calls, and each has the whole limit. */
  private time(call: HostCall | undefined): void {
    if (call === undefined || call === this.timed) return;
    this.timed = call;
    this.advancedAt = performance.now();
    this.timer.refresh();
  }

  private timeOut(): void {
    if (this.timed !== undefined) this.onTimeout(this.lateness('slow', this.timed.position));
  }

  private lateness(kind: 'slow' | 'blocked', position: number | undefined): TransactionFailure {
    const reason =
      kind === 'slow'
        ? `no result in ${Math.round(this.terms.limitMilliseconds)} ms`
        : 'another transaction holds a lock';
    return new TransactionFailure(kind, position, new Error(reason));
  }

  /** Rejects if the time of a call runs out first. Timers can fire only during these waits. */
  private inTime(waiting: Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.onTimeout = reject;
      waiting.then(resolve, reject);
    });
  }

  private noteLevel({ rows }: Answer): void {
    this.levels.add(`'${rows[0]?.[0]}'`);
  }

  /** Sends the steps so far, and asks for all that `planEnd` needs. The session must have its limits back before it is idle. */
  private flush(): Promise<void> {
    const { limits, overridden } = this.session.settings;
    const { statement, call } = this.steps.at(-1) ?? {};
    this.id = undefined;
    // A query of ours would take the snapshot, after which the host could not choose an isolation level.
    const isOpening = statement?.isHosts === true && /^(set|lock)\b/iu.test(fromFirstWord(statement.text));
    if (!isOpening || this.isMixed)
      this.steps.push({
        statement: { text: `select ${currentLevel}, pg_current_xact_id(), ${overridden.join()}, ${limits}` },
        call,
        take: (answer) => {
          const [, id, ...values] = answer.rows[0] ?? [];
          this.noteLevel(answer);
          this.id = String(id);
          this.hostsValues = values.slice(0, overridden.length);
        },
      });
    return this.send();
  }

  /** Deferred triggers and checks may hang, and the server has no time limit for a commit. */
  private async sendCommit(): Promise<void> {
    const { session } = this;
    const { locking, limitMilliseconds } = this.terms;
    if (session === locking) return this.send();
    let cancelling: ReturnType<typeof cancelCommit> = Promise.resolve(undefined);
    const cancelEvery = (milliseconds: number, when: Parameters<typeof cancelCommit>[2]): NodeJS.Timeout =>
      setInterval(() => {
        cancelling = cancelling.then((reason) => reason ?? cancelCommit(locking, session, when));
      }, milliseconds);
    const { timeoutMilliseconds } = session.database;
    // Finding the blocked change of a group takes several attempts, so each is short. A group checks only keys at its
    // commit, so no handler of the host notices.
    const timers =
      this.size > 1
        ? [
            cancelEvery(timeoutMilliseconds / 10, 'if blocked'),
            cancelEvery(timeoutMilliseconds, 'in any case'),
          ]
        : [cancelEvery(limitMilliseconds, 'in any case')];
    try {
      await this.send().finally(() => timers.forEach(clearInterval));
    } catch (error) {
      const reason = await cancelling;
      throw reason === undefined ? error : this.lateness(reason, undefined);
    }
    // A cancellation that is under way must not reach the lane's next transaction.
    await cancelling;
  }

  private async send(): Promise<void> {
    const { session, steps } = this;
    // The server holds back other answers, so the next prompt statement is the one that takes the time.
    const timeFrom = (index: number): void => {
      let next = index;
      while (next < steps.length && steps[next]?.statement.isPrompt !== true) next += 1;
      this.time(steps[next]?.call);
    };
    this.steps = [];
    this.isFlying = true;
    timeFrom(0);
    const { answers, error } = await session.fly(
      steps.map(({ statement }) => statement),
      timeFrom,
    );
    this.isFlying = false;
    for (const [index, answer] of answers.entries())
      try {
        if (error === undefined || steps[index]?.statement.isHosts !== true) steps[index]?.take?.(answer);
      } catch (thrown) {
        // A type parser of the host has thrown.
        throw new TransactionFailure('fault', steps[index]?.call?.position, thrown);
      }
    if (error === undefined) return;
    // A server that logs the duration of a commit notices a cancellation there, when it is too late.
    if (this.committing !== undefined && answers.length === steps.length && !session.isLost) return;
    const { call, judge } = steps[answers.length] ?? {};
    if (session.lost.failure !== undefined) {
      const kind = kindOf(session.lost.failure.cause) === 'server' ? 'server' : 'cut';
      throw new TransactionFailure(kind, call?.position, error);
    }
    const isMadeReadOnly = sqlStateOf(error) === readOnlyState && !this.beganReadOnly;
    throw new TransactionFailure(
      isMadeReadOnly ? 'fault' : (judge?.(error) ?? kindOf(error)),
      call?.position,
      error,
    );
  }
}
