import { describe, expect, it } from 'vitest';
import { Hub as HubClass } from '../../../runtime/net/hub.ts';
import type { Hub } from '../../../runtime/net/hub.ts';
import { FrameBuilder } from '../../../runtime/net/wire/frames.ts';
import { buildHello, frameKinds } from '../../../runtime/net/wire/protocol.ts';
import type { ConnectionHandler } from '../../../runtime/net/transport.ts';
import { encodeValue } from '../../../runtime/tla/index.ts';
import { codeOf } from '../../../runtime/testing/index.ts';
import { itInBulk } from '../../bulk.ts';
import { HubWorld, TextInbox, channelOptions, sendText, texts } from './hub-world.ts';

const A = 'a:1';
const B = 'b:1';
const preamble = (protocol: number, version = 1): Buffer =>
  Buffer.from([...Buffer.from('MPCAL\0'), version, protocol]);

function frame(build: (builder: FrameBuilder) => void): Buffer {
  const builder = new FrameBuilder();
  build(builder);
  return Buffer.concat(builder.finish());
}

const hello = frame((builder) =>
  buildHello(builder, { name: 'stranger', session: 's', target: B, link: '' }),
);
const opened = frame((builder) => {
  builder.begin();
  builder.integer(frameKinds.open);
  builder.integer(1);
  builder.block(encodeValue(2));
});
/** A data frame on channel 1, with messages numbered from `first`. */
const data = (first: number, ...payloads: readonly string[]): Buffer =>
  frame((builder) => {
    builder.begin();
    builder.integer(frameKinds.data);
    builder.integer(first);
    for (const payload of payloads) {
      builder.integer(1);
      builder.block(Buffer.from(payload));
    }
  });
const oneFrame = (...integers: readonly number[]): Buffer =>
  frame((builder) => {
    builder.begin();
    for (const integer of integers) builder.integer(integer);
  });

/** A simulated peer that writes raw chunks to `b:1`. Returns the state of its connection. */
function stranger(world: HubWorld, ...pieces: readonly Uint8Array[]): { closed: boolean } {
  const connection = world.network.connect({ host: 'b', port: 1 });
  const state = { closed: false };
  const handler: ConnectionHandler = {
    onOpen: () =>
      pieces.forEach((piece, index) => world.time.setTimer(index * 50, () => connection.write(piece))),
    onData: () => undefined,
    onDrain: () => undefined,
    onClose: () => (state.closed = true),
  };
  connection.start(handler);
  return state;
}

async function served(world: HubWorld): Promise<{ b: Hub; inbox: TextInbox }> {
  const b = await world.hub(B);
  const inbox = new TextInbox();
  b.register(2, inbox);
  return { b, inbox };
}

