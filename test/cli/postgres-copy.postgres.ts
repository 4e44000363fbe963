import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import type { StorageOperation } from '../../runtime/index.ts';
import { Session } from '../../runtime/postgres/connection/session.ts';
import { shardOf } from '../../runtime/postgres/shards.ts';
import { openLevelStorage } from '../../runtime/resources/durable/level-storage.ts';
import { startPostgres } from '../postgres-server.ts';
import { spec, testNode } from '../runtime/node/fixtures.ts';
import { testDatabase } from '../runtime/postgres/database.ts';
import { runIn, temporaryFolder } from './harness.ts';
import type { Outcome } from './harness.ts';
import { shop, text } from './state-fixture.ts';

// The runner of mutants provides no server.
const server = await startPostgres();
afterAll(() => server.close());

const refused = (part: string): object => ({ code: 1, out: '', error: expect.stringContaining(part) });
const repeated = { code: 0, out: expect.stringContaining('Nothing was changed') };
const own = { kind: 'put', key: `own/${'ü'.repeat(700)}`, value: Uint8Array.of(0, 255) } as const;

async function site(fill?: (opened: Awaited<ReturnType<typeof shop>>) => Promise<unknown>) {
  const directory = join(temporaryFolder(), 'data');
  const opened = await shop({ directory });
  await fill?.(opened);
  await opened.node.close();
  const database = testDatabase(server.url);
  const target = [database.url, '--schema', database.schema];
  const write = async (...batch: StorageOperation[]): Promise<string> => {
    const storage = await openLevelStorage(directory);
    await storage.write(batch).finally(() => storage.close());
    return storage.incarnation;
  };
  const copy = (...args: string[]): Promise<Outcome> =>
    runIn('.', 'postgres', 'copy', directory, ...target, ...args);
  const rows = () => database.sql(`select * from ${database.at}.instances order by name, id`);
  return { ...database, directory, target, copy, write, rows };
}

function filesOf(directory: string): unknown[] {
  return readdirSync(directory)
    .map((name) => join(directory, name))
    .map((path) => [path, statSync(path).ctimeMs, readFileSync(path, 'base64')]);
}

it('a copy has every instance, deadline and count, and leaves its source untouched', async () => {
  const ids = ['😀', '\uFFFD', 'NULL', '{"\\,', ...Array.from({ length: 1100 }, (_, n) => `n${n}`)];
  const { directory, target, copy, rows } = await site(({ open }) =>
    open('returns: é', Object.fromEntries(ids.map((id) => [id, 'wait']))),
  );
  const files = filesOf(directory);
  const { code, out, error } = await copy('--json');
  expect(code, error).toBe(0);
  expect(JSON.parse(out)).toMatchObject({ copied: true, counts: [{ failed: 1 }, { waiting: 1104 }] });
  expect(filesOf(directory)).toEqual(files);
  const shown = async (...args: string[]) => (await runIn('.', 'state', ...args)).out.split(/,?\n/u).sort();
  for (const form of ['--json', '--count'])
    expect(await shown(...target, form)).toEqual(await shown(directory, form));
  const file = join(directory, '../shop.tla');
  writeFileSync(file, text.replace('wait:', 'rest:'));
  expect((await runIn('.', 'state', ...target, '--spec', file)).out).toMatch(/returns: é +fail +1104 /u);
  expect((await rows()).filter(({ id, shard }) => shardOf(id as string) !== shard)).toEqual([]);
});

it("a node's own state resumes with its identity, unless the directory was a copy", async () => {
  const count = async (node: Awaited<ReturnType<typeof testNode>>): Promise<unknown> => {
    const api = node.endpoint();
    void node.run(spec.newACounter, { durable: true, params: { api, left: 9, step: 1 } });
    return api.call('add');
  };
  const { directory, target, copy, write, open } = await site(({ node }) => count(node));
  const incarnation = await write(own);
  expect(await copy()).toMatchObject(refused('Add --name'));
  expect(await copy('--name', 'shop')).toMatchObject({ code: 0 });
  expect(await copy('--name', 'twin')).toMatchObject(refused('under another name'));
  const storage = await open({ name: 'shop' });
  expect(storage).toMatchObject({ incarnation, origin: 'empty' });
  expect(await storage.entries('own/')).toEqual([[own.key, own.value]]);
  await count(await testNode({ storage }));
  expect((await runIn('.', 'state', ...target, '--name', 'shop/main')).out).toContain('count = 2');

  const backup = `${directory}-backup`;
  const other = testDatabase(server.url);
  cpSync(directory, backup, { recursive: true });
  for (const name of ['LOCK', 'ANCHOR']) rmSync(join(backup, name));
  const files = filesOf(backup);
  await runIn('.', 'postgres', 'copy', backup, other.url, '--schema', other.schema, '--name', 'shop');
  expect(filesOf(backup)).toEqual(files);
  expect(await other.open({ name: 'shop' })).toMatchObject({
    origin: 'copy',
    incarnation: expect.not.stringMatching(incarnation),
  });
});

