import type { Client, QueryConfig, QueryResult } from 'pg';
import { FailureSignal } from '../kernel/failure-signal.ts';
import type { Database } from './database.ts';
import { currentLevel, fixedSettings, plannerForHost, setCommitLevel } from './settings.ts';

/**
 * A reply proves that the session had its locks at some time after the request was sent. A process may act on that proof
 * for this long, and whoever takes over a lock that was not given up waits longer. All processes must agree on it.
 */
export const leaseMilliseconds = 500;
export const heartbeatMilliseconds = 400;

/** Columns arrive as text, whatever parsers the host has given to `pg`. */
export type Row = readonly (string | null)[];
const asText = { getTypeParser: () => (text: string) => text };

/** The code of an error that PostgreSQL itself has sent. */
export function sqlStateOf(error: unknown): string | undefined {
  return error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined;
}

/** One connection. It never reconnects, because its locks end with it. */
export class Session {
  readonly database: Database;
  readonly lost = new FailureSignal();
  private readonly client: Client;
  private readonly silenceMilliseconds: number;
  private readonly prepared = new Map<string, string>();
  /** `pg` takes one query at a time. */
  private lastQuery: Promise<unknown> = Promise.resolve();
  private lastTurn: Promise<unknown> = Promise.resolve();
  /** The time at which the last answered request was sent. */
  private provenAt = performance.now();
  private answeredAt = performance.now();
  /** The time by which the current request must be answered. Undefined while there is none. */
  private dueAt: number | undefined = undefined;
  private heartbeat: NodeJS.Timeout | undefined = undefined;
  /** Expressions that restore the fixed settings. */
  private settings = '';
  /** The commit level that a pooler or a login trigger has set for this session, if any, as SQL. */
  private floors: readonly string[] = [];

  private constructor(database: Database, silenceMilliseconds: number) {
    this.database = database;
    this.silenceMilliseconds = silenceMilliseconds;
    this.client = database.newClient();
    this.client.on('error', (error) => this.lose(error));
  }

  /** A session for reading. It suits a standby and a pooler too. */
  static async open(database: Database, silenceMilliseconds = 10_000): Promise<Session> {
    const session = new Session(database, database.silenceMilliseconds ?? silenceMilliseconds);
    const { client } = session;
    const late = new Error(`no answer in ${database.timeoutMilliseconds} ms`);
    const timer = setTimeout(() => client.connection.stream.destroy(late), database.timeoutMilliseconds);
    try {
      await client.connect();
    } catch (error) {
      client.connection.stream.destroy();
      throw database.error('STORAGE_UNUSABLE', 'cannot be reached', error);
    } finally {
      clearTimeout(timer);
    }
    session.answeredAt = performance.now();
    session.heartbeat = setInterval(() => session.beat(), heartbeatMilliseconds).unref();
    return session;
  }

  /** A session for locking and writing. PostgreSQL ends it if this process falls silent. */
  static async openToWrite(database: Database, silenceMilliseconds?: number): Promise<Session> {
    const session = await Session.open(database, silenceMilliseconds);
    try {
      await session.configure();
      return session;
    } catch (error) {
      await session.close();
      throw database.error('STORAGE_UNUSABLE', 'cannot be used', error);
    }
  }

  /** True once the session has ended. After a long pause, that is known before the socket says so. */
  get isLost(): boolean {
    if (this.lost.failure !== undefined) return true;
    if (this.dueAt !== undefined || performance.now() < this.answeredAt + this.silenceMilliseconds)
      return false;
    queueMicrotask(() => this.lose(new Error(`this process was silent for ${this.silenceMilliseconds} ms`)));
    return true;
  }

  /** True while no other process can have begun to use this session's locks. */
  get isLeased(): boolean {
    return this.lost.failure === undefined && performance.now() < this.provenAt + leaseMilliseconds;
  }

