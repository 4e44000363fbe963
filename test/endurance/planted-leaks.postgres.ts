/** The gauge of PostgreSQL against planted leaks. */
import pg from 'pg';
import { expect, it } from 'vitest';
import { startPostgres } from '../postgres-server.ts';
import { endure } from './harness.ts';
import type { Subject } from './subject.ts';

it('the harness finds rows and locks that stay, and passes a table whose rows are replaced', async () => {
  const subject: Subject = async (site) => {
    // Other tests would disturb the counts of a shared server.
    const server = await startPostgres();
    site.atEnd(() => server.close());
    const client = new pg.Client(server.url);
    await client.connect();
    site.atEnd(() => client.end());
    await client.query('create table kept (n serial); create table replaced (n serial)');
    const statements = `insert into kept default values; select pg_advisory_lock(max(n)) from kept;
      delete from replaced; insert into replaced select generate_series(1, 100)`;
    return { turnOver: async () => void (await client.query(statements)), database: server.url };
  };
  const { growing } = await endure(subject, 1, 12);
  expect(growing.filter(({ measure }) => measure === 'rows').map(({ place }) => place)).toEqual([
    'public.kept',
    'pg_locks',
  ]);
});
