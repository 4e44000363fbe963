import { nodeEnvironment } from 'mpcal-ts/runtime';
import { afterAll, beforeAll, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import type { Condition, RaftkvsClient, RaftkvsStore, Transaction } from '../../../systems/raftkvs/index.ts';
import { startServer } from '../../../systems/raftkvs/index.ts';
import { folderWith } from '../../cli/check-spec.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster } from './cluster.ts';

useVirtualTime();

let cluster: TestCluster;
let store: RaftkvsStore;

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1 });
  store = await cluster.connect({ clientIds: [] });
});
afterAll(() => cluster.stop());

const coded = (code: string) => ({ code: `RAFTKVS_${code}` });
const putAll = (keys: readonly (string | Uint8Array)[], value: string | Uint8Array = 'v') =>
  store.transaction({ then: keys.map((put) => ({ put, value })) });

it('a transaction runs one of its lists at one revision, and each step sees the earlier ones', async () => {
  const { revision: before } = await putAll(['t/a', 't/b', 't/c']);
  const transaction: Transaction = {
    if: [{ key: 't/a', modified: before }],
    then: [
      { put: 't/a', value: 'new' },
      { delete: { from: 't/b', before: 't/z' } },
      { get: { prefix: 't/' } },
    ],
    else: [{ get: { prefix: 't/' }, limit: 0 }],
  };
  const revision = before + 1;
  const pair = { key: 't/a', value: 'new', created: before, modified: revision, version: 2 };
  const results = [
    { count: 1, pairs: [] },
    { count: 2, pairs: [] },
    { count: 1, pairs: [pair] },
  ];
  expect(await store.transaction(transaction)).toEqual({ ok: true, revision, results, isRepeat: false });
  expect(await store.transaction(transaction)).toMatchObject({
    ok: false,
    revision,
    results: [{ count: 1, pairs: [] }],
  });
});

it('conditions test values, versions, revisions and leases', async () => {
  const lease = await store.lease(600);
  const { revision: created } = await putAll(['c/a', 'c/b'], 'm');
  await store.put('c/a', 'm', { lease });
  const key = 'c/a';
  const cases: (readonly [Condition, boolean])[] = [
    [{ key, value: 'm', version: 2, created, modified: created + 1, lease }, true],
    [{ key, value: 'm', version: 1 }, false],
    [{ key, value: Buffer.from('m'), lease: lease.id }, true],
    [{ key, value: { above: 'l', below: 'n' } }, true],
    [{ key, value: { not: 'm' } }, false],
    [{ key, modified: { below: created + 1 } }, false],
    [{ key, version: { above: 2 } }, false],
    [{ key, lease: undefined }, false],
    [{ key, lease: { not: undefined } }, true],
    [{ key: { prefix: 'c/' }, created }, true],
    [{ key: { prefix: 'c/' }, modified: created }, false],
    [{ key: 'c/none', version: 0, created: 0, modified: 0, lease: undefined }, true],
    [{ key: 'c/none', value: { not: 'm' } }, false],
  ];
  const answers = await Promise.all(cases.map(([condition]) => store.transaction({ if: [condition] })));
  expect(answers.map(({ ok }) => ok)).toEqual(cases.map(([, holds]) => holds));
});

it('concurrent transfers that compare revisions lose no update', async () => {
  await putAll(['bank/a', 'bank/b'], '100');
  const transfer = async (): Promise<void> => {
    const { pairs } = await store.read({ prefix: 'bank/' });
    const { ok } = await store.transaction({
      if: pairs.map(({ key, modified }) => ({ key, modified })),
      then: pairs.map(({ key, value }, position) => ({
        put: key,
        value: `${Number(value) + 2 * position - 1}`,
      })),
    });
    if (!ok) await transfer();
  };
  await Promise.all(Array.from({ length: 8 }, transfer));
  expect(await store.list({ prefix: 'bank/' })).toEqual([
    ['bank/a', '92'],
    ['bank/b', '108'],
  ]);
});

