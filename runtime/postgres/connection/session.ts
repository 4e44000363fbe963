import type { Client, ClientConfig, QueryConfig, QueryResult } from 'pg';
import { errorOf } from '../../kernel/errors.ts';
import { FailureSignal } from '../../kernel/failure-signal.ts';
import { hasCode } from '../../resources/errors.ts';
import type { Database } from './database.ts';
import { Flight } from './flight.ts';
import type { Answer, FlightResult, Prepared, Row, Statement } from './flight.ts';
import { setCommitLevel, settingsFor } from './settings.ts';
import type { Settings } from './settings.ts';

/**
 * A reply proves that the session had its locks at some time after the request was sent. A process may act on that proof
 * for this long, and whoever takes over a lock that was not given up waits longer. All processes must agree on it.
 */
export const leaseMilliseconds = 500;
export const heartbeatMilliseconds = 400;

export type { Row };
/** The queries of a `with` clause, such as `gone as (delete from t returning id)`, and their values. */
export type Changes = readonly [text: string, values: readonly unknown[]];
export type HostResult = Readonly<Omit<QueryResult<Record<string, unknown>>, 'oid'>>;

const emptyQuery = { text: ';' };
const asText = { getTypeParser: () => (text: string) => text };

/** The code of the error that a statement gets if the server's lock table is full, or its memory. */
export const outOfMemoryState = '53200';

/** The code of an error that PostgreSQL itself has sent. */
export function sqlStateOf(error: unknown): string | undefined {
  return error instanceof Error && 'severity' in error && 'code' in error ? String(error.code) : undefined;
}

/** One connection. It never reconnects, because its locks end with it. */
export class Session {
  readonly database: Database;
  readonly silenceMilliseconds: number;
  readonly lost = new FailureSignal();
  /** Of its backend, if it may write. */
  pid = 0;
  /** Only a session that may write has them. */
  settings!: Settings;
  private readonly host: number;
  private readonly client: Client;
  private readonly listeners = new Map<string, (payload: string) => void>();
  /** A session for reading prepares nothing, because a pooler may share it. */
  private prepared: Prepared | undefined = undefined;
  /** The server's error for the current request. If the session ends now, that is the reason. */
  private refusal: unknown = undefined;
  /** `pg` takes one query at a time. */
  private lastQuery: Promise<unknown> = Promise.resolve();
  private lastTurn: Promise<unknown> = Promise.resolve();
  /** The time at which the last answered request was sent. */
  private provenAt = performance.now();
  private answeredAt = performance.now();
  /** The time by which the current request must be answered. Undefined while there is none. */
  private dueAt: number | undefined = undefined;
  private heartbeat: NodeJS.Timeout | undefined = undefined;

  private constructor(database: Database, host: number, silenceMilliseconds: number) {
    this.database = database;
    this.host = host;
    this.silenceMilliseconds = database.silenceMilliseconds ?? silenceMilliseconds;
    this.client = database.newClient(host);
    this.client.on('error', (error) => this.lose(this.refusal ?? error));
    this.client.on('notification', ({ channel, payload = '' }) => this.listeners.get(channel)?.(payload));
    // A commit whose wait for the standby is cancelled reports success. The routine's name is not translated.
    this.client.on('notice', ({ routine, message }) => {
      if (routine === 'SyncRepWaitForLSN') this.lose(new Error(message), 'has not replicated a commit');
    });
  }

  /** A session for reading. It suits a standby and a pooler too. */
  static open(database: Database, silenceMilliseconds = 10_000): Promise<Session> {
    return database.atAnyHost((host) => new Session(database, host, silenceMilliseconds).connect());
  }

  /** A session for locking and writing. PostgreSQL ends it if this process falls silent. */
  static openToWrite(database: Database, silenceMilliseconds = 10_000): Promise<Session> {
    return database.atAnyHost((host) => {
      const session = new Session(database, host, silenceMilliseconds);
      return session.connect(() => session.requireSuitable().then(() => session.configure()));
    });
  }

  /** As `openDependent`, but this session also ends with the other. */
  async openBeside(): Promise<Session> {
    const other = await this.openDependent();
    this.endWith(other);
    return other;
  }

