/**
 * The `CrashLog` of instances in PostgreSQL. Its thread cannot use our sessions, so it opens a connection of its own.
 * See runtime/node/instances/crashes/thread.ts.
 */
import { createRequire } from 'node:module';
import type { CrashLog } from '../../node/instances/table.ts';
import type { Database } from '../connection/database.ts';
import { Session } from '../connection/session.ts';
import { findName } from '../tables/tables.ts';

/** Commits are asynchronous: a charge need not survive a crash of the server, and must not wait for a standby. */
const open = `async ({ driver, config, table, number }) => {
  const client = new (require(driver).Client)(config);
  await client.connect();
  await client.query('set synchronous_commit = off; set idle_session_timeout = 0');
  const run = (text, ...texts) => client.query(text, [number, ...texts.map((one) => Buffer.from(one))]);
  const replacing = ' on conflict (number, key, digest) do update set value = excluded.value';
  return {
    async list() {
      const { rows } = await run('select key, value from ' + table + ' where number = $1');
      return new Map(rows.map(({ key, value }) => [String(key), String(value)]));
    },
    put: (id, charge) => run('insert into ' + table + " values ($1, $2, '', '', $3)" + replacing, id, charge),
    remove: (id) => run('delete from ' + table + ' where number = $1 and key = $2', id),
    close: () => void client.end(),
  };
}`;

/** Keeps the charges in `entries`, where a name of instances has nothing else. */
export async function crashLogOf(database: Database, name: string): Promise<CrashLog> {
  // This finds the primary, and asks the host for a current password.
  const session = await Session.openToWrite(database);
  try {
    const { schema, timeoutMilliseconds: limit } = database;
    const config = { ...session.settingsForThread(), connectionTimeoutMillis: limit, query_timeout: limit };
    const driver = createRequire(import.meta.url).resolve('pg');
    const number = await findName(session, 'instances', name);
    return { open, settings: { driver, config, table: `${schema}.entries`, number } };
  } finally {
    await session.close();
  }
}
