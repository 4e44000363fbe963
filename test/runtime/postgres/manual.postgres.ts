import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import { expect, it, onTestFinished, vi } from 'vitest';
import { captures, read, root } from '../../docs/pages.ts';
import { edited, loadCompiled } from '../../specs/compiled-spec.ts';
import { idsUpTo, openAccounts } from './accounts.ts';
import { testDatabase } from './database.ts';
import type { Book } from './shop.ts';

const page = read('docs/hosting/postgres.md');
const block = (language: string): string =>
  captures(page, new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gmsu'))[0] ?? '';

it("the manual's program adds one row however often it runs, and its queries work", async () => {
  const { url, schema, at, sql } = testDatabase();
  await sql(`create schema ${at}; create table ${at}.receipts (id text, cents integer)`);
  mkdirSync(join(root, 'tmp'), { recursive: true });
  const folder = mkdtempSync(join(root, 'tmp/manual-'));
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  onTestFinished(() => {
    log.mockRestore();
    rmSync(folder, { recursive: true });
  });
  const connected = edited(
    block('ts'),
    "'postgres://shop@localhost/shop'",
    JSON.stringify([url, { schema }]).slice(1, -1),
  );
  const program = edited(
    connected,
    "'insert into receipts",
    `${JSON.stringify(`insert into ${at}.`)} + 'receipts`,
  );
  writeFileSync(join(folder, 'main.ts'), program);
  for (let run = 0; run < 2; run += 1) await loadCompiled('sale', block('tla'), [join(folder, 'main.ts')]);
  expect(log.mock.calls).toEqual([['finished'], ['finished']]);
  expect(await sql(`table ${at}.receipts`)).toEqual([{ id: 's-1', cents: 250 }]);
  const queries = block('sql').split('mpcal_ts').join(at).replaceAll("'order'", "'sale'").trim().split('\n');
  expect(await Promise.all(queries.map((query) => sql(query)))).toEqual([
    [{ label: 'Done', status: 'finished', count: '1' }],
    [],
  ]);
});

it('without pg, opening says how to install it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-without-pg-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entry = join(root, 'runtime/postgres/index.ts');
  const outfile = join(folder, 'postgres.mjs');
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    external: ['pg', 'level'],
  });
  const program = `import('./postgres.mjs').then((one) => one.openPostgresStorage('postgres://127.0.0.1:1/shop'))`;
  const { stderr } = spawnSync(process.execPath, ['--eval', program], { cwd: folder, encoding: 'utf8' });
  expect(stderr).toMatch(/the package pg cannot be loaded: .* Run `npm install pg`/u);
});

it("the manual's function gives each invoice its own number", async () => {
  const database = testDatabase();
  const invoices = `${database.at}.invoices`;
  const numbering = runInThisContext(block('js')) as Book;
  const book: Book = (transaction, booking) =>
    numbering(
      { query: (text, values) => transaction.query(text.split('invoices').join(invoices), values) },
      booking,
    );
  const { startAll, ask } = await openAccounts(database, { book });
  await database.sql(`create table ${invoices} (number integer, id text)`);
  const ids = idsUpTo(300);
  await startAll(ids);
  await Promise.all(ids.map((id) => ask(id, 'book')));
  expect(await database.sql(`select count(distinct number)::integer from ${invoices}`)).toEqual([
    { count: 300 },
  ]);
});
