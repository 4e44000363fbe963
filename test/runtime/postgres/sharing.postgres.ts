import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { openNode } from '../../../runtime/index.ts';
import { leaseMilliseconds } from '../../../runtime/postgres/connection/session.ts';
import { eventually, idsUpTo, newAAccount, openAccounts, sharesIn } from './accounts.ts';
import { testDatabase } from './database.ts';
import { startRelay } from './relay.ts';

const ids = idsUpTo(60);
const codesOf = async (calls: Promise<unknown>[]): Promise<Set<unknown>> =>
  new Set(
    (await Promise.allSettled(calls)).map((one) =>
      one.status === 'rejected' ? one.reason.code : 'answered',
    ),
  );

it('processes balance the instances, and each accepts a call for any of them', async () => {
  const database = testDatabase();
  const all = [
    await openAccounts(database),
    await openAccounts(database),
    await openAccounts(database),
  ] as const;
  await eventually(() => sharesIn(database)).toEqual([21, 21, 22]);
  const started = await Promise.all(all.map(({ startAll }) => startAll(ids)));
  expect(started.flat().filter(Boolean)).toHaveLength(ids.length);
  await Promise.all(ids.map((id) => all[0].ask(id, 'pay')));
  expect(all.flatMap(({ paid }) => paid).sort()).toEqual(ids.toSorted());
  expect(Math.min(...all.map(({ paid }) => paid.length))).toBeGreaterThan(5);
  const request = { op: 'echo', text: 'x'.repeat(100_000) + randomBytes(500_000).toString('hex') };
  for (const { accounts } of all) expect(await accounts.call('a0', 'api', request)).toEqual(request);
  expect(await codesOf(all.map(({ ask }) => ask('nobody', 'get')))).toEqual(new Set(['INSTANCE_UNKNOWN']));
  expect(await codesOf(all.map(({ ask }) => ask('a0', 'hold', AbortSignal.timeout(100))))).toEqual(
    new Set([23]),
  );
  await eventually(() => all.flatMap(({ node }) => node.inspect())).toEqual([]);
});

it('a process joins although another calls on all to look before it has its lock', async () => {
  const database = testDatabase();
  const relay = await startRelay(database.url);
  onTestFinished(() => relay.close());
  const storage = await database.open({ silenceMilliseconds: 60_000 }, relay.url);
  const node = await openNode({ self: 'bank', storage });
  onTestFinished(() => node.close());
  relay.holdAnswersAfter('listen ');
  const joining = node.instances('account', newAAccount, { constants: { Patience: 1 }, params: () => ({}) });
  const listening =
    "select from pg_stat_activity where state = 'idle' and query like 'listen %' || $1 || '%'";
  const secrets = `select replace(secret::text, '-', '') as secret from ${database.at}.names`;
  await eventually(() => database.sql(secrets)).toHaveLength(1);
  const [{ secret } = {}] = await database.sql(secrets);
  await eventually(() => database.sql(listening, [secret])).toHaveLength(1);
  await openAccounts(database);
  await eventually(() => sharesIn(database)).toEqual([64]);
  relay.mend();
  await joining;
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
});

it('no call fails or counts twice while processes join and leave', async () => {
  const database = testDatabase();
  const { startAll, ask, accounts } = await openAccounts(database);
  await startAll(ids);
  const ends = Promise.all(ids.map((id) => accounts.wait(id)));
  const churn = { isOver: false };
  const callers = ids.map(async (id) => {
    for (let count = 0; !churn.isOver; count += 1) expect(await ask(id, 'book')).toBe(count);
    await ask(id, 'end');
  });
  for (let round = 0; round < 2; round += 1) {
    const other = await openAccounts(database);
    await eventually(() => sharesIn(database)).toEqual([32, 32]);
    await eventually(() => other.node.inspect().length).toBeGreaterThan(0);
    await other.node.close();
  }
  churn.isOver = true;
  await Promise.all([...callers, ends]);
});

it('a running task ends before its instance moves', async () => {
  const database = testDatabase();
  const gate = new AbortController();
  const opened = once(gate.signal, 'abort');
  const pay = () => opened;
  const { startAll, ask, accounts } = await openAccounts(database, { pay });
  await startAll(ids);
  await Promise.all(ids.map((id) => ask(id, 'pay')));
  await openAccounts(database);
  await sleep(200);
  gate.abort();
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  await eventually(async () => (await accounts.counts()).waiting).toBe(ids.length);
  for (const { variables } of await accounts.list())
    expect(variables['result']).toEqual({ ok: true, value: 'paid' });
});

