/** The host's own tables. All orders move money between a few accounts, and lock them in any order. */
import type { Transaction } from 'mpcal-ts/postgres';

export const accounts = 7;
export const unitsPerCent = (version: number): number => 10 ** (version - 1);

/** The journal has no key, so it would show a repeated entry. */
export const ledgerTables = `create table journal (id text, step text, cents integer, debit integer, credit integer);
  create table accounts (number integer primary key, cents bigint);
  insert into accounts select generate_series(0, ${accounts - 1}), 0`;

export const wrongAccounts = `select * from accounts where cents <>
  (select sum(journal.cents * ((credit = number)::integer - (debit = number)::integer)) from journal)`;

export async function book(transaction: Transaction, entry: unknown): Promise<void> {
  const [id, step, cents] = entry as [string, string, number];
  const debit = cents % accounts;
  const credit = Math.floor(cents / accounts) % accounts;
  await transaction.query('update accounts set cents = cents - $2 where number = $1', [debit, cents]);
  await transaction.query('update accounts set cents = cents + $2 where number = $1', [credit, cents]);
  await transaction.query('insert into journal values ($1, $2, $3, $4, $5)', [
    id,
    step,
    cents,
    debit,
    credit,
  ]);
}
