import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { problems } from '../../../systems/raftkvs/gateway/problems.ts';
import { newApp } from '../../../systems/raftkvs/http/app.ts';
import type { AppParts } from '../../../systems/raftkvs/http/app.ts';
import { Authority } from '../../certificates.ts';
import type { CertificateFiles } from '../../certificates.ts';
import { read } from '../../docs/pages.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, TestCluster, until } from './cluster.ts';
import { refusal, TestApi } from './http-api.ts';
import type { Reply } from './http-api.ts';
import { access, recordingLogger, tlsSection, tokens } from './secure-cluster.ts';

useVirtualTime();

/** A refusal of a write that was sent twice would leave it in doubt, so nothing is sent twice. */
const settings =
  'leaderElection: { timeout: 150ms, timeoutOffset: 150ms }\nappendEntriesSendInterval: 30ms\nclientRequestTimeout: 15s';

let cluster: TestCluster;
let api: TestApi;

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings: `${settings}\nquota: 3MB` });
  api = await TestApi.start(cluster, 1);
});

afterAll(() => api.close().then(() => cluster.stop()));

const send: TestApi['sendChecked'] = (...request) => api.sendChecked(...request);

const bodyOf = async (...request: Parameters<typeof send>): Promise<unknown> => (await send(...request)).body;

