/** The gauge of PostgreSQL against planted leaks. */
import pg from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { startPostgres } from '../postgres-server.ts';
import { watch } from './harness.ts';
import { readDatabase } from './storage-gauges.ts';

const turnover = `
  insert into kept default values;
  select pg_advisory_lock(max(n)) from kept;
  delete from replaced;
  insert into replaced select generate_series(1, 100)`;

it('the harness finds rows and locks that stay, and passes a table whose rows are replaced', async () => {
  // Other tests would disturb the counts of a shared server.
  const server = await startPostgres();
  const client = new pg.Client(server.url);
  onTestFinished(() => client.end().finally(() => server.close()));
  await client.connect();
  await client.query('create table kept (n serial); create table replaced (n integer)');

  const { growing } = await watch(
    { turnOver: async () => void (await client.query(turnover)) },
    async () => [...(await readDatabase(server.url)).rows].map(([table, count]) => ['rows', table, count]),
    12,
  );
  expect(growing.map(({ place }) => place)).toEqual(['public.kept', 'pg_locks']);
});
