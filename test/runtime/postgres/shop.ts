/** Forty accounts beside a table of as many counters, for the tests of the host's statements. */
import pg from 'pg';
import { onTestFinished } from 'vitest';
import type { Transaction } from '../../../runtime/postgres/index.ts';
import { idsUpTo, openAccounts } from './accounts.ts';
import type { AccountsOptions } from './accounts.ts';
import { testDatabase } from './database.ts';
import type { TestDatabase } from './database.ts';

export type Book = NonNullable<AccountsOptions['book']>;
export const ids = idsUpTo(40);

/** Returns the function that opens a shop on a server. Its `bookIn` gets the table's name, and gives the statements. */
export function shopsAt(url: string) {
  return async (bookIn: (stock: string) => Book, options: AccountsOptions = {}) => {
    const database = testDatabase(url);
    const stock = `${database.at}.stock`;
    const shop = await openAccounts(database, { ...options, book: bookIn(stock) });
    await database.sql(
      `create table ${stock} as select 'a' || n as id, 0 as sold from generate_series(0, 39) n`,
    );
    await shop.startAll(ids);
    return {
      ...shop,
      database,
      stock,
      bookAll: (some = ids) => Promise.all(some.map((id) => shop.ask(id, 'book'))),
      sold: async () => Number((await database.sql(`select sum(sold) from ${stock}`))[0]?.['sum']),
    };
  };
}

export const sell = (sql: Transaction, stock: string, id: string) =>
  sql.query(`update ${stock} set sold = sold + 1 where id = $1`, [id]);

export const selling =
  (stock: string): Book =>
  (sql, { id }) =>
    sell(sql, stock, id);

/** Keeps the locks of a statement until the result is called. */
export async function holding({ url }: TestDatabase, text: string): Promise<() => Promise<void>> {
  const client = new pg.Client(url);
  await client.connect();
  onTestFinished(() => client.end());
  await client.query(`begin; ${text}`);
  return () => client.end();
}

/** The number of the server's statements that have been waiting for a lock for at least this long. */
export async function lockWaitsIn({ sql }: TestDatabase, milliseconds = 0): Promise<number> {
  const text = "select from pg_locks where not granted and waitstart <= now() - $1 * interval '1 ms'";
  return (await sql(text, [milliseconds])).length;
}
