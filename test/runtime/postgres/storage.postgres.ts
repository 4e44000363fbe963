import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { StorageOperation } from '../../../runtime/kernel/index.ts';
import type { Transaction } from '../../../runtime/postgres/index.ts';
import type { IdentifiedStorage } from '../../../runtime/resources/durable/identified-storage.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { storageSuite } from '../../../runtime/testing/storage-suite.ts';
import { testDatabase } from './database.ts';
import { startRelay } from './relay.ts';

const put = (key: string, ...bytes: number[]): StorageOperation => ({
  kind: 'put',
  key,
  value: Uint8Array.from(bytes),
});

storageSuite(it, 'a PostgreSQL storage', { instances: true, fails: true }, () => {
  const database = testDatabase();
  return { open: () => database.open({ name: 'shop' }), fail: () => database.terminate() };
});

it('keys of any length and content keep the order of JavaScript', async () => {
  const storage = await testDatabase().open({ name: 'shop' });
  const long = Array.from({ length: 5000 }, (_, index) => String.fromCharCode((index * 7919) % 65_536)).join(
    '',
  );
  const keys = [
    '',
    '\0',
    'a',
    'a\0',
    'é',
    '\ud800',
    '😀',
    '\uffff',
    long,
    `${long}a`,
    `${long}b`,
    `${long}c`,
  ].sort();
  await storage.write(keys.map((key, index) => put(key, index)));
  expect(await storage.keys?.('')).toEqual(keys);
  expect(await storage.get?.(`${long}b`)).toEqual(Uint8Array.of(keys.indexOf(`${long}b`)));
  await storage.write([{ kind: 'delete', key: `${long}b` }]);
  expect((await storage.page?.(long, long, 5))?.map(([key]) => key)).toEqual([`${long}a`, `${long}c`]);
});

it('holds a structure in pages', async () => {
  const database = testDatabase();
  let last: rt.Value = 0;
  for (const size of [2_000, 2_001, 50, 3]) {
    const store = new rt.DurableStore(
      await database.open({ name: 'shop' }),
      new rt.Scheduler(rt.nodeEnvironment()),
    );
    const structure = await rt.newPersistentStructure('s', store, 0);
    expect(rt.sameValue(structure.value, last)).toBe(true);
    last = rt.makeFunction(rt.interval(2, size), () => 'x'.repeat(1_000));
    structure.write(new Harness().attempt(), last);
    structure.commit({ durable: (one) => store.markDirty(one), release: (effect) => store.release(effect) });
    await store.close();
  }
});

it('a standby waits for the name, and then finds the data', async () => {
  const database = testDatabase();
  const first = await database.open({ name: 'shop' });
  const waiting = database.open({ name: 'shop', signal: AbortSignal.timeout(300) });
  await expect(waiting).rejects.toMatchObject({ name: 'TimeoutError' });
  const standby = database.open({ name: 'shop' });
  await first.write([put('a', 1)]);
  await first.close();
  expect(await (await standby).entries('')).toEqual([['a', Uint8Array.of(1)]]);
  expect(await (await database.open({ name: 'other' })).entries('')).toEqual([]);
});

it('a cut-off holder loses the name to a standby, and its write is neither stored nor acknowledged', async () => {
  const database = testDatabase();
  const relay = await startRelay(database.url);
  onTestFinished(() => relay.close());
  const old = await database.open({ name: 'shop', silenceMilliseconds: 1000 }, relay.url);
  await sleep(1500);
  await old.write([put('a', 1)]);
  relay.hold();
  const late = expect(old.write([put('a', 2)])).rejects.toMatchObject({ code: 'STORAGE_UNUSABLE' });
  const standby = await database.open({ name: 'shop' });
  relay.mend();
  await late;
  expect(await standby.get?.('a')).toEqual(Uint8Array.of(1));
});

it('a storage fails if its statements release the lock of its name', async () => {
  const database = testDatabase();
  const old = await database.open({ name: 'shop' });
  const unlock = (sql: Transaction): Promise<unknown> => sql.query('select pg_advisory_unlock_all()');
  await expect(old.write([put('a', 1)], [unlock])).rejects.toThrow('its locks');
  await expect(old.write([put('a', 2)])).rejects.toThrow();
  expect(await (await database.open({ name: 'shop' })).entries('')).toEqual([]);
});