  /** Runs `work` while no other turn runs. A statement outside a turn could land in another's transaction. */
  turn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.lastTurn.then(work);
    this.lastTurn = done.catch(ignore);
    return done;
  }

  /**
   * Runs a statement of ours. One with values is prepared once. If this rejects and the session is not lost, the statement
   * had no effect. Otherwise a commit is in doubt. A change needs `write` or `transaction` to be durable.
   */
  async rows(text: string, values?: readonly unknown[], limitMilliseconds?: number): Promise<Row[]> {
    if (values !== undefined && !this.prepared.has(text))
      this.prepared.set(text, `mpcal_${this.prepared.size}`);
    const query = { text, values, name: this.prepared.get(text), rowMode: 'array', types: asText };
    try {
      const results = await this.query(query as unknown as QueryConfig, limitMilliseconds);
      // A text with several statements has a result for each.
      return [results].flat().at(-1)?.rows as Row[];
    } catch (error) {
      // Only the server's own refusal shows that a statement had no effect. pg's `query_timeout` does not.
      throw sqlStateOf(error) === undefined ? this.lose(error) : error;
    }
  }

  /**
   * Makes changes in one statement, whose commit is durable. Rejects as `rows` does.
   * @param changes The queries of a `with` clause, such as `gone as (delete from t returning id)`.
   * @param result An expression over those queries, whose value is returned.
   */
  async write(changes: string, values: readonly unknown[], result = 'null'): Promise<string | null> {
    const level = setCommitLevel('transaction', this.floors);
    const text = `with ${changes} select ${result}, current_setting('fsync'), ${level}`;
    const [[value = null, fsync] = []] = await this.rows(text, values);
    this.database.noteFsync(fsync === 'on');
    return value;
  }

  /** Commits `hosts` and then `ours` durably, or rolls both back. Only `hosts` may change settings. */
  async transaction<T>(ours: () => Promise<T>, hosts?: () => Promise<void>): Promise<T> {
    const { settings, floors } = this;
    try {
      // This drops the level and cursors of the last commit. It stands apart, as `set transaction` must precede any query.
      await this.rows(
        `begin; close all; select ${setCommitLevel('session', floors)}; end; begin; ${plannerForHost}`,
      );
      await hosts?.();
      const [[asked] = []] = await this.rows(`select ${currentLevel}, ${settings}`);
      const result = await ours();
      const level = setCommitLevel('transaction', [...floors, `'${asked}'`, currentLevel]);
      // Deferred triggers can change settings too, and the commit fills a held cursor after they have run.
      await this.rows(`declare mpcal_last cursor with hold for select ${level}, ${settings}; commit`);
      return result;
    } catch (error) {
      await this.rows('rollback').catch((failure: unknown) => this.lose(failure));
      throw error;
    }
  }

  /** `rows` in a turn of its own, with errors that name the database. */
  read(text: string, values?: readonly unknown[]): Promise<Row[]> {
    return this.turn(() => this.rows(text, values)).catch((error: unknown) => {
      throw this.database.error('STORAGE_UNUSABLE', 'cannot be read', error);
    });
  }

  /** @param limitMilliseconds The session is lost if the answer takes this long and its silence too. */
  query(query: QueryConfig, limitMilliseconds?: number): Promise<QueryResult> {
    const limit = limitMilliseconds ?? this.database.timeoutMilliseconds;
    const answered = this.lastQuery.then(() => this.send(query, limit));
    this.lastQuery = answered.catch(ignore);
    return answered;
  }

  /** Calls `act` while the lease holds, and renews that first if need be. */
  async whileLeased(act: () => void): Promise<void> {
    const end = performance.now() + this.database.timeoutMilliseconds + this.silenceMilliseconds;
    while (!this.isLeased) {
      if (performance.now() > end) this.lose(new Error(`no round trip takes under ${leaseMilliseconds} ms`));
      await this.ping();
    }
    act();
  }

  onNotification(listener: (payload: string) => void): void {
    this.client.on('notification', ({ payload = '' }) => listener(payload));
  }

  /** Ends the session at once. A commit that is under way is then in doubt. */
  lose(cause: unknown, problem = 'has lost its connection'): Error {
    clearInterval(this.heartbeat);
    this.client.connection.stream.destroy();
    return this.lost.fail(this.database.error('STORAGE_UNUSABLE', problem, cause));
  }

  /** Waits for the turns so far. Never rejects. */
  async close(): Promise<void> {
    await this.lastTurn;
    if (this.lost.failure !== undefined) return;
    clearInterval(this.heartbeat);
    this.lost.fail(this.database.error('RESOURCE_CLOSED', 'was closed by this process'));
    const timer = setTimeout(() => this.client.connection.stream.destroy(), this.silenceMilliseconds);
    await this.client.end();
    clearTimeout(timer);
  }

  private async send(query: QueryConfig, limitMilliseconds: number): Promise<QueryResult> {
    if (this.lost.failure !== undefined) throw this.lost.failure;
    const sentAt = performance.now();
    this.dueAt = sentAt + limitMilliseconds + this.silenceMilliseconds;
    try {
      const result = await new Promise<QueryResult>((resolve, reject) =>
        this.client.query(query, (error, found) => (error ? reject(error) : resolve(found))),
      );
      this.provenAt = sentAt;
      return result;
    } catch (error) {
      // The severity is translated, and a fatal error may follow a commit. Only a further answer tells the two apart.
      if (query.text === ';') throw this.lose(error);
      await this.send({ text: ';' }, 0);
      throw error;
    } finally {
      this.dueAt = undefined;
      this.answeredAt = performance.now();
    }
  }

  /** An empty statement works in a failed transaction too. */
  private ping(): Promise<unknown> {
    return this.query({ text: ';' }, 0);
  }

  private beat(): void {
    const now = performance.now();
    if (this.dueAt === undefined) {
      if (now - this.answeredAt > this.silenceMilliseconds / 4) this.ping().catch(ignore);
    } else if (now > this.dueAt) this.lose(new Error('the server does not answer'));
  }

  private async configure(): Promise<void> {
    const { database, silenceMilliseconds } = this;
    const [[version, encoding, isReadOnly, fsync, pid, level] = []] = await this.rows(
      `select current_setting('server_version_num'), current_setting('server_encoding'),
        current_setting('transaction_read_only'), current_setting('fsync'), pg_backend_pid(),
        (select setting from pg_settings where name = 'synchronous_commit' and source = 'session')`,
    );
    const refuse = (problem: string): Error => database.error('STORAGE_UNUSABLE', problem);
    if (Number(version) < 140_000) throw refuse('is too old. Use PostgreSQL 14 or later.');
    if (encoding !== 'UTF8') throw refuse(`has the encoding ${encoding}. Use a database with UTF8.`);
    if (isReadOnly === 'on') throw refuse('is read-only. Connect to the primary.');
    if (await this.isPooled(pid))
      throw refuse('is behind a pooler that shares sessions. Connect directly, or pool by session.');
    database.noteFsync(fsync === 'on');
    if (level !== null) this.floors = [`'${level}'`];
    this.settings = fixedSettings(database.timeoutMilliseconds, silenceMilliseconds);
    await this.rows(`select ${this.settings}`);
    // This frees the locks of a killed process during a long statement. A server on Windows refuses it.
    const check = `set_config('client_connection_check_interval', '${heartbeatMilliseconds}', false)`;
    await this.rows(`select ${check}`).then(
      () => (this.settings += `,${check}`),
      (error: unknown) => {
        if (sqlStateOf(error) !== '22023') throw error;
      },
    );
  }

  /** A pooler announces a process id of its own. If it pools by transaction, it lends our idle session to the next client. */
  private async isPooled(pid: unknown): Promise<boolean> {
    if (Number(pid) === (this.client as { processID?: number }).processID) return false;
    const other = await Session.open(this.database);
    try {
      const pids = [];
      for (const session of [other, this, other])
        pids.push((await session.rows('select pg_backend_pid()'))[0]?.[0]);
      return pids[0] === pid || pids[1] !== pid || pids[2] !== pids[0];
    } finally {
      await other.close();
    }
  }
}

export function ignore(): void {}
