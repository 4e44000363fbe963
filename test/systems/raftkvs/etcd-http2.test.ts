/** The etcd port's HTTP/2 with an echo behind it, against node:http2's client and against raw frames. */
import { once } from 'node:events';
import { connect, constants } from 'node:http2';
import type { ClientHttp2Session, Settings } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import type { AddressInfo } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { Exchange, Fields, Receiver } from '../../../systems/raftkvs/etcd/exchange.ts';
import { encodeFields } from '../../../systems/raftkvs/etcd/http2/hpack.ts';
import { errors, preface, types, words } from '../../../systems/raftkvs/etcd/http2/wire.ts';
import { EtcdPort } from '../../../systems/raftkvs/etcd/port.ts';
import { seededRandom } from '../../seeded-random.ts';

const seed = Number(process.env['SEED'] ?? 1);
const open = new Set<Exchange>();

/** `/headers` answers before the request has ended. */
function echo(exchange: Exchange): Receiver {
  open.add(exchange);
  exchange.respond({ ':status': '200' });
  if (exchange.headers.get(':path') === '/headers') {
    exchange.write([Buffer.from(JSON.stringify(Object.fromEntries(exchange.headers)))]);
    exchange.end();
  }
  return {
    onData: (chunk) => exchange.write([chunk], () => exchange.allow(50_000)),
    onEnd: () => exchange.end({ long: 'x'.repeat(300) }),
    onClose: () => open.delete(exchange),
  };
}

const port = new EtcdPort({ createServer: (plain) => plain() }, echo);
const number = (): number => (port.listener.address() as AddressInfo).port;
beforeAll(async () => void (await once(port.listener.listen(0, '127.0.0.1'), 'listening')));
afterAll(() => port.close(0));
afterEach(() => expect.poll(() => open.size).toBe(0));

function dial(settings: Settings = {}): ClientHttp2Session {
  const options = { settings, maxSessionMemory: 100, paddingStrategy: constants.PADDING_STRATEGY_MAX };
  const session = connect(`http://127.0.0.1:${number()}`, options);
  onTestFinished(() => session.destroy());
  return session;
}

function frame(type: number, bits: number, id: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([words(256 * payload.length + type), Buffer.of(bits), words(id), payload]);
}

const usual = { ':method': 'POST', ':scheme': 'http', ':path': '/' };

function request(id: number, fields: Fields = usual): Buffer {
  return frame(types.headers, 4, id, encodeFields(fields));
}

function setting(name: number, value: number): Buffer {
  return frame(types.settings, 0, 0, Buffer.concat([Buffer.of(0, name), words(value)]));
}

/** Sends frames and then a forbidden one. Returns the frames that came back. */
async function replies(...frames: Buffer[]): Promise<{ type: number | undefined; payload: Buffer }[]> {
  const socket = connectTcp(number(), '127.0.0.1');
  socket.write(Buffer.concat([preface, ...frames, frame(types.ping, 0, 0)]));
  const found = [];
  for (let rest = await buffer(socket); rest.length > 0; rest = rest.subarray(9 + rest.readUIntBE(0, 3)))
    found.push({ type: rest[3], payload: rest.subarray(9, 9 + rest.readUIntBE(0, 3)) });
  return found;
}

it(`reads compressed headers with any bytes and any authority, from seed ${seed}`, async () => {
  const session = dial({ headerTableSize: 0 });
  const random = seededRandom(seed);
  for (let byte = 32; byte < 256; byte += 1) {
    const headers = {
      ':path': '/headers',
      ':authority': '#initially=[127.0.0.1:1;127.0.0.1:2]',
      byte: `0000000000${String.fromCharCode(byte)}0000000000`,
      [`name-${Math.floor(9 * random())}`]: 'ab'.repeat(200 * Math.floor(3 * random())),
    };
    expect(JSON.parse(await text(session.request(headers)))).toMatchObject(headers);
  }
});

it('keeps within the windows of both sides, also when they change', async () => {
  const session = dial({ initialWindowSize: 0 });
  const bodies = [0, 1, 16_384, 70_000, 4_500_000].map((length) => Buffer.alloc(length, `${length}, `));
  const streams = bodies.map((body) => session.request({ ':method': 'POST' }).end(body));
  const echoes = Promise.all(streams.map((stream) => buffer(stream)));
  await Promise.all(streams.map((stream) => once(stream, 'response')));
  session.settings({ initialWindowSize: 30_000 });
  expect(Buffer.concat(await echoes).equals(Buffer.concat(bodies))).toBe(true);
});

it('resets a stream whose response has ended before its request', async () => {
  const stream = dial().request({ ':method': 'POST', ':path': '/headers' });
  await once(stream.resume(), 'close');
  expect(stream.rstCode).toBe(errors.none);
});

it('lets an upload of a known length finish before an early response, as curl needs', async () => {
  const session = dial();
  const stream = session.request({ ':method': 'POST', ':path': '/headers', 'content-length': 500_000 });
  await once(stream.end(Buffer.alloc(500_000)), 'response');
  expect(session.socket.bytesWritten).toBeGreaterThan(500_000);
  expect(await text(stream)).toContain('/headers');
});

