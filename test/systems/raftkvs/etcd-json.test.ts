import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createInterface } from 'node:readline';
import protobuf from 'protobufjs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ObjectReader } from '../../../systems/raftkvs/etcd/json/reader.ts';
import { methods } from '../../../systems/raftkvs/etcd/messages.ts';
import { Message } from '../../../systems/raftkvs/etcd/protobuf.ts';
import type { Kind } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { base64, open, post, spellings } from './etcd-json.ts';
import { lineOfLeader } from './full-line.ts';

useVirtualTime();

const endings: (() => unknown)[] = [];
const key = base64('a');
let cluster: TestCluster;
let address: string;

beforeAll(async () => {
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
  ({ address } = await serveEtcdDuring(
    { onTestFinished: (end) => void endings.push(end as () => unknown) },
    cluster,
  ));
});

afterAll(async () => {
  await Promise.all(endings.map((end) => end()));
  await cluster.stop();
});

it("has the names of etcd's definitions", () => {
  const root = new protobuf.Root()
    .loadSync(createRequire(import.meta.url).resolve('etcd3/proto/rpc.proto'), { keepCase: true })
    .resolveAll();
  const seen = new Set<unknown>();
  const check = (ours: Kind<unknown>, theirs: protobuf.Type | protobuf.Enum | null | undefined): void => {
    // The package spells the enumerations in its own way.
    if (theirs instanceof protobuf.Enum)
      return expect(ours.names?.join().replaceAll('_', '')).toBe(
        Object.keys(theirs.values).join().toUpperCase(),
      );
    if (!(ours instanceof Message) || seen.has(theirs)) return;
    seen.add(theirs);
    for (const { tag, protoName, kind } of ours.fields) {
      const field = theirs?.fieldsById[tag >>> 3];
      expect(protoName).toBe(field?.name);
      check(kind.item ?? kind, field?.resolvedType);
    }
  };
  for (const [name, { service, request, response }] of Object.entries(methods)) {
    const method = root.lookupService(service).methods[name];
    check(request, method?.resolvedRequestType);
    check(response, method?.resolvedResponseType);
  }
});

it('keeps all 64 bits of a number, and any bytes', async () => {
  const ID = '-9223372036854775807';
  expect(await post(address, '/v3/lease/grant', `{"TTL":600,"ID":${ID}}`)).toMatchObject([
    200,
    { ID, TTL: '600' },
  ]);
  await post(address, '/v3beta/kv/put', { key: '/wA=', value: '1234567890123456', lease: ID });
  expect((await post(address, '/v3/kv/range', { key: '/wA=' }))[1]?.['kvs']).toEqual([
    {
      key: '/wA=',
      value: '1234567890123456',
      lease: ID,
      create_revision: '2',
      mod_revision: '2',
      version: '1',
    },
  ]);
  expect(await post(address, '/v3/lease/keepalive', `{"ID":"${ID}"}\n{"ID":1}`)).toMatchObject([
    200,
    { result: { ID, TTL: '600' } },
    { result: { ID: '1' } },
  ]);
});

it('refuses other methods and paths', async () => {
  const statusOf = async (path: string) => (await post(address, path, '', { method: 'GET' }))[0];
  expect([await statusOf('/v3/kv/put'), await statusOf('/etcdserverpb.KV/Put')]).toEqual([405, 404]);
});

it.for(spellings)('takes $field: $spelling only if etcd does', async ({ field, spelling, status }) => {
  expect((await post(address, '/v3/kv/range', `{"key":"${key}","${field}":${spelling}}`))[0]).toBe(status);
});

it('reads escapes in names and in base64, however many', async () => {
  const body = `{"k\\u0065y":"\\/w==","value":"${'\\/'.repeat(400_000)}"}`;
  expect((await post(address, '/v3/kv/put', body))[0]).toBe(200);
  expect((await post(address, '/v3/kv/range', { key: '/w==' }))[1]).toMatchObject({
    kvs: [{ value: '/'.repeat(400_000) }],
  });
});

