import { expect, it, onTestFinished } from 'vitest';
import { Database } from '../../../runtime/postgres/connection/database.ts';
import { RowReader } from '../../../runtime/postgres/tables/rows.ts';
import { Session } from '../../../runtime/postgres/connection/session.ts';
import { createTables, instanceTableOf, numberOf } from '../../../runtime/postgres/tables/tables.ts';
import { testDatabase } from './database.ts';

it.each([0, 20])(
  'no query reads more than a few pages, even if it was planned for %i rows',
  async (early) => {
    const { url, schema, at, sql } = testDatabase();
    const session = await Session.openToWrite(await Database.at(url, { schema }));
    onTestFinished(() => session.close());
    await createTables(session);
    const number = await numberOf(session, 'instances', 'order');
    const table = instanceTableOf(at, number);
    const fill = (first: number, last: number): Promise<unknown> =>
      sql(`insert into ${table} select 'order', md5(n::text), case n when 9000 then 'failed' else 'waiting' end,
      'wait', '', n, null, 'old', n % 64, '' from generate_series(${first}, ${last}) n`);
    const rows = new RowReader(session.read.bind(session), at, number);
    const shards = Array.from({ length: 32 }, (_, shard) => shard);
    const queries = {
      get: () => rows.get('8'),
      page: () => rows.list({ after: '8', limit: 5 }),
      rareStatus: () => rows.list({ status: 'failed', limit: 5 }),
      rareLabel: () => rows.list({ label: 'ship', limit: 5 }),
      counts: () => rows.counts(),
      due: () => rows.timedIn(shards, 'waiting', { time: 10_000, id: '' }, 5),
      running: () => rows.timedIn(shards, 'running', undefined, 5),
      current: () => rows.outdatedIn(shards, 'old', undefined, 5),
      outdated: () => rows.outdatedIn(shards, 'new', '8', 5),
    };
    await fill(1, early);
    await sql(`alter table ${table} set (autovacuum_enabled = off)`);
    await sql(`vacuum analyze ${table}`);
    for (const query of Object.values(queries)) await query();
    await fill(early + 1, 20_000);
    const fetched =
      'select sum(pg_stat_get_xact_blocks_fetched(oid)) from pg_class where relnamespace = $1::regnamespace';
    const pages = async (): Promise<number> => Number((await session.rows(fetched, [at]))[0]?.[0]);
    await session.rows('begin');
    for (const [name, query] of Object.entries(queries)) {
      const before = await pages();
      await query();
      expect((await pages()) - before, name).toBeLessThan(80);
    }
  },
);
