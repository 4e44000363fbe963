import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { openPostgresReader } from '../../../runtime/postgres/tables/reader.ts';
import { eventually, idsUpTo, newAAccount, newASale, openAccounts } from './accounts.ts';
import type { AccountsOptions, Booking } from './accounts.ts';
import { testDatabase } from './database.ts';

it('SQL lists the instances by label and status, and ids stay text', async () => {
  const database = testDatabase();
  const { accounts, startAll, ask } = await openAccounts(database);
  const ids = [`'); drop table instances; --`, '"{a,b}"', 'NULL', '\\x00 $1', 'é😀'];
  await startAll(ids);
  await ask('NULL', 'end');
  await accounts.stop('é😀');
  const rows = await database.sql(`select name, id, status, label from ${database.at}.instances order by id`);
  expect(rows.map((row) => Object.values(row).join(' '))).toEqual([
    'account "{a,b}" waiting wait',
    `account '); drop table instances; -- waiting wait`,
    'account NULL finished Done',
    'account \\x00 $1 waiting wait',
    'account é😀 stopped wait',
  ]);
});

it('lists and counts agree with the rows, also for a reader that takes no lock', async () => {
  const database = testDatabase();
  const { accounts, startAll, ask } = await openAccounts(database, {
    pay: (_, signal) => sleep(1e6, 0, { signal }),
  });
  const ids = idsUpTo(1100);
  await startAll(ids);
  const changes = [
    (id: string) => ask(id, 'end'),
    (id: string) => ask(id, 'pay'),
    (id: string) => accounts.stop(id),
    (id: string) => accounts.delete(id),
  ];
  await Promise.all(ids.slice(0, 80).map((id, index) => changes[index % 4]?.(id)));
  const counts = { running: 20, waiting: 1020, failed: 0, stopped: 20, finished: 20 };
  await eventually(() => accounts.counts()).toEqual(counts);
  const rows = await database.sql(`select id, status, label from ${database.at}.instances order by id`);
  for (const status of [undefined, 'running', 'waiting', 'stopped', 'failed'] as const)
    for (const label of [undefined, 'wait', 'paying', 'Done'])
      for (const [after, limit] of [
        ['a', 2000],
        ['a3', 7],
      ] as const) {
        const fits = rows.filter(
          (row) => row['status'] === (status ?? row['status']) && row['label'] === (label ?? row['label']),
        );
        const expected = fits.map(({ id }) => id as string).filter((id) => id > after);
        const found = await accounts.list({ status, label, after, limit });
        expect(found.map(({ id }) => id)).toEqual(expected.slice(0, limit));
      }
  const reader = await openPostgresReader(database.url, { schema: database.schema });
  expect(await reader.instances.get('account')?.counts()).toEqual(counts);
  await reader.close();
});

it('a reader creates nothing', async () => {
  const database = testDatabase();
  const reader = await openPostgresReader(database.url, { schema: database.schema });
  await reader.close();
  expect([reader.exists, await database.sql('select to_regnamespace($1) as found', [database.at])]).toEqual([
    false,
    [{ found: null }],
  ]);
});

it('a new program looks at the waiting instances again, and wakes those that are due', async () => {
  const database = testDatabase();
  const first = await openAccounts(database);
  await first.startAll(idsUpTo(300));
  await first.node.close();
  const { accounts } = await openAccounts(database, { patience: 1 });
  await eventually(async () => (await accounts.counts()).finished).toBe(300);
});

it('statements commit with their section, and an instance whose statement fails is parked alone', async () => {
  const database = testDatabase();
  const { accounts, startAll, ask } = await openAccounts(database);
  const ids = idsUpTo(40);
  await startAll(ids);
  await database.sql(`insert into ${database.at}.bookings values ('a7', 1), ('a30', 1)`);
  const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
  expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(['a7', 'a30']);
  expect(await database.sql(`select from ${database.at}.bookings`)).toHaveLength(40);
  const error = expect.stringContaining('violates unique constraint');
  expect(await accounts.get('a7')).toMatchObject({ status: 'failed', variables: { count: 0 }, error });
  expect(await accounts.counts()).toMatchObject({ failed: 2, waiting: 38 });
  await database.sql(`delete from ${database.at}.bookings where id = 'a7'`);
  await accounts.retry('a7');
  await ask('a7', 'book');
  expect(await accounts.get('a7')).toMatchObject({ status: 'waiting', variables: { count: 1 } });
});

const mistakes: Record<string, [NonNullable<AccountsOptions['book']>, string]> = {
  throws: [() => Promise.reject(new Error('no such customer')), 'no such customer'],
  'catches a failed query': [(sql) => sql.query('select 1 / 0').catch(() => {}), 'division by zero'],
  'does not await a failed query': [(sql) => void sql.query('select 1 / 0'), 'division by zero'],
  commits: [(sql) => sql.query('/* done */ COMMIT'), 'must not end the transaction'],
  'commits after comments': [(sql) => sql.query('-- a\r/* /* b */ */ ; end'), 'must not end the transaction'],
  'hides a commit': [(sql) => sql.query('select 1; commit'), 'multiple commands'],
  'never returns': [() => new Promise(() => {}), 'no result in 1000 ms'],
  'breaks a deferred constraint': [
    async (sql) => {
      await sql.query('create temporary table twice (id integer unique deferrable initially deferred)');
      await sql.query('insert into twice values (1), (1)');
    },
    'violates unique constraint',
  ],
};

