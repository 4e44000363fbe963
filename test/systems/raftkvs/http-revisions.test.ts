import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, silentLogger, TestCluster, until } from './cluster.ts';
import { refusal, TestApi } from './http-api.ts';
import type { Reply } from './http-api.ts';
import { loadThirdVersion } from './second-version.ts';

useVirtualTime();

interface Page {
  readonly pairs: { key: string; value: string; revision?: number }[];
  readonly next: string | null;
}

let cluster: TestCluster;
let api: TestApi;

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1 });
  api = await TestApi.start(cluster, 1);
});

afterAll(() => api.close().then(() => cluster.stop()));

const send: TestApi['sendChecked'] = (...request) => api.sendChecked(...request);
const tagOf = ({ headers }: Reply): string => String(headers.etag);
const put = (key: string, value: string, headers?: Record<string, string>): Promise<Reply> =>
  send(`PUT /v1/keys/${key}`, { value }, headers);
const valueOf = async (key: string): Promise<unknown> =>
  ((await send(`GET /v1/keys/${key}`)).body as { value?: string }).value;
const essenceOf = ({ status, body, headers }: Reply): unknown => [status, body, headers.etag];

describe('an ETag', () => {
  it("is the revision of the key's last write, in every answer and in a listing", async () => {
    const first = tagOf(await put('tag/a', '1'));
    const revision = Number(JSON.parse(first));
    const swapped = await send('POST /v1/cas/tag/b', { expected: null, value: '2' });
    expect(tagOf(swapped)).toBe(`"${revision + 1}"`);
    expect([await send('GET /v1/keys/tag/a'), await api.send('HEAD /v1/keys/tag/a')].map(tagOf)).toEqual([
      first,
      first,
    ]);
    expect((await send('DELETE /v1/keys/tag/a')).headers.etag).toBeUndefined();
    expect(tagOf(await put('tag/a', '1'))).toBe(`"${revision + 3}"`);
    expect((await send('GET /v1/keys?prefix=tag/&revisions=true')).body).toEqual({
      pairs: [
        { key: 'tag/a', value: '1', revision: revision + 3 },
        { key: 'tag/b', value: '2', revision: revision + 1 },
      ],
      next: null,
    });
    expect((await send('GET /v1/keys?prefix=tag/b')).body).toEqual({
      pairs: [{ key: 'tag/b', value: '2' }],
      next: null,
    });
  });

  it('differs for each of the writes that share a log entry', async () => {
    const head = (n: number): string =>
      `PUT /v1/keys/packed/${n} HTTP/1.1\r\nHost: localhost\r\nIf-None-Match: *\r\nConnection: ${n === 19 ? 'close' : 'keep-alive'}`;
    const requests = Array.from(
      { length: 20 },
      (_, n) => `${head(n)}\r\nContent-Length: 12\r\n\r\n{"value":""}`,
    );
    await put('packed', '');
    const socket = connect(api.port, '127.0.0.1');
    const before = cluster.statusOf(1).logLength;
    socket.write(requests.join(''));
    expect(new Set((await text(socket)).match(/^etag: "\d+"/gmu)).size).toBe(20);
    expect(cluster.statusOf(1).logLength - before).toBeLessThan(10);
  });

  it('comes with a 304, which has no body', async () => {
    const tag = tagOf(await put('same', '1'));
    for (const method of ['GET', 'HEAD']) {
      const { status, body, headers } = await api.send(`${method} /v1/keys/same`, undefined, {
        headers: { 'if-none-match': tag },
      });
      expect([status, body, headers.etag, headers['cache-control'], headers['content-type']]).toEqual([
        304,
        '',
        tag,
        'no-store',
        'application/json',
      ]);
    }
  });
});

