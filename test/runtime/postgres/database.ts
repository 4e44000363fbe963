import { randomBytes } from 'node:crypto';
import pg from 'pg';
import { inject, onTestFinished } from 'vitest';
import { openPostgresStorage } from '../../../runtime/postgres/index.ts';
import type { PostgresOptions, PostgresStorage } from '../../../runtime/postgres/index.ts';

export interface TestDatabase {
  readonly url: string;
  readonly schema: string;
  /** The schema, quoted for SQL. */
  readonly at: string;
  sql(text: string, values?: unknown[]): Promise<Record<string, unknown>[]>;
  /** Has the server end the sessions that hold this schema's locks. */
  terminate(): Promise<void>;
  /** The storage is closed when the test ends. */
  open(options?: PostgresOptions, url?: string): Promise<PostgresStorage>;
}

/** A schema for one test, which is dropped afterwards. Its name would break any SQL that did not quote it. */
export function testDatabase(url = inject('databaseUrl')): TestDatabase {
  // Without a URL, the driver would try whatever server has the default port.
  if (!url) throw new Error('This test needs the project postgres, or a server of its own.');
  const schema = `mpcal test "'$1; ${randomBytes(6).toString('hex')}`;
  const at = pg.escapeIdentifier(schema);
  const storages: PostgresStorage[] = [];
  const sql: TestDatabase['sql'] = async (text, values) => {
    const client = new pg.Client(url);
    await client.connect();
    try {
      return (await client.query(text, values)).rows;
    } finally {
      await client.end();
    }
  };
  onTestFinished(async () => {
    await Promise.all(storages.map((storage) => storage.close()));
    await sql(`drop schema if exists ${at} cascade`);
  });
  const open: TestDatabase['open'] = async (options, through = url) => {
    const storage = await openPostgresStorage(through, { schema, ...options });
    storages.push(storage);
    return storage;
  };
  const terminate = async (): Promise<void> => {
    const holders = `select distinct pid from pg_locks join pg_class on classid = pg_class.oid
      where locktype = 'advisory' and relnamespace = $1::regnamespace
        and database = (select oid from pg_database where datname = current_database())`;
    await sql(`select pg_terminate_backend(pid, 10000) from (${holders}) holders`, [at]);
  };
  return { url, schema, at, sql, terminate, open };
}
