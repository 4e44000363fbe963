/** The host's SQL behaves as it would on one connection of its own, although many instances share a transaction. */
import pg from 'pg';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { startPostgres } from '../../postgres-server.ts';
import { eventually, idsUpTo } from './accounts.ts';
import type { TestDatabase } from './database.ts';
import { holding, ids, lockWaitsIn, sell, selling, shopsAt } from './shop.ts';

// The runner of mutants provides no server.
const server = await startPostgres();
afterAll(() => server.close());
const openShop = shopsAt(server.url);

/** Adds a deferred trigger to the table `stock`. It stores an expression in `audit`, beside the id of the row. */
async function audit({ at, sql }: TestDatabase, expression: string, trigger = 'late'): Promise<void> {
  await sql(`create table if not exists ${at}.audit (id text, seen text);
    create function ${at}.${trigger}() returns trigger language plpgsql as
      $body$ begin insert into ${at}.audit values (new.id, ${expression}); return null; end $body$;
    create constraint trigger ${trigger} after update on ${at}.stock initially deferred
      for each row execute function ${at}.${trigger}()`);
}

async function auditOf({ at, sql }: TestDatabase): Promise<Record<string, unknown>> {
  const rows = await sql(`delete from ${at}.audit returning id, seen`);
  return Object.fromEntries(rows.map(({ id, seen }) => [id, seen]));
}

const byId = (valueOf: (id: string) => string): Record<string, string> =>
  Object.fromEntries(ids.map((id) => [id, valueOf(id)]));

it('no later call reads a row while a function waits between its read and its write', async () => {
  const { database, ask, sold } = await openShop((stock) => async (sql, { id }) => {
    const { rows } = await sql.query<{ sold: number }>(`select sold from ${stock} where id = 'a0'`);
    if (id === 'a0') await sql.query('select pg_advisory_xact_lock(7)');
    await sql.query(`update ${stock} set sold = $1 + 1 where id = 'a0'`, [rows[0]?.sold]);
  });
  const release = await holding(database, 'select pg_advisory_xact_lock(7)');
  const first = ask('a0', 'book');
  await eventually(() => lockWaitsIn(database)).toBe(1);
  const others = ids.slice(1).map((id) => ask(id, 'book'));
  await eventually(() => lockWaitsIn(database, 1000)).toBe(1);
  await release();
  await Promise.all([first, ...others]);
  expect(await sold()).toBe(ids.length);
});

it('a handler for all errors sees none while its statement waits for a lock', async () => {
  const { database, stock, bookAll, sold } = await openShop(
    (table) =>
      (sql, { id }) =>
        sql.query(`do $body$ begin update ${table} set sold = sold + 1 where id = '${id}';
        exception when others or query_canceled then null; end $body$`),
  );
  const release = await holding(database, `select from ${stock} for update`);
  const booked = bookAll();
  await Promise.race([booked, eventually(() => lockWaitsIn(database, 1500)).toBe(1)]);
  await release();
  await booked;
  expect(await sold()).toBe(ids.length);
});

it("statements and deferred triggers have the role's lock_timeout, and the server's planner", async () => {
  const seen = new Set<unknown>();
  const settings = "current_setting('lock_timeout') || ' ' || current_setting('enable_seqscan')";
  const admin = new pg.Client(server.url);
  await admin.connect();
  await admin.query("alter role postgres set lock_timeout = '7min'");
  onTestFinished(() => admin.query('alter role postgres reset lock_timeout').then(() => admin.end()));
  const { database, bookAll } = await openShop((stock) => async (sql, { id }) => {
    await sell(sql, stock, id);
    seen.add((await sql.query(`select ${settings} as found`)).rows[0]?.['found']);
  });
  await audit(database, settings);
  await bookAll(ids.slice(1));
  await bookAll(ids.slice(0, 1));
  expect([seen, await auditOf(database)]).toEqual([new Set(['7min on']), byId(() => '7min on')]);
});

it('a deferred trigger sees the setting and the role of its own instance', async () => {
  const roleOf = (id: string): string => (id.length === 2 ? 'pg_write_all_data' : 'postgres');
  const { database, bookAll } = await openShop((stock) => async (sql, { id }) => {
    await sell(sql, stock, id);
    await sql.query("select set_config('shop.tenant', $1, true), set_config('role', $2, true)", [
      id,
      roleOf(id),
    ]);
  });
  // The trigger comes while the instances run.
  await bookAll();
  await audit(database, "current_setting('shop.tenant', true) || ' ' || current_setting('role')");
  await bookAll();
  expect(await auditOf(database)).toEqual(byId((id) => `${id} ${roleOf(id)}`));
});

it("a deferred trigger runs after its instance's statements, and sees its new state", async () => {
  const { database, stock, bookAll } = await openShop((table) => async (sql, { id }) => {
    await sell(sql, table, id);
    await sql.query(`insert into ${table} values ($1, 10)`, [id]);
  });
  const isStored = `(select xmin = pg_current_xact_id()::xid from ${database.at}.instances where id = new.id)`;
  await audit(database, `(select sum(sold) from ${stock} where id = new.id) || ' ' || ${isStored}`);
  await bookAll();
  expect(await auditOf(database)).toEqual(byId(() => '11 true'));
});

