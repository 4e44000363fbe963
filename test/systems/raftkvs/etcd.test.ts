import { once } from 'node:events';
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { methods, pathOf } from '../../../systems/raftkvs/etcd/messages.ts';
import type { RangeRequest, TxnRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../systems/raftkvs/etcd/protobuf.ts';
import { storedForm } from '../../../systems/raftkvs/protocol/bytes.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, quickSettings, TestCluster, until } from './cluster.ts';
import { etcdRefusal, serveEtcdDuring } from './etcd-api.ts';
import type { EtcdClient, TestEtcd } from './etcd-api.ts';
import { fillRoom, lineOfLeader } from './full-line.ts';
import { dial, framed, openCall, outcomeOf } from './etcd-wire.ts';

useVirtualTime();

const someLease = 'ffffffffffffffff';
const noSuchLease = '0000000000000001';
const invalid = (text: string): object => etcdRefusal(status.INVALID_ARGUMENT, text);
const put = (key: string, value = '') => ({ requestPut: { key, value } });

describe('the etcd API of one server', () => {
  const endings: (() => unknown)[] = [];
  let [cluster, api, client] = [] as unknown as [TestCluster, TestEtcd, EtcdClient];

  beforeAll(async () => {
    cluster = await TestCluster.start({ servers: 1, clients: 1, settings: quickSettings });
    api = await serveEtcdDuring(
      { onTestFinished: (end) => void endings.push(end as () => unknown) },
      cluster,
    );
    client = api.client;
    await client.call('LeaseGrant', { ttl: 600, id: someLease });
  });

  afterAll(async () => {
    await Promise.all(endings.map((end) => end()));
    await cluster.stop();
  });

  it('stores bytes in byte order, and text reads the same through the library', async () => {
    const keys = [[0x7f], [0x80], [0xc3, 0xa9], [0xff, 0]].map(
      (bytes) => `b/${storedForm(Buffer.from(bytes))}`,
    );
    for (const key of keys.toReversed()) await client.call('Put', { key, value: key });
    const { kvs } = await client.call('Range', { key: 'b/', rangeEnd: 'b0' });
    expect(kvs).toMatchObject(keys.map((key) => ({ key, value: key, version: 1 })));
    expect(await (await cluster.open()).store.get('b/é')).toBe('b/é');
    expect(await client.call('DeleteRange', { key: 'b/', rangeEnd: 'b0', prevKv: true })).toMatchObject({
      deleted: 4,
      prevKvs: kvs,
    });
  });

  it('runs a nested transaction at one revision', async () => {
    const revision = (await client.call('Put', { key: 't', value: '1' })).header?.revision ?? 0;
    const success = [put('t', '2'), { requestTxn: { success: [{ requestRange: { key: 't' } }] } }];
    expect(
      await client.call('Txn', { compare: [{ key: 't', target: 2, modRevision: revision }], success }),
    ).toMatchObject({
      header: { memberId: 1, revision: revision + 1 },
      succeeded: true,
      responses: [
        { responsePut: { header: { memberId: 0, revision: revision + 1 } } },
        { responseTxn: { responses: [{ responseRange: { kvs: [{ value: '2', version: 2 }] } }] } },
      ],
    });
  });

  it("grants, renews, lists and revokes leases within etcd's bounds", async () => {
    expect(await client.call('LeaseGrant', { ttl: -5 })).toMatchObject({ ttl: 2 });
    const { id } = await client.call('LeaseGrant', { ttl: 9e9 });
    await client.call('Put', { key: 'leased', lease: id });
    const { ttl, grantedTtl, keys } = await client.call('LeaseTimeToLive', { id, keys: true });
    expect([ttl < 9e9 && ttl > 9e9 - 100, grantedTtl, keys]).toEqual([true, 9e9, ['leased']]);
    expect((await client.call('LeaseLeases', {})).leases).toContainEqual({ id });
    await client.call('LeaseRevoke', { id });
    expect(await client.call('LeaseTimeToLive', { id })).toMatchObject({ id, ttl: -1 });
    expect(await client.call('Range', { key: 'leased' })).toMatchObject({ count: 0 });
    const stream = client.stream('LeaseKeepAlive');
    const answers = Array.from({ length: 300 }, (_, n) =>
      n % 3 ? { id: someLease, ttl: 600 } : { id, ttl: 0 },
    );
    for (const answer of answers) stream.write({ id: answer.id });
    expect(await stream.end().toArray()).toMatchObject(answers);
  });

  it('answers small calls, renews leases and creates watches while a large call waits for room', async (context) => {
    await client.call('Put', { key: 'large', value: 'x'.repeat(200_000) });
    const line = await lineOfLeader(cluster);
    await until('an idle line', () => line.room.usedBytes === 0);
    const free = fillRoom(line);
    context.onTestFinished(free);
    const onAnswer = vi.fn();
    const large = client.call('Range', { key: 'large' }).then(onAnswer);
    await client.call('Put', { key: 'small', value: '1' });
    expect(await client.call('Range', { key: 'small', rangeEnd: 'small0' })).toMatchObject({ count: 1 });
    const renewals = client.stream('LeaseKeepAlive');
    const watch = client.stream('Watch');
    renewals.write({ id: someLease });
    expect(await renewals.end().toArray()).toMatchObject([{ id: someLease, ttl: 600 }]);
    watch.write({ createRequest: { key: 'a' } });
    expect(await once(watch, 'data')).toMatchObject([{ created: true, canceled: false }]);
    watch.on('error', () => undefined).cancel();
    expect(onAnswer).not.toHaveBeenCalled();
    free();
    await large;
    expect(onAnswer).toHaveBeenCalledWith(expect.objectContaining({ count: 1 }));
  });

  it.for(['Range', 'Put', 'DeleteRange'] as const)('refuses a key above the limit in %s', async (name) => {
    const request = methods[name].request.encode({ key: storedForm(Buffer.alloc(1_900_000, 0xff)) });
    await expect(client.call(name, request)).rejects.toMatchObject(invalid('request is too large'));
  });

  const nested = (depth: number): Draft<TxnRequest> =>
    depth === 1 ? {} : { success: [{ requestTxn: nested(depth - 1) }] };
  const tooMany = invalid('too many operations in txn request');

  it.for([
    ['Authenticate', {}, etcdRefusal(status.FAILED_PRECONDITION, 'authentication is not enabled')],
    ['Range', {}, invalid('key is not provided')],
    ['Txn', { compare: [{}] }, invalid('key is not provided')],
    ['Range', { key: 'a', sortTarget: 9 }, invalid('invalid sort option')],
    ['Put', { key: 'none', ignoreValue: true }, invalid('key not found')],
    ['Put', { key: 'a', value: '1', ignoreValue: true }, invalid('value is provided')],
    ['Put', { key: 'a', lease: someLease, ignoreLease: true }, invalid('lease is provided')],
    ['Put', { key: 'a', lease: noSuchLease }, etcdRefusal(status.NOT_FOUND, 'requested lease not found')],
    ['Put', { key: 'a', value: 'x'.repeat(1_572_864) }, invalid('request is too large')],
    ['Put', { key: 'a', value: 'x'.repeat(2_097_152) }, { code: status.RESOURCE_EXHAUSTED }],
    ['Txn', { success: [put('a'), put('a')] }, invalid('duplicate key given in txn request')],
    ['Txn', { failure: Array.from({ length: 129 }, (_, n) => put(`k${n}`)) }, tooMany],
    ['Txn', nested(9), tooMany],
    ['Txn', nested(500), tooMany],
    ['Txn', Buffer.alloc(2_000_000, Buffer.of(0x12, 0)), tooMany],
    [
      'Txn',
      { success: [put('a'), { requestRange: { key: 'a', revision: 2 ** 63 - 1024 } }] },
      { code: status.OUT_OF_RANGE },
    ],
    [
      'Compact',
      { revision: 2 ** 62 },
      etcdRefusal(status.OUT_OF_RANGE, 'mvcc: required revision is a future revision'),
    ],
    ['LeaseGrant', { ttl: 9e9 + 1 }, etcdRefusal(status.OUT_OF_RANGE, 'too large lease TTL')],
    ['LeaseGrant', { id: someLease }, etcdRefusal(status.FAILED_PRECONDITION, 'lease already exists')],
    ['Range', Buffer.of(0x0a, 5, 1), { code: status.INTERNAL }],
    ['Range', Buffer.of(0x08, 1), { code: status.INTERNAL }],
    ['Range', Buffer.alloc(100_000, 0x7b), { code: status.INTERNAL }],
  ] as const)('refuses a wrong request (%#: %s)', async ([name, request, refusal]) => {
    await expect(client.call(name, request)).rejects.toMatchObject(refusal);
  });

  it('accepts eight levels of transactions, unknown fields and the extreme numbers', async () => {
    expect(await client.call('Txn', nested(8))).toMatchObject({ succeeded: true });
    await client.call('Put', Buffer.concat([methods.Put.request.encode({ key: 'e' }), Buffer.of(0x78, 1)]));
    const least = -(2 ** 63);
    const most = 2 ** 63 - 1024;
    const request = {
      key: 'e',
      limit: most,
      revision: least,
      minModRevision: least,
      maxCreateRevision: most,
    };
    expect((await client.call('Range', request)).kvs).toHaveLength(1);
  });

  it('reads a range of many pages whole, in any order and at one revision', async () => {
    const keys = Array.from({ length: 4_224 }, (_, n) => `p/${String(n).padStart(4, '0')}`);
    for (let start = keys.length - 128; start >= 0; start -= 128) {
      const success = keys.slice(start, start + 128).map((key) => put(key, key.slice(-1)));
      await client.call('Txn', { success });
    }
    const range = { key: 'p/', rangeEnd: 'p0' };
    const read = async (options: Draft<RangeRequest>) => {
      const { kvs, more, count } = await client.call('Range', { ...range, ...options });
      return [kvs.map(({ key }) => key), more, count];
    };
    expect(await read({ sortOrder: 2, limit: 2_000 })).toEqual([
      keys.toReversed().slice(0, 2_000),
      true,
      4_224,
    ]);
    const byValue = keys.toSorted((a, b) => Number(b.slice(-1)) - Number(a.slice(-1)));
    expect(await read({ sortOrder: 2, sortTarget: 4, keysOnly: true })).toEqual([byValue, false, 4_224]);
    const { header } = await client.call('Range', { key: 'p/' });
    const newest = { minCreateRevision: header?.revision, sortTarget: 2, limit: 3 };
    expect(await read(newest)).toEqual([keys.slice(0, 3), true, 4_224]);
    // Without a direction, etcd sorts only one key more than the limit.
    expect(await read({ sortTarget: 2, limit: 128 })).toEqual([
      [keys[128], ...keys.slice(0, 127)],
      true,
      4_224,
    ]);
    const [whole] = await Promise.all([
      client.call('Range', range),
      client.call('Put', { key: 'p/4223', value: 'new' }),
    ]);
    expect(whole.kvs.map(({ key }) => key)).toEqual(keys);
    expect(whole.kvs.at(-1)?.modified).toBeLessThanOrEqual(whole.header?.revision ?? 0);
  });

  it('reads the past in a transaction that writes, however many changes followed', async () => {
    const revision = (await client.call('Put', { key: 'old', value: 'then' })).header?.revision ?? 0;
    const others = Array.from({ length: 127 }, (_, n) => put(`old/${n}`));
    for (let round = 0; round < 8; round += 1)
      await client.call('Txn', { success: [put('old', 'now'), ...others] });
    const read = (at: number) => ({ requestRange: { key: 'old', revision: at } });
    const present = revision + 8;
    const answer = (value: string, at: number) => ({
      responseRange: { header: { revision: at }, count: 1, kvs: [{ value }] },
    });
    // Scanning the later changes for each would exceed the limit of a call.
    const reads = Array.from({ length: 120 }, () => read(revision));
    const compare = [{ key: 'old', target: 0, version: 1 }];
    const failure = [...reads, put('old', 'next'), { requestTxn: { success: [read(0), read(present)] } }];
    const transaction = client.call('Txn', { compare, success: [read(revision + 1)], failure });
    await expect(transaction).resolves.toMatchObject({
      succeeded: false,
      responses: [
        ...reads.map(() => answer('then', present)),
        { responsePut: {} },
        { responseTxn: { responses: [answer('next', present + 1), answer('now', present + 1)] } },
      ],
    });
    const future = [put('old', 'last'), read(present + 9)];
    await expect(client.call('Txn', { success: future })).rejects.toMatchObject({
      code: status.OUT_OF_RANGE,
    });
    expect(await client.call('Txn', { success: [read(0)], failure: future })).toMatchObject({
      responses: [answer('next', present + 1)],
    });
  });

  it('answers malformed and unknown calls, enforces deadlines, and counts them', async ({
    onTestFinished,
  }) => {
    const session = dial(api.address);
    onTestFinished(() => session.destroy());
    const outcome = (path: string, body: Buffer, headers = {}) =>
      outcomeOf(openCall(session, path, headers).end(body));
    const range = pathOf('Range');
    const request = framed(methods.Range.request.encode({ key: 'a' }));
    expect(await outcome('/etcdserverpb.Auth/UserAdd', request)).toMatch(/^12 .*UserAdd is not implemented/u);
    expect(await outcome(range, request, { 'grpc-encoding': 'gzip' })).toMatch(/^12 /u);
    expect(await outcome(range, request, { 'content-type': 'text/plain' })).toBe('HTTP 404');
    expect(await outcome(range, request.subarray(0, 6))).toMatch(/^13 /u);
    expect(await outcomeOf(openCall(session, range, { 'grpc-timeout': '5m' }))).toBe(
      '4 context deadline exceeded',
    );
    // Go's clients ping an idle connection, and etcd would end it for this many.
    for (let pings = 0; pings < 20; pings += 1) await new Promise((resolve) => session.ping(resolve));
    const bytewise = openCall(session, range);
    for (const byte of request) await new Promise((resolve) => bytewise.write(Buffer.of(byte), resolve));
    expect(await outcomeOf(bytewise.end())).toBe('0');
    expect(await cluster.servers.get(1)?.metrics()).toContain(
      'raftkvs_etcd_call_seconds_count{method="Range",code="DEADLINE_EXCEEDED"} 1',
    );
  });

  it('names the flag, the cause and the remedy if its address is busy', async (context) => {
    await expect(serveEtcdDuring(context, cluster, 1, { address: api.address })).rejects.toMatchObject({
      code: 'RAFTKVS_CANNOT_START',
      message: `--etcd ${api.address} is in use by another process: stop that process, or configure another address`,
    });
  });
});

it('lists the URL of each member, and ends the calls that require a leader when there is none', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  const advertisedAddress = (await freeAddresses()).mailboxAddr;
  const one = await serveEtcdDuring(context, cluster, 1);
  const two = await serveEtcdDuring(context, cluster, 2, { advertisedAddress });
  const urls = async () =>
    (await one.client.call('MemberList', {})).members.flatMap(({ clientUrls }) => clientUrls);
  await until('both URLs', async () => (await urls()).length === 2);
  const { header } = await one.client.call('Put', { key: 'a' });
  expect((await two.client.call('Range', { key: 'a' })).header).toMatchObject({
    clusterId: header?.clusterId,
    memberId: 2,
    revision: 2,
  });
  expect(header?.raftTerm).toBeGreaterThan(0);

  const stopped = two.client.stream('LeaseKeepAlive');
  await once(stopped, 'metadata');
  const [[error]] = await Promise.all([once(stopped.resume(), 'error') as Promise<unknown[]>, two.close()]);
  expect(error).toMatchObject(etcdRefusal(status.UNAVAILABLE, 'server stopped'));
  expect(cluster.servers.get(2)?.health().isReady).toBe(false);

  const needsLeader = { hasleader: 'true' };
  const noLeader = etcdRefusal(status.UNAVAILABLE, 'no leader');
  const ended = once(one.client.stream('LeaseKeepAlive', needsLeader).resume(), 'error');
  await cluster.stopServer(2);
  expect(await ended).toMatchObject([noLeader]);
  await expect(one.client.call('Range', { key: 'a' }, needsLeader)).rejects.toMatchObject(noLeader);
  expect(await one.client.call('Status', {})).toMatchObject({ leader: 0, errors: ['etcdserver: no leader'] });
  expect(await urls()).toEqual([`http://${one.address}`, `http://${advertisedAddress}`]);
  const hasty = await serveEtcdDuring(context, cluster, 1, { timeoutMilliseconds: 50 });
  await expect(hasty.client.call('Put', { key: 'a' })).rejects.toMatchObject(
    etcdRefusal(status.UNAVAILABLE, 'request timed out'),
  );
  const renewal = hasty.client.stream('LeaseKeepAlive').end({ id: someLease });
  expect(await once(renewal.resume(), 'error')).toMatchObject([noLeader]);
});