it('keeps no headers of a request whose answer stays unread', async () => {
  const session = dial({ initialWindowSize: 0 });
  await once(session.request({ ':path': '/headers' }), 'response');
  expect([...open].map(({ headers }) => headers.size)).toEqual([0]);
  session.destroy();
});

it('keeps a connection through any number of cancellations', async () => {
  const cancelled = Array.from({ length: 17_000 }, (_, n) =>
    Buffer.concat([request(2 * n + 1), frame(types.reset, 0, 2 * n + 1, words(8))]),
  );
  const kinds = (await replies(Buffer.concat(cancelled), frame(types.ping, 0, 0, words(1, 2)))).map(
    ({ type }) => type,
  );
  expect(kinds).toContain(types.ping);
  expect(kinds).not.toContain(types.reset);
});

it.for([
  ['data before headers', 'protocol', [frame(types.data, 0, 1)]],
  ['an even id', 'protocol', [request(2)]],
  ['a lower id', 'protocol', [request(3), request(1)]],
  ['ENABLE_PUSH 2', 'protocol', [setting(2, 2)]],
  ['a huge limit on frames', 'protocol', [setting(5, 2 ** 24)]],
  ['an acknowledgement with settings', 'frameSize', [frame(types.settings, 1, 0, Buffer.alloc(6))]],
  ['interrupted headers', 'protocol', [frame(types.headers, 0, 1), request(3)]],
  ['too much padding', 'protocol', [request(1), frame(types.data, 8, 1, Buffer.of(1))]],
  ['an unknown index', 'compression', [frame(types.headers, 4, 1, Buffer.of(0x80 + 62))]],
  [
    'the forbidden Huffman word',
    'compression',
    [frame(types.headers, 4, 1, Buffer.of(1, 0x84, 255, 255, 255, 255))],
  ],
  ['a huge window', 'flowControl', [frame(types.windowUpdate, 0, 0, words(2 ** 31 - 1))]],
  [
    'endless headers',
    'excessiveLoad',
    [frame(types.headers, 0, 1), Buffer.alloc(2_700, frame(types.continuation, 0, 1))],
  ],
] as const)('ends a connection after %s', async ([, error, frames]) => {
  const farewell = (await replies(...frames)).at(-1)?.payload;
  expect(farewell?.readUInt32BE(4)).toBe(errors[error]);
  expect(String(farewell)).not.toContain(`type ${types.ping} is out of place`);
});

const fiveBytes = { ...usual, 'content-length': '5' };

it.for([
  ['a capital in a name', [request(1, { ...usual, Name: 'a' })]],
  ['a line break in a value', [request(1, { ...usual, name: 'a\nb' })]],
  ['a header of HTTP/1', [request(1, { ...usual, connection: 'close' })]],
  ['a late pseudo-header', [request(1, { name: 'a', ...usual })]],
  ['an unknown pseudo-header', [request(1, { ...usual, ':status': '200' })]],
  ['no method', [request(1, { ':scheme': 'http', ':path': '/' })]],
  ['a length that is no number', [request(1, { ...usual, 'content-length': '-1' })]],
  ['more data than its length', [request(1, fiveBytes), frame(types.data, 0, 1, Buffer.alloc(6))]],
  ['less data than its length', [request(1, fiveBytes), frame(types.data, 1, 1, Buffer.alloc(4))]],
  ['pseudo-headers as trailers', [request(1), frame(types.headers, 5, 1, encodeFields(usual))]],
] as const)('resets a stream with %s', async ([, frames]) => {
  expect(await replies(...frames)).toContainEqual({ type: types.reset, payload: words(errors.protocol) });
});

it('ignores trailers that cross the end of their stream', async () => {
  const trailers = frame(types.headers, 5, 1, encodeFields({ name: 'a' }));
  const found = await replies(
    request(1),
    frame(types.reset, 0, 1, words(8)),
    trailers,
    frame(types.ping, 0, 0, words(1, 2)),
  );
  expect(found.map(({ type }) => type)).toContain(types.ping);
});

it('resets a stream that ignores its window', async () => {
  const data = frame(types.data, 0, 1, Buffer.alloc(16_384));
  const noEcho = frame(types.settings, 0, 0, Buffer.of(0, 4, 0, 0, 0, 0));
  expect(await replies(noEcho, request(1), data, data, data, data)).toContainEqual({
    type: types.reset,
    payload: words(errors.flowControl),
  });
});

it(`names the mistake in random frames, from seed ${seed}`, async () => {
  const random = seededRandom(seed);
  const below = (bound: number): number => Math.floor(bound * random());
  const noise = (): Buffer => Buffer.from(Array.from({ length: below(9) }, () => below(2) * below(256)));
  for (let count = Number(process.env['COUNT'] ?? 100); count > 0; count -= 1) {
    const frames = Array.from({ length: 4 }, () =>
      frame(below(11), below(64), [0, 1, 1, 3][below(4)] ?? 0, noise()),
    );
    const last = (await replies(request(1), ...frames)).findLast(({ type }) => type === types.goAway);
    expect(last?.payload.readUInt32BE(4) ?? errors.internal, String(last?.payload)).not.toBe(errors.internal);
  }
});
