/** Roles belong to a whole server, so these tests have their own. */
import { execFileSync } from 'node:child_process';
import pg from 'pg';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';
import { programPath, startPostgres } from '../postgres-server.ts';
import { testDatabase } from '../runtime/postgres/database.ts';
import { runIn } from './harness.ts';
import { shop } from './state-fixture.ts';

const server = await startPostgres();
afterAll(() => server.close());
const app = 'App "\'\\%s$mpcal$';
const urlOf = (role: string): string => server.url.replace('postgres@', `${encodeURIComponent(role)}@`);
const psql = (role: string, input: string): string =>
  execFileSync(programPath('psql'), ['-XqAt', '-v', 'ON_ERROR_STOP=1', urlOf(role)], {
    input,
    encoding: 'utf8',
    stdio: 'pipe',
  });
psql(
  'postgres',
  `create role admin login; create role viewer login; create role stranger login; create role ${pg.escapeIdentifier(app)} login;
   grant create on database postgres to admin`,
);

async function prepared(action = 'create') {
  const database = testDatabase(server.url);
  const args = ['--schema', database.schema, '--writer', app, '--reader', 'viewer', '--instances', "it's"];
  const prepare = async (...more: string[]): Promise<void> => {
    const target = action === 'sql' ? [] : [urlOf('admin')];
    const { code, out, error } = await runIn('.', 'postgres', action, ...target, ...args, ...more);
    expect(code, error).toBe(0);
    if (action === 'sql') psql('admin', out);
  };
  await prepare();
  return { ...database, prepare };
}

it.each(['create', 'sql'])('the grants of %s suffice for nodes, new names and readers', async (action) => {
  const { at, schema, open, prepare } = await prepared(action);
  const storage = await open({ name: 'shop' }, urlOf(app));
  await storage.write([{ kind: 'put', key: 'a', value: Uint8Array.of(1) }]);
  const nodes = await shop({ storage });
  expect(await (await nodes.open("it's", { a: 'wait' })).delete('a')).toBe(true);
  await prepare('--reader', 'stranger');
  for (const role of ['viewer', 'stranger']) {
    expect(psql(role, `select count(*) from ${at}.instances`)).toBe('5\n');
    expect((await runIn('.', 'state', urlOf(role), '--schema', schema)).out).toMatch(/order +b +failed/u);
  }
  expect(() => psql('viewer', `select secret from ${at}.names`)).toThrow('permission denied');
  const unregistered = `select ${at}.create_instances('(99,instances,x,,,,)')`;
  expect(() => psql('viewer', unregistered)).toThrow('no name of instances');
});

it('a role that may not write is refused when it opens', async () => {
  const { open, schema } = await prepared();
  for (const role of ['viewer', 'stranger'])
    await expect(open({}, urlOf(role))).rejects.toThrow(
      new RegExp(`role ${role} write .* --writer ${role}`, 'u'),
    );
  await expect(testDatabase(server.url).open({}, urlOf('viewer'))).rejects.toThrow(
    'mpcal-ts postgres create',
  );
  const { code, error } = await runIn('.', 'postgres', 'create', urlOf(app), '--schema', schema);
  expect([code, error]).toEqual([1, expect.stringContaining('belong to the role admin')]);
});

it('a new name works in a schema that was renamed', async () => {
  const { at } = await prepared();
  const renamed = testDatabase(server.url);
  psql('admin', `alter schema ${at} rename to ${renamed.at}`);
  await shop({ storage: await renamed.open({}, urlOf(app)) });
  expect(psql('viewer', `select count(*) from ${renamed.at}.instances`)).toBe('5\n');
});

it('the right to create suffices for a new name in the tables of 0.2.0', async () => {
  const { at, open, prepare } = await prepared();
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => warn.mockRestore());
  psql('admin', `drop function ${at}.create_instances; grant create on schema ${at} to public`);
  const nodes = await shop({ storage: await open({}, urlOf(app)) });
  await prepare();
  await nodes.open('later', { a: 'wait' });
  expect(warn).toHaveBeenCalledOnce();
  psql('postgres', String(warn.mock.calls[0]?.[0]).replace(/.*runs: /u, ''));
  expect(psql('viewer', `select count(*) from ${at}.instances`)).toBe('6\n');
});

it('a misspelt role creates nothing', async () => {
  const { schema, sql } = testDatabase(server.url);
  const { code, error } = await runIn(
    '.',
    'postgres',
    'create',
    server.url,
    '--schema',
    schema,
    '--writer',
    'nobody',
  );
  expect([code, error]).toEqual([1, expect.stringContaining('"nobody" does not exist')]);
  expect(await sql('select from pg_namespace where nspname = $1', [schema])).toEqual([]);
});
