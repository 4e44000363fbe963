/**
 * format-2.tar.gz has a dump that was taken while 0.3.0 ran the invoices of invoices-suite.ts, and what `mpcal-ts state`
 * showed then. Never replace that file. `mpcal-ts postgres create` made its tables for the role `office`, which owns
 * nothing. `mpcal-ts postgres copy` brought the name `copied`. The dump names its schemas, so each test has its own server.
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openPostgresStorage } from '../../../runtime/postgres/index.ts';
import { unpack } from '../../archive.ts';
import { temporaryFolder } from '../../cli/harness.ts';
import { programPath, startPostgres } from '../../postgres-server.ts';
import {
  bookings,
  compilers,
  eventually,
  expectAllFinish,
  expectDryRunRefusesAddedStep,
  expectSameListing,
  factoryFrom,
  Office,
  secondDay,
} from '../node/instances/invoices-suite.ts';
import type { Sample } from '../node/instances/invoices-suite.ts';
import { testDatabase } from './database.ts';

async function restoreDump(): Promise<Sample> {
  const server = await startPostgres();
  onTestFinished(() => server.close());
  const { url } = server;
  const folder = temporaryFolder();
  unpack(fileURLToPath(new URL('format-2.tar.gz', import.meta.url)), folder);
  const commands = ['-c', 'create role office login', '-f', join(folder, 'dump.sql')];
  execFileSync(programPath('psql'), ['-X', '-v', 'ON_ERROR_STOP=1', ...commands, url]);
  // The owner migrates the tables of an older format.
  await (await openPostgresStorage(url)).close();
  const open: Sample['open'] = async () => {
    const storage = await openPostgresStorage(url.replace('//postgres@', '//office@'));
    const rows = storage.statements<{ id: string | number; amount: number }>((transaction, { id, amount }) =>
      transaction.query('insert into books values ($1, $2)', [id, amount]),
    );
    return { options: { storage }, rows };
  };
  return { folder, source: url, noteLength: 3, open };
}

async function booksIn({ source }: Sample): Promise<object> {
  const rows = await testDatabase(source).sql('select id, amount from books');
  return Object.fromEntries(rows.map(({ id, amount }) => [id, amount]));
}

const bookedBefore = { 'finished 1': 5, 'finished 2': 200 };

describe('the invoices that 0.3.0 stored in PostgreSQL', () => {
  it('read the same in mpcal-ts state, and fail a dry run if a step is added behind their call', async () => {
    const sample = await restoreDump();
    await expectSameListing(sample);
    await expectDryRunRefusesAddedStep(sample);
  });

  it.each(compilers)(
    'resume on two nodes from every status and version, with a module of %s',
    async (compiler) => {
      const sample = await restoreDump();
      await expectAllFinish(new Office(sample, await factoryFrom(compiler)), 2);
      expect(await booksIn(sample)).toEqual({ ...bookedBefore, ...bookings });
    },
  );

  it('let a role that owns nothing finish the copied name, and open a new one', async () => {
    const sample = await restoreDump();
    const office = new Office(sample, await factoryFrom('this release'));
    const copied = await office.open(Date.UTC(2100, 0, 1), 2, 'copied');
    await eventually(() => copied.invoices.get('moved')).toMatchObject({ status: 'finished' });
    const added = await office.open(secondDay, 2, 'a new name');
    await added.invoices.start('fresh', { amount: 1, due: 0 });
    await added.invoices.wait('fresh');
    await Promise.all([copied.node.close(), added.node.close()]);
    expect(await booksIn(sample)).toEqual({ ...bookedBefore, moved: 900, fresh: 1 });
  });
});