describe('a precondition', () => {
  const many = (first: number): string => Array.from({ length: 64 }, (_, n) => `"${first + n}"`).join();

  // N stands for the key's revision.
  it.each<[match: string | undefined, noneMatch: string | undefined, read: number, withoutValue: boolean]>([
    ['"N"', undefined, 200, false],
    ['"1", ,"a,b",\t"N" ,', undefined, 200, false],
    ['*', undefined, 200, false],
    ['"1", "999999"', undefined, 412, false],
    ['W/"N"', undefined, 412, false],
    ['"0N", "N.0", "0", "", "N00000000000000000000"', undefined, 412, false],
    ['', undefined, 412, false],
    [undefined, '*', 304, true],
    [undefined, '"N"', 304, true],
    [undefined, '"1", W/"N"', 304, true],
    [undefined, '"1", "0", "0N"', 200, true],
    ['"N", "1"', '"1"', 200, false],
    ['"N", "1"', '"N"', 304, false],
    ['*', '"1"', 200, false],
    ['*', '"N"', 304, false],
    ['*', '*', 304, false],
    ['"1"', '"N"', 412, false],
    ['*', many(1e6), 200, false],
    [many(2e6), many(1e6), 412, false],
  ])('is evaluated as RFC 9110 says, in case %#', async (match, noneMatch, read, withoutValue) => {
    const headersFor = (reply: Reply): Record<string, string> => {
      const filled = (tags: string): string => tags.replaceAll('N', JSON.parse(tagOf(reply)) as string);
      return {
        ...(match !== undefined && { 'if-match': filled(match) }),
        ...(noneMatch !== undefined && { 'if-none-match': filled(noneMatch) }),
      };
    };
    const failed = refusal(412, 'PRECONDITION_FAILED');
    let headers = headersFor(await put('k', 'old'));
    expect((await send('GET /v1/keys/k', undefined, headers)).status).toBe(read);
    expect([await put('k', 'new', headers), await valueOf('k')]).toMatchObject(
      read === 200 ? [{ status: 200 }, 'new'] : [failed, 'old'],
    );
    headers = headersFor(await put('k', 'old'));
    expect([await send('DELETE /v1/keys/k', undefined, headers), await valueOf('k')]).toMatchObject(
      read === 200 ? [{ body: { deleted: true } }, undefined] : [failed, 'old'],
    );
    await send('DELETE /v1/keys/k');
    const replies = [
      await send('GET /v1/keys/k', undefined, headers),
      await send('DELETE /v1/keys/k', undefined, headers),
      await put('k', 'new', headers),
    ];
    expect([...replies, await valueOf('k')]).toMatchObject([
      refusal(404, 'KEY_NOT_FOUND'),
      ...(withoutValue
        ? [{ body: { deleted: false } }, { status: 200 }, 'new']
        : [failed, failed, undefined]),
    ]);
  });

  it('may come in several lines, and replaces a date', async () => {
    const headers = { 'if-match': ['"1"', tagOf(await put('lines', '1'))], 'if-unmodified-since': 'today' };
    expect((await api.send('PUT /v1/keys/lines', { value: '2' }, { headers: headers as never })).status).toBe(
      200,
    );
  });

  it('lets exactly one of many concurrent writes through', async () => {
    const race = async (headers: Record<string, string>): Promise<string> => {
      const replies = await Promise.all(
        Array.from({ length: 20 }, (_, n) => put('race', String(n), headers)),
      );
      const winner = replies.findIndex(({ status }) => status === 200);
      expect(replies.filter(({ status }) => status === 412)).toHaveLength(19);
      expect(await valueOf('race')).toBe(String(winner));
      return tagOf(replies[winner] as Reply);
    };
    await race({ 'if-match': await race({ 'if-none-match': '*' }) });
  });
});