describe('the HTTP API', () => {
  it('has exactly the routes of its description, and the manual lists them with every error code', async () => {
    const described = Object.entries((await api.description()).paths).flatMap(([path, methods]) =>
      Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
    );
    // A path that ends with a slash is the twin of one with a parameter.
    const routed = newApp({} as AppParts)
      .routes.filter(({ path }) => !path.endsWith('/'))
      .map(({ method, path }) => `${method} ${path.replace(/:(\w+).*/u, '{$1}')}`);
    expect([...described, 'GET /v1/openapi.json']).toEqual(routed);
    const page = read('docs/raftkvs/http.md');
    const rows = Object.entries(problems).map(([code, [status]]) => `| ${status} | \`${code}\``);
    expect([...routed, ...rows].filter((text) => !page.includes(text))).toEqual([]);
  });

  it('puts, gets, swaps and deletes', async () => {
    expect(await bodyOf('PUT /v1/keys/a', { value: '1' })).toEqual({ key: 'a' });
    expect(await send('POST /v1/cas/a', { expected: null, value: '2' })).toMatchObject(
      refusal(409, 'UNEXPECTED_VALUE'),
    );
    expect(await bodyOf('POST /v1/cas/a', { expected: '1', value: '' })).toEqual({ key: 'a' });
    expect(await send('GET /v1/keys/a')).toMatchObject({
      body: { key: 'a', value: '' },
      headers: { 'cache-control': 'no-store' },
    });
    expect(await bodyOf('DELETE /v1/keys/a')).toEqual({ key: 'a', deleted: true });
    expect(await bodyOf('DELETE /v1/keys/a')).toEqual({ key: 'a', deleted: false });
    expect(await send('GET /v1/keys/a')).toMatchObject(refusal(404, 'KEY_NOT_FOUND'));
    expect(await cluster.servers.get(1)?.metrics()).toMatch(/operation="compareAndSet".*409/u);
  });

  it.each([
    ['/x//y/../z/', '/x//y/../z/'],
    ['x%2Fy+%20%25%3F%23%5C%00%0A', 'x/y+ %?#\\\0\n'],
    [encodeURIComponent('ключ😀'), 'ключ😀'],
    ['__proto__', '__proto__'],
    ['?key=', ''],
    ['?key=..', '..'],
  ])('reads %j as the key %j', async (path, key) => {
    await send(`PUT /v1/keys/${path}`, { value: key });
    expect(await bodyOf(`GET /v1/keys/?key=${encodeURIComponent(key)}`)).toEqual({ key, value: key });
    expect(await bodyOf(`DELETE /v1/keys/${path}`)).toEqual({ key, deleted: true });
  });

  it('lists in pages, which end at the limit or at a megabyte', async () => {
    const values = ['1', '2', 'x'.repeat(1_100_000), '4', '5'];
    for (const [n, value] of values.entries()) await send(`PUT /v1/keys/p%20${n}`, { value });
    const page = async (query: string): Promise<unknown> => {
      const { pairs, next } = (await bodyOf(`GET /v1/keys?prefix=p+&${query}`)) as {
        pairs: { key: string }[];
        next: unknown;
      };
      return [pairs.map(({ key }) => key).join(), next];
    };
    expect(await page('limit=2')).toEqual(['p 0,p 1', 'p 1']);
    expect(await page('limit=2&after=p+1')).toEqual(['p 2', 'p 2']);
    expect(await page('limit=2&after=p+2')).toEqual(['p 3,p 4', null]);
    expect(await page('from=p+4')).toEqual(['p 4', null]);
  });

  it('pages past keys that no URL can hold, or says that the place is lost', async () => {
    const store = await cluster.connect({ clientIds: [] });
    const long = `long/b${'é'.repeat(50_000)}`;
    const keys = ['long/a', `${long}1`, `${long}2`, `long/c~sha256~${'0'.repeat(64)}`, 'long/d'];
    for (const key of keys) await store.put(key, '');
    const page = (after: string): Promise<Reply> =>
      send(`GET /v1/keys?${new URLSearchParams({ prefix: 'long/', limit: '1', after })}`);
    const seen: string[] = [];
    const cursors: (string | null)[] = [''];
    while (cursors.at(-1) !== null) {
      const { pairs, next } = (await page(cursors.at(-1) ?? '')).body as {
        pairs: { key: string }[];
        next: string;
      };
      seen.push(...pairs.map(({ key }) => key));
      cursors.push(next);
    }
    expect([seen, cursors[1]]).toEqual([keys, 'long/a']);
    await store.delete(`${long}2`);
    expect(await page(cursors[3] ?? '')).toMatchObject(refusal(400, 'BAD_REQUEST'));
    await store.delete(`${long}1`);
    expect((await page(cursors[3] ?? '')).body).toMatchObject({ pairs: [{ key: keys[3] }] });
  });

  it('reads an idempotency key as the library does, in UTF-8, in Latin-1 and in quotes', async () => {
    const store = await cluster.connect({ clientIds: [] });
    await store.put('stock', '5', { idempotencyKey: 'März"1' });
    await store.put('stock', '4');
    for (const header of [Buffer.from('März"1').toString('latin1'), 'März"1', '"März\\"1"']) {
      // With a body that is text, Node would send the headers in UTF-8 too.
      const { status } = await send('PUT /v1/keys/stock', Buffer.from('{"value":"5"}'), {
        'idempotency-key': header,
      });
      expect([status, await store.get('stock')]).toEqual([200, '4']);
    }
    const twice = { headers: { 'idempotency-key': ['a', 'b'] } };
    expect(await api.send('DELETE /v1/keys/stock', undefined, twice)).toMatchObject(
      refusal(400, 'BAD_REQUEST'),
    );
  });

  it('repeats the answer for a known idempotency key, even when the store is full', async () => {
    const keyed = { 'idempotency-key': 'once' };
    await send('PUT /v1/keys/once', { value: 'first' }, keyed);
    await send('DELETE /v1/keys/once');
    for (const name of ['a', 'b', 'c'])
      await send(`PUT /v1/keys/full/${name}`, { value: 'x'.repeat(1_100_000) });
    expect(await send('PUT /v1/keys/more', { value: '1' })).toMatchObject(refusal(507, 'FULL'));
    expect(await bodyOf('PUT /v1/keys/once', { value: 'first' }, keyed)).toEqual({ key: 'once' });
    expect(await send('PUT /v1/keys/once', { value: 'other' }, keyed)).toMatchObject(
      refusal(422, 'KEY_REUSED'),
    );
    expect((await send('GET /v1/keys/once')).status).toBe(404);
    for (const name of ['a', 'b', 'c']) await send(`DELETE /v1/keys/full/${name}`);
  });

  it('lists, adds and removes members', async () => {
    const addresses = await freeAddresses();
    expect(await bodyOf('GET /v1/members')).toMatchObject({ leader: 1, members: [{ id: 1, lagEntries: 0 }] });
    expect(await bodyOf('PUT /v1/members/2', addresses)).toEqual({ id: 2 });
    expect(cluster.statusOf(1).servers).toEqual([1, 2]);
    expect(await bodyOf('DELETE /v1/members/2')).toEqual({ id: 2 });
    expect(cluster.statusOf(1).servers).toEqual([1]);
  });

  it.each<[string, unknown, string, Record<string, string>?]>([
    ['PUT /v1/keys/k', { value: 5 }, '"value" in the body: expected string, received number'],
    ['PUT /v1/keys/k', { value: '1', expected: '0' }, 'the body has an unknown name "expected"'],
    ['PUT /v1/keys/k', Buffer.from('blue'), 'the body is not JSON'],
    ['PUT /v1/keys/k', Buffer.from('{"value":"caf\xe9"}', 'latin1'), 'the body is not UTF-8'],
    ['PUT /v1/keys/k', { value: '\ud800' }, 'unpaired surrogate'],
    ['PUT /v1/keys/k', Buffer.alloc(100_000, '['), 'a flat JSON object'],
    ['PUT /v1/keys/k', { value: '1' }, '1 to 255 characters', { 'idempotency-key': '' }],
    ['PUT /v1/keys/', { value: '1' }, 'expected a key at the end of the path'],
    ['PUT /v1/keys/caf%E9', { value: '1' }, 'not percent-encoded UTF-8'],
    ['PUT /v1/keys/%2E', { value: '1' }, 'as the query parameter key'],
    ['POST /v1/cas/k', { value: '1' }, '"expected" in the body'],
    ['GET /v1/keys?limit=0', undefined, 'a whole number from 1 to 10000'],
    ['GET /v1/keys?prefix=a&prefix=b', undefined, 'twice'],
    ['GET /v1/keys?from=a&after=b', undefined, 'not both'],
    [
      'POST /v1/cas/k',
      { expected: null, value: '1' },
      'If-None-Match is not supported',
      { 'if-none-match': '*' },
    ],
    ['PUT /v1/keys/k', { value: '1' }, 'but is: 7', { 'if-match': '7' }],
    ['PUT /v1/keys/k', { value: '1' }, 'ETags with their quotes', { 'if-none-match': '"7", *' }],
    ['PUT /v1/keys/k', { value: '1' }, 'ETags with their quotes', { 'if-none-match': '"7" "8"' }],
    ['PUT /v1/keys/k', { value: '1' }, 'may list 64 ETags', { 'if-match': '"7",'.repeat(65) }],
    ['PUT /v1/keys/k', { value: '1' }, 'If-Unmodified-Since', { 'if-unmodified-since': 'today' }],
    ['DELETE /v1/keys/k', undefined, 'needs If-Match', { 'if-none-match': '"7"', 'idempotency-key': 'k' }],
    ['PUT /v1/keys/k', { value: '1' }, 'Content-Range', { 'content-range': 'bytes 0-12/20' }],
    ['DELETE /v1/members/1', undefined, 'If-Match is not supported', { 'if-match': '"x"' }],
    ['DELETE /v1/members/1', undefined, 'If-Unmodified-Since', { 'if-unmodified-since': 'today' }],
    ['DELETE /v1/keys/k', { expected: '1' }, 'an unknown name "expected"', { 'content-length': '16' }],
    ['GET /v1/keys', undefined, 'If-Match is not supported', { 'if-match': '"x"' }],
    ['GET /v1/keys/k', undefined, 'the header Host is malformed', { host: '[::g]' }],
    ['DELETE /v1/members/5', undefined, 'it is not a member'],
    ['DELETE /v1/members/1', undefined, 'takes no Idempotency-Key', { 'idempotency-key': 'k' }],
  ])('explains the mistake in request %#, %s', async (line, body, message, headers = {}) => {
    const reply = await send(line, body, headers);
    expect(reply).toMatchObject(refusal(400, 'BAD_REQUEST'));
    expect(reply.body).toMatchObject({ error: { message: expect.stringContaining(message) as string } });
  });

  it('answers a wrong path, a wrong method and bytes that are not HTTP in JSON', async () => {
    expect(await api.send('GET /keys/a')).toMatchObject(refusal(404, 'NO_SUCH_PATH'));
    expect(await api.send('DELETE /v1/keys')).toMatchObject({
      ...refusal(405, 'WRONG_METHOD'),
      headers: { allow: 'GET, HEAD' },
    });
    expect(await api.exchange('hello\r\n\r\n')).toMatch(/^HTTP\/1.1 400 [^]*"RAFTKVS_BAD_REQUEST"/u);
  });

  it('never lets the refusal of stray bytes pass for the answer to a write', async () => {
    const socket = connect(api.port, '127.0.0.1');
    socket.write('DELETE /v1/keys/k HTTP/1.1\r\nHost: localhost\r\n\r\nstray\r\n\r\n');
    expect(await text(socket)).toBe('');
  });

  it('refuses an oversized request before its body arrives', async () => {
    const head = (bytes: number, more = ''): string =>
      `PUT /v1/keys/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${bytes}\r\n${more}\r\n`;
    const expects = 'Expect: 100-continue\r\n';
    expect(await api.exchange(head(2 ** 40))).toMatch(/^HTTP\/1.1 413 [^]*"RAFTKVS_TOO_LARGE"/u);
    expect(await api.exchange(head(11_000_000, expects))).toMatch(/^HTTP\/1.1 413 /u);
    expect(await api.exchange(head(100, expects))).toMatch(/^HTTP\/1.1 100 /u);
    expect(await api.exchange(`GET /v1/keys/${'k'.repeat(20_000)}`)).toMatch(
      /^HTTP\/1.1 431 [^]*"RAFTKVS_TOO_LARGE"/u,
    );
    expect(await send('PUT /v1/keys/k', { value: 'é'.repeat(800_000) })).toMatchObject(
      refusal(413, 'TOO_LARGE'),
    );
    const chunked = await send('PUT /v1/keys/k', Buffer.alloc(11_000_000, ' '), {
      'transfer-encoding': 'chunked',
    });
    expect(chunked).toMatchObject(refusal(413, 'TOO_LARGE'));
  });

  it.each([
    ['/v1/keys/k', 413],
    ['/nowhere', 404],
  ])('lets a client finish a large body to %s before it reads the refusal', async (path, status) => {
    const socket = connect(api.port, '127.0.0.1').pause();
    socket.write(
      `PUT ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 11000000\r\n\r\n`,
    );
    if (!socket.write(Buffer.alloc(11_000_000))) await once(socket, 'drain');
    expect(await text(socket)).toContain(`HTTP/1.1 ${status} `);
  });

  it('refuses web pages, also those whose name points at loopback', async () => {
    const body = { expected: null, value: '1' };
    for (const headers of [{ origin: 'https://site.test' }, { origin: 'null' }, { host: 'site.test:8080' }])
      expect(await send('POST /v1/cas/page', body, headers)).toMatchObject(refusal(403, 'FORBIDDEN'));
    expect((await send('GET /v1/keys/page', undefined, { host: 'site.test' })).status).toBe(403);
    expect((await send('GET /v1/keys/page', undefined, { host: 'localhost:8080' })).status).toBe(404);
    expect((await send('GET /v1/keys/page', undefined, { host: '[0:0:0:0:0:0:0:1]:8080' })).status).toBe(404);
  });

  it('keeps its server from being ready while it cannot reach the leader, or is closed', async () => {
    const own = await TestCluster.start({ servers: 1, clients: 1, settings });
    onTestFinished(() => own.stop());
    const health = () => own.servers.get(1)?.health();
    const working = await TestApi.start(own, 1);
    await until('readiness', () => health()?.isReady === true);
    const astray = await TestApi.start(own, 1, {
      ...own.config,
      servers: new Map([[1, await freeAddresses()]]),
    });
    await until('the cause', () => /HTTP API cannot serve: .*no server answers/u.test(health()?.cause ?? ''));
    await Promise.all([working.close(), astray.close()]);
    expect(health()).toEqual({
      isHealthy: true,
      isReady: false,
      cause: expect.stringContaining('closed') as string,
    });
  });
});

