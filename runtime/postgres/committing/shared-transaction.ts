import type { Answer, Statement } from '../connection/flight.ts';
import { fromFirstWord, HostCall, rolledBack } from './host-call.ts';
import type { CallHome, Habits } from './host-call.ts';
import { ignore, sqlStateOf } from '../connection/session.ts';
import type { Changes, Session } from '../connection/session.ts';
import { currentLevel, setCommitLevel } from '../connection/settings.ts';
import type { HostWork } from './statements.ts';
import { assertion, isAssertion, kindOf, readOnlyState, Trouble } from './trouble.ts';
import type { TroubleKind } from './trouble.ts';

export interface Terms {
  /** It first takes the gate: a lock that lets our transactions in one database run one at a time. */
  readonly isGated: boolean;
  readonly lockMilliseconds: number;
  /** For each statement, and for each function. */
  readonly workMilliseconds: number;
}

/** Our part of a transaction. */
export interface Ending {
  readonly changes: Changes;
  /** Fails an `assertion` unless this process may still make the changes, and keeps that true until the commit. */
  readonly fence?: Statement;
}

interface Step {
  readonly statement: Statement;
  readonly position?: number | undefined;
  readonly take?: (answer: Answer) => void;
  /** Overrides `kindOf`. */
  readonly judge?: (error: unknown) => TroubleKind | undefined;
}

export const gate = "select pg_advisory_xact_lock(hashtextextended('mpcal-ts: statements', 0))";
const [gateMilliseconds, rollbackMilliseconds] = [500, 1000];
const isYoung = assertion(
  "clock_timestamp() < now() + interval '1 s'",
  'this batch is slow, and will be split',
);

/** A tick that a microtask asks for comes after all other microtasks. */
async function afterMicrotasks(): Promise<void> {
  await Promise.resolve();
  await new Promise((resolve) => process.nextTick(resolve));
}

/**
 * One attempt to commit the host's statements for some changes together with ours. It usually takes two round trips. It
 * needs a turn of its session. If `add` or `commit` rejects, call `rollBack`.
 */
export class SharedTransaction implements CallHome {
  readonly session: Session;
  readonly habits: Habits;
  /** The time of the first answer. */
  answeredAt: number | undefined = undefined;
  /** The server's number for the transaction, once its commit has been sent. */
  committing: string | undefined = undefined;
  private readonly terms: Terms;
  private readonly calls: HostCall[] = [];
  private steps: Step[] = [];
  private size = 0;
  private lastWork: HostWork | undefined = undefined;
  private isMixed = false;
  /** Undefined if statements have run since the server gave it. */
  private id: string | undefined = undefined;
  /** The commit levels that statements have left, as SQL. */
  private readonly levels = new Set<string>();
  private beganReadOnly = true;
  private failed: HostCall | undefined = undefined;
  private onWake = ignore;
  private isFlying = false;

  constructor(session: Session, habits: Habits, terms: Terms) {
    this.session = session;
    this.habits = habits;
    this.terms = terms;
    const { forHost, limits, floors } = session.settings;
    const start = `${forHost}, ${limits}, ${setCommitLevel('session', floors)}`;
    // This drops what the last commit has left. It stands apart, as `set transaction` must precede any query.
    this.plan('begin', 'close all', 'reset all');
    this.steps.push({ statement: this.limited(start, terms.isGated ? gateMilliseconds : undefined) });
    this.plan('commit', 'begin isolation level read committed');
    this.steps.push({
      statement: { text: 'show transaction_read_only' },
      take: ({ rows }) => (this.beganReadOnly = rows[0]?.[0] === 'on'),
    });
    if (terms.isGated)
      this.steps.push(
        { statement: { text: gate }, judge: () => 'gate' },
        { statement: this.limited('null') },
      );
  }

  /** Calls the functions of the next change. With `mayGuess`, their statements may still be unsent afterwards. */
  async add(works: readonly HostWork[], mayGuess: boolean): Promise<void> {
    const position = this.size++;
    for (const work of works) {
      const last = this.calls.at(-1);
      if (last !== undefined && (last.position !== position || work.author !== this.lastWork?.author))
        this.reset(last.position, last.position !== position);
      this.lastWork = work;
      const call = new HostCall(this, position, mayGuess);
      this.calls.push(call);
      void call.start(work);
      await this.follow(call, mayGuess);
    }
  }

