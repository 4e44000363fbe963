import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, vi } from 'vitest';
import { problemOf } from '../../../systems/raftkvs/gateway/problems.ts';
import { serveApi } from '../../../systems/raftkvs/http/serve.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, silentLogger, TestCluster, until } from './cluster.ts';
import { fillRoom, lineOfLeader, otherClaim } from './full-line.ts';
import { refusal, send, TestApi } from './http-api.ts';

useVirtualTime();

const value = 'x'.repeat(200_000);

describe('the HTTP API', () => {
  it('makes large bodies and answers wait while its memory is full, but not small ones', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const api = await TestApi.start(cluster, 1);
    context.onTestFinished(api.close);
    await api.send('PUT /v1/keys/large', { value });
    const line = await lineOfLeader(cluster);
    await until('an idle line', () => line.isIdle);
    const free = fillRoom(line);
    const join = vi.spyOn(line, 'join');
    const chunked = { headers: { 'transfer-encoding': 'chunked' } };
    const replies = Promise.all([
      api.send('PUT /v1/keys/a', { value }),
      api.send('PUT /v1/keys/b', { value }, chunked),
      api.send('GET /v1/keys/large'),
      api.send('GET /v1/keys?prefix=large'),
    ]);
    await until(
      'four requests to wait',
      () => join.mock.calls.filter(([{ need }]) => Number(need) > 0).length === 4,
    );
    expect(await api.send('PUT /v1/keys/small', { value: '1' })).toMatchObject({ status: 200 });
    expect(await api.send('GET /v1/keys/a')).toMatchObject({ status: 404 });
    free();
    expect((await replies).map(({ status }) => status)).toEqual([200, 200, 200, 200]);
    await until('all memory to return', () => line.isIdle);
  });

  it('answers pipelined requests one by one, and frees those of a client that leaves', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const api = await TestApi.start(cluster, 1);
    context.onTestFinished(api.close);
    await api.send('PUT /v1/keys/large', { value });
    const line = await lineOfLeader(cluster);
    await until('an idle line', () => line.isIdle);
    const free = fillRoom(line);
    const join = vi.spyOn(line, 'join');
    const head = 'GET /v1/keys/large HTTP/1.1\r\nHost: localhost\r\n';
    const staying = connect(api.port, '127.0.0.1');
    const leaving = connect(api.port, '127.0.0.1');
    for (const socket of [staying, leaving])
      socket.write(`${head}\r\n${head}\r\n${head}Connection: close\r\n\r\n`);
    await until(
      'six requests to wait',
      () => join.mock.calls.filter(([{ need }]) => Number(need) > 0).length === 6,
    );
    leaving.destroy();
    free();
    expect((await text(staying)).match(/HTTP\/1.1 200/gu)).toHaveLength(3);
    await until('all memory to return', () => line.isIdle);
  });

  it('refuses a large body during a flood, but not a small one', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const api = await TestApi.start(cluster, 1);
    context.onTestFinished(api.close);
    const line = await lineOfLeader(cluster);
    otherClaim(line).adjust(line.requests.limitBytes);
    expect(await api.send('PUT /v1/keys/a', { value })).toMatchObject(refusal(503, 'BUSY'));
    expect(await api.send('PUT /v1/keys/a', { value: '1' })).toMatchObject({ status: 200 });
  });

  it('says that an unanswered write may take effect, even while it closes', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 2 });
    const server = await cluster.leader();
    const { mailboxAddr: address } = await freeAddresses();
    const port = Number(address.split(':')[1]);
    const api = await serveApi(cluster.config, server, {
      address,
      timeoutMilliseconds: 500,
      logger: silentLogger(),
    });
    await until('an answer', async () => (await send(port, 'GET /v1/keys')).status === 200);
    await cluster.stopServer(3 - server.id);
    const arrival = vi.spyOn(server.security, 'authorize');
    const replies = Promise.all(
      ['GET', 'DELETE'].map((method) => send(port, `${method} /v1/keys/a`).catch(String)),
    );
    await until('both requests', () => arrival.mock.calls.length === 2);
    await api.close();
    expect(await replies).toMatchObject([refusal(503, 'NO_ANSWER'), refusal(503, 'NO_ANSWER', true)]);
  });

  it('hides the details of a bug, and says that its write may have taken effect', () => {
    expect(problemOf(new Error('secret')).body(true).error).toEqual({
      code: 'RAFTKVS_FAILED',
      message: expect.not.stringContaining('secret'),
      mayHaveTakenEffect: true,
    });
  });
});