it('a transaction with an idempotency key takes effect once', async () => {
  const transaction = { if: [{ key: 'once', version: 0 }], then: [{ put: 'once', value: '1' }] };
  const options = { idempotencyKey: 'transaction' };
  const { revision } = await store.transaction(transaction, options);
  await store.delete('once');
  expect(await store.transaction(transaction, options)).toEqual({
    ok: true,
    revision,
    results: [],
    isRepeat: true,
  });
  await expect(store.transaction({ then: transaction.then }, options)).rejects.toMatchObject(
    coded('KEY_REUSED'),
  );
  await expect(store.transaction(transaction, { idempotencyKey: '' })).rejects.toMatchObject(
    coded('BAD_REQUEST'),
  );
  expect(await store.get('once')).toBeUndefined();
});

it('a malformed or refused transaction changes nothing', async () => {
  const put = { put: 'refused', value: 'v' };
  const wrong: unknown[] = [
    undefined,
    { iff: [], then: [put] },
    { if: undefined, then: [put] },
    { then: undefined },
    new Map([['then', [put]]]),
    { if: { key: 'k', version: 0 }, then: [put] },
    ...[
      null,
      { key: 'k' },
      { key: 'k', modified: undefined },
      { key: 'k', versoin: 0 },
      { key: 'k', version: {} },
      { key: 'k', version: { over: 1 } },
      { key: 'k', version: 0.5 },
      { key: 'k', value: 1 },
      { key: 'k', lease: 'ab' },
    ].map((condition) => ({ if: [condition], then: [put] })),
    ...[
      null,
      'k',
      {},
      put,
      { put: 'k' },
      { ...put, put: 'k', ttl: 1 },
      { delete: {} },
      { delete: 'k', limit: 1 },
      { delete: { prefix: 'ref' } },
      { get: 'k', limit: -1 },
      { get: 'k', limit: null },
    ].map((step) => ({ then: [put, step] })),
    { then: [put, ...Array.from({ length: 128 }, () => ({ get: 'k' }))] },
  ];
  for (const transaction of wrong)
    await expect(store.transaction(transaction as Transaction)).rejects.toMatchObject(coded('BAD_REQUEST'));
  const lease = await store.lease(600);
  await expect(store.put('refused', 'v', lease as object)).rejects.toThrow(
    'put takes its lease as { lease }',
  );
  await expect(store.compareAndSet('refused', undefined, 'v', lease as object)).rejects.toThrow(
    'as { lease }',
  );
  await expect(store.transaction({ then: [put] }, { lease } as object)).rejects.toThrow('the field `lease`');
  const then = [put, { put: 'leased', value: 'v', lease: '00000000000000ab' }];
  await expect(store.transaction({ then })).rejects.toMatchObject(coded('LEASE_ENDED'));
  expect(await store.get('refused')).toBeUndefined();
});

it('compareAndSet attaches a lease, once for each idempotency key', async () => {
  const lease = await store.lease(600);
  const swap = (expected: string | undefined, value: string, idempotencyKey?: string) =>
    store.compareAndSet('leader', expected, value, { lease, idempotencyKey });
  expect([await swap('', 'a'), await swap(undefined, 'a'), await swap(undefined, 'b')]).toEqual([
    false,
    true,
    false,
  ]);
  expect([await swap('a', 'c', 'swap'), await swap('a', 'c', 'swap'), await swap('a', 'd')]).toEqual([
    true,
    true,
    false,
  ]);
  await expect(swap({ not: 'a' } as never, 'e')).rejects.toMatchObject(coded('BAD_REQUEST'));
  expect((await store.read('leader')).pairs).toMatchObject([{ value: 'c', version: 2, lease: lease.id }]);
  await lease.revoke();
  await expect(swap(undefined, 'f')).rejects.toMatchObject(coded('LEASE_ENDED'));
  expect(await store.get('leader')).toBeUndefined();
});