  /** @param ending Is called once the functions have ended. */
  async commit(ending: () => Promise<Ending>): Promise<void> {
    const { session, calls } = this;
    if (this.steps.length > 0) await this.flush();
    await afterMicrotasks();
    for (const call of calls) if (call.review() !== 'nothing') await this.follow(call, false);
    this.requireNoFailure();
    if (this.id === undefined) await this.flush();
    const { changes, fence } = await ending();
    const { forUs, floors } = session.settings;
    const level = setCommitLevel('transaction', [...floors, ...[...this.levels].sort(), currentLevel]);
    // No deferred trigger may see the settings of another instance.
    if (this.isMixed) this.reset(undefined, false);
    this.plan(`select ${forUs}`);
    this.steps.push(
      { statement: lockLimit(this.terms.lockMilliseconds) },
      {
        statement: session.writing(changes),
        take: (answer) => session.written(answer),
        // Classes 22 and 54 are bad data and exceeded limits. Nothing else in our statement is the fault of a change.
        judge: (error) =>
          /^(22|54)/u.test(sqlStateOf(error) ?? '') || kindOf(error) === 'conflict' ? undefined : 'server',
      },
    );
    if (fence !== undefined)
      this.steps.push({ statement: fence, judge: (error) => (isAssertion(error) ? 'fenced' : 'server') });
    // Deferred triggers can change settings too, and the commit fills a held cursor after they have run.
    this.plan(`declare mpcal_last cursor with hold for select ${level}, ${forUs}`);
    this.steps.push({
      statement: { text: 'commit' },
      judge: () => (calls.length > 0 ? undefined : 'server'),
    });
    this.committing = this.id;
    await this.send();
  }

  /** Ends the session if a statement is still running after a moment. Never rejects. */
  async rollBack(error: unknown, owner: Session): Promise<Trouble> {
    const { session, calls } = this;
    const trouble = error instanceof Trouble ? error : new Trouble('server', undefined, error);
    const again = rolledBack();
    for (const call of calls) call.abandon(call.position === trouble.position ? trouble.cause : again);
    const timer = this.isFlying ? setTimeout(() => session.lose(trouble), rollbackMilliseconds) : undefined;
    // A function that was cut short cannot release the session locks that it has taken.
    const unlock = session === owner ? '' : `, pg_advisory_unlock_all(), ${owner.badge}`;
    await session
      .rows(`rollback; select ${session.settings.forUs}${unlock}`)
      .catch((why: unknown) => session.lose(why));
    clearTimeout(timer);
    if (trouble.kind !== 'fault') return trouble;
    // A connection that has stopped answering says nothing about the function.
    if (session.isLost) return new Trouble('cut', trouble.position, trouble.cause);
    // The function may have turned the error into one of its own.
    const own = calls.find(({ position, failure }) => position === trouble.position && failure)?.failure;
    return own === undefined ? trouble : new Trouble('fault', trouble.position, own.error);
  }

  ask(call: HostCall, statement: Statement, take: (answer: Answer) => void): boolean {
    if (call !== this.calls.at(-1)) return false;
    this.steps.push({ statement, take, position: call.position });
    return true;
  }

  wake(call: HostCall): void {
    if (call.failure !== undefined) this.failed ??= call;
    this.onWake();
  }

  /** Serves a call until it has ended, or with `mayGuess` until it has made its last statement. */
  private async follow(call: HostCall, mayGuess: boolean): Promise<void> {
    const { timeoutMilliseconds } = this.session.database;
    const began = performance.now();
    for (;;) {
      await afterMicrotasks();
      const awaits = call.review();
      this.requireNoFailure();
      if (awaits === 'nothing' || (awaits === 'last' && mayGuess)) return;
      const { workMilliseconds } = this.terms;
      const late = (): Trouble =>
        new Trouble('fault', call.position, new Error(`no result in ${workMilliseconds} ms`));
      // The wait for the gate is not the function's.
      const since = this.terms.isGated ? Math.max(began, this.answeredAt ?? 0) : began;
      const left = since + workMilliseconds - performance.now();
      if (left <= 0) throw late();
      const hasAsked = this.steps.some(({ statement }) => statement.isHosts);
      let timer: NodeJS.Timeout | undefined;
      await new Promise<void>((resolve, reject) => {
        // The server ends a flight that takes longer than a short limit, and tells whose statement it was.
        if (!hasAsked || workMilliseconds === timeoutMilliseconds)
          timer = setTimeout(() => reject(late()), left);
        if (hasAsked) this.flush().then(resolve, reject);
        else this.onWake = resolve;
      }).finally(() => clearTimeout(timer));
    }
  }

