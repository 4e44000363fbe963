import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { describe, expect, it, vi } from 'vitest';
import { Capacity } from '../../../systems/raftkvs/gateway/capacity.ts';
import { capacityOf } from '../../../systems/raftkvs/gateway/front.ts';
import { problemOf } from '../../../systems/raftkvs/gateway/problems.ts';
import { serveApi } from '../../../systems/raftkvs/http/serve.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, silentLogger, TestCluster, until } from './cluster.ts';
import { refusal, send, TestApi } from './http-api.ts';

useVirtualTime();

const busy = 'too many requests';

describe('the capacity of a server', () => {
  it('admits 4,096 requests, and takes back the room of one that fails', async () => {
    const capacity = new Capacity(100);
    for (let count = 1; count < 4_096; count += 1) capacity.enter();
    const request = (...chunks: number[]) =>
      capacity.admit((reserve) => Promise.resolve(chunks.forEach(reserve)));
    await expect(request(60, 41)).rejects.toThrow(busy);
    await expect(request(60, 40)).resolves.toBeUndefined();
    capacity.enter();
    await expect(request()).rejects.toThrow(busy);
  });

  it.each(['finish', 'close', 'close and finish'])('counts an unread answer until %s', (events) => {
    const capacity = new Capacity(20_000);
    const socket = new EventEmitter();
    const response = Object.assign(new EventEmitter(), { req: { socket } });
    capacity.hold(response as ServerResponse, 20_000);
    expect(() => capacity.take(1)).toThrow(busy);
    for (const event of events.split(' and ')) (event === 'close' ? socket : response).emit(event);
    expect(() => capacity.take(20_000)).not.toThrow();
    expect(() => capacity.take(1)).toThrow(busy);
  });
});

describe('the HTTP API', () => {
  it('refuses bodies and large answers while its memory is full', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const api = await TestApi.start(cluster, 1);
    context.onTestFinished(api.close);
    await api.send('PUT /v1/keys/a', { value: 'x'.repeat(20_000) });
    const capacity = capacityOf(await cluster.leader());
    capacity.take(capacity.limitBytes);
    expect(await api.send('PUT /v1/keys/a', { value: '' })).toMatchObject(refusal(503, 'BUSY'));
    expect(await api.send('GET /v1/keys/a')).toMatchObject(refusal(503, 'BUSY'));
    expect(await api.send('DELETE /v1/keys/a')).toMatchObject({ body: { deleted: true } });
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