describe('raw input to a hub', () => {
  const reliable = preamble(1);
  const relaxed = preamble(2);
  const cases: readonly (readonly [string, string, readonly Uint8Array[]])[] = [
    ['another protocol', 'garbage', [Buffer.from('GET / HTTP/1.1\r\n\r\n')]],
    ['one wrong byte', 'garbage', [Buffer.from('M'), Buffer.from('Q')]],
    ['another version', 'version', [preamble(1, 9)]],
    ['an unknown protocol', 'version', [preamble(77)]],
    ['the monitor protocol', 'malformed', [preamble(3)]],
    ['nothing', 'handshakeTimeout', []],
    ['half a preamble', 'handshakeTimeout', [reliable.subarray(0, 5)]],
    ['no hello', 'handshakeTimeout', [reliable]],
    ['half a hello', 'handshakeTimeout', [reliable, hello.subarray(0, 9)]],
    ['a large frame instead of a hello', 'oversized', [reliable, data(1, 'x'.repeat(5_000))]],
    ['a frame over the limit', 'oversized', [relaxed, oversizedHeader()]],
    ['noise instead of a hello', 'checksum', [reliable, Buffer.alloc(100, 0x33)]],
    ['noise after the hello', 'checksum', [reliable, hello, Buffer.alloc(100, 0x33)]],
    ['data instead of a hello', 'malformed', [reliable, data(1, 'a')]],
    ['an empty frame', 'malformed', [reliable, oneFrame()]],
    ['an unknown frame', 'malformed', [reliable, hello, oneFrame(99)]],
    ['a hello that is cut short', 'malformed', [reliable, oneFrame(frameKinds.hello, 3, 65)]],
    ['data on a channel never opened', 'malformed', [reliable, hello, data(1, 'a')]],
    ['data out of order', 'malformed', [reliable, hello, opened, data(2, 'a')]],
    ['data numbered 0', 'malformed', [reliable, hello, opened, data(0, 'a')]],
    ['more than was granted', 'creditExceeded', [reliable, hello, opened, data(1, ...texts(17))]],
    ['an invalid message', 'badMessage', [reliable, hello, opened, data(1, 'invalid')]],
    ['an undecodable mailbox id', 'badMessage', [reliable, hello, oneFrame(frameKinds.open, 1, 1, 255)]],
    ['a channel numbered 0', 'malformed', [reliable, hello, oneFrame(frameKinds.open, 0, 1, 255)]],
    [
      'a channel opened for two mailboxes',
      'malformed',
      [reliable, hello, opened, oneFrame(frameKinds.open, 1, 1, 1)],
    ],
    ['relaxed data on a channel never opened', 'malformed', [relaxed, data(0, 'a')]],
    ['relaxed data with a number', 'malformed', [relaxed, opened, data(5, 'a')]],
    ['an invalid relaxed message', 'badMessage', [relaxed, opened, data(0, 'invalid')]],
    ['an undecodable relaxed mailbox id', 'badMessage', [relaxed, oneFrame(frameKinds.open, 1, 1, 255)]],
  ];

  it.each(cases)('%s drops only that connection, with cause %s', async (_name, cause, pieces) => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    const state = stranger(world, ...pieces);
    world.time.advance(60_000);
    expect(state.closed).toBe(true);
    expect(b.counters.droppedConnections).toMatchObject({ [cause]: 1 });
    const a = await world.hub(A);
    sendText(world.reliable(a, B, 2), 'hello');
    const before = inbox.texts.length;
    world.time.run(() => inbox.texts.length === before + 1);
  });

  it('resent messages are delivered once', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    stranger(
      world,
      reliable,
      hello,
      opened,
      data(1, 'a', 'b'),
      data(1, 'a', 'b', 'c'),
      data(3, 'c'),
      data(4, 'd'),
    );
    world.time.advance(1_000);
    expect(inbox.texts).toEqual(['a', 'b', 'c', 'd']);
    expect(b.counters.messagesDuplicate).toBe(3);
  });

  it('a second connection from a sender replaces its first', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    const first = stranger(world, reliable, hello, opened, data(1, 'a'));
    world.time.advance(1_000);
    const second = stranger(world, reliable, hello, opened, data(1, 'a', 'b'));
    world.time.advance(1_000);
    expect([first.closed, second.closed]).toEqual([true, false]);
    expect(b.counters.droppedConnections.superseded).toBe(1);
    expect(inbox.texts).toEqual(['a', 'b']);
  });

  it('a connection that stalls mid-frame is eventually dropped', async () => {
    const world = new HubWorld();
    const { b } = await served(world);
    const state = stranger(world, reliable, hello, opened, data(1, 'abc').subarray(0, 10));
    world.time.advance(20_000);
    expect(state.closed).toBe(false);
    world.time.advance(60_000);
    expect(b.counters.droppedConnections.stalled).toBe(1);
    expect(state.closed).toBe(true);
  });

  it('a frame that is cut off by the end of the connection counts as truncated', async () => {
    const world = new HubWorld();
    const { b } = await served(world);
    const connection = world.network.connect({ host: 'b', port: 1 });
    connection.start({
      onOpen: () => {
        connection.write(Buffer.concat([relaxed, opened, data(0, 'abc').subarray(0, 15)]));
        connection.end();
      },
      onData: () => undefined,
      onDrain: () => undefined,
      onClose: () => undefined,
    });
    world.time.advance(1_000);
    expect(b.counters.droppedConnections.truncated).toBe(1);
  });

  it('an introduction with a malformed address counts as one without an address', async () => {
    const world = new HubWorld();
    const { inbox } = await served(world);
    const odd = frame((builder) =>
      buildHello(builder, { name: 'stranger', session: 's [', target: B, link: '' }),
    );
    stranger(world, Buffer.concat([reliable, odd, opened]), data(1, 'text'));
    world.time.advance(1_000);
    expect(inbox.texts).toEqual(['text']);
  });

  it('random bytes after a valid handshake leave the hub working', async () => {
    const world = new HubWorld(11);
    const { b, inbox } = await served(world);
    for (let count = 0; count < 300; count += 1) {
      const noise = frame((builder) => {
        builder.begin();
        builder.integer(1 + (count % 6));
        for (let index = 0; index < count % 23; index += 1)
          builder.integer(Math.floor(world.time.random() ** 3 * 300));
      });
      stranger(
        world,
        count % 2 === 0 ? Buffer.concat([reliable, hello, opened]) : Buffer.concat([relaxed, opened]),
        noise,
      );
    }
    world.time.advance(120_000);
    expect(b.counters.droppedConnections.malformed).toBeGreaterThan(100);
    const before = inbox.texts.length;
    const a = await world.hub(A);
    sendText(world.reliable(a, B, 2), 'hello');
    world.time.run(() => inbox.texts.length === before + 1);
  });
});

