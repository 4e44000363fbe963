/** All clients of a server share its lock table. While one of them has filled it, the server refuses most new locks. */
import pg from 'pg';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { Session, sqlStateOf } from '../../../runtime/postgres/connection/session.ts';
import { startPostgres } from '../../postgres-server.ts';
import { eventually, idsUpTo, openAccounts, sharesIn } from './accounts.ts';
import { testDatabase } from './database.ts';

const server = await startPostgres();
afterAll(() => server.close());

const outOfMemory = '53200';
const ids = idsUpTo(20);

/** Keeps the table full until the result is called. The locks of a session outlast the statement that fails. */
async function fillLockTable(): Promise<() => Promise<void>> {
  const client = new pg.Client(server.url);
  await client.connect();
  onTestFinished(() => client.end());
  const fill = (first: number): Promise<unknown> =>
    client.query(`select count(pg_advisory_lock(n)) from generate_series(${first}, ${first} + 999999) n`);
  await expect(fill(0)).rejects.toMatchObject({ code: outOfMemory });
  // A lock that another session held during the first statement may have left a gap since.
  await expect(fill(1_000_000)).rejects.toMatchObject({ code: outOfMemory });
  return () => client.end();
}

/** Counts the round trips of this process that the server refuses from now on. */
function countRefusals(): () => number {
  const flights = vi.spyOn(Session.prototype, 'fly');
  onTestFinished(() => flights.mockRestore());
  return () =>
    flights.mock.settledResults.filter(
      ({ type, value }) => type === 'fulfilled' && sqlStateOf(value.error) === outOfMemory,
    ).length;
}

it('an idle process keeps its instances while the lock table is full', async () => {
  const { startAll, ask, warnings } = await openAccounts(testDatabase(server.url));
  await startAll(ids);
  const refusals = countRefusals();
  const release = await fillLockTable();
  await eventually(refusals).toBeGreaterThan(0);
  await release();
  expect(await Promise.all(ids.map((id) => ask(id, 'book')))).toEqual(ids.map(() => 0));
  expect(warnings).toEqual([]);
});

it('requests wait for room in the lock table, and then take effect once', async () => {
  const database = testDatabase(server.url);
  const first = await openAccounts(database);
  const second = await openAccounts(database);
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  await first.startAll(ids);
  await Promise.all(ids.map((id) => first.ask(id, 'book')));
  const refusals = countRefusals();
  const release = await fillLockTable();
  const booked = Promise.all(ids.map((id) => first.ask(id, 'book').catch(String)));
  await Promise.race([booked, eventually(refusals).toBeGreaterThan(20)]);
  await release();
  expect(await booked).toEqual(ids.map(() => 1));
  expect(await database.sql(`select from ${database.at}.bookings`)).toHaveLength(2 * ids.length);
  expect([...first.warnings, ...second.warnings]).toEqual([]);
});

it('a process gives up its instances if the lock table stays full, and rejoins afterwards', async () => {
  const database = testDatabase(server.url);
  const { startAll, ask, warnings } = await openAccounts(database, { timeoutMilliseconds: 1000 });
  await startAll(ids);
  const release = await fillLockTable();
  await eventually(() => warnings.join()).toContain('has refused a lock: out of shared memory');
  await release();
  await eventually(() => ask('a0', 'count')).toBe(0);
});
