import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { startPostgres } from '../../postgres-server.ts';
import { eventually, sharesIn } from './accounts.ts';
import { testDatabase } from './database.ts';
import { startRelay } from './relay.ts';
import { launcherOf, open, present } from './versions/releases.ts';

it('a request outlasts the time limit at a live owner, but not at a silent one', async () => {
  const { url, schema } = testDatabase();
  const relay = await startRelay(url);
  const owner = await open(present, { url: relay.url, schema, silenceMilliseconds: 600_000 }, 1);
  onTestFinished(() => relay.close());
  const script = await open(present, { url, schema, timeoutMilliseconds: 1000 }, 1, { share: false });
  await Promise.all(['a', 'b'].map(owner.start));
  const [ended] = await Promise.all([script.bills.wait('a'), sleep(3000).then(() => owner.add('a', 'end'))]);
  expect(ended.status).toBe('finished');
  relay.hold();
  await expect(script.add('b')).rejects.toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  await expect(script.start('c')).rejects.toMatchObject({ code: 'STORAGE_UNUSABLE' });
  relay.mend();
  await eventually(() => script.start('c')).toBe(true);
});

async function ownServer() {
  const sockets = mkdtempSync(join(tmpdir(), 'mpcal-sockets-'));
  onTestFinished(() => rmSync(sockets, { recursive: true }));
  chmodSync(sockets, 0o777);
  const server = await startPostgres({ unix_socket_directories: sockets });
  onTestFinished(() => server.close());
  return testDatabase(`${server.url}?host=${sockets}`);
}

it.each(['present', '0.2.0'] as const)(
  'a paused owner of release %s loses its share on a full Unix socket',
  async (release) => {
    const database = await ownServer();
    const place = { url: database.url, schema: database.schema, silenceMilliseconds: 1500 };
    const owner = await launcherOf(release).launch(place, 100);
    const script = await open(present, place, 1, { share: false });
    await script.start('a');
    owner.kill('SIGSTOP');
    script.add('a', 'x'.repeat(2_000_000)).catch(() => {});
    const next = await open(present, place, 1);
    await eventually(() => next.add('a').catch(String)).toBe(6);
    await eventually(() => sharesIn(database)).toEqual([0, 64]);
  },
);

it('reads go on while a commit waits for a standby, and no request goes to its abandoned session', async () => {
  const { url, schema, sql } = await ownServer();
  const { start, add, bills } = await open(
    present,
    { url, schema, timeoutMilliseconds: 1000, silenceMilliseconds: 1500 },
    1,
  );
  const setStandby = async (name: string): Promise<void> => {
    await sql(`alter system set synchronous_standby_names = '${name}'`);
    await sql('select pg_reload_conf()');
  };
  await start('a');
  await setStandby('absent');
  onTestFinished(() => setStandby(''));
  let failure: unknown;
  const addForEver = (): Promise<unknown> => add('a').then(addForEver, (error: unknown) => (failure = error));
  const stuck = addForEver();
  await eventually(() => sql("select from pg_stat_activity where wait_event = 'SyncRep'")).toHaveLength(1);
  expect([await bills.get('a'), failure]).toMatchObject([{ id: 'a' }, undefined]);
  expect(await stuck).toMatchObject({ code: 'INSTANCE_IN_DOUBT' });
  await expect(start('b')).rejects.toMatchObject({ code: 'STORAGE_UNUSABLE' });
});

it('a process that stops in the middle of a write loses its name', async () => {
  const database = testDatabase();
  const relay = await startRelay(database.url);
  onTestFinished(() => relay.close());
  const options = { name: 'shop', silenceMilliseconds: 1500 };
  const first = await database.open(options, relay.url);
  const held = relay.holdWithin('torn');
  first.write([{ kind: 'put', key: 'k', value: Buffer.from('torn') }]).catch(() => {});
  await held;
  expect(await (await database.open(options)).entries('k')).toEqual([]);
});