describe('a write with an idempotency key', () => {
  it('is repeated with its first answer and ETag, whatever has happened since', async () => {
    const tag = tagOf(await put('once', '0'));
    const requests: Parameters<typeof send>[] = [
      ['PUT /v1/keys/once', { value: '1' }, { 'if-match': tag }],
      ['PUT /v1/keys/once', { value: '2' }, { 'if-match': tag }],
      ['PUT /v1/keys/once', { value: '3' }, { 'if-none-match': '*' }],
      ['PUT /v1/keys/once', { value: '4' }],
      ['POST /v1/cas/once', { expected: '4', value: '5' }],
      ['POST /v1/cas/once', { expected: null, value: '6' }],
      ['DELETE /v1/keys/once', undefined, { 'if-match': '*' }],
      ['DELETE /v1/keys/once', undefined, { 'if-match': '*' }],
      ['DELETE /v1/keys/once', undefined, { 'if-none-match': '*' }],
      ['DELETE /v1/keys/once'],
    ];
    const sendAll = async (): Promise<Reply[]> => {
      const replies: Reply[] = [];
      for (const [n, [line, body, headers]] of requests.entries())
        replies.push(await send(line, body, { ...headers, 'idempotency-key': `repeat ${n}` }));
      return replies;
    };
    const first = await sendAll();
    expect(first.map(({ status }) => status)).toEqual([200, 412, 412, 200, 200, 409, 200, 412, 200, 200]);
    expect((await sendAll()).map(essenceOf)).toEqual(first.map(essenceOf));
    await put('once', 'later');
    expect((await sendAll()).map(essenceOf)).toEqual(first.map(essenceOf));
    expect(await valueOf('once')).toBe('later');
  });

  it('is another request if its precondition differs', async () => {
    const conditions = [
      {},
      { 'if-match': '*' },
      { 'if-none-match': '*' },
      { 'if-match': '"1"' },
      { 'if-match': '"2"' },
    ];
    for (const [n, first] of conditions.entries()) {
      const keyed = { 'idempotency-key': `differs ${n}` };
      await put('differs', '1', { ...first, ...keyed });
      for (const other of conditions.filter((one) => one !== first))
        expect(await put('differs', '1', { ...other, ...keyed })).toMatchObject(refusal(422, 'KEY_REUSED'));
    }
  });

  it('can be repeated by the library, and the other way round', async () => {
    const store = await cluster.connect({ clientIds: [] });
    await send('POST /v1/cas/both', { expected: null, value: '1' }, { 'idempotency-key': 'http' });
    expect(await store.compareAndSet('both', undefined, '1', { idempotencyKey: 'http' })).toBe(true);
    await store.put('both', '2', { idempotencyKey: 'library' });
    const tag = tagOf(await send('GET /v1/keys/both'));
    await store.delete('both');
    expect([tagOf(await put('both', '2', { 'idempotency-key': 'library' })), await valueOf('both')]).toEqual([
      tag,
      undefined,
    ]);
  });
});

it('bytes that are not text come out exactly in Base64, and are refused otherwise', async () => {
  const { operations } = await cluster.open();
  const long = `raw/${'\xfe'.repeat(7_000)}`;
  const keys = [
    'raw/a',
    'raw/\x7f',
    'raw/\x80',
    'raw/\xc3',
    'raw/\xc3\xa9',
    `${long}1`,
    `${long}2`,
    'raw/\xff',
    'raw/\xff\0',
  ];
  const stored = (latin1: string): string => storedForm(Buffer.from(latin1, 'latin1'));
  const base64 = (latin1: string): string => Buffer.from(latin1, 'latin1').toString('base64');
  for (const key of keys)
    await operations.execute(plainPut(stored(key), stored(key === 'raw/a' ? 'caf\xe9' : '')));
  for (const [path, subject] of [
    ['/raw/a', 'the value of the key "raw/a"'],
    ['?prefix=raw/', 'the value of the key "raw/a"'],
    ['?prefix=raw/&after=raw/a', 'the key 0x7261772f80'],
  ])
    expect(await send(`GET /v1/keys${path}`)).toMatchObject({
      status: 406,
      body: { error: { message: `${subject} is not UTF-8 text: add encoding=base64 to the query` } },
    });
  const exact = await send('GET /v1/keys/raw/a?encoding=base64');
  expect(exact.body).toEqual({ key: base64('raw/a'), value: base64('caf\xe9') });
  expect((await send('GET /v1/keys?prefix=raw/%7F')).body).toEqual({
    pairs: [{ key: 'raw/\x7f', value: '' }],
    next: null,
  });
  const seen: string[] = [];
  for (let after: string | null = ''; after !== null;) {
    const query = new URLSearchParams({ prefix: 'raw/', encoding: 'base64', limit: '1', after });
    const page = (await send(`GET /v1/keys?${query}`)).body as Page;
    seen.push(...page.pairs.map(({ key }) => key));
    after = page.next;
  }
  expect(seen).toEqual(keys.map(base64));
  expect((await put('raw/a', 'text', { 'if-match': tagOf(exact) })).status).toBe(200);
});