it('a cut-off owner is replaced, commits nothing, and rejoins', async () => {
  const database = testDatabase();
  const old = await openAccounts(database, { silenceMilliseconds: 1500 });
  await old.startAll(ids);
  old.relay.hold();
  const late = codesOf(ids.map((id) => old.ask(id, 'book')));
  const next = await openAccounts(database);
  for (const id of ids) expect(await next.ask(id, 'get').catch(() => next.ask(id, 'get'))).toBe(0);
  old.relay.mend();
  expect(await late).toEqual(new Set(['INSTANCE_IN_DOUBT']));
  expect(await database.sql(`select from ${database.at}.bookings`)).toEqual([]);
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  expect(await Promise.all(ids.map((id) => old.ask(id, 'book')))).toEqual(ids.map(() => 0));
  expect(old.warnings).toEqual([expect.stringContaining('The instances of account rejoin by themselves.')]);
});

it('a replaced owner starts no task, even when the answer to its commit still arrives', async () => {
  const database = testDatabase();
  const old = await openAccounts(database);
  await old.startAll(['a']);
  old.relay.holdAnswersAfter('paying');
  const late = codesOf([old.ask('a', 'pay')]);
  await eventually(() => database.sql(`select label from ${database.at}.instances`)).toEqual([
    { label: 'paying' },
  ]);
  const cutAt = performance.now();
  old.relay.cut('server');
  const next = await openAccounts(database);
  await eventually(() => next.accounts.get('a')).toMatchObject({
    variables: { result: { error: 'interrupted' } },
  });
  expect(performance.now() - cutAt).toBeGreaterThan(leaseMilliseconds);
  old.relay.mend();
  expect(await late).toEqual(new Set(['INSTANCE_IN_DOUBT']));
  expect(old.paid).toEqual([]);
});

it('a replaced owner answers no call from the state in its memory', async () => {
  const database = testDatabase();
  const old = await openAccounts(database, { silenceMilliseconds: 60_000 });
  await old.startAll(['a']);
  const held = codesOf([old.ask('a', 'hold')]);
  await old.ask('a', 'get');
  old.relay.hold();
  old.relay.cut('server');
  await (await openAccounts(database)).ask('a', 'book');
  const late = codesOf([old.ask('a', 'get')]);
  await sleep(100);
  old.relay.mend();
  expect([await held, await late]).toEqual([new Set(['INSTANCE_IN_DOUBT']), new Set(['INSTANCE_IN_DOUBT'])]);
});

it('a lost connection aborts the tasks of its process', async () => {
  const database = testDatabase();
  const signals: AbortSignal[] = [];
  const pay = (_: string, signal: AbortSignal) => signals.push(signal) && sleep(1e6, 0, { signal });
  const { startAll, ask, accounts } = await openAccounts(database, { pay });
  await startAll(['a']);
  await ask('a', 'pay');
  await database.terminate();
  await eventually(() => accounts.get('a')).toMatchObject({
    variables: { result: { error: 'interrupted' } },
  });
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

it('a request to an owner that has died goes to its successor', async () => {
  const database = testDatabase();
  const dying = await openAccounts(database, { timeoutMilliseconds: 2000 });
  const other = await openAccounts(database);
  await eventually(() => sharesIn(database)).toEqual([32, 32]);
  await other.startAll(ids);
  await dying.relay.close();
  await eventually(async () => (await sharesIn(database)).length).toBe(1);
  expect(await codesOf(ids.map((id) => other.ask(id, 'book')))).toEqual(new Set(['answered']));
});

it('without a database, requests wait for a time, and then name it', async () => {
  const { relay, startAll, accounts, ask, warnings } = await openAccounts(testDatabase(), {
    timeoutMilliseconds: 1000,
  });
  await startAll(['a']);
  await relay.close();
  await eventually(() => warnings).toHaveLength(1);
  const message = expect.stringContaining(`at ${new URL(relay.url).host} cannot be reached`);
  const requests = [ask('a', 'book'), accounts.start('b'), accounts.get('a'), accounts.counts()];
  await Promise.all(
    requests.map((one) => expect(one).rejects.toMatchObject({ code: 'STORAGE_UNUSABLE', message })),
  );
});

it('a server that refuses every write is not flooded with connections, nor the host with warnings', async () => {
  const database = testDatabase();
  const { startAll, ask, warnings } = await openAccounts(database);
  await startAll(['a']);
  const { at } = database;
  await database.sql(`
    create sequence ${at}.refusals;
    create function ${at}.refuse() returns trigger language plpgsql set search_path = ${at} as $$
      begin perform nextval('refusals'); raise using errcode = 'disk_full'; end $$;
    create trigger refuse before insert on ${at}.holders execute function ${at}.refuse()`);
  await database.terminate();
  await sleep(2000);
  const [refusals] = await database.sql(`select last_value::integer as count from ${at}.refusals`);
  await database.sql(`drop trigger refuse on ${at}.holders`);
  expect(await ask('a', 'get')).toBe(0);
  expect(refusals?.['count']).toBeLessThan(15);
  expect(warnings.length).toBeLessThan(5);
});
