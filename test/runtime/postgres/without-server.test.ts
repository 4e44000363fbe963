/** The tests of `mpcal-ts/postgres` that need no database. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';
import { openPostgresStorage } from 'mpcal-ts/postgres';
import { openNode } from 'mpcal-ts/runtime';
import { simulate } from 'mpcal-ts/testing';
import { expect, it, onTestFinished } from 'vitest';
import { mpcal, reportOf } from '../../checker/restarts/specs.ts';
import { failureOf, quiet } from '../../simulation/hosts.ts';
import { loadCompiled } from '../../specs/compiled-spec.ts';
import type { Factory } from '../node/fixtures.ts';

const spec = fileURLToPath(new URL('ledger.tla', import.meta.url));
const { newABook } = (await loadCompiled('ledger', readFileSync(spec, 'utf8'))) as { newABook: Factory };
/** No test may connect there. */
const url = 'postgres://shop:secret@127.0.0.1:1/shop';

async function bank(): Promise<void> {
  const storage = await openPostgresStorage(url, { name: 'bank' });
  const node = await openNode({ self: 'bank', storage });
  const sql = storage.statements(() => expect.fail('a simulation runs no SQL'));
  await node.run(newABook, { durable: true, params: { sql } });
}

it('a simulated storage survives crashes, and its statements fit their model', async () => {
  const options = { spec, seeds: 8, faults: ['crash'], sometimes: ['crash'], faultMilliseconds: 60 } as const;
  await simulate(options, (world) => world.start('bank', bank).result());
});

it('simulated nodes refuse to share a storage', async () => {
  const { message } = await failureOf(quiet, (world) =>
    Promise.all(['a', 'b'].map((name) => world.start(name, bank).result())),
  );
  expect(message).toContain('open the same PostgreSQL storage, but simulated nodes cannot share one');
});

it.each([
  ['Statements', 'ok'],
  ['OutputChannel', 'invariant'],
])('in the model %s, a check that no crash loses a write gives: %s', async (macro, result) => {
  const algorithm = `
    archetype ABook(ref sql) { book: sql := 1; }
    variables rows = <<>>;
    process (Book = 1) == instance ABook(ref rows) mapping rows via ${macro};`;
  const options = { restarts: 1, durable: ['ABook'], invariants: ['pc[1] = "Done" => rows = <<1>>'] };
  expect((await reportOf(mpcal(algorithm, '', ', Resources'), options)).result).toBe(result);
});

it.each([
  [undefined, {}, 'the database is undefined. Give a URL'],
  ['', {}, 'the database is no URL'],
  [{ connectionString: undefined }, {}, 'the database is undefined'],
  [{ query() {} }, {}, 'not a client or a pool'],
  ['postgres://shop:secret@127.0.0.1:port/shop', {}, "pg refuses the database's settings"],
  [url, { schemas: 'x' }, 'Did you mean schema?'],
  [url, { schema: 'x'.repeat(64) }, 'of 1 to 63 bytes'],
  [url, { name: '' }, 'name is ""'],
  [url, { silenceMilliseconds: 10 }, 'at least 1000'],
  [url, { timeoutMilliseconds: Infinity }, 'must be at most'],
])('opening refuses %j with %j', async (target, options, message) => {
  const error: unknown = await openPostgresStorage(target as string, options as object).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toMatchObject({ code: 'RESOURCE_BAD_OPTION', message: expect.stringContaining(message) });
  expect(inspect(error)).not.toContain('secret');
});

it.each(['closes', 'is silent'])(
  'a server that %s gives an error with its name, and without the password',
  async (how) => {
    const server = createServer((socket) => (how === 'closes' ? socket.destroy() : socket.resume()));
    onTestFinished(() => void server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const opening = openPostgresStorage(`postgres://shop:secret@${address}/books`, {
      timeoutMilliseconds: 100,
    });
    const error: unknown = await opening.catch((thrown: unknown) => thrown);
    const message = expect.stringContaining(`the PostgreSQL database books at ${address} cannot be reached`);
    expect(error).toMatchObject({ code: 'STORAGE_UNUSABLE', message });
    expect(inspect(error)).not.toContain('secret');
  },
);

it('a password whose parts would count as the host and the database is refused, and not shown', async () => {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const start of [address, `shop:a@${address}`]) {
    const opening = openPostgresStorage(`postgres://${start}/secret@${address}/books`);
    const error: unknown = await opening.catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: 'RESOURCE_BAD_OPTION', message: expect.stringContaining('%2F') });
    expect(inspect(error)).not.toContain('secret');
  }
});