  /** A further session for writing, at the same host. It is lost or closed when this one is. */
  async openDependent(): Promise<Session> {
    const other = new Session(this.database, this.host, this.silenceMilliseconds);
    await other.connect(() => other.configure());
    other.endWith(this);
    return other;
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
  async rows(text: string, values?: readonly unknown[]): Promise<Row[]> {
    if (values !== undefined) {
      const statement = { text, values: this.database.parametersOf(values) };
      return (await this.run(statement)).rows;
    }
    const results = await this.query({ text, rowMode: 'array', types: asText } as QueryConfig);
    // A text with several statements has a result for each.
    return [results].flat().at(-1)?.rows as Row[];
  }

  /**
   * Runs statements in one round trip, up to the first that fails. Never rejects.
   * @param onProgress See `Flight`. The time limit starts anew at each of these calls.
   */
  async fly(
    statements: readonly Statement[],
    onProgress: (answered: number) => void = ignore,
  ): Promise<FlightResult> {
    const flight = new Flight(statements, this.prepared, (answered) => {
      this.dueAt = performance.now() + this.database.timeoutMilliseconds + this.silenceMilliseconds;
      onProgress(answered);
    });
    const error = await this.query(flight).then(() => undefined, errorOf);
    return { answers: flight.answers, error };
  }

  /**
   * Makes `Changes` in one statement, whose commit is durable. Rejects as `rows` does.
   * @param result An expression over the queries, whose value is returned.
   */
  async write(changes: string, values: readonly unknown[], result?: string): Promise<string | null> {
    return this.written(await this.run(this.writing([changes, values], result)));
  }

  /** The statement of `write`, for a flight. Give its answer to `written`. */
  writing([changes, values]: Changes, result = 'null'): Statement {
    const level = setCommitLevel('transaction', this.settings.floors);
    const text = `with ${changes} select ${result}, current_setting('fsync'), ${level}`;
    return { text, values: this.database.parametersOf(values) };
  }

  written(answer: Answer | undefined): string | null {
    const [value = null, fsync] = answer?.rows[0] ?? [];
    this.database.noteFsync(fsync === 'on');
    return value;
  }

  /** An answer as `pg` would give it, with the host's type parsers. */
  resultOf({ rows, fields, tag }: Answer): HostResult {
    const parsers = fields.map(
      ({ dataTypeID }) => this.client.getTypeParser(dataTypeID, 'text') as (text: string) => unknown,
    );
    const objectOf = (row: Row): Record<string, unknown> =>
      Object.fromEntries(
        row.map((text, at) => [fields[at]?.name ?? '', text === null ? null : parsers[at]?.(text)]),
      );
    const count = /\d+$/u.exec(tag);
    return {
      rows: rows.map(objectOf),
      fields,
      command: tag.split(' ')[0] ?? '',
      rowCount: count && Number(count[0]),
    };
  }

  /** Commits statements of ours durably, or rolls them back. */
  async transaction<T>(ours: () => Promise<T>): Promise<T> {
    try {
      await this.rows('begin');
      const result = await ours();
      await this.rows(`select ${setCommitLevel('transaction', this.settings.floors)}; commit`);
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

  /** An empty statement works in a failed transaction too. */
  ping(): Promise<unknown> {
    return this.query(emptyQuery, 0);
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

  /** The settings that have led to this server. A thread refuses them if they hold a function. */
  settingsForThread(): object {
    const { connectionParameters: found } = this.client as unknown as { connectionParameters: ClientConfig };
    // pg hides the password and the key from a spread.
    const ssl = typeof found.ssl === 'object' ? { ...found.ssl, key: found.ssl.key } : found.ssl;
    const password = typeof found.password === 'string' ? found.password : undefined;
    return { ...found, ssl, password, stream: this.database.stream };
  }

  /** Each channel has one listener. Its name must need no quotes. */
  async listen(channels: readonly string[], listener: (payload: string) => void): Promise<void> {
    for (const channel of channels) this.listeners.set(channel, listener);
    await this.turn(() => this.rows(channels.map((channel) => `listen ${channel}`).join(';')));
  }

  async unlisten(channels: readonly string[]): Promise<void> {
    for (const channel of channels) this.listeners.delete(channel);
    await this.turn(() => this.rows(channels.map((channel) => `unlisten ${channel}`).join(';')));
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

  private endWith(other: Session): void {
    const stopListening = other.lost.onFailure((error) => {
      if (hasCode(error, 'RESOURCE_CLOSED')) void this.close();
      else this.lose(error);
    });
    this.lost.onFailure(stopListening);
  }

  private async connect(prepare?: () => Promise<void>): Promise<this> {
    const { client, database } = this;
    let problem = `no answer in ${database.connectMilliseconds} ms`;
    const giveUp = (): void => void client.connection.stream.destroy(new Error(problem));
    const timer = setTimeout(giveUp, database.connectMilliseconds);
    try {
      await client.connect();
      problem = `it accepts the connection, but gives ${problem}. If it is a pooler, its pool may be full: raise its size`;
      await client.query(emptyQuery.text);
    } catch (error) {
      client.connection.stream.destroy();
      throw database.error('STORAGE_UNUSABLE', 'cannot be reached', error);
    } finally {
      clearTimeout(timer);
    }
    this.answeredAt = performance.now();
    this.heartbeat = setInterval(() => this.beat(), heartbeatMilliseconds).unref();
    try {
      await prepare?.();
      return this;
    } catch (error) {
      await this.close();
      throw database.error('STORAGE_UNUSABLE', 'cannot be used', error);
    }
  }

  private async run(statement: Statement): Promise<Answer> {
    const { answers, error } = await this.fly([statement]);
    if (error !== undefined) throw error;
    return answers[0] as Answer;
  }

  /** @param limitMilliseconds The session is lost if the answer takes this long and its silence too. */
  private query(query: QueryConfig | Flight, limitMilliseconds?: number): Promise<QueryResult> {
    const limit = limitMilliseconds ?? this.database.timeoutMilliseconds;
    const answered = this.lastQuery.then(() => this.send(query, limit));
    this.lastQuery = answered.catch(ignore);
    return answered;
  }

  private async send(query: QueryConfig | Flight, limitMilliseconds: number): Promise<QueryResult> {
    if (this.lost.failure !== undefined) throw this.lost.failure;
    const sentAt = performance.now();
    this.dueAt = sentAt + limitMilliseconds + this.silenceMilliseconds;
    try {
      const result = await new Promise<QueryResult>((resolve, reject) =>
        // Older releases of `pg` store the callback in the object.
        this.client.query((query instanceof Flight ? query : { ...query }) as QueryConfig, (error, found) => {
          const failure = this.lost.failure ?? error;
          if (failure) reject(failure);
          else resolve(found);
        }),
      );
      this.provenAt = sentAt;
      return result;
    } catch (error) {
      // Only the server's own refusal shows that a statement had no effect. pg's `query_timeout` does not.
      if (query === emptyQuery || sqlStateOf(error) === undefined) throw this.lose(this.refusal ?? error);
      // The severity is translated, and a fatal error may follow a commit. Only a further answer tells the two apart.
      this.refusal = error;
      await this.send(emptyQuery, 0);
      throw error;
    } finally {
      this.dueAt = this.refusal = undefined;
      this.answeredAt = performance.now();
    }
  }

  private beat(): void {
    const now = performance.now();
    if (this.dueAt === undefined) {
      if (now - this.answeredAt > this.silenceMilliseconds / 4) this.ping().catch(ignore);
    } else if (now > this.dueAt) this.lose(new Error('the server does not answer'));
  }

  private async requireSuitable(): Promise<void> {
    const { database } = this;
    const [[version, encoding, isReadOnly, fsync, pid] = []] = await this.rows(
      `select current_setting('server_version_num'), current_setting('server_encoding'),
        current_setting('transaction_read_only'), current_setting('fsync'), pg_backend_pid()`,
    );
    const refuse = (problem: string): Error => database.error('STORAGE_UNUSABLE', problem);
    if (Number(version) < 140_000) throw refuse('is too old. Use PostgreSQL 14 or later.');
    if (encoding !== 'UTF8') throw refuse(`has the encoding ${encoding}. Use a database with UTF8.`);
    if (isReadOnly === 'on') throw refuse('is read-only. Connect to the primary.');
    if (await this.isPooled(pid))
      throw refuse('is behind a pooler that shares sessions. Connect directly, or pool by session.');
    database.noteFsync(fsync === 'on');
  }

  private async configure(): Promise<void> {
    // This frees the locks of a killed process during a long statement. A server on Windows refuses it.
    await this.rows(`set client_connection_check_interval = ${heartbeatMilliseconds}`).catch(
      (error: unknown) => {
        if (sqlStateOf(error) !== '22023') throw error;
      },
    );
    const [[pid, user, role, inherited] = []] = await this.rows(
      `select pg_backend_pid(), session_user, current_setting('role'),
        json_object_agg(name, setting) filter (where source = 'session' and context = 'user'
          and name not in ('transaction_isolation', 'transaction_read_only', 'transaction_deferrable'))
        from pg_settings`,
    );
    this.settings = settingsFor({
      timeoutMilliseconds: this.database.timeoutMilliseconds,
      silenceMilliseconds: this.silenceMilliseconds,
      identity: { session_authorization: String(user), role: String(role) },
      inherited: JSON.parse(inherited ?? '{}') as Record<string, string>,
    });
    this.pid = Number(pid);
    this.prepared = new Map();
    await this.rows(`select ${this.settings.forUs}`);
  }

  /** A pooler announces a process id of its own. If it pools by transaction, it lends our idle session to the next client. */
  private async isPooled(pid: unknown): Promise<boolean> {
    if (Number(pid) === (this.client as { processID?: number }).processID) return false;
    const other = await new Session(this.database, this.host, this.silenceMilliseconds).connect();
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
