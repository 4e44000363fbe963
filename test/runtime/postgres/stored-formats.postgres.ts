/**
 * format-1.tar.gz has a dump that was taken while 0.2.0 ran loans.tla, and what `mpcal-ts state` showed then. Never replace
 * that file. The dump names its schemas, so the test has a server of its own.
 */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { openPostgresStorage } from '../../../runtime/postgres/index.ts';
import { unpack } from '../../archive.ts';
import { runIn, temporaryFolder } from '../../cli/harness.ts';
import { programPath, startPostgres } from '../../postgres-server.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import { testNode } from '../node/fixtures.ts';
import type { Factory } from '../node/fixtures.ts';
import { eventually } from './accounts.ts';
import { testDatabase } from './database.ts';

const text = readFileSync(new URL('loans.tla', import.meta.url), 'utf8');
const { newALoan, newADesk } = (await loadCompiled('loans', text)) as Record<
  'newALoan' | 'newADesk',
  Factory
>;

const oddId = 'Küche "1"\\\'😀';
const note = 'a\0b\ud800\n';
const longKey = `own/${'ü'.repeat(700)}`;
const limit = { constants: { Limit: 20_000 } };

async function restoreDump() {
  const server = await startPostgres();
  onTestFinished(() => server.close());
  const { url } = server;
  const folder = temporaryFolder();
  unpack(fileURLToPath(new URL('format-1.tar.gz', import.meta.url)), folder);
  execFileSync(programPath('psql'), ['-X', '-v', 'ON_ERROR_STOP=1', '-f', join(folder, 'dump.sql'), url]);
  // Opening migrates the tables of an older format.
  await (await openPostgresStorage(url)).close();
  const shown = JSON.parse(readFileSync(join(folder, 'expected.json'), 'utf8')) as {
    id: string;
    deadline: number | null;
  }[];
  return { url, shown };
}

async function openBank(url: string, paid: string[], name?: string) {
  const storage = await openPostgresStorage(url, { name });
  const node = await testNode({ self: 'bank', storage });
  const rows = storage.statements<{ id: string; cents: number }>((transaction, { id, cents }) =>
    transaction.query('insert into closed values ($1, $2)', [id, cents]),
  );
  const pay = (id: string): void => void paid.push(id);
  const params = () => ({ api: node.endpoint(), clock: node.clock, rows, pay: node.task(pay) });
  const open = (kind: string) => node.instances(kind, newALoan, { ...limit, params, onFailure() {} });
  return { storage, node, loans: await open('loan'), others: await open('other loan') };
}

it('a dump of 0.2.0 reads the same, and two nodes resume its instances and its named state', async () => {
  const { url, shown } = await restoreDump();
  const { code, out, error } = await runIn('.', 'state', url, '--json');
  expect(code, error).toBe(0);
  expect(JSON.parse(out)).toHaveProperty(
    'instances',
    shown.map((one): unknown => expect.objectContaining(one)),
  );

  const paid: string[] = [];
  const [{ storage, node, loans, others }, second] = await Promise.all([
    openBank(url, paid, 'bank'),
    openBank(url, paid),
  ]);
  const api = node.endpoint();
  void node.run(newADesk, {
    ...limit,
    durable: true,
    params: { api, visits: await node.persistent('visits', 0) },
  });
  expect(await api.call(oddId)).toEqual({ known: true, last: { who: 'third', at: 3 }, visits: 4 });
  expect(await storage.entries('own/')).toEqual([[longKey, Uint8Array.of(0, 255)]]);

  // The overdue loans and the running one finish without a request.
  await eventually(() => loans.counts()).toEqual({
    running: 0,
    waiting: 3,
    failed: 1,
    stopped: 1,
    finished: 10,
  });
  expect([await loans.retry('failed'), await second.loans.retry('stopped')]).toEqual([true, true]);
  expect(await loans.wait('failed')).toMatchObject({ status: 'finished' });
  for (const id of ['distant', oddId, 7, 'stopped']) {
    await loans.call(id, 'api', 'one');
    expect(await second.loans.call(id, 'api', 'two')).toEqual([note, 'one', 'two']);
  }
  expect(await others.call('distant', 'api', 'one')).toEqual(['one']);
  expect((await loans.get('distant'))?.deadline).toBe(shown.find(({ id }) => id === 'distant')?.deadline);
  expect(paid).toEqual(['paying']);
  const overdue = Array.from({ length: 8 }, (_, index) => `overdue-${index}`);
  const closed = await testDatabase(url).sql('select id from closed order by id');
  expect(closed.map(({ id }) => id)).toEqual(['failed', 'finished', ...overdue, 'paying']);

  const input = { cents: 1, patience: 0 };
  expect([await loans.start('finished', input), await loans.start('deleted', input)]).toEqual([false, true]);
  await (await openPostgresStorage(url, { name: 'a new name' })).close();
  await Promise.all([node.close(), second.node.close()]);
});
