/** The statements of many instances share transactions, and the trouble of one stays its own. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { Flight } from '../../../runtime/postgres/connection/flight.ts';
import type { Transaction } from '../../../runtime/postgres/index.ts';
import { startPostgres } from '../../postgres-server.ts';
import { Session } from '../../../runtime/postgres/connection/session.ts';
import { eventually, idsUpTo, openAccounts, sharesIn } from './accounts.ts';
import { holding, ids, lockWaitsIn, sell, selling, shopsAt } from './shop.ts';
import type { Book } from './shop.ts';

// The runner of mutants provides no server.
const server = await startPostgres();
afterAll(() => server.close());

const openShop = shopsAt(server.url);
const raising = (code: string): string => `do $$ begin raise using errcode = '${code}'; end $$`;

it('the statements of many instances share their round trips', async () => {
  const { bookAll, sold } = await openShop((stock) => async (sql, { id }) => {
    await sell(sql, stock, id);
    expect((await sql.query('select $1::text as id', [id])).rows).toEqual([{ id }]);
  });
  await bookAll();
  const flights = vi.spyOn(Flight.prototype, 'submit');
  onTestFinished(() => flights.mockRestore());
  await bookAll();
  expect(flights.mock.calls.length).toBeLessThan(ids.length);
  expect(await sold()).toBe(80);
});

it.each(['stops there', 'ignores its result'])(
  'no update is lost if a function that usually %s goes on from what it has read',
  async (habit) => {
    const { bookAll, sold } = await openShop((stock) => async (sql, { count }) => {
      const read = await sql.query<{ sold: number }>(`select sold from ${stock} where id = 'a0' for update`);
      if (count > 1)
        await sql.query(`update ${stock} set sold = $1 + 1 where id = 'a0'`, [read.rows[0]?.sold]);
      else if (habit === 'ignores its result') await sql.query('select');
    });
    await bookAll();
    await bookAll();
    expect(await sold()).toBe(40);
  },
);

it("a setting or a role reaches no other instance's statements", async () => {
  const seen = new Set<unknown>();
  const { bookAll } = await openShop(() => async (sql, { id, count }) => {
    const text = "select concat(current_setting('shop.tenant', true), current_setting('role')) as found";
    seen.add((await sql.query(text)).rows[0]?.['found']);
    await sql.query("select set_config('shop.tenant', $1, $2), set_config('role', user, $2)", [
      id,
      count > 1,
    ]);
    expect((await sql.query('show shop.tenant')).rows).toEqual([{ 'shop.tenant': id }]);
  });
  await bookAll();
  await bookAll();
  expect(seen).toEqual(new Set(['none']));
});

it('two processes stop deadlocking over rows that each section takes in its own order', async () => {
  let deadlocks = 0;
  const bookIn =
    (stock: string): Book =>
    async (sql, { id, count }) => {
      for (const factor of [1, 2, 3])
        await sell(sql, stock, `a${(Number(id.slice(1)) * factor + count) % 7}`).catch(({ code }) => {
          if (code === '40P01') deadlocks += 1;
        });
    };
  const { database, stock, bookAll, sold } = await openShop(bookIn, { latencyMilliseconds: 4 });
  await openAccounts(database, { book: bookIn(stock), latencyMilliseconds: 4 });
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  for (let round = 0; round < 20; round += 1) await bookAll();
  expect(await sold()).toBe(2400);
  expect(deadlocks).toBeLessThanOrEqual(1);
});

it('a transaction has the gate to itself after a deadlock', async () => {
  const modeOfGate = `select mode from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()
    and objid::bigint = hashtextextended('mpcal-ts: statements', 0) & 4294967295`;
  const modes: unknown[] = [];
  const { ask } = await openShop(() => async (sql) => {
    modes.push((await sql.query(modeOfGate)).rows[0]?.['mode']);
    if (modes.length === 1) await sql.query(raising('deadlock_detected'));
  });
  await ask('a0', 'book');
  expect(modes).toEqual(['ShareLock', 'ExclusiveLock']);
});

it('a function that runs again gets its value as the spec wrote it', async () => {
  const counts: number[] = [];
  const { ask } = await openShop(() => async (sql, booking) => {
    counts.push(booking.count);
    Object.assign(booking, { count: 0 });
    if (counts.length === 1) await sql.query(raising('deadlock_detected'));
  });
  await ask('a0', 'book');
  expect(counts).toEqual([1, 1]);
});

it('locked rows of our own table hold up only their instances', async () => {
  const { database, accounts, bookAll, ask, sold, warnings } = await openShop(selling, {
    timeoutMilliseconds: 60_000,
  });
  const release = await holding(
    database,
    `select from ${database.at}.instances where id like 'a_' for update`,
  );
  const held = Promise.all([bookAll(ids.slice(1, 10)), ask('a0', 'end')]);
  await bookAll(ids.slice(10));
  await ask('a10', 'end');
  expect([await sold(), (await accounts.get('a1'))?.status]).toEqual([30, 'waiting']);
  await release();
  await held;
  expect([await sold(), warnings]).toEqual([39, []]);
});

it('reads, and commits without statements, pass a statement that waits for a lock', async () => {
  const { database, stock, accounts, ask, sold } = await openShop(selling, { timeoutMilliseconds: 600_000 });
  const release = await holding(database, `lock ${stock}`);
  const held = ask('a0', 'book');
  await eventually(() => lockWaitsIn(database)).toBe(1);
  await ask('a1', 'end');
  expect((await accounts.get('a1'))?.status).toBe('finished');
  await release();
  expect([await held, await sold()]).toEqual([0, 1]);
});

it('three processes share transactions again after a shared row was locked', async () => {
  const transactions = new Set<unknown>();
  const bookIn =
    (stock: string): Book =>
    async (sql, { id, count }) => {
      const number = Number(id.slice(1)) + count;
      for (const row of [number, Math.floor(number / 7)]) await sell(sql, stock, `a${row % 7}`);
      transactions.add((await sql.query('select pg_current_xact_id() id')).rows[0]?.['id']);
    };
  const options = { timeoutMilliseconds: 100_000, latencyMilliseconds: 10 };
  const { database, stock, startAll, ask, sold } = await openShop(bookIn, options);
  await Promise.all([1, 2].map(() => openAccounts(database, { ...options, book: bookIn(stock) })));
  await eventually(() => sharesIn(database)).toEqual([21, 21, 22]);
  const many = idsUpTo(300);
  await startAll(many);
  const release = await holding(database, `select from ${stock} for update`);
  const booked = Promise.all(many.map((id) => ask(id, 'book')));
  await sleep(2500);
  await release();
  await booked;
  expect(await sold()).toBe(2 * many.length);
  expect(transactions.size).toBeLessThan(many.length / 7);
});

it.each([
  ['its shards', 'end', 'finished'],
  ['its rows', 'book', 'waiting'],
])('a process that is cut off in the middle of a request loses %s', async (_, op, text) => {
  const options = { silenceMilliseconds: 1500, timeoutMilliseconds: 60_000 };
  const { database, stock, relay, ask, sold } = await openShop(selling, options);
  // The second time, the statement is prepared.
  await ask('a1', op);
  ask('a0', op).catch(() => {});
  await relay.holdWithin(text);
  const next = await openAccounts(database, { ...options, book: selling(stock) });
  await eventually(() => sharesIn(database)).toEqual([64]);
  expect([await next.ask('a0', 'book'), await sold()]).toEqual([0, op === 'book' ? 2 : 1]);
});

it.each(['select', 'set local statement_timeout = 0'])(
  'a statement that hangs after "%s" parks its instance, and the calls behind it succeed',
  async (first) => {
    const { accounts, ask, sold } = await openShop(
      (stock) =>
        async (sql, { id }) =>
          id === 'a7'
            ? Promise.all([sql.query(first), sql.query('select pg_sleep(600)')])
            : sell(sql, stock, id),
      { timeoutMilliseconds: 4000 },
    );
    const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
    expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(['a7']);
    expect(await accounts.get('a7')).toMatchObject({
      status: 'failed',
      error: expect.stringContaining('no result in 4000 ms'),
    });
    expect(await sold()).toBe(39);
  },
);

it('calls behind a few rows that stay locked succeed', async () => {
  const { database, stock, accounts, ask } = await openShop(selling, { timeoutMilliseconds: 4000 });
  await holding(database, `select from ${stock} where id in ('a1', 'a3', 'a5') for update`);
  const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
  expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(['a1', 'a3', 'a5']);
  expect((await accounts.counts()).failed).toBe(0);
});

it('each function of a shared transaction has the whole time limit', async () => {
  let runs = 0;
  const { ask, bookAll } = await openShop(
    () =>
      (sql, { id }) => {
        runs += 1;
        return sql.query('select pg_sleep($1)', [id === 'a0' ? 0 : 0.4]);
      },
    { timeoutMilliseconds: 1500, silenceMilliseconds: 2000 },
  );
  // After this, the statement is known to be its function's last, so all the others share one flight.
  await ask('a0', 'book');
  await expect(bookAll(ids.slice(1, 13))).resolves.toBeDefined();
  expect(runs).toBe(13);
});

it('a lock that outlasts the time limit ends the call, and parks nobody', async () => {
  const { database, stock, ask, warnings } = await openShop(selling, { timeoutMilliseconds: 1500 });
  const release = await holding(database, `lock ${stock}`);
  await expect(ask('a0', 'book')).rejects.toThrow('has not taken a write in 1500 ms');
  await release();
  expect(await ask('a0', 'book')).toBe(0);
  expect(warnings).toEqual([expect.stringContaining('another transaction holds a lock')]);
});

it('calls do not wait beyond the time limit behind statements that hang', async () => {
  const tried = new Set<string>();
  const hang: Book = (sql, { id }) => {
    tried.add(id);
    return sql.query('select pg_sleep(60)');
  };
  const { ask } = await openShop(() => hang, { timeoutMilliseconds: 2000 });
  const codes = ids.map((id) => ask(id, 'book').catch(({ code }) => code));
  expect(new Set(await Promise.all(codes))).toEqual(new Set(['INSTANCE_ENDED', 'INSTANCE_IN_DOUBT']));
  // One has had the whole limit, and each of the next few a tenth of it. The others were given up untried.
  expect(tried.size).toBeLessThanOrEqual(7);
});

it('passing trouble is retried, for instances and under a name', async () => {
  const codes = [
    'serialization_failure',
    'lock_not_available',
    'disk_full',
    'out_of_memory',
    'query_canceled',
  ];
  const troubled = (): ((sql: Transaction) => unknown) => {
    const texts = codes.flatMap((code) => [raising(code), raising(code)]);
    return (sql) => sql.query(texts.shift() ?? 'select');
  };
  const { storage, ask, warnings } = await openShop(troubled, { name: 'shop' });
  const [answer] = await Promise.allSettled([ask('a0', 'book'), storage.write([], [troubled()])]);
  await expect(storage.write([])).resolves.toBeUndefined();
  expect([answer, warnings]).toEqual([{ status: 'fulfilled', value: 0 }, []]);
});

it.each([
  ['select pg_terminate_backend(pg_backend_pid())', [], 'due to administrator command'],
  ['insert into AT.doom values (1)', [], 'due to administrator command'],
  ['copy AT.stock from stdin', [], 'no data to copy'],
  ['select $1::jsonb', [{ cents: 1n }], 'BigInt'],
  ['set transaction read only', [], 'read-only transaction'],
])('"%s" parks its instance, and disturbs no other', async (text, values, reason) => {
  const { database, accounts, ask, sold, warnings } = await openShop(
    (stock) =>
      (sql, { id }) =>
        id === 'a7'
          ? sql.query(
              text.replace('AT.', () => stock.slice(0, -5)),
              values,
            )
          : sell(sql, stock, id),
  );
  const { at } = database;
  await database.sql(`create table ${at}.doom (id integer);
    create function ${at}.quit() returns trigger language plpgsql as
      'begin perform pg_terminate_backend(pg_backend_pid()), pg_sleep(10); end';
    create constraint trigger late after insert on ${at}.doom initially deferred for each row execute function ${at}.quit()`);
  const outcomes = await Promise.allSettled(ids.map((id) => ask(id, 'book')));
  expect(ids.filter((_, index) => outcomes[index]?.status === 'rejected')).toEqual(['a7']);
  expect(await accounts.get('a7')).toMatchObject({
    status: 'failed',
    error: expect.stringContaining(reason),
  });
  expect([await sold(), warnings.length]).toEqual([39, 1]);
});

it('statements do not commit once another process has marked their shard', async () => {
  const { database, ask, sold } = await openShop(selling);
  await ask('a0', 'book');
  await database.sql(`update ${database.at}.holders set takeovers = takeovers + 1 where shard >= 0`);
  await expect(ask('a0', 'book')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  expect(await sold()).toBe(1);
});

it('a commit whose answer is lost with its connection is not repeated', async () => {
  const { ask, sold } = await openShop(selling);
  const complete = Flight.prototype.handleCommandComplete;
  const spy = vi.spyOn(Flight.prototype, 'handleCommandComplete');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: Flight, message) {
    if (message.text === 'COMMIT' && this.answers.at(-2)?.tag === 'DECLARE CURSOR') {
      spy.mockRestore();
      this.handleError(new Error('the connection was reset'));
    } else complete.call(this, message);
  });
  await expect(ask('a0', 'book')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  expect(await sold()).toBe(1);
});

it('a commit that is cancelled too late is not repeated', async () => {
  const { ask, sold } = await openShop(selling);
  const ready = Flight.prototype.handleReadyForQuery;
  const spy = vi.spyOn(Flight.prototype, 'handleReadyForQuery');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: Flight) {
    if (this.answers.at(-1)?.tag !== 'COMMIT') return ready.call(this);
    spy.mockRestore();
    // With log_min_duration_statement, the server answers so after pg_cancel_backend during a commit.
    this.handleError(Object.assign(new Error('canceling statement'), { severity: 'ERROR', code: '57014' }));
  });
  expect([await ask('a0', 'book'), await sold()]).toEqual([0, 1]);
});

it('a function may reuse a buffer once its query has resolved', async () => {
  const { bookAll, sold } = await openShop((stock) => async (sql, { id }) => {
    const text = `update ${stock} set sold = sold + get_byte($1, 0) where id = $2`;
    const bytes = new Uint8Array(1);
    for (const count of [1, 2]) await sql.query(text, [bytes.fill(count), id]);
  });
  await bookAll();
  expect(await sold()).toBe(120);
});

it('statements commit, with a warning, while the server grants no further connection', async () => {
  const { bookAll, sold, warnings } = await openShop(selling);
  const spy = vi.spyOn(Session.prototype, 'openDependent').mockRejectedValue(new Error('too many clients'));
  onTestFinished(() => spy.mockRestore());
  await bookAll();
  await bookAll();
  expect([await sold(), warnings]).toEqual([80, [expect.stringContaining('too many clients')]]);
});

it('a server that stalls between two statements parks nobody', async () => {
  let stalls = 1;
  const { accounts, ask, sold, relay } = await openShop(
    (stock) =>
      async (sql, { id }) => {
        await sql.query('select');
        if (stalls-- > 0) relay.hold();
        await sell(sql, stock, id);
      },
    { timeoutMilliseconds: 1500, silenceMilliseconds: 600_000 },
  );
  const losses = vi.spyOn(Session.prototype, 'lose');
  onTestFinished(() => losses.mockRestore());
  const answer = ask('a0', 'book');
  await eventually(() => losses.mock.calls).not.toEqual([]);
  relay.mend();
  // The call has used up its time, so it may have been given up.
  await answer.catch(() => ask('a0', 'book'));
  expect([(await accounts.counts()).failed, await sold()]).toEqual([0, 1]);
});

it('a function that is rolled back leaves no session lock', async () => {
  const { database, ask } = await openShop(() => async (sql) => {
    for (const part of ['pg_advisory_lock(7)', '1 / 0', 'pg_advisory_unlock(7)'])
      await sql.query(`select ${part}`);
  });
  await expect(ask('a0', 'book')).rejects.toThrow('division by zero');
  expect(await database.sql('select pg_try_advisory_lock(7) as free')).toEqual([{ free: true }]);
});
