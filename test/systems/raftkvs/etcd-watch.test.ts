import { once } from 'node:events';
import { constants } from 'node:http2';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import type { WatchResponse } from '../../../systems/raftkvs/etcd/messages.ts';
import { WatchRoom } from '../../../systems/raftkvs/etcd/watch-room.ts';
import type { WatchSettings } from '../../../systems/raftkvs/etcd/watch.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, until } from './cluster.ts';
import { serveEtcdDuring } from './etcd-api.ts';
import { base64, open as openJson } from './etcd-json.ts';
import { eventsOf, WatchCall } from './etcd-watch-call.ts';

useVirtualTime();

const large = 'x'.repeat(900_000);

describe('the Watch service', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    const settings = quickSettings.replace(/snapshotEntries.*/u, '');
    cluster = await TestCluster.start({ servers: 1, clients: 1, settings });
  });
  afterAll(() => cluster.stop());

  async function served(context: TestContext, watches: Partial<WatchSettings> = {}) {
    const { address, client, close } = await serveEtcdDuring(context, cluster, 1, { watches });
    const put = async (key: string, value = ''): Promise<number> =>
      (await client.call('Put', { key, value })).header?.revision ?? 0;
    const open = (): WatchCall => new WatchCall(context, address);
    return { address, client, close, put, open, call: open() };
  }

  it('gives and takes ids as etcd does', async (context) => {
    const { call, put } = await served(context);
    const revision = await put('other');
    const created = { header: { revision }, created: true, canceled: false };
    expect(await call.create({ key: 'a', watchId: 1n })).toMatchObject({ ...created, watchId: 1n });
    expect(await call.create({ key: 'a' })).toMatchObject({ ...created, watchId: 0n });
    expect(await call.create({ key: 'a' })).toMatchObject({ ...created, watchId: 2n });
    const refused = { ...created, canceled: true, watchId: -1n };
    expect(await call.create({ key: 'a', watchId: 2n })).toMatchObject({
      ...refused,
      cancelReason: 'mvcc: duplicate watch ID provided on the WatchStream',
    });
    expect(await call.create({ key: 'b', rangeEnd: 'b' })).toMatchObject({
      ...refused,
      cancelReason: 'mvcc: watcher range is empty',
    });
    for (const watchId of [7n, 1n]) call.send({ cancelRequest: { watchId } });
    call.send({});
    expect(await call.next()).toMatchObject({ header: { revision }, watchId: 1n, canceled: true });
    await put('a');
    expect((await call.untilProgress()).map(({ watchId }) => watchId)).toEqual([0n, 2n, -1n]);
  });

  it('applies ranges, filters, previous pairs and start revisions', async (context) => {
    const { call, client, put } = await served(context);
    const first = await put('f/1', 'a');
    const range = { key: 'f/', rangeEnd: 'f0' };
    const requests = [
      { key: 'f/1', prevKv: true },
      { ...range, filters: [0] },
      { ...range, filters: [1, 9] },
      { key: '', rangeEnd: '\0', startRevision: first + 3 },
      { ...range, startRevision: first, prevKv: true },
    ];
    for (const request of requests) await call.create(request);
    await put('f/1', 'b');
    await put('f/2', 'c');
    await client.call('DeleteRange', range);
    const responses = await call.untilProgress();
    expect(requests.map((_, id) => eventsOf(responses, BigInt(id)))).toEqual([
      ['put f/1=b was a', 'delete f/1 was b'],
      ['delete f/1', 'delete f/2'],
      ['put f/1=b', 'put f/2=c'],
      ['delete f/1', 'delete f/2'],
      ['put f/1=a', 'put f/1=b was a', 'put f/2=c', 'delete f/1 was b', 'delete f/2 was c'],
    ]);
    expect(responses.at(-1)?.header?.revision).toBe(first + 3);
  });

  it('reports a put that follows on the same connection without waiting for the watch', async (context) => {
    const { client, put } = await served(context);
    await put('hasty', 'before');
    const stream = client.stream('Watch').on('error', () => undefined);
    const values: (string | undefined)[] = [];
    stream.on('data', ({ events }: WatchResponse) => values.push(...events.map(({ kv }) => kv?.value)));
    await once(stream, 'metadata');
    const created = once(stream, 'data');
    stream.write({ createRequest: { key: 'hasty' } });
    await Promise.all([put('hasty', 'behind'), created]);
    await put('hasty', 'last');
    while (!values.includes('last')) await once(stream, 'data');
    expect(values).toEqual(['behind', 'last']);
  });

  it('cancels a watch that starts below the compacted revision', async (context) => {
    const { call, client, put } = await served(context);
    const revision = await put('a');
    await client.call('Compact', { revision });
    expect(await call.create({ key: 'a', startRevision: revision - 1 })).toMatchObject({ canceled: false });
    expect(await call.next()).toMatchObject({ watchId: 0n, canceled: true, compactRevision: revision });
  });

  it('reports progress that is neither ahead of an event nor behind one', async (context) => {
    const { call, put } = await served(context);
    await call.create({ key: 'quiet' });
    const startRevision = await put('p', large);
    await put('p', large);
    await put('p', large);
    call.send({ createRequest: { key: 'p', startRevision } });
    let last = startRevision + 2;
    const writing = (async () => {
      while (last < startRevision + 60) last = await put('p');
    })();
    for (let seen = startRevision - 1; seen < startRevision + 60;) {
      const least = last;
      const responses = await call.untilProgress();
      for (const { kv } of responses.flatMap(({ events }) => events)) expect(kv?.modified).toBe(++seen);
      expect(responses.at(-1)?.header?.revision).toBe(seen);
      expect(seen).toBeGreaterThanOrEqual(least);
    }
    await writing;
  });

  it('notifies a quiet watch of progress, if it has asked for that', async (context) => {
    const { call, put } = await served(context, { progressMilliseconds: 20 });
    await call.create({ key: 'quiet' });
    await call.create({ key: 'quiet', progressNotify: true });
    for (let revision = await put('other'), seen = 0; seen < revision;) {
      const response = await call.next();
      expect(response).toMatchObject({ watchId: 1n, events: [] });
      seen = response.header?.revision ?? 0;
    }
  });

  it('gives a watch no progress below its start', async (context) => {
    const { call, put } = await served(context, { progressMilliseconds: 20 });
    const revision = await put('other');
    await call.create({ key: 'later', startRevision: revision + 9, progressNotify: true });
    await call.create({ key: 'now' });
    await new Promise((resolve) => setTimeout(resolve, 100));
    call.send({ progressRequest: {} });
    expect(await call.next()).toMatchObject({ watchId: 1n, header: { revision } });
    expect(await call.create({ key: 'a' })).toMatchObject({ created: true });
  });

  it('gives a last notification when the server stops, to the watches that take them', async (context) => {
    const { call, put, close } = await served(context);
    await call.create({ key: 'quiet' });
    await call.create({ key: 'quiet', progressNotify: true });
    const revision = await put('other');
    void close();
    expect(await call.next()).toMatchObject({ watchId: 1n, header: { revision } });
  });

  it('splits a large revision only for a watch that takes fragments', async (context) => {
    const { call, client, put } = await served(context);
    for (const key of ['g1', 'g2', 'g3']) await put(key, large);
    const range = { key: 'g', rangeEnd: 'h', prevKv: true };
    for (const fragment of [true, false]) await call.create({ ...range, fragment });
    await client.call('DeleteRange', { ...range, prevKv: false });
    const responses = (await call.untilProgress()).slice(0, -1);
    expect(responses.map(({ watchId, fragment, events }) => [watchId, fragment, events.length])).toEqual([
      [0n, true, 2],
      [0n, false, 1],
      [1n, false, 3],
    ]);
  });

  it('serves thousands of watches on a stream that has sent its last request, up to the limit', async (context) => {
    const { call, open, put } = await served(context, { watches: 2_000, keyCharacters: 5_000 });
    for (let count = 0; count < 2_001; count++) call.send({ createRequest: { key: 'm' } });
    call.stream.end();
    const ids = async (): Promise<number[]> => {
      const found: number[] = [];
      while (found.length < 2_000) found.push(Number((await call.next()).watchId));
      return found;
    };
    expect(await ids()).toEqual([...Array(2_000).keys()]);
    const full = { canceled: true, cancelReason: expect.stringContaining('too many watches') as string };
    expect(await call.next()).toMatchObject(full);
    await put('m');
    expect(new Set(await ids()).size).toBe(2_000);
    call.stream.close(constants.NGHTTP2_CANCEL);
    const other = open();
    await until('room for a watch', async () => !(await other.create({ key: 'm' })).canceled);
    expect(await other.create({ key: 'm'.repeat(5_000) })).toMatchObject(full);
  });

  it('waits for clients that do not read, and resets the oldest when their responses fill the memory', async (context) => {
    const { call, open, put } = await served(context, { unreadBytes: 1.5 * large.length });
    const oldest = open();
    const sharing = [open(), open(), open()];
    await Promise.all([oldest.create({ key: 's0' }), call.create({ key: 's', rangeEnd: 't' })]);
    for (const slow of sharing) await slow.create({ key: 's1' });
    const reset = new Promise((resolve) => oldest.stream.on('close', resolve));
    for (const key of ['s0', 's1', 's1', 's1', 's1']) {
      await put(key, large);
      expect((await call.next()).events).toMatchObject([{ kv: { key } }]);
    }
    await reset;
    expect(oldest.stream.rstCode).toBe(constants.NGHTTP2_INTERNAL_ERROR);
    for (const slow of sharing) expect(eventsOf(await slow.untilProgress(), 0n)).toHaveLength(4);
  });

  it('makes clients that read wait for memory, and cuts none off', async (context) => {
    const { open, put } = await served(context, { unreadBytes: large.length / 4 });
    const keys = ['r0', 'r1', 'r2', 'r3'];
    const startRevision = (await put('other')) + 1;
    for (const key of keys) await put(key, large);
    const holds = vi.spyOn(WatchRoom.prototype, 'wait');
    context.onTestFinished(() => holds.mockRestore());
    const read = async (key: string): Promise<unknown> => {
      const call = open();
      await call.create({ key, startRevision });
      return (await call.next()).events.map(({ kv }) => kv?.key);
    };
    expect(await Promise.all(keys.map(read))).toEqual(keys.map((key) => [key]));
    expect(holds).toHaveBeenCalled();
  });

  it('shares the bytes of an event between JSON watchers, whatever their ids and options', async (context) => {
    const { address, put } = await served(context);
    const options = [{}, { watch_id: 7 }, { fragment: true }, { filters: ['NODELETE'] }];
    const watchers = await Promise.all(
      options.map(async (more) => {
        const response = await openJson(address, '/v3/watch', {
          create_request: { key: base64('j'), ...more },
        });
        context.onTestFinished(() => void response.on('error', () => undefined).destroy());
        const lines = createInterface(response)
          .on('error', () => undefined)
          [Symbol.asyncIterator]();
        await lines.next();
        return lines;
      }),
    );
    const holds = vi.spyOn(WatchRoom.prototype, 'hold');
    context.onTestFinished(() => holds.mockRestore());
    await put('j', large);
    for (const lines of watchers)
      expect(JSON.parse((await lines.next()).value as string)).toMatchObject({
        result: { events: [{ kv: { key: base64('j'), value: base64(large) } }] },
      });
    const parts = holds.mock.calls.flatMap(([, held]) => held.filter(({ length }) => length > large.length));
    expect(parts).toHaveLength(options.length);
    expect(new Set(parts).size).toBe(1);
  });

  it('sends each JSON response as one chunk of HTTP/1, also a long one', async (context) => {
    const { address, put, close } = await served(context);
    const [host, port] = address.split(':');
    const body = JSON.stringify({ create_request: { key: base64('c') } });
    const socket = createConnection(Number(port), host);
    socket.write(`POST /v3/watch HTTP/1.1\r\nhost: a\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
    let text = '';
    socket.on('data', (chunk: Buffer) => (text += chunk.toString()));
    await until('the watch', () => text.includes('created'));
    await put('c', large);
    await until('the event', () => text.endsWith(']}}\n\r\n'));
    await Promise.all([once(socket, 'close'), close()]);
    const chunks = [...text.matchAll(/^([\da-f]+)\r\n(.*\n)\r\n/gmu)];
    expect(chunks.map(([, size = '', line = '']) => parseInt(size, 16) - line.length)).toEqual([0, 0, 0]);
    expect(text.endsWith('\r\n0\r\n\r\n')).toBe(true);
  });

  it('ends its streams with a status that makes clients move when the server stops', async (context) => {
    const { call, close } = await served(context);
    await call.create({ key: 'a' });
    const ended = Promise.all([once(call.stream, 'trailers'), close()]);
    await expect(call.next()).rejects.toThrow('the stream has ended');
    call.stream.close();
    expect((await ended)[0][0]).toMatchObject({ 'grpc-status': '14' });
  });
});

it('a client that reads slowly keeps its stream, and one that has stopped loses it', () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  try {
    const room = new WatchRoom({ watches: 9, keyCharacters: 9, unreadBytes: 1_000, stuckMilliseconds: 800 });
    const slow = { sentBytes: 0, reset: vi.fn() };
    const stuck = { sentBytes: 0, reset: vi.fn() };
    room.hold(slow, [Buffer.alloc(1_100)]);
    room.hold(stuck, [Buffer.alloc(1_100)]);
    expect([room.admits(100), room.admits(1_000_000)]).toEqual([true, false]);
    const retry = vi.fn();
    room.wait(retry);
    for (; slow.sentBytes < 10; slow.sentBytes += 1) vi.advanceTimersByTime(500);
    expect([slow.reset, stuck.reset, retry].map(({ mock }) => mock.calls.length)).toEqual([0, 1, 1]);
  } finally {
    vi.useRealTimers();
  }
});