function oversizedHeader(): Buffer {
  const builder = new FrameBuilder();
  builder.begin();
  builder.block(new Uint8Array(65 * 1024 * 1024));
  return Buffer.from(builder.finish()[0] ?? []);
}

describe('a reliable sender', () => {
  it.each([
    [
      'an impossible welcome',
      (builder: FrameBuilder) => [
        builder.begin(),
        builder.integer(frameKinds.welcome),
        builder.text('x'),
        builder.integer(7),
      ],
    ],
    [
      'data',
      (builder: FrameBuilder) => [builder.begin(), builder.integer(frameKinds.data), builder.integer(1)],
    ],
  ])('drops a peer that answers a hello with %s', async (_name, build) => {
    const world = new HubWorld();
    const a = await world.hub(A);
    await world.network.listen({ host: 'b', port: 1 }, (connection) => {
      connection.start({
        onOpen: () =>
          void connection.write(Buffer.concat([preamble(1), frame((builder) => void build(builder))])),
        onData: () => undefined,
        onDrain: () => undefined,
        onClose: () => undefined,
      });
    });
    sendText(world.reliable(a, B, 2), 'hello');
    world.time.run(() => a.counters.droppedConnections.malformed === 3);
  });
});

describe('a hub', () => {
  it('enforces its connection limit, and accepts again when there is room', async () => {
    const world = new HubWorld();
    const b = await world.hub(B, { connectionLimit: 3 });
    const states = Array.from({ length: 5 }, () => stranger(world));
    world.time.advance(1_000);
    expect(states.filter((state) => state.closed).length).toBe(2);
    expect(b.counters.droppedConnections.tooMany).toBe(2);
    world.time.advance(10_000);
    const inbox = new TextInbox();
    b.register(2, inbox);
    const a = await world.hub(A);
    sendText(world.reliable(a, B, 2), 'hello');
    world.time.run(() => inbox.texts.length === 1);
  });

  itInBulk('resumes a disconnected sender after thousands of others have connected', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    const a = await world.hub(A);
    const channel = world.reliable(a, B, 2);
    sendText(channel, 'zero');
    world.time.run(() => inbox.texts.length === 1);
    world.time.advance(100);
    world.network.cutAll();
    for (let count = 0; count < 4_100; count += 1) {
      const named = frame((builder) =>
        buildHello(builder, { name: `stranger ${count}`, session: 's', target: B, link: '' }),
      );
      const connection = world.network.connect({ host: 'b', port: 1 });
      connection.start({
        onOpen: () => {
          connection.write(Buffer.concat([preamble(1), named]));
          connection.end();
        },
        onData: () => undefined,
        onDrain: () => undefined,
        onClose: () => undefined,
      });
      if (count % 100 === 0) world.time.advance(100);
    }
    world.time.advance(1_000);
    sendText(channel, 'one');
    world.time.run(() => inbox.texts.length === 2);
    expect(inbox.texts).toEqual(['zero', 'one']);
    expect(b.counters.droppedConnections.superseded).toBe(0);
  });

  it.each(['', 'of the last life'])(
    'keeps a session in use at a late hello with the link id %j',
    async (link) => {
      const world = new HubWorld();
      const { inbox } = await served(world);
      const greeting = frame((builder) =>
        buildHello(builder, { name: 'sender', session: 's', target: B, link }),
      );
      stranger(world, preamble(1), greeting, opened, data(1, 'one'));
      world.time.advance(500);
      // Only the same session knows the channel, and expects the second message.
      stranger(world, preamble(1), greeting, data(2, 'two'));
      world.time.advance(500);
      expect(inbox.texts).toEqual(['one', 'two']);
    },
  );

  it('keeps the connection in use if such a hello comes on an older one', async () => {
    const world = new HubWorld();
    await served(world);
    const late = stranger(world, preamble(1), ...Array.from(hello, (byte) => Uint8Array.of(byte)));
    world.time.advance(100);
    const live = stranger(world, preamble(1), hello, opened);
    world.time.run(() => late.closed || live.closed);
    expect([late.closed, live.closed]).toEqual([true, false]);
  });

  it('keeps the session of a disconnected sender while others come and go', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    const a = await world.hub(A);
    const channel = world.reliable(a, B, 2);
    sendText(channel, 'zero');
    world.time.run(() => inbox.texts.length === 1);
    sendText(channel, 'one');
    world.time.advance(0);
    world.network.cutAll();
    world.network.block(B);
    world.network.unblock(B);
    for (let count = 0; count < 20; count += 1) {
      const short = await world.hub(`c:${count + 1}`);
      sendText(world.reliable(short, B, 2), 'short');
      await closed(world, short);
    }
    world.time.advance(10);
    expect(sessionsOf(b)).toBe(1);
    world.time.run(() => inbox.texts.includes('one'));
    expect(a.counters.messagesLostToRestart).toBe(0);
  });

  it('remembers only 64 MiB of the channels of disconnected senders', async () => {
    const world = new HubWorld();
    const { b } = await served(world);
    // Each sender's channels count as about 5 MiB.
    const channels = frame((builder) => {
      builder.begin();
      builder.integer(frameKinds.open);
      for (let number = 1; number <= 1_024; number += 1) {
        builder.integer(number);
        builder.block(encodeValue('x'.repeat(2_000)));
      }
    });
    for (const name of texts(16)) {
      const greeting = frame((builder) => buildHello(builder, { name, session: 's', target: B, link: '' }));
      stranger(world, preamble(1), greeting, channels);
      world.time.advance(5_000);
      world.network.cutAll();
      world.time.advance(200);
    }
    expect(sessionsOf(b)).toBe(14);
  });

  it('routes by address even if it has a local mailbox with the same id', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    const boxes = { here: new TextInbox(), there: new TextInbox() };
    a.register(1, boxes.here);
    b.register(1, boxes.there);
    for (const kind of ['reliable', 'relaxed'] as const) {
      sendText(world[kind](a, B, 1), `${kind} to b`);
      sendText(world[kind](a, A, 1), `${kind} to a`);
    }
    world.time.run(() => boxes.there.texts.length === 2);
    expect(boxes.there.texts.sort()).toEqual(['relaxed to b', 'reliable to b']);
    expect(boxes.here.texts).toEqual(['reliable to a', 'relaxed to a']);
  });

  it('waits for a slow reader on close, and reports messages that a dead one missed', async () => {
    const world = new HubWorld();
    const { inbox } = { inbox: new TextInbox({ capacityMessages: 4, consumesAtOnce: false }) };
    const b = await world.hub(B);
    b.register(2, inbox);
    const warnings: string[] = [];
    const environment = {
      ...world.time.environment,
      warn: (problem: Error) => warnings.push(problem.message),
    };
    const a = await world.hub(A, { environment });
    for (const text of texts(12)) sendText(world.reliable(a, B, 2), text);
    sendText(world.reliable(a, 'nobody:1', 2), 'lost');
    const read = (): void => {
      inbox.consume(1);
      world.time.setTimer(150, read);
    };
    read();
    await closed(world, a, 5_000);
    expect(inbox.texts).toEqual(texts(12));
    expect(warnings).toEqual([
      '1 message to nobody:1 may not have arrived: the hub was closed while nothing got through',
    ]);
  });

  it('rejects invalid numeric options', () => {
    const { environment } = new HubWorld().time;
    for (const options of [{ connectionLimit: 0 }, { lingerMilliseconds: '5' as unknown as number }]) {
      expect(codeOf(() => new HubClass({ environment, ...options }))).toBe('OPTION_INVALID');
    }
  });

  it('is not confused with another hub on the same wildcard address', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    for (const listenAddress of [':1', '0.0.0.0:1', '[::]:1']) {
      const first = await world.hub(listenAddress);
      world.network.forgetListener(listenAddress);
      const second = await world.hub(listenAddress);
      sendText(world.reliable(first, B, 2), 'first');
      sendText(world.reliable(second, B, 2), 'second');
    }
    world.time.run(() => inbox.texts.length === 6);
    world.time.advance(1_000);
    expect(b.counters.droppedConnections.superseded).toBe(0);
  });

  it('delivers between its own mailboxes without the network', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const channel = world.reliable(a, A, 1, { bufferMessages: 3 });
    for (const text of texts(3)) sendText(channel, text);
    expect(channel.hasRoom()).toBe(false);
    let told = 0;
    channel.subscribe(() => (told += 1));
    const inbox = new TextInbox({ capacityMessages: 2, consumesAtOnce: false });
    a.register(1, inbox);
    expect(inbox.texts).toEqual(['0', '1']);
    expect(told).toBe(1);
    inbox.consume(1);
    expect(inbox.texts).toEqual(['0', '1', '2']);
    expect(world.network.dials).toBe(0);
  });

  it('delivers locally even if it does not listen', async () => {
    const world = new HubWorld();
    const { Hub } = await import('../../../runtime/net/hub.ts');
    const hub = new Hub({ environment: world.time.environment, transport: world.network });
    const inbox = new TextInbox();
    hub.register(1, inbox);
    sendText(world.reliable(hub, 'unused:1', 1), 'inside');
    expect(inbox.texts).toEqual(['inside']);
    expect(hub.address).toBeUndefined();
  });

  it('waits on close until sent messages are acknowledged', async () => {
    const world = new HubWorld();
    const { inbox } = await served(world);
    const a = await world.hub(A);
    for (const text of texts(100)) sendText(world.reliable(a, B, 2), text);
    await closed(world, a);
    expect(inbox.texts).toEqual(texts(100));
  });

  it('hands relaxed messages to the connection before it closes', async () => {
    const world = new HubWorld();
    const { inbox } = await served(world);
    const a = await world.hub(A);
    sendText(world.relaxed(a, B, 2), 'first');
    world.time.run(() => inbox.texts.length === 1);
    sendText(world.relaxed(a, B, 2), 'last');
    await closed(world, a);
    world.time.advance(100);
    expect(inbox.texts).toEqual(['first', 'last']);
  });

  it('stops waiting on close for a peer that is down', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    sendText(world.reliable(a, B, 2), 'never');
    const start = world.time.nowMilliseconds();
    await closed(world, a);
    expect(world.time.nowMilliseconds() - start).toBeGreaterThanOrEqual(1_000);
    const dials = world.network.dials;
    world.time.advance(60_000);
    expect(world.network.dials).toBe(dials);
  });

  it('rejects new channels after close', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    await closed(world, a);
    await closed(world, a);
    expect(codeOf(() => a.openReliable(B, 2, channelOptions))).toBe('CLOSED');
    expect(codeOf(() => a.openRelaxed(B, 2, channelOptions))).toBe('CLOSED');
  });

  it('ends its connections cleanly on close', async () => {
    const world = new HubWorld();
    const { b, inbox } = await served(world);
    const a = await world.hub(A);
    sendText(world.reliable(a, B, 2), 'hello');
    world.time.run(() => inbox.texts.length === 1);
    await closed(world, a);
    world.time.advance(100);
    expect(b.counters.droppedConnections.ended).toBe(1);
  });

  it('rejects an invalid address', async () => {
    const world = new HubWorld();
    await expect(world.hub('nowhere')).rejects.toMatchObject({ code: 'ADDRESS_INVALID' });
    const a = await world.hub(A);
    expect(codeOf(() => world.reliable(a, 'nowhere', 1))).toBe('ADDRESS_INVALID');
  });
});

/** The number of reliable sessions that a hub keeps. */
function sessionsOf(hub: Hub): number {
  return (hub as unknown as { acceptor: { sessions: Map<string, unknown> } }).acceptor.sessions.size;
}

/** Closes a hub, advancing simulated time until it is done. */
async function closed(world: HubWorld, hub: Hub, limitMilliseconds = 2_000): Promise<void> {
  let isClosed = false;
  const closing = hub.close().then(() => (isClosed = true));
  for (let turn = 0; !isClosed; turn += 1) {
    if (turn > limitMilliseconds) throw new Error('the hub did not close');
    world.time.advance(1);
    await new Promise((resolve) => setImmediate(resolve));
  }
  await closing;
}