it('a key that looks like the cursor of bytes is not taken for one', async () => {
  for (const key of ['~bytes~ff', '~bytes~ff1']) await put(key, '');
  const { next } = (await send('GET /v1/keys?prefix=~&limit=1')).body as Page;
  expect((await send(`GET /v1/keys?prefix=~&after=${next}`)).body).toMatchObject({
    pairs: [{ key: '~bytes~ff1' }],
  });
});

it('until a cluster is upgraded, requests work without ETags, and preconditions are refused by name', async () => {
  const { startServer } = loadThirdVersion();
  const old = await TestCluster.start({ servers: 3, clients: 1, settings: quickSettings, running: [] });
  onTestFinished(() => old.stop());
  for (const id of [1, 2, 3])
    old.servers.set(id, await startServer(old.config, id, { logger: silentLogger() }));
  await old.settled();
  const upgrade = (id: number): Promise<unknown> => old.stopServer(id).then(() => old.startServer(id));
  const first = ((await old.leader()).id % 3) + 1;
  await upgrade(first);
  const own = await TestApi.start(old, first);
  onTestFinished(() => own.close());
  const keyed: Parameters<typeof send> = ['PUT /v1/keys/a', { value: '1' }, { 'idempotency-key': 'early' }];
  const asBefore: [...Parameters<typeof send>, answer: object][] = [
    [...keyed, { key: 'a' }],
    ['POST /v1/cas/a', { expected: '1', value: '2' }, {}, { key: 'a' }],
    ['PUT /v1/keys/b', { value: '3' }, {}, { key: 'b' }],
    ['GET /v1/keys?limit=1', undefined, {}, { pairs: [{ key: 'a', value: '2' }], next: 'a' }],
    ['DELETE /v1/keys/b', undefined, {}, { key: 'b', deleted: true }],
    ['GET /v1/keys/a', undefined, {}, { key: 'a', value: '2' }],
  ];
  for (const [line, body, headers, answer] of asBefore)
    expect(essenceOf(await own.sendChecked(line, body, headers))).toEqual([200, answer, undefined]);
  const message = expect.stringMatching(/^If-Match, .* need revisions.*upgrade all members/u) as string;
  for (const reply of [
    await own.sendChecked('PUT /v1/keys/a', { value: '4' }, { 'if-match': '*' }),
    await own.sendChecked('DELETE /v1/keys/a', undefined, { 'if-match': '*' }),
    await own.sendChecked('GET /v1/keys/a', undefined, { 'if-none-match': '"1"' }),
    await own.sendChecked('GET /v1/keys?revisions=true'),
  ])
    expect(reply).toMatchObject({
      status: 501,
      body: { error: { code: 'RAFTKVS_NOT_UPGRADED', message, mayHaveTakenEffect: false } },
    });

  for (const id of [1, 2, 3]) if (id !== first) await upgrade(id);
  await until('an ETag', async () => (await own.send('GET /v1/keys/a')).headers.etag === '"1"');
  expect(essenceOf(await own.sendChecked(...keyed))).toEqual([200, { key: 'a' }, undefined]);
  expect(tagOf(await own.sendChecked('PUT /v1/keys/a', { value: '5' }, { 'if-match': '"1"' }))).toBe('"2"');
});
