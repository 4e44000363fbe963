import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { spec } from '../runtime/node/fixtures.ts';
import { testDatabase } from '../runtime/postgres/database.ts';
import { runIn, temporaryFolder } from './harness.ts';
import { shop } from './state-fixture.ts';

/** The two stores were filled one after the other. */
const timeless = (result: { out: string }): object => ({
  ...result,
  out: result.out.replace(/(?<=edAt":|(?:started|changed) +)\d[^,\n]*/gu, 'TIME'),
});

describe('mpcal-ts state on PostgreSQL', () => {
  it('prints the same as for a directory, also in a read-only session', async () => {
    const folder = temporaryFolder();
    const database = testDatabase();
    for (const options of [{ directory: join(folder, 'data') }, { storage: await database.open() }])
      await shop(options);
    const url = new URL(database.url);
    url.searchParams.set('options', '-c default_transaction_read_only=on');
    const page = ['--name', 'order', '--after', 'a', '--limit', '2'];
    for (const args of [
      [],
      ['--json'],
      ['b'],
      ['--count'],
      ['--status', 'failed'],
      ['--label', 'wait'],
      page,
    ])
      expect(timeless(await runIn(folder, 'state', url.href, '--schema', database.schema, ...args))).toEqual(
        timeless(await runIn(folder, 'state', 'data', ...args)),
      );
  });

  it('lists the durable archetypes of a named storage, and the metrics count its instances', async () => {
    const database = testDatabase();
    const { node } = await shop({ storage: await database.open({ name: 'shop' }) });
    const api = node.endpoint();
    void node.run(spec.newACounter, { durable: true, params: { api, left: 9, step: 1 } });
    await api.call('add');
    const { out } = await runIn(
      '.',
      'state',
      database.url,
      '--schema',
      database.schema,
      '--name',
      'shop/main',
    );
    expect(out).toMatch(/^shop\/main +1 +running .*count = 1/mu);
    await expect
      .poll(() => node.metrics(), { timeout: 20_000 })
      .toContain('mpcal_instances{name="order",status="failed"} 1');
  });

  it('creates no schema', async () => {
    const database = testDatabase();
    const { code, error } = await runIn('.', 'state', database.url, '--schema', database.schema);
    expect([code, error]).toEqual([1, expect.stringContaining('has no tables of mpcal-ts')]);
    expect(await database.sql('select from pg_namespace where nspname = $1', [database.schema])).toEqual([]);
  });

  it('names a database that hangs up, without its password', async () => {
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    for (const url of [`postgres://me:secret@${host}/shop`, `postgres://me@${host}/shop?password=secret`]) {
      const { code, error } = await runIn('.', 'state', url);
      expect([code, error]).toEqual([1, expect.stringContaining(`shop at ${host} cannot be reached`)]);
      expect(error).not.toContain('secret');
    }
    expect((await runIn('.', 'state', `postgres://${host}/secret@${host}/shop`)).error).toMatch(
      /^mpcal-ts: the URL has an @/u,
    );
  });
});
