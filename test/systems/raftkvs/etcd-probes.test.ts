/** The etcd port as supervisors, load balancers and scripts meet it. */
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RaftkvsError } from '../../../systems/raftkvs/errors.ts';
import { pathOf, RangeRequest } from '../../../systems/raftkvs/etcd/messages.ts';
import { Gateway } from '../../../systems/raftkvs/gateway/gateway.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, quickSettings, TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { open } from './etcd-json.ts';
import { dial, framed, openCall, outcomeOf } from './etcd-wire.ts';

useVirtualTime();

const healthy = '200 {"health":"true"}';

async function page(address: string, path: string, method = 'GET'): Promise<string> {
  const response = await open(address, path, '', { method, agent: false });
  return `${response.statusCode} ${await text(response)}`;
}

/** Sends a request, closes the sending half, and reads until the server closes the other. */
function halfClosed(address: string, request: string): Promise<string> {
  return text(connect(Number(address.split(':')[1]), '127.0.0.1').end(request));
}

it('stays alive without a majority, but is not ready', async (context) => {
  const cluster = await TestCluster.during(context);
  const { address, client } = await serveEtcdDuring(context, cluster);
  await client.call('Put', { key: 'a' });
  await until('readiness', async () => (await page(address, '/readyz')) === '200 ok\n');
  expect(await page(address, '/health')).toBe(healthy);
  expect(await page(address, '/livez?verbose')).toBe('200 [+]serializable_read ok\nok\n');

  await Promise.all([cluster.stopServer(2), cluster.stopServer(3)]);
  await until('the loss of the leader', () => cluster.statusOf(1).leader === null);
  const failure = '[-]linearizable_read failed: etcdserver: no leader\n';
  const expected = {
    '/livez': '200 ok\n',
    '/livez/serializable_read': '200 ok\n',
    '/health?exclude=NOSPACE&serializable=true': healthy,
    '/health?serializable=false': '503 {"health":"false","reason":"RAFT NO LEADER"}\n',
    '/readyz': `503 [+]data_corruption ok\n[+]serializable_read ok\n${failure}[+]non_learner ok\n\n`,
    '/readyz?exclude=unknown&exclude=linearizable_read': '200 ok\n',
    '/readyz/linearizable_read?exclude=linearizable_read': `503 ${failure}\n`,
    '/readyz/non_learner?verbose=false': '200 [+]non_learner ok\nok\n',
  };
  for (const [path, answer] of Object.entries(expected)) expect(await page(address, path), path).toBe(answer);
  expect(await page(address, '/livez/linearizable_read')).toMatch(/^404 /u);
});

it('reads through the leader for a probe, unless that would start the revisions', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const { address } = await serveEtcdDuring(context, cluster);
  await until('readiness', async () => (await page(address, '/readyz')) === '200 ok\n');
  const silence = new RaftkvsError('RAFTKVS_NO_ANSWER', 'no answer');
  const read = vi.spyOn(Gateway.prototype, 'execute').mockRejectedValue(silence);
  onTestFinished(() => read.mockRestore());
  expect(await page(address, '/readyz')).toMatch(/^503 .*failed: etcdserver: request timed out/su);
  expect(await page(address, '/health')).toBe(healthy);
  vi.spyOn(await cluster.leader(), 'historyExtent').mockReturnValue(undefined);
  expect(await page(address, '/readyz')).toBe('200 ok\n');
});

it('stays healthy at the quota, as 0.3.0 does', async (context) => {
  const cluster = await TestCluster.during(context, {
    servers: 1,
    settings: `${quickSettings}\nquota: 1MiB`,
  });
  const { address, client } = await serveEtcdDuring(context, cluster);
  await client.call('Put', { key: 'a', value: 'x'.repeat(1_100_000) });
  await expect(client.call('Put', { key: 'b' })).rejects.toThrow('database space exceeded');
  for (const path of ['/health', '/health?serializable=true', '/health?exclude=NOSPACE'])
    expect(await page(address, path), path).toBe(healthy);
  expect(await page(address, '/readyz')).toBe('200 ok\n');
});

it('names a learner as the cause', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const config = {
    ...cluster.config,
    servers: new Map([...cluster.config.servers, [2, await freeAddresses()]]),
  };
  await cluster.startServer(2, {}, config);
  const { address } = await serveEtcdDuring(context, { config, servers: cluster.servers }, 2);
  expect(await page(address, '/readyz/non_learner')).toBe(
    '503 [-]non_learner failed: not supported for learner\n\n',
  );
  expect(await page(address, '/health')).toMatch(/^503 /u);
});

it("takes etcd's methods, targets and headers, also from a client that closes its sending half", async (context) => {
  const { address } = await serveEtcdDuring(context, await TestCluster.during(context, { servers: 1 }));
  expect(await page(address, '/version')).toBe('200 {"etcdserver":"3.5.24","etcdcluster":"3.5.0"}');
  expect(await page(address, '/livez', 'POST')).toBe('405 Method Not Allowed\n');
  const expected = [
    ['OPTIONS /health HTTP/1.0\r\n\r\n', /^HTTP\/1.1 200 .*\r\n\r\n$/su],
    ['OPTIONS * HTTP/1.0\r\n\r\n', /^HTTP\/1.1 200 /u],
    ['HEAD /health HTTP/1.0\r\n\r\n', /^HTTP\/1.1 405 .*allow: GET\r\n.*\r\n\r\n$/su],
    ['GET http://etcd:2379/livez?verbose HTTP/1.1\r\nHost: etcd\r\n\r\n', /read ok\nok\n$/u],
    ['GET /livez HTTP/1.0\r\nAuthorization: Basic YTpi\r\n\r\n', /^HTTP\/1.1 200 /u],
    [`GET /livez HTTP/1.0\r\nLong: ${'x'.repeat(60_000)}\r\n\r\n`, /^HTTP\/1.1 200 /u],
    ['POST /v3/kv/put HTTP/1.0\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}', /"revision":"2"/u],
  ] as const;
  for (const [request, response] of expected) expect(await halfClosed(address, request)).toMatch(response);
  // A watch would never notice that its client has gone, so it ends.
  const watch = 'POST /v3/watch HTTP/1.0\r\nContent-Length: 33\r\n\r\n{"create_request":{"key":"YQ=="}}';
  expect(await halfClosed(address, watch)).not.toContain('error');
});

it('gives a gRPC status to metadata that are too large, and to a second message', async (context) => {
  const { address } = await serveEtcdDuring(context, await TestCluster.during(context, { servers: 1 }));
  const session = dial(address);
  onTestFinished(() => session.destroy());
  const message = framed(RangeRequest.encode({ key: 'a' }));
  const call = (headers = {}) => openCall(session, pathOf('Range'), headers);
  const metadata = (count: number) =>
    Object.fromEntries(Array.from({ length: count }, (_, n) => [`long-${n}`, '0'.repeat(1_000)]));
  const twice = call();
  twice.write(message);
  expect(await outcomeOf(twice.end(message))).toMatch(/^13 .*more than one message/u);
  expect(await outcomeOf(call().end(Buffer.concat([message, message])))).toMatch(/^13 /u);
  expect(await outcomeOf(call(metadata(60)).end(message))).toBe('0');
  expect(await outcomeOf(call(metadata(70)).end(message))).toMatch(/^8 raftkvs: the headers and metadata/u);
});