it('reports a size above zero, and the alarm of a full store', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1, settings: `${quickSettings}\nquota: 1MB` });
  const { client } = await serveEtcdDuring(context, cluster);
  expect(await client.call('Status', {})).toMatchObject({ dbSize: 1, errors: [] });
  await client.call('Put', { key: 'a', value: 'x'.repeat(1_100_000) });
  await expect(client.call('Put', { key: 'b' })).rejects.toMatchObject(
    etcdRefusal(status.RESOURCE_EXHAUSTED, 'mvcc: database space exceeded'),
  );
  expect((await client.call('Status', {})).errors).toEqual(['memberID:1 alarm:NOSPACE ']);
  expect((await client.call('Alarm', {})).alarms).toEqual([{ memberId: 1, alarm: 1 }]);
  await client.call('DeleteRange', { key: 'a' });
  expect((await client.call('Status', {})).errors).toEqual([]);
});

it('reports no revision in its status below one that it has answered with', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  const { client } = await serveEtcdDuring(context, cluster, 3 - (await cluster.leader()).id);
  for (let count = 0; count < 5; count += 1) {
    const { header } = await client.call('Put', { key: 'a' });
    expect((await client.call('Status', {})).header?.revision).toBe(header?.revision);
  }
});

it('drops a write whose deadline passes while it waits for a leader', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  const { client, address } = await serveEtcdDuring(context, cluster);
  await client.call('Put', { key: 'before' });
  await cluster.stopServer(2);
  await until('the loss of the leader', () => cluster.servers.get(1)?.glance().leader === null);
  const session = dial(address);
  context.onTestFinished(() => session.destroy());
  const write = (key: string, headers = {}): Promise<string> =>
    outcomeOf(openCall(session, pathOf('Put'), headers).end(framed(methods.Put.request.encode({ key }))));
  const hasty = write('hasty', { 'grpc-timeout': '200m' });
  const patient = write('patient');
  expect(await hasty).toBe('4 context deadline exceeded');
  await cluster.startServer(2);
  expect(await patient).toBe('0');
  await new Promise((resolve) => setTimeout(resolve, 2_000));
  expect((await client.call('Range', { key: 'a', rangeEnd: 'z' })).kvs).toMatchObject([
    { key: 'before' },
    { key: 'patient' },
  ]);
});