it('the older methods accept other fields, and warn once of those that look like options', async () => {
  const warnings: string[] = [];
  const environment = { ...nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const client = await cluster.connect({ clientIds: [], environment });
  const other = { id: 7, signal: 5, owner: 'ada' };
  for (const options of [other, { ttl: 5 }, { ttl: 6 }, { ttlSeconds: 5 }, { leese: 1 }, null, 3])
    await client.put('stray', 'v', options as object);
  expect(await client.compareAndSet('stray', 'v', 'w', { ...other, idempotencykey: 'k' } as object)).toBe(
    true,
  );
  expect(await Reflect.apply(client.get.bind(client), client, ['stray', { revision: 1 }])).toBe('w');
  expect(await client.list({ prefix: 'stray', limt: 0 } as object)).toHaveLength(1);
  expect((await client.listPage({ prefix: 'stray', revision: 1 } as object)).pairs).toHaveLength(1);
  expect(await client.delete('stray', { lease: 'ab' } as object)).toBe(true);
  const leaseRemedy = 'put and compareAndSet take { lease }, from lease(ttlSeconds)';
  const revisionRemedy = 'read takes { revision }, and a transaction can compare one';
  expect(warnings).toEqual([
    `put ignores the option \`ttl\`: ${leaseRemedy}`,
    `put ignores the option \`ttlSeconds\`: ${leaseRemedy}`,
    'put ignores the option `leese`: write `lease`',
    'compareAndSet ignores the option `idempotencykey`: write `idempotencyKey`',
    `get ignores the option \`revision\`: ${revisionRemedy}`,
    'list ignores the option `limt`: write `limit`',
    `listPage ignores the option \`revision\`: ${revisionRemedy}`,
    `delete ignores the option \`lease\`: ${leaseRemedy}`,
  ]);
});

it('connect warns of options that are misplaced or misspelt, and lease refuses any', async () => {
  const warnings: string[] = [];
  const environment = { ...nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const options = { environment, requestTimeout: 1, clientId: 1, owner: 'ada' };
  const place = {
    servers: [cluster.config.servers.get(1)?.mailboxAddr ?? ''],
    token: 't',
    tls: undefined,
    requestTimeoutMilliseconds: 1,
  };
  const client = await cluster.connect(options, place);
  const config = { ...cluster.config, token: 't' };
  const flat = { environment, clientIds: [], ca: 'ca.pem' };
  await cluster.connect(flat, config);
  expect(warnings).toEqual([
    'connect ignores the option `token`: write connect(cluster, { token })',
    'connect ignores the option `requestTimeout`: write connect(cluster, { requestTimeoutMilliseconds })',
    'connect ignores the option `clientId`: write connect(cluster, { clientIds })',
    'connect ignores the option `token`: write connect(cluster, { token })',
    'connect ignores the option `ca`: write connect(cluster, { tls: { ca } })',
  ]);
  await expect(
    Reflect.apply(client.lease.bind(client), client, [5, { keepAlive: false }]),
  ).rejects.toMatchObject(coded('BAD_REQUEST'));
});

it('each option of the newer methods refuses values of other types', async () => {
  const circular: unknown[] = [];
  circular.push(circular);
  const wrong = [
    null,
    1n,
    NaN,
    -1,
    Symbol('s'),
    circular,
    () => 1,
    new AbortController(),
    Object.create(null),
  ];
  const methods: (readonly [(options: never) => Promise<unknown>, readonly string[]])[] = [
    [(options) => store.read('typed', options), ['revision', 'limit', 'from', 'after']],
    [(options) => store.watch('typed', options), ['start', 'previous', 'signal']],
    [(options) => store.lock('typed', options), ['ttlSeconds', 'value', 'waitMilliseconds', 'signal']],
    [(options) => store.transaction({}, options), ['idempotencyKey']],
    [(options) => store.transaction(options), ['if', 'then', 'else']],
  ];
  for (const [call, names] of methods) {
    const fields = names.flatMap((name) => wrong.map((value: unknown) => ({ [name]: value })));
    for (const options of [null, 5, [], new AbortController().signal, Promise.resolve({}), ...fields])
      await expect(call(options as never)).rejects.toMatchObject(coded('BAD_REQUEST'));
  }
  for (const value of wrong) {
    await expect(store.lease(value as never)).rejects.toMatchObject(coded('BAD_REQUEST'));
    await expect(store.put('typed', 'v', { lease: value as never })).rejects.toMatchObject(
      coded('BAD_REQUEST'),
    );
  }
  expect(await store.list({ prefix: 'typed' })).toEqual([]);
});

it('read gives all pairs from one revision, although they take several requests', async () => {
  const keys = ['big/a', 'big/b', 'big/c'];
  for (const key of keys) await store.put(key, 'x'.repeat(600_000));
  const { revision } = await store.read('big/a', { limit: 1 });
  await store.transaction({ then: [{ delete: 'big/c' }] });
  const past = await store.read({ prefix: 'big/' }, { revision });
  expect([past.pairs.map(({ key }) => key), past.revision, past.more]).toEqual([keys, revision, false]);
  await expect(store.read('k', { revision: revision + 9 })).rejects.toThrow(`it is at ${revision + 1}`);
});

it('read continues after a key, and refuses a revision that the history has lost', async () => {
  const { revision } = await putAll(['p/a', 'p/b', 'p/c', 'q']);
  const page = async (keys: Parameters<RaftkvsStore['read']>[0], after?: string) => {
    const { pairs, more } = await store.read(keys, { after, limit: 2, revision });
    return [...pairs.map(({ key }) => key), more];
  };
  expect(await page({ prefix: 'p/' })).toEqual(['p/a', 'p/b', true]);
  expect(await page({ prefix: 'p/' }, 'a')).toEqual(['p/a', 'p/b', true]);
  expect(await page({ prefix: 'p/' }, 'p/a')).toEqual(['p/b', 'p/c', false]);
  expect([await page('p/a', 'p/a'), await page('p/b', 'p/a')]).toEqual([[false], ['p/b', false]]);
  for (const options of [{ limit: 0 }, { revision: 0 }, { revision: 1.5 }, { rev: 1 } as object])
    await expect(store.read('k', options)).rejects.toMatchObject(coded('BAD_REQUEST'));
  await (await cluster.open()).operations.execute({ op: 'compact', revision });
  await expect(store.read('k', { revision: revision - 1 })).rejects.toMatchObject(coded('COMPACTED'));
});

it('the text methods refuse other bytes, and no prefix matches them falsely', async () => {
  // Its stored form begins with "bin/\x7f".
  const key = Buffer.from('bin/\x80', 'latin1');
  await putAll(['bin/a', 'bin/\x7f', key, 'bin/é']);
  await putAll(['blob'], Uint8Array.of(0, 0xff));
  await expect(store.get('blob')).rejects.toMatchObject(coded('NOT_TEXT'));
  await expect(store.list({ prefix: 'blob' })).rejects.toMatchObject(coded('NOT_TEXT'));
  await expect(store.list({ prefix: 'bin/' })).rejects.toThrow('the key 0x62696e2f80 is not UTF-8 text');
  expect(await store.list({ prefix: 'bin/\x7f' })).toEqual([['bin/\x7f', 'v']]);
  expect(await store.listPage({ prefix: 'bin/', limit: 2 })).toMatchObject({ next: 'bin/\x7f' });
  const { pairs } = await store.read({ prefix: 'bin/' }, { after: 'bin/\x7f' });
  expect(pairs.map(({ keyBytes }) => keyBytes)).toEqual([key, Buffer.from('bin/é')]);
  expect((await store.read({ prefix: 'bin/' }, { after: key })).pairs).toMatchObject([{ key: 'bin/é' }]);
  expect((await store.read('blob')).pairs[0]?.valueBytes).toEqual(Buffer.of(0, 0xff));
});

it('a program that implements RaftkvsClient needs none of the methods with revisions', () => {
  type Released =
    'get' | 'put' | 'delete' | 'compareAndSet' | 'list' | 'listPage' | 'addServer' | 'removeServer';
  expectTypeOf<keyof RaftkvsClient>().toEqualTypeOf<Released | 'status' | 'backup' | 'close'>();
  expectTypeOf(store).toExtend<RaftkvsClient>();
});

it.each<readonly [string, (options: never) => unknown]>([
  ['limits', (options) => store.read('k', options)],
  ['idempotencyKeys', (options) => store.transaction({}, options)],
  ['Previous', (options) => store.watch('k', options)],
  ['ttl', (options) => store.lock('k', options)],
  ['TrustData', (options) => startServer(cluster.config, 1, options)],
  [
    'persistent',
    (options: object) => startServer({ ...cluster.config, persist: false, ...options }, 1, {} as never),
  ],
])('the near miss %s is refused by name', async (name, call) => {
  await expect(Promise.resolve({ [name]: true } as never).then(call)).rejects.toThrow(name);
});

it('backup warns of a near miss', async () => {
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => spy.mockRestore());
  await store.backup(`${folderWith({})}/backup`, { OnProgress: true } as never);
  expect(String(spy.mock.calls)).toContain('Did you mean onProgress?');
});