it('a repeated copy brings back no instance, even if all were deleted', async () => {
  const { copy, open, rows, write } = await site();
  await copy();
  const { node, orders } = await shop({ storage: await open() });
  for (const id of 'abcde') await orders.delete(id);
  expect(await copy()).toMatchObject(repeated);
  await node.close();
  await write(own);
  expect(await copy('--name', 'shop')).toMatchObject(refused('has changed since its copy'));
  expect(await rows()).toEqual([]);
});

it('a copy refuses a name that has data or a process', async () => {
  const { copy, open, write } = await site();
  await write(own);
  const storage = await open({ name: 'shop' });
  const { node, orders } = await shop({ storage });
  expect(await copy('--name', 'shop')).toMatchObject(refused('already has instances named order'));
  for (const id of 'abcde') await orders.delete(id);
  expect(await copy('--name', 'shop')).toMatchObject(refused('a process that serves instances'));
  await storage.write([{ ...own, value: Uint8Array.of(7) }]);
  await node.close();
  expect(await copy('--name', 'shop')).toMatchObject(refused('already has state named shop'));
});

it('a copy refuses a directory that another process has open', async () => {
  const { directory, copy } = await site();
  const program = `globalThis.kept = new (require('level').Level)(process.argv[1]);
    kept.open().then(() => console.log('open')); process.stdin.resume()`;
  const child = spawn(process.execPath, ['-e', program, directory]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  expect(await copy()).toMatchObject(refused('is in use by another process'));
  child.kill('SIGKILL');
  await once(child, 'exit');
  expect(await copy()).toMatchObject({ code: 0 });
});

it('a copy that is cut off after any insert or commit stores all or nothing, and can be repeated', async () => {
  const { copy, write, rows, sql, at } = await site();
  await write(own);
  let left = 0;
  for (const method of ['rows', 'write'] as const) {
    const original = Session.prototype[method];
    async function cutting(this: Session, text: string, ...rest: unknown[]): Promise<unknown> {
      const result: unknown = await Reflect.apply(original, this, [text, ...rest]);
      // A cut after a query that changes nothing leaves the same behind as one before it.
      if (/insert into|commit$/u.test(text) && (left -= 1) === 0) throw this.lose(new Error('cut'));
      return result;
    }
    const spy = vi.spyOn(Session.prototype, method).mockImplementation(cutting as never);
    onTestFinished(() => spy.mockRestore());
  }
  const found = new Set<number>();
  for (let cut = 1; ; cut += 1) {
    await sql(`drop schema if exists ${at} cascade`);
    left = cut;
    if ((await copy('--name', 'shop')).code === 0) break;
    found.add((await rows().catch(() => [])).length);
    expect(await copy('--name', 'shop')).toMatchObject({ code: 0 });
    const totals = `select sum(count), (select count(*) from ${at}.entries) from ${at}.counts`;
    expect([(await rows()).length, ...(await sql(totals))]).toEqual([5, { sum: '5', count: '1' }]);
  }
  expect([...found]).toEqual([0, 5]);
});

it('a copy that reads back differently is undone, and no node starts without it', async () => {
  const { copy, write, target, rows, open, sql, at } = await site();
  await write(own);
  await runIn('.', 'postgres', 'create', ...target, '--instances', 'order');
  for (const [table, change] of Object.entries({ instances_1: 'time := 1', entries: "value := 'x'" })) {
    await sql(`create function ${at}.spoil() returns trigger language plpgsql as $$ begin new.${change}; return new; end $$;
      create trigger spoil before insert on ${at}.${table} for each row execute function ${at}.spoil()`);
    expect(await copy('--name', 'shop')).toMatchObject(refused('as it was written'));
    await sql(`drop function ${at}.spoil cascade`);
  }
  expect(await rows()).toEqual([]);
  await expect(open({ name: 'shop' })).rejects.toThrow('unfinished copy of shop');
  await expect(shop({ storage: await open() })).rejects.toThrow('unfinished copy of order');
  const both = await Promise.all([1, 2].map(() => copy('--name', 'shop', '--json')));
  expect(both.map(({ out }) => /"copied":(\w+)/u.exec(out)?.[1]).sort()).toEqual(['false', 'true']);
  await shop({ storage: await open({ name: 'shop' }) });
});

it('a damaged or missing instance stops the copy', async () => {
  const { copy, write, rows } = await site();
  const key = 'instances:order:row:a';
  await write({ kind: 'put', key, value: Uint8Array.of(1, 2, 3, 4, 5, 6) });
  expect(await copy()).toMatchObject(refused(`${key} has a wrong checksum`));
  await write({ kind: 'delete', key });
  expect(await copy()).toMatchObject(refused('counts 1 waiting instances of order, but has 0'));
  expect(await rows()).toEqual([]);
});