it.each(Object.entries(mistakes))(
  'a function that %s fails only its own instance',
  async (_, [mistake, message]) => {
    const database = testDatabase();
    const { accounts, startAll, ask, warnings } = await openAccounts(database, {
      timeoutMilliseconds: 1000,
      async book(sql, booking) {
        await sql.query(`insert into ${database.at}.bookings values ($1, 1)`, [booking.id]);
        if (booking.id === 'a1') await mistake(sql, booking);
      },
    });
    await startAll(idsUpTo(3));
    await Promise.allSettled(idsUpTo(3).map((id) => ask(id, 'book')));
    expect(await accounts.get('a1')).toMatchObject({
      status: 'failed',
      error: expect.stringContaining(message),
    });
    expect(await database.sql(`select id from ${database.at}.bookings order by id`)).toEqual([
      { id: 'a0' },
      { id: 'a2' },
    ]);
    expect(warnings).toHaveLength(1);
  },
);

it('a comment does not count as the end of the transaction', async () => {
  const texts = [
    '-- end of the day\nselect',
    '/* a */ select case when true then 1 /* b */ end',
    `${'-'.repeat(80)}\nselect`,
  ];
  const { startAll, ask } = await openAccounts(testDatabase(), {
    book: (sql) => Promise.all(texts.map((text) => sql.query(text))),
  });
  await startAll(['a']);
  expect(await ask('a', 'book')).toBe(0);
});

it('a start whose first statements fail says that it has stored nothing', async () => {
  const { node, storage } = await openAccounts(testDatabase());
  const sql = storage.statements((transaction) => transaction.query('select 1 / 0'));
  const sales = await node.instances('sale', newASale, { params: () => ({ sql }) });
  const message = expect.stringMatching(/^the instance "a" of sale was not started.*division by zero/u);
  const refused = { reason: { code: 'INSTANCE_FAULT', message } };
  expect(await Promise.allSettled([sales.start('a'), sales.start('a')])).toMatchObject([refused, refused]);
  expect(await sales.list()).toEqual([]);
});

it('a damaged state holds up no other instance, and can be deleted', async () => {
  const database = testDatabase();
  const first = await openAccounts(database);
  await first.startAll(idsUpTo(20));
  await first.node.close();
  await database.sql(`update ${database.at}.instances set state = 'bad' where id = 'a0'`);
  const { accounts } = await openAccounts(database, { patience: 1 });
  await eventually(async () => (await accounts.counts()).finished).toBe(19);
  await expect(accounts.get('a0')).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  expect(await accounts.delete('a0')).toBe(true);
});

it('requests are rejected if the storage is closed before its node', async () => {
  const { node, storage, accounts, startAll, ask } = await openAccounts(testDatabase());
  await startAll(['a']);
  const waited = Promise.allSettled([accounts.wait('a')]);
  await storage.close();
  const closed = { code: 'RESOURCE_CLOSED' };
  await expect(ask('a', 'get')).rejects.toMatchObject(closed);
  expect([await waited, node.inspect()]).toMatchObject([[{ reason: closed }], []]);
});

it('a transaction that loses a deadlock runs again', async () => {
  const database = testDatabase();
  const seen: Booking[] = [];
  const deadlock = "do $$ begin raise using errcode = 'deadlock_detected'; end $$";
  const { startAll, ask } = await openAccounts(database, {
    book: (sql, booking) => sql.query(seen.push(booking) === 1 ? deadlock : 'select'),
  });
  await startAll(['a']);
  await ask('a', 'book');
  expect([seen.length, await ask('a', 'get')]).toEqual([2, 1]);
});

it('statements commit with a durable archetype, which resumes on the standby', async () => {
  const database = testDatabase();
  const run = async () => {
    const { node, params } = await openAccounts(database, { name: 'bank' });
    const bound = params();
    const ended = node.run(newAAccount, { params: bound, constants: { Patience: 1e9 }, durable: true });
    return { node, ended, book: () => bound.api.call({ op: 'book' }) };
  };
  const first = await run();
  await first.book();
  const standby = run();
  await first.node.close();
  const second = await standby;
  expect(await second.book()).toBe(1);
  await database.sql(`insert into ${database.at}.bookings values ('bank', 3)`);
  const failure = expect(second.ended).rejects.toThrow('violates unique constraint');
  await expect(second.book()).rejects.toThrow();
  await failure;
  expect(await database.sql(`select from ${database.at}.bookings`)).toHaveLength(3);
});

it('statements refuse an archetype whose state is elsewhere', async () => {
  const { node, params } = await openAccounts(testDatabase());
  const bound = params();
  bound.api.call({ op: 'book' }).catch(() => {});
  const run = node.run(newAAccount, { params: bound, constants: { Patience: 1e9 } });
  await expect(run).rejects.toThrow('statements need an archetype whose state is in their storage');
});

it('a storage without a name refuses other state, and gives the remedy', async () => {
  const { node } = await openAccounts(testDatabase());
  await expect(node.persistent('total', 0)).rejects.toThrow('Give openPostgresStorage a name');
});
