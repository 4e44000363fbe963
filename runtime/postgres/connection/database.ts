import type { Client, ClientConfig } from 'pg';
import { loadFailure, reasonOf } from '../../kernel/errors.ts';
import { closedFault, numberFault, rule } from '../../option-faults.ts';
import type { Policy, Rules } from '../../option-faults.ts';
import { ResourceError } from '../../resources/errors.ts';
import type { ResourceErrorCode } from '../../resources/errors.ts';
import { checkResourceOptions } from '../../resources/options.ts';
import type { PostgresConfig, PostgresOptions } from '../api.ts';
import { CutCounts } from './cut-counts.ts';
import type { Parameter } from './flight.ts';

/** pg has further settings. It would replace a misspelt one by its default, and so reach another database. */
// prettier-ignore
const targetRules: Rules<PostgresConfig> = {
  connectionString: rule.vital, host: rule.vital, port: rule.vital, user: rule.vital, password: true,
  ssl: rule.vital, options: true, application_name: true,
  database: { isVital: true, aliases: ['db', 'dbName'] },
};
const misplaced = 'Pass it in the second argument of openPostgresStorage.';
const targetPolicy: Policy = {
  nearMisses: 'warn',
  strays: { name: misplaced, schema: misplaced, url: 'Write connectionString.' },
};

/** PostgreSQL's settings and Node's timers hold 31 bits, and we add two of these times. */
const longestMilliseconds = 1e9;

export type Warn = (problem: Error) => void;

interface Driver {
  readonly stream: ClientConfig['stream'];
  /** One for each host. */
  readonly clients: readonly (() => Client)[];
  readonly prepareValue: (value: unknown) => Parameter;
}

/** The way to one schema of one database. This is the only file that loads `pg`. */
export class Database {
  /** Names the database in messages. It never has the password. */
  readonly description: string;
  /** Quoted for SQL. */
  readonly schema: string;
  readonly timeoutMilliseconds: number;
  readonly silenceMilliseconds: number | undefined;
  /** Each host's part of `timeoutMilliseconds`. */
  readonly connectMilliseconds: number;
  readonly cuts = new CutCounts();
  readonly warn: Warn | undefined;
  private readonly driver: Driver;
  private lastHost = 0;
  private hasFsync = true;

  private constructor(driver: Driver, options: PostgresOptions, warn: Warn | undefined) {
    const clients = driver.clients.map((newClient) => newClient());
    const hosts = clients.map(({ host, port }) => `${host}:${port}`);
    this.description = `the PostgreSQL database ${clients[0]?.database} at ${hosts.join()}`;
    this.schema = quotedSchema(options.schema);
    this.timeoutMilliseconds = options.timeoutMilliseconds ?? 10_000;
    this.silenceMilliseconds = options.silenceMilliseconds;
    this.connectMilliseconds = Math.ceil(this.timeoutMilliseconds / hosts.length);
    this.driver = driver;
    this.warn = warn;
  }

  /** Loads `pg`, but does not connect yet. */
  static async at(target: string | PostgresConfig, options: PostgresOptions, warn?: Warn): Promise<Database> {
    requireOptions(target, options);
    const [pg, utilities] = await Promise.all([
      import('pg'),
      import('pg/lib/utils.js' as string) as Promise<{ default: Pick<Driver, 'prepareValue'> }>,
    ]).catch((cause: unknown) => {
      throw new ResourceError('STORAGE_UNUSABLE', loadFailure('pg', cause), { cause });
    });
    const config = {
      fallback_application_name: 'mpcal-ts',
      ...(typeof target === 'string' ? { connectionString: target } : target),
      // A pool hides the password of its options from a spread.
      ...(typeof target === 'object' && { password: target.password }),
      binary: false,
      pipeline: false,
    } as ClientConfig;
    try {
      const clients = urlsOf(config.connectionString).map(
        (connectionString) => () => new pg.default.Client({ ...config, connectionString }),
      );
      return new Database(
        { stream: config.stream, clients, prepareValue: utilities.default.prepareValue },
        options,
        warn,
      );
    } catch (error) {
      // The error may hold the whole URL, so it is no cause.
      throw new ResourceError(
        'RESOURCE_BAD_OPTION',
        `pg refuses the database's settings: ${reasonOf(error)}`,
      );
    }
  }

  /** The host's own way to make a socket, if any. */
  get stream(): ClientConfig['stream'] {
    return this.driver.stream;
  }

  newClient(host: number): Client {
    return (this.driver.clients[host] as () => Client)();
  }

  /** Tries the hosts in turn, from the one that worked last. */
  async atAnyHost<T>(open: (host: number) => Promise<T>): Promise<T> {
    const first = this.lastHost;
    const { length } = this.driver.clients;
    const problems: string[] = [];
    for (let step = 0; step < length; step += 1) {
      const host = (first + step) % length;
      try {
        const opened = await open(host);
        this.lastHost = host;
        return opened;
      } catch (error) {
        if (length === 1) throw error;
        problems[host] = reasonOf(error).replace(this.description, `host ${host + 1}`);
      }
    }
    throw this.error('STORAGE_UNUSABLE', `has no host that suits: ${problems.join('; ')}`);
  }