it('a storage takes no further write if a deferred trigger releases that lock', async () => {
  const database = testDatabase();
  const { at } = database;
  const old = await database.open({ name: 'shop' });
  await database.sql(`create table ${at}.sales (amount integer)`);
  await database.sql(`create function ${at}.unlock() returns trigger language plpgsql
    as $$ begin perform pg_advisory_unlock_all(); execute 'close all'; return null; end $$`);
  await database.sql(`create constraint trigger unlock after insert on ${at}.sales initially deferred
    for each row execute function ${at}.unlock()`);
  const sell = (sql: Transaction): Promise<unknown> => sql.query(`insert into ${at}.sales values (1)`);
  await expect(old.write([put('a', 1)], [sell])).rejects.toThrow('its locks');
  await expect(old.write([put('a', 2)])).rejects.toThrow();
  expect(await (await database.open({ name: 'shop' })).get?.('a')).toEqual(Uint8Array.of(1));
  expect(await database.sql(`select from ${at}.sales`)).toHaveLength(1);
});

it('a storage keeps its name through commits with statements, and does not read pg_locks for them', async () => {
  const database = testDatabase();
  const storage = await database.open({ name: 'shop' });
  const sent = vi.spyOn(Socket.prototype, 'write');
  onTestFinished(() => sent.mockRestore());
  for (const value of [1, 2])
    await storage.write([put('a', value)], [(sql: Transaction) => sql.query('select 1')]);
  const traffic = sent.mock.calls.map(([bytes]) => Buffer.from(bytes).toString()).join('');
  expect(traffic).toContain('the name was released');
  expect(traffic).not.toContain('from pg_locks');
  const held = `select from pg_locks where locktype = 'advisory' and classid = $1::regclass`;
  expect(await database.sql(held, [`${database.at}.entries`])).toHaveLength(1);
});

it('processes that start together create the tables once', async () => {
  const database = testDatabase();
  await Promise.all(['a', 'b', 'c', 'd'].map((name) => database.open({ name })));
  expect(await database.sql(`select from ${database.at}.names`)).toHaveLength(4);
});

it('the data keeps its incarnation, and a copy gets a new one', async () => {
  const database = testDatabase();
  const identity = async (): Promise<unknown[]> => {
    const storage = (await database.open({ name: 'shop' })) as unknown as IdentifiedStorage;
    await storage.close();
    return [storage.incarnation, storage.origin];
  };
  const [incarnation] = await identity();
  expect(await identity()).toEqual([incarnation, 'empty']);
  const { at } = database;
  await database.sql(`alter table ${at}.names rename to old; create table ${at}.names as table ${at}.old`);
  expect(await identity()).toEqual([expect.not.stringMatching(String(incarnation)), 'copy']);
});

const withSetting = (url: string, setting: string): string => {
  const changed = new URL(url);
  changed.searchParams.set('options', `-c ${setting}`);
  return changed.href;
};

it.each([
  ['off', 'on'],
  ['local', 'local'],
])(
  'with synchronous_commit %s, commits use %s, and statements get the usual planner',
  async (given, used) => {
    const database = testDatabase();
    const storage = await database.open(
      { name: 'shop' },
      withSetting(database.url, `synchronous_commit=${given}`),
    );
    const seen: unknown[] = [];
    const settings =
      "select current_setting('synchronous_commit') as commit, current_setting('enable_seqscan') as scan";
    await storage.write([], [async (sql: Transaction) => seen.push(...(await sql.query(settings)).rows)]);
    expect(seen).toEqual([{ commit: used, scan: 'on' }]);
  },
);

it('a read-only server is refused', async () => {
  const database = testDatabase();
  const opening = database.open({}, withSetting(database.url, 'default_transaction_read_only=on'));
  await expect(opening).rejects.toThrow('is read-only. Connect to the primary.');
});

it('the tables of a later release are refused', async () => {
  const database = testDatabase();
  await database.open();
  await database.sql(`update ${database.at}.format set version = 2`);
  await expect(database.open()).rejects.toThrow('has tables of format 2');
});

it('a schema with a foreign table of one of our names is refused, and stays as it is', async () => {
  const database = testDatabase();
  await database.sql(`create schema ${database.at}; create table ${database.at}.entries (text text)`);
  await expect(database.open()).rejects.toThrow('relation "entries" already exists');
  const tables = await database.sql('select tablename from pg_tables where schemaname = $1', [
    database.schema,
  ]);
  expect(tables).toEqual([{ tablename: 'entries' }]);
});