it('returns a range of several pages as one object', async () => {
  const kvs = ['p1', 'p2', 'p3', 'p4'].map((name) => ({
    key: base64(name),
    value: base64(name.repeat(300_000)),
  }));
  for (const pair of kvs) await post(address, '/v3/kv/put', pair);
  expect(await post(address, '/v3/kv/range', { key: base64('p'), rangeEnd: base64('q') })).toMatchObject([
    200,
    { kvs, count: '4' },
  ]);
});

it.for([
  ['kv/put', '', 400, 'etcdserver: key is not provided'],
  ['kv/put', '{"key":', 400, 'ends within its JSON'],
  ['kv/put', '{key}', 400, 'is not JSON'],
  ['kv/txn', { success: [{ request_put: { key: 'a' } }] }, 400, 'success[0].request_put.key must be base64'],
  ['kv/txn', { compare: [{ key, target: 'mod' }] }, 400, 'target must be one of VERSION, CREATE'],
  ['kv/txn', { compare: [{ key, version: 1, lease: 1 }] }, 400, 'lease must be left out beside version'],
  [
    'kv/txn',
    `${'{"success":[{"request_txn":'.repeat(3_000)}{}${'}]}'.repeat(3_000)}`,
    400,
    'too many operations',
  ],
  ['kv/txn', `{"success":[${'{},'.repeat(99_000)}{}]}`, 400, 'too many operations'],
  ['kv/range', `{"a":[${'0,'.repeat(200_000)}0]}`, 400, 'items of JSON'],
  ['kv/range', `{"a":${'['.repeat(10_000)}`, 400, 'nested 10000 levels deep'],
  ['watch', '{"create_request":{"start_revision":8.9927500729351e+14}}', 400, 'or an exponent'],
  ['maintenance/alarm', '{"memberID":-1}', 400, 'an unsigned integer'],
  ['kv/put', { key, value: 'A'.repeat(2_900_000) }, 429, 'larger than max'],
  ['kv/put', { key, value: 'A'.repeat(5_000_000) }, 429, 'bytes of JSON'],
  ['watch', '[]', 400, '"grpc_code":3'],
] as const)('refuses a wrong request (%#: %s)', async ([path, body, status, cause]) => {
  const [found, answer] = await post(address, `/v3/${path}`, body, { agent: false });
  expect([found, JSON.stringify(answer)]).toEqual([status, expect.stringContaining(cause)]);
});

it('refuses web pages', async () => {
  expect((await post(address, '/v3/kv/put', { key }, { headers: { origin: 'null' } }))[0]).toBe(403);
});

it('finds the objects of a body that arrives byte by byte', () => {
  const reader = new ObjectReader();
  const objects = ['{"a":"}\\"\\\\"}', ' {"b":[{}]}'];
  expect(
    [...Buffer.from(objects.join(''))].flatMap((byte) => reader.read(Buffer.of(byte), 9)).map(String),
  ).toEqual(objects);
});

it('streams events until the client leaves or the server stops, and then returns all memory', async (context) => {
  const api = await serveEtcdDuring(context, cluster);
  const watch = { create_request: { key, filters: ['NOPUT'] } };
  await once((await open(address, '/v3/watch', watch)).destroy(), 'close');
  const lines = createInterface(await open(api.address, '/v3/watch', watch))[Symbol.asyncIterator]();
  const next = async (): Promise<unknown> => JSON.parse((await lines.next()).value as string);
  expect(await next()).toMatchObject({ result: { created: true } });
  for (const path of ['put', 'deleterange']) await post(api.address, `/v3/kv/${path}`, { key });
  expect(await next()).toMatchObject({ result: { events: [{ type: 'DELETE', kv: { key } }] } });
  await api.close();
  expect(await next()).toMatchObject({ error: { grpc_code: 14, http_code: 503 } });
  expect((await post(address, '/health', '', { method: 'GET' }))[0]).toBe(503);
  const line = await lineOfLeader(cluster);
  await until('all memory to return', () => line.isIdle);
});