it('HTTPS gives each certificate and token its role, and names the cause of a refusal', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkvs-https-'));
  const authority = new Authority(folder);
  const other = new Authority(folder, 'other', 'other-ca');
  const sections = `tls: ${JSON.stringify(tlsSection(authority, 1))}\naccess: ${JSON.stringify(access)}`;
  const secure = await TestCluster.start({
    servers: 1,
    clients: 1,
    running: [],
    settings: `${settings}\n${sections}`,
  });
  const log = recordingLogger();
  await secure.startServer(1, { logger: log.logger });
  const https = await TestApi.start(secure, 1);
  onTestFinished(async () => {
    await https.close();
    await secure.stop();
    rmSync(folder, { recursive: true });
  });
  const presenting = ({ cert, key }: CertificateFiles): RequestOptions => ({
    cert: readFileSync(cert),
    key: readFileSync(key),
  });
  const bearing = (token: string): RequestOptions => ({ headers: { authorization: `Bearer ${token}` } });
  const callers: readonly [RequestOptions, readonly number[], string][] = [
    [{}, [401, 401, 401], 'no certificate or token'],
    [bearing('guess'), [401, 401, 401], 'the token is wrong'],
    [presenting(other.issue('operator')), [401, 401, 401], 'another authority'],
    [presenting(authority.issue('operator', { days: [-2, -1] })), [401, 401, 401], 'expired'],
    [presenting(authority.issue('nobody')), [401, 401, 401], 'has no role'],
    [bearing(tokens.reader), [403, 404, 403], 'needs the role admin'],
    [presenting(authority.issue('viewer')), [403, 404, 403], 'has the role read'],
    [bearing(tokens.writer), [200, 200, 403], 'has the role write'],
    [presenting(authority.issue('operator')), [200, 200, 400], 'it is not a member'],
  ];
  for (const [credentials, statuses, cause] of callers) {
    const options = { ca: authority.pem, ...credentials };
    const replies = [
      await https.send('PUT /v1/keys/k', { value: '1' }, options),
      await https.send('GET /v1/keys/k', undefined, options),
      await https.send('DELETE /v1/members/2', undefined, options),
    ];
    expect([replies.map(({ status }) => status), JSON.stringify(replies[2]?.body)]).toEqual([
      statuses,
      expect.stringContaining(cause),
    ]);
    expect(log.text().includes(cause)).toBe(statuses[2] !== 400);
  }
  expect(log.text()).not.toMatch(new RegExp(`guess|${tokens.reader}`, 'u'));
  // The gateway reloads the same files, but leaves the warning to its server.
  const emitted = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => emitted.mockRestore());
  authority.issue('server-1', { usage: 'serverAuth' });
  await until('the warning', () => log.text().includes('lacks clientAuth'));
  await new Promise((resolve) => setTimeout(resolve, 1_100));
  expect([emitted.mock.calls, log.text().match(/lacks clientAuth/gu)?.length]).toEqual([[], 1]);
});
