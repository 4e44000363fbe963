/** The names of a storage share their connections, and still fail, close and wait apart. */
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Flight } from '../../../runtime/postgres/connection/flight.ts';
import { StallClock } from '../../../runtime/postgres/committing/stall-clock.ts';
import { Session } from '../../../runtime/postgres/connection/session.ts';
import type { PostgresStorage } from '../../../runtime/postgres/index.ts';
import { startPostgres } from '../../postgres-server.ts';
import { eventually, newAAccount, sharesIn } from './accounts.ts';
import { testDatabase } from './database.ts';
import type { TestDatabase } from './database.ts';
import { startPooler } from './pooler.ts';
import { holding, ids, lockWaitsIn } from './shop.ts';

// These tests count all of their server's connections.
const server = await startPostgres();
afterAll(() => server.close());

const names = Array.from({ length: 10 }, (_, index) => `kind ${index}`);

/** A node whose statements get the position of their name. By default, they take the advisory lock with that key. */
async function openKinds(
  storage: PostgresStorage,
  wanted = names,
  text = 'select pg_advisory_xact_lock_shared($1)',
) {
  const warnings: string[] = [];
  const environment = { ...rt.nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const node = await rt.openNode({ self: 'bank', storage, environment });
  onTestFinished(() => node.close().catch(() => {}));
  const open = async (name: string, index: number) => {
    const sql = storage.statements((transaction) => transaction.query(text, [index]));
    const params = () => ({ api: node.endpoint(), pay: node.task(() => ''), sql, clock: node.clock });
    const accounts = await node.instances(name, newAAccount, { constants: { Patience: 86_400_000 }, params });
    return { accounts, book: (id: string) => accounts.call(id, 'api', { op: 'book' }) };
  };
  const kinds = await Promise.all(wanted.map(open));
  type Kind = (typeof kinds)[number];
  await Promise.all(kinds.flatMap(({ accounts }) => ids.slice(0, 4).map((id) => accounts.start(id))));
  return { node, warnings, kinds: kinds as [Kind, Kind, ...Kind[]] };
}

async function connectionsTo({ sql }: TestDatabase): Promise<number> {
  return (await sql("select from pg_stat_activity where application_name = 'mpcal-ts'")).length;
}

it('ten names take three connections, one more for their statements, and none once they are closed', async () => {
  const database = testDatabase(server.url);
  const { node, kinds } = await openKinds(await database.open());
  await eventually(() => connectionsTo(database)).toBe(3);
  await Promise.all(kinds.map(({ book }) => book('a0')));
  await eventually(() => connectionsTo(database)).toBe(4);
  await node.close();
  await eventually(() => connectionsTo(database)).toBe(0);
});

it('the reads and writes of several names share their round trips', async () => {
  const database = testDatabase(server.url);
  const { kinds } = await openKinds(await database.open());
  const flights = vi.spyOn(Flight.prototype, 'submit');
  onTestFinished(() => flights.mockRestore());
  await Promise.all(kinds.map(({ accounts }) => accounts.start('new')));
  const writing = (flights.mock.contexts as Flight[]).filter((flight) =>
    JSON.stringify(Reflect.get(flight, 'statements')).includes('insert into'),
  );
  expect(writing.length).toBeLessThan(names.length / 2);
});

it("a statement that waits for a lock holds up no other name's, and its further connection closes again", async () => {
  const database = testDatabase(server.url);
  const { kinds } = await openKinds(await database.open({ timeoutMilliseconds: 600_000 }));
  const release = await holding(database, 'select pg_advisory_xact_lock(0)');
  const held = kinds[0].book('a0');
  await eventually(() => lockWaitsIn(database)).toBe(1);
  expect(await kinds[1].book('a0')).toBe(0);
  await release();
  expect(await held).toBe(0);
  await eventually(() => connectionsTo(database)).toBe(4);
});

it('a storage takes at most ten connections, however many names wait for locks', async () => {
  const database = testDatabase(server.url);
  const { kinds } = await openKinds(await database.open({ timeoutMilliseconds: 600_000 }));
  const release = await holding(database, 'select pg_advisory_xact_lock(n) from generate_series(0, 9) n');
  const held = Promise.all(kinds.map(({ book }) => book('a0')));
  await eventually(() => lockWaitsIn(database, 1000)).toBeGreaterThanOrEqual(7);
  expect(await connectionsTo(database)).toBe(10);
  await release();
  expect(await held).toEqual(names.map(() => 0));
});

/** Lets a storage keep the lane that it has, and grants it no other. */
async function limitToOneLane({ book }: { book(id: string): Promise<unknown> }): Promise<void> {
  await book('a3');
  const spy = vi.spyOn(Session.prototype, 'openDependent').mockRejectedValue(new Error('too many clients'));
  onTestFinished(() => spy.mockRestore());
}

it('the waits of names that are stuck on one lane do not add up', async () => {
  const database = testDatabase(server.url);
  const { kinds } = await openKinds(await database.open({ timeoutMilliseconds: 2000 }), names.slice(0, 4));
  await limitToOneLane(kinds[0]);
  await holding(database, 'select pg_advisory_xact_lock(n) from generate_series(0, 9) n');
  const limits = vi.spyOn(StallClock.prototype, 'limitFor');
  onTestFinished(() => limits.mockRestore());
  const codes = await Promise.all(kinds.map(({ book }) => book('a0').catch(({ code }) => code)));
  expect(new Set(codes)).toEqual(new Set(['INSTANCE_IN_DOUBT']));
  expect(limits.mock.results.at(-1)?.value).toBeLessThan(1000);
});

it('calls wait for as long as other names keep the only lane busy', async () => {
  const database = testDatabase(server.url);
  const storage = await database.open({ timeoutMilliseconds: 1500 });
  const { kinds } = await openKinds(storage, names.slice(0, 4), 'select $1::integer, pg_sleep(0.3)');
  await limitToOneLane(kinds[0]);
  const answers = await Promise.all(kinds.flatMap(({ book }) => ids.slice(0, 3).map(book)));
  expect(new Set(answers)).toEqual(new Set([0]));
});

it("a read of a locked table holds up no other name's", async () => {
  const database = testDatabase(server.url);
  const { kinds } = await openKinds(await database.open({ timeoutMilliseconds: 600_000 }), names.slice(0, 2));
  const [{ number } = {}] = await database.sql(
    `select number from ${database.at}.names where name = 'kind 0'`,
  );
  const release = await holding(database, `lock ${database.at}.instances_${String(number)}`);
  const held = kinds[0].accounts.list();
  expect(await kinds[1].accounts.start('new')).toBe(true);
  await release();
  expect(await held).toHaveLength(4);
});

it('a name that loses its shards rejoins, and the other names do not notice', async () => {
  const database = testDatabase(server.url);
  const { at, sql } = database;
  const { kinds, warnings } = await openKinds(await database.open(), names.slice(0, 2));
  await kinds[0].book('a0');
  await sql(`update ${at}.holders set takeovers = takeovers + 1
    where shard >= 0 and number = (select number from ${at}.names where name = 'kind 0')`);
  await expect(kinds[0].book('a0')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  expect([await kinds[0].book('a0'), await kinds[1].book('a0')]).toEqual([1, 0]);
  expect(warnings).toEqual([expect.stringContaining('The instances of kind 0 rejoin')]);
  // Each name has its 64 shards and one number, so nothing is left of the lost member.
  expect(await sharesIn(database)).toEqual([129]);
});

it('all names rejoin on three connections after those were lost', async () => {
  const database = testDatabase(server.url);
  const { kinds, warnings } = await openKinds(await database.open());
  await database.terminate();
  await eventually(() => warnings).toHaveLength(names.length);
  await Promise.all(kinds.map(({ accounts }) => accounts.start('new')));
  await eventually(() => connectionsTo(database)).toBe(3);
});

it('a full pooler is named as the likely cause when a storage cannot open', async () => {
  const database = testDatabase(server.url);
  const pooler = await startPooler('127.0.0.1', server.port, 3);
  await openKinds(await database.open({}, pooler.url));
  await expect(database.open({ timeoutMilliseconds: 2000 }, pooler.url)).rejects.toThrow(
    'gives no answer in 2000 ms. If it is a pooler, its pool may be full',
  );
});

it('statements commit, with a warning, behind a pooler that has room for only three connections', async () => {
  const database = testDatabase(server.url);
  const pooler = await startPooler('127.0.0.1', server.port, 3);
  const { kinds, warnings } = await openKinds(await database.open({ timeoutMilliseconds: 4000 }, pooler.url));
  expect(await Promise.all(kinds.map(({ book }) => book('a0')))).toEqual(names.map(() => 0));
  expect(warnings).toEqual([expect.stringContaining('grants no further connection')]);
});

it('two nodes that use one storage for the same name divide its shards', async () => {
  const database = testDatabase(server.url);
  const storage = await database.open();
  const first = await openKinds(storage, ['kind']);
  const opening = openKinds(storage, ['kind']);
  await expect(opening).resolves.toHaveProperty('warnings', []);
  const second = await opening;
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  expect([await first.kinds[0].book('a0'), await second.kinds[0].book('a0')]).toEqual([0, 1]);
});