  /** Converts values as `pg` does. If that threw within `pg`, some of its releases would leave the session unusable. */
  parametersOf(values: readonly unknown[]): Parameter[] {
    return Array.from(values, (value) => this.driver.prepareValue(value));
  }

  /** No session can set `fsync`, so this warns each time that it has been turned off. */
  noteFsync(isOn: boolean): void {
    const wasOn = this.hasFsync;
    this.hasFsync = isOn;
    if (wasOn && !isOn)
      this.warn?.(this.error('STORAGE_UNUSABLE', 'has fsync off, so a power cut can lose commits.'));
  }

  /** @param problem Continues a sentence that begins with the database. */
  error(code: ResourceErrorCode, problem: string, cause?: unknown): ResourceError {
    if (cause instanceof ResourceError) return cause;
    if (cause === undefined) return new ResourceError(code, `${this.description} ${problem}`);
    // Node tries each address of a host, and reports their failures without a message of its own.
    const reason = reasonOf(cause instanceof AggregateError ? cause.errors[0] : cause);
    return new ResourceError(code, `${this.description} ${problem}: ${reason}`, { cause });
  }
}

/** A URL for each host of one such as `postgres://user@one:5432,two:5432/shop`, which `pg` cannot read. */
function urlsOf(url: string | undefined): (string | undefined)[] {
  const [, start, hosts, rest] = /^(\w+:\/\/(?:[^/?#]*@)?)([^/?#]*)(.*)$/su.exec(url ?? '') ?? [];
  if (hosts?.includes(',') !== true) return [url];
  // `pg` would put a default in its place.
  if (/(^|,)(:|,|$)/u.test(hosts)) throw new Error('the list of hosts has an empty one');
  return hosts.split(',').map((host) => `${start}${host}${rest}`);
}

export function quotedSchema(schema = 'mpcal_ts'): string {
  return `"${schema.replaceAll('"', '""')}"`;
}

export function requireOptions(target: unknown, options: PostgresOptions): void {
  const { name, schema, timeoutMilliseconds, silenceMilliseconds } = options;
  const fault =
    targetFault(target) ??
    closedFault(options, {
      name: true,
      schema: true,
      signal: true,
      timeoutMilliseconds: true,
      silenceMilliseconds: true,
    }) ??
    textFault('name', name, 512) ??
    // PostgreSQL would cut a longer one, so two schemas could become one.
    textFault('schema', schema, 63) ??
    timeFault('timeoutMilliseconds', timeoutMilliseconds, 1) ??
    timeFault('silenceMilliseconds', silenceMilliseconds, 1000);
  if (fault !== undefined) throw new ResourceError('RESOURCE_BAD_OPTION', fault);
  if (typeof target === 'object')
    checkResourceOptions('the database', target as PostgresConfig, targetRules, targetPolicy);
}

/** Given nothing, pg would connect to a default database. An unset variable must not lead there. */
function targetFault(target: unknown): string | undefined {
  const remedy = 'Give a URL such as postgres://user@host/database, or the settings of a pg client.';
  // Parts of such a password would count as the host and the database, which messages name.
  if (typeof target === 'string' && /^\w+:\/\/[^/?#:]*:[^/?#]*[/?#].*@/su.test(target))
    return 'the URL has an @ after its host. In a password or a parameter, write / as %2F, ? as %3F, # as %23 and @ as %40.';
  if (typeof target === 'string')
    return /^(postgres(ql)?:\/\/|socket:|\/)/u.test(target) ? undefined : `the database is no URL. ${remedy}`;
  if (typeof target !== 'object' || target === null) return `the database is ${String(target)}. ${remedy}`;
  if ('query' in target) return `the storage needs connections of its own, not a client or a pool. ${remedy}`;
  return 'connectionString' in target && !('host' in target)
    ? targetFault(target.connectionString)
    : undefined;
}

export function textFault(option: string, text: unknown, mostBytes: number): string | undefined {
  if (text === undefined) return undefined;
  const isText = typeof text === 'string' && /^[^\0]+$/u.test(text) && text.isWellFormed();
  return isText && Buffer.byteLength(text) <= mostBytes
    ? undefined
    : `${option} is ${JSON.stringify(text)}, but must be Unicode text of 1 to ${mostBytes} bytes, without NUL`;
}

function timeFault(option: string, time: number | undefined, least: number): string | undefined {
  if (time === undefined) return undefined;
  if (time > longestMilliseconds) return `${option} is ${time}, but must be at most ${longestMilliseconds}`;
  return numberFault(option, time, least, true);
}
