/** These tests reconfigure and crash their server, so they have their own. */
import pg from 'pg';
import { afterAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { Database } from '../../../runtime/postgres/connection/database.ts';
import { DeferredTriggers } from '../../../runtime/postgres/committing/deferred-triggers.ts';
import { StatementProfiles } from '../../../runtime/postgres/committing/host-call.ts';
import type { Transaction } from '../../../runtime/postgres/index.ts';
import { Session } from '../../../runtime/postgres/connection/session.ts';
import type { Row } from '../../../runtime/postgres/connection/session.ts';
import { SharedTransaction } from '../../../runtime/postgres/committing/shared-transaction.ts';
import { createTables } from '../../../runtime/postgres/tables/tables.ts';
import { startPostgres } from '../../postgres-server.ts';
import { eventually, openAccounts } from './accounts.ts';
import { testDatabase } from './database.ts';
import type { TestDatabase } from './database.ts';

const server = await startPostgres({ wal_writer_delay: '10s', autovacuum: 'off' });
afterAll(() => server.close());

let database: TestDatabase;
beforeEach(async () => {
  database = testDatabase(server.url);
  await reload('synchronous_commit', 'on');
});

/** The server signals its sessions before it accepts one with the new value. */
async function reload(name: string, value: string): Promise<void> {
  await database.sql(`alter system set ${name} = '${value}'`);
  await database.sql('select pg_reload_conf()');
  await eventually(() => database.sql(`show ${name}`)).toEqual([{ [name]: value }]);
}

const put = (byte: number) => [{ kind: 'put', key: 'k', value: Uint8Array.of(byte) } as const];
const running = (text: string) => [(transaction: Transaction) => transaction.query(text)];

/** Runs `body` at the end of each transaction that changes one of the tables. */
async function deferOn(tables: readonly string[], body: string): Promise<void> {
  const { at, sql } = database;
  const name = `${at}.after_${tables[0]}()`;
  await sql(
    `create function ${name} returns trigger language plpgsql as $$ begin ${body}; return null; end $$`,
  );
  for (const table of tables)
    await sql(`create constraint trigger late after insert or update or delete on ${at}.${table}
      initially deferred for each row execute function ${name}`);
}

/** Returns a function that makes a statement which runs `text` in a deferred trigger. */
async function deferring(): Promise<(text: string) => string> {
  await database.sql(`create table ${database.at}.later (command text)`);
  await deferOn(['later'], 'execute new.command');
  return (text) => `insert into ${database.at}.later values ($$${text}$$)`;
}

/** Returns a function that takes the levels at which the tables have been changed. */
async function watchLevels(...tables: string[]): Promise<() => Promise<Set<unknown>>> {
  const { at, sql } = database;
  await sql(`create table ${at}.seen (level text)`);
  await deferOn(tables, `insert into ${at}.seen values (current_setting('synchronous_commit'))`);
  return async () => new Set((await sql(`delete from ${at}.seen returning level`)).map(({ level }) => level));
}

async function openSession(warn?: (problem: Error) => void): Promise<Session> {
  const session = await Session.openToWrite(await Database.at(server.url, { schema: database.schema }, warn));
  onTestFinished(() => session.close());
  await createTables(session);
  return session;
}

const writeOn = (session: Session): Promise<unknown> =>
  session.write(`same as (update ${database.at}.format set version = $1)`, [1]);

async function commit(session: Session, statement: string, ours = 'nothing as (select)'): Promise<void> {
  const transaction = new SharedTransaction(session, {
    locking: session,
    limitMilliseconds: 10_000,
    profiles: new StatementProfiles(),
    triggers: new DeferredTriggers(),
    gate: undefined,
    laneTag: undefined,
  });
  await transaction.add(running(statement), false);
  await transaction.commit(() => Promise.resolve({ changes: [ours, []] }));
}

it('a crash loses no answered write after a reload turns synchronous_commit off', async () => {
  const storage = await database.open({ name: 'shop' });
  await reload('synchronous_commit', 'off');
  for (let byte = 1; byte <= 50; byte += 1) await storage.write(put(byte));
  await server.stop('immediate');
  await server.start();
  expect(await (await database.open({ name: 'shop' })).get?.('k')).toEqual(Uint8Array.of(50));
});

it('a crash loses no write whose deferred triggers turn synchronous_commit off', async () => {
  const storage = await database.open({ name: 'shop' });
  const deferred = await deferring();
  const again = `set constraints all deferred; insert into ${database.at}.later values ('set local synchronous_commit = off')`;
  for (let byte = 1; byte <= 5; byte += 1) await storage.write(put(byte), running(deferred(again)));
  await server.stop('immediate');
  await server.start();
  expect(await (await database.open({ name: 'shop' })).get?.('k')).toEqual(Uint8Array.of(5));
});

it('deferred triggers keep deferred constraints, and have no time limit', async () => {
  const { at, sql } = database;
  const storage = await database.open({ name: 'shop', timeoutMilliseconds: 1000 });
  const deferred = await deferring();
  await sql(
    `create table ${at}.tree (id int primary key, parent int references ${at}.tree initially deferred)`,
  );
  const childFirst = `insert into ${at}.tree values (2, 1); insert into ${at}.tree values (1, null)`;
  await storage.write(put(1), running(deferred(`${childFirst}; select pg_sleep(1.2)`)));
  expect(await sql(`select id from ${at}.tree order by id`)).toEqual([{ id: 1 }, { id: 2 }]);
});

it('each commit follows the reloaded level, with and without statements', async () => {
  await reload('synchronous_commit', 'off');
  const { storage, accounts, ask } = await openAccounts(database, { name: 'shop' });
  const levels = await watchLevels('entries', 'instances_2', 'bookings');
  for (const level of ['remote_apply', 'local', 'off', 'remote_write']) {
    await reload('synchronous_commit', level);
    await levels();
    await storage.write(put(1));
    await storage.write(put(2), running('set synchronous_commit = off'));
    await storage.write([{ kind: 'delete', key: 'k' }]);
    await accounts.start(level);
    await ask(level, 'book');
    await accounts.delete(level);
    expect(await levels()).toEqual(new Set([level === 'off' ? 'on' : level]));
  }
});

it('names, incarnations and the marks of locks are durable with synchronous_commit off', async () => {
  await reload('synchronous_commit', 'off');
  await database.open();
  const levels = await watchLevels('names', 'holders');
  await (await database.open({ name: 'shop' })).close();
  expect(await levels()).toEqual(new Set(['on']));
});

it.each([
  ['on', 'set synchronous_commit = off', 'on'],
  ['on', 'set local synchronous_commit = local', 'on'],
  ['off', 'reset all', 'on'],
  ['remote_apply', "select set_config('synchronous_commit', 'on', false)", 'remote_apply'],
  ['on', 'set local synchronous_commit = remote_apply', 'remote_apply'],
  ['local', 'set synchronous_commit = remote_write', 'remote_write'],
])('with the level %s, "%s" commits at %s, and leaves the next commit alone', async (level, text, used) => {
  await reload('synchronous_commit', level);
  const session = await openSession();
  const deferred = await deferring();
  const levelAfter = async (statement: string): Promise<unknown> => {
    await commit(session, statement);
    return (await session.rows('fetch mpcal_last'))[0]?.[0];
  };
  for (const statement of [text, deferred(text)]) {
    expect(await levelAfter(statement), statement).toBe(used);
    expect(await levelAfter('select')).toBe(level === 'off' ? 'on' : level);
  }
});

it('our settings outlast the statements and their deferred triggers', async () => {
  const session = await openSession();
  const deferred = await deferring();
  const settings = (): Promise<Row[]> => session.rows('select name, setting from pg_settings order by name');
  const seen = `${database.at}.seen`;
  await database.sql(`create table ${seen} (name text, setting text)`);
  await commit(session, deferred('select'));
  const before = await settings();
  const whileWriting = before.map(([name, value]) => [name, name === 'lock_timeout' ? '50' : value]);
  for (const text of [
    'reset all',
    'set idle_session_timeout = 0',
    "select set_config('idle_in_transaction_session_timeout', '0', false)",
    'set session characteristics as transaction isolation level serializable',
    "set client_encoding = 'LATIN1'",
    'set local array_nulls = off',
  ])
    for (const statement of [text, deferred(text)]) {
      await commit(
        session,
        statement,
        `noted as (insert into ${seen} select name, setting from pg_settings)`,
      );
      const during = await session.rows(
        `with gone as (delete from ${seen} returning *) table gone order by name`,
      );
      expect([during, await settings()], statement).toEqual([whileWriting, before]);
    }
});

it('the first statement may still choose the isolation level of its transaction', async () => {
  const storage = await database.open({ name: 'shop' });
  await storage.write(put(1), running('set transaction isolation level serializable'));
  expect(await storage.get?.('k')).toEqual(Uint8Array.of(1));
});

it('fsync gives one warning each time that it is turned off', async () => {
  const warnings: string[] = [];
  await reload('fsync', 'off');
  const session = await openSession(({ message }) => warnings.push(message));
  expect(warnings).toEqual([expect.stringContaining('has fsync off')]);
  const counts = [];
  for (const value of ['off', 'on', 'off', 'off', 'on']) {
    await reload('fsync', value);
    await writeOn(session);
    counts.push(warnings.length);
  }
  expect(counts).toEqual([1, 1, 2, 2, 2]);
});

it.each([[[]], [running('set client_min_messages = error')]])(
  'a commit is not confirmed if its wait for the standby is cancelled (%#)',
  async (works) => {
    const storage = await database.open({ name: 'shop' });
    onTestFinished(() => reload('synchronous_standby_names', ''));
    await reload('synchronous_standby_names', 'absent');
    const cancel = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'";
    const state = { isCancelled: false };
    // The checkpointer makes the setting count, a moment after the reload.
    const writing = (async () => {
      while (!state.isCancelled) await storage.write(put(1), works);
    })().catch((error: unknown) => error);
    await eventually(() => database.sql(cancel)).toHaveLength(1);
    state.isCancelled = true;
    await reload('synchronous_standby_names', '');
    expect(String(await writing)).toContain('has not replicated a commit');
  },
);

it('writes wait for a server that is read-only for a while', async () => {
  let tries = 0;
  const book = (sql: Transaction): unknown =>
    sql.query(`insert into ${database.at}.bookings values ('a', $1)`, [tries++]);
  const { storage, accounts, ask, warnings } = await openAccounts(database, { name: 'shop', book });
  await accounts.start('a');
  await reload('default_transaction_read_only', 'on');
  const writes = Promise.all([ask('a', 'book'), accounts.start('b'), storage.write(put(1))]);
  await eventually(() => tries).toBeGreaterThan(2);
  await reload('default_transaction_read_only', 'off');
  expect([await writes, warnings]).toEqual([[0, true, undefined], []]);
});

it('a session for reading prepares no statement, so a pooler may share it', async () => {
  const session = await Session.open(await Database.at(server.url, {}));
  onTestFinished(() => session.close());
  expect(await session.rows('select name from pg_prepared_statements where $1', [true])).toEqual([]);
});

it('the options of a pool keep their password', async () => {
  const { options } = new pg.Pool({ host: '127.0.0.1', port: server.port, password: 'secret' });
  expect((await Database.at(options, {})).newClient(0).password).toBe('secret');
});

it('of several hosts in a URL, the first that takes writes is used', async () => {
  const other = await startPostgres({ default_transaction_read_only: 'on' });
  onTestFinished(() => other.close());
  const urlOf = (...ports: number[]): string =>
    `postgres://postgres@${ports.map((port) => `127.0.0.1:${port}`).join()}/postgres`;
  await (await database.open({ name: 'shop' }, urlOf(other.port, server.port))).write(put(1));
  await expect(database.open({}, urlOf(other.port, other.port))).rejects.toThrow('host 2 is read-only');
  await other.stop();
  await database.open({}, urlOf(other.port, server.port));
});