  private requireNoFailure(): void {
    const { position, failure } = this.failed ?? {};
    if (failure !== undefined)
      throw new Trouble(failure.isWrongGuess ? 'guess' : kindOf(failure.error), position, failure.error);
  }

  /** Undoes the settings of the last function. Only `reset all` reaches those that the host has made up, such as a tenant. */
  private reset(position: number | undefined, maySplit: boolean): void {
    const { forHost } = this.session.settings;
    this.isMixed = true;
    this.steps.push(
      { statement: { text: 'show synchronous_commit' }, position, take: (answer) => this.noteLevel(answer) },
      { statement: { text: 'reset all' }, position },
      {
        statement: this.limited(maySplit ? `${forHost}, ${isYoung}` : forHost),
        position,
        judge: (error) => (isAssertion(error) ? 'long' : undefined),
      },
    );
  }

  private limited(expressions: string, milliseconds?: number): Statement {
    const { lockMilliseconds, workMilliseconds } = this.terms;
    return {
      text: `select from (select ${expressions},
        set_config('lock_timeout', $1, false), set_config('statement_timeout', $2, false)) settings`,
      values: [String(milliseconds ?? lockMilliseconds), String(milliseconds ?? workMilliseconds)],
    };
  }

  private plan(...texts: string[]): void {
    for (const text of texts) this.steps.push({ statement: { text }, judge: () => 'server' });
  }

  private noteLevel({ rows }: Answer): void {
    this.levels.add(`'${rows[0]?.[0]}'`);
  }

  /** Sends the steps so far. The session must have its limits back before it is idle. */
  private flush(): Promise<void> {
    const { statement, position } = this.steps.at(-1) ?? {};
    this.id = undefined;
    // A query of ours would take the snapshot, after which the host could not choose an isolation level.
    const isOpening = statement?.isHosts === true && /^(set|lock)\b/iu.test(fromFirstWord(statement.text));
    if (!isOpening || this.isMixed)
      this.steps.push({
        statement: { text: `select ${currentLevel}, pg_current_xact_id(), ${this.session.settings.limits}` },
        position,
        take: (answer) => {
          this.noteLevel(answer);
          this.id = String(answer.rows[0]?.[1]);
        },
      });
    return this.send();
  }

  private async send(): Promise<void> {
    const { session, steps } = this;
    this.steps = [];
    this.isFlying = true;
    const { answers, error } = await session.fly(steps.map(({ statement }) => statement));
    this.isFlying = false;
    if (answers.length > 0) this.answeredAt ??= performance.now();
    for (const [index, answer] of answers.entries())
      try {
        if (error === undefined || steps[index]?.statement.isHosts !== true) steps[index]?.take?.(answer);
      } catch (thrown) {
        // A type parser of the host has thrown.
        throw new Trouble('fault', steps[index]?.position, thrown);
      }
    if (error === undefined) return;
    // A server that logs the duration of a commit notices a cancellation there, when it is too late.
    if (this.committing !== undefined && answers.length === steps.length && !session.isLost) return;
    const { position, judge } = steps[answers.length] ?? {};
    if (session.lost.failure !== undefined)
      throw new Trouble(kindOf(session.lost.failure.cause) === 'server' ? 'server' : 'cut', position, error);
    const isMadeReadOnly = sqlStateOf(error) === readOnlyState && !this.beganReadOnly;
    throw new Trouble(isMadeReadOnly ? 'fault' : (judge?.(error) ?? kindOf(error)), position, error);
  }
}

/** Limits the waits for locks in the rest of a transaction. */
export function lockLimit(milliseconds: number): Statement {
  return { text: "select set_config('lock_timeout', $1, true)", values: [String(milliseconds)] };
}