it('set constraints does not reach the statements of another instance', async () => {
  const { database, stock, bookAll, sold } = await openShop((table) => async (sql, { id }) => {
    await sql.query(`do $body$ begin
      update ${table} set parent = 'none' where id = '${id}';
      update ${table} set parent = id, sold = sold + 1 where id = '${id}';
      exception when foreign_key_violation then null; end $body$`);
    await sql.query('set constraints all immediate');
  });
  await database.sql(`alter table ${stock} add primary key (id);
    alter table ${stock} add parent text references ${stock} initially deferred`);
  await bookAll();
  expect(await sold()).toBe(ids.length);
});

it('deferred triggers cost one rollback, and none if they belong to another table', async () => {
  let runs = 0;
  const transactions = new Set<unknown>();
  const { database, bookAll } = await openShop((table) => async (sql, { id, count }) => {
    runs += 1;
    const text = `update ${count === 1 ? `${table.slice(0, -'stock'.length)}bookings` : table} set id = id where id = $1`;
    await sql.query(text, [id]);
    transactions.add((await sql.query('select pg_current_xact_id() id')).rows[0]?.['id']);
  });
  await audit(database, "''");
  await bookAll();
  expect([runs, transactions.size < ids.length / 2]).toEqual([ids.length, true]);
  await bookAll();
  runs = 0;
  await bookAll();
  expect(runs).toBe(ids.length);
});

it('a deferred trigger that fails parks its own instance', async () => {
  const { database, ask, sold } = await openShop(selling);
  await audit(database, "1 / (new.id <> 'a7')::integer");
  const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
  expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(['a7']);
  expect(await sold()).toBe(ids.length - 1);
});

it.each(['a7', 'a39'])('a deferred trigger that hangs for %s parks that instance alone', async (bad) => {
  const { database, accounts, ask } = await openShop(selling, { timeoutMilliseconds: 4000 });
  await audit(database, `pg_sleep(case new.id when '${bad}' then 600 else 0 end)`);
  const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
  expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual([bad]);
  expect((await accounts.get(bad))?.status).toBe('failed');
});

it('a deferred key that waits for a lock ends its own call in time, and parks nobody', async () => {
  const { database, stock, ask } = await openShop(
    (table) =>
      (sql, { id }) =>
        sql.query(`update ${table} set parent = $2 where id = $1`, [id, id === 'a0' ? 'locked' : id]),
    { timeoutMilliseconds: 5000 },
  );
  await database.sql(`alter table ${stock} add primary key (id), add parent text;
    alter table ${stock} add foreign key (parent) references ${stock} initially deferred;
    insert into ${stock} values ('locked')`);
  const release = await holding(database, `select from ${stock} where id = 'locked' for update`);
  const [first, ...others] = ids.map((id) => ask(id, 'book'));
  await Promise.all([expect(first).rejects.toThrow('another transaction holds a lock'), ...others]);
  await release();
  expect(await ask('a0', 'book')).toBe(0);
});

it.each(['on commit drop', ''])(
  'no instance sees the rows of another in a temporary table (%s)',
  async (end) => {
    const counts = new Set<unknown>();
    const { bookAll } = await openShop(() => async (sql, { id }) => {
      await sql.query(`create temp table if not exists scratch (id text) ${end}`);
      await sql.query('insert into scratch values ($1)', [id]);
      counts.add((await sql.query('table scratch')).rowCount);
    });
    await bookAll();
    await bookAll();
    expect(counts).toEqual(new Set([1]));
  },
);

it('a shared transaction that overflows the lock table is split', async () => {
  const { bookAll } = await openShop(() => (sql, { id }) => {
    const first = 1000 * Number(id.slice(1));
    return sql.query('select count(pg_advisory_xact_lock(n)) from generate_series($1::integer, $1 + 999) n', [
      first,
    ]);
  });
  expect(await bookAll()).toEqual(ids.map(() => 0));
});

it('healthy calls succeed among many whose statements fail, however long those take together', async () => {
  const isBad = (id: string): boolean => Number(id.slice(1)) % 2 === 0;
  const { startAll, ask } = await openShop(
    () =>
      (sql, { id }) =>
        sql.query('select 1 / $1::integer', [isBad(id) ? 0 : 1]),
    { timeoutMilliseconds: 4000, latencyMilliseconds: 20 },
  );
  const many = idsUpTo(200);
  await startAll(many);
  const outcomes = await Promise.allSettled(many.map((id) => ask(id, 'book')));
  expect(many.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(many.filter(isBad));
});

it('a shared commit is not cut short while it checks deferred constraints', async () => {
  let runs = 0;
  const { database, stock, bookAll } = await openShop(
    (table) =>
      async (sql, { id }) => {
        runs += 1;
        // The passing duplicate makes the commit check the constraint again.
        await sql.query(`insert into ${table} values ($1, 1)`, [id]);
        await sql.query(`delete from ${table} where id = $1 and sold = 0`, [id]);
      },
    { timeoutMilliseconds: 8000 },
  );
  const slowly = `${database.at}.slowly`;
  await database.sql(`create function ${slowly}(id text) returns text immutable language plpgsql as
      'begin perform pg_sleep(0.03); return id; end';
    alter table ${stock} add exclude (${slowly}(id) with =) initially deferred`);
  await bookAll();
  expect(runs).toBe(ids.length);
});
