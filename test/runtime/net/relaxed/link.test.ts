import { describe, expect, it } from 'vitest';
import { Successions } from '../../../../runtime/net/relaxed/succession.ts';
import type { Wire } from '../../../../runtime/net/wire/wire.ts';
import { makeTuple } from '../../../../runtime/tla/index.ts';
import { HubWorld, TextInbox, sendText, texts } from '../hub-world.ts';

const A = 'a:1';
const B = 'b:1';

describe('a relaxed link', () => {
  it('delivers messages in order while the connection lasts', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox({ capacityMessages: 100 });
    b.register(2, inbox);
    for (const text of texts(50)) sendText(world.relaxed(a, B, 2), text);
    world.time.run(() => inbox.texts.length === 50);
    expect(inbox.texts).toEqual(texts(50));
  });

  it('immediately drops and counts messages to a peer that is down', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const channel = world.relaxed(a, B, 2);
    sendText(channel, 'while dialling');
    world.time.run(() => a.counters.dialFailures === 1);
    expect(a.counters.messagesDroppedPeerDown).toBe(1);
    for (const text of texts(10)) sendText(channel, text);
    expect(a.counters.messagesDroppedPeerDown).toBe(11);
    expect(channel.hasRoom()).toBe(true);
  });

  it('does not dial a peer that nobody writes to', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    sendText(world.relaxed(a, B, 2), 'hello');
    world.time.advance(3_600_000);
    expect(world.network.dials).toBe(1);
  });

  it.each(['relaxed', 'reliable'] as const)(
    'reaches a peer whose round trip exceeds the dial timeout (%s)',
    async (kind) => {
      const world = new HubWorld();
      world.network.distanceMilliseconds = 50;
      const a = await world.hub(A);
      const b = await world.hub(B);
      const inbox = new TextInbox({ capacityMessages: 1_000 });
      b.register(2, inbox);
      const channel = world[kind](a, B, 2, { dialTimeoutMilliseconds: 50, writeTimeoutMilliseconds: 50 });
      for (let count = 0; inbox.texts.length < 5; count += 1) {
        expect(count).toBeLessThan(100);
        sendText(channel, 'hello');
        world.time.advance(20);
      }
      world.network.cutAll();
      world.time.advance(1_000);
      const before = inbox.texts.length;
      sendText(channel, 'again');
      world.time.advance(500);
      expect(inbox.texts.length).toBeGreaterThan(before);
      expect(a.counters.droppedConnections.stalled).toBe(0);
    },
  );

  it('reaches the peer when it is back', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const channel = world.relaxed(a, B, 2);
    for (let count = 0; count < 20; count += 1) {
      sendText(channel, 'lost');
      world.time.advance(100);
    }
    const b = await world.hub(B);
    const inbox = new TextInbox();
    b.register(2, inbox);
    let count = 0;
    const keepSending = (): void => {
      sendText(channel, String((count += 1)));
      world.time.setTimer(100, keepSending);
    };
    keepSending();
    world.time.run(() => inbox.texts.length >= 5);
    expect(count).toBeLessThan(25);
  });

  it('drops the oldest messages when its queue overflows', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox({ capacityMessages: 100 });
    b.register(2, inbox);
    const channel = world.relaxed(a, B, 2, { bufferMessages: 5 });
    for (const text of texts(12)) sendText(channel, text);
    world.time.run(() => inbox.texts.length === 5);
    expect(inbox.texts).toEqual(['7', '8', '9', '10', '11']);
    expect(a.counters.messagesDroppedQueueFull).toBe(7);
  });

  it('bounds the bytes of its queue', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox({ capacityMessages: 100 });
    b.register(2, inbox);
    const channel = world.relaxed(a, B, 2, { bufferBytes: 1_000 });
    for (let count = 0; count < 10; count += 1) sendText(channel, `${count}${'x'.repeat(299)}`);
    world.time.run(() => inbox.texts.length === 3);
    expect(inbox.texts.map((text) => text[0])).toEqual(['7', '8', '9']);
  });

  it('counts losses on a broken connection, and never duplicates or reorders', async () => {
    const world = new HubWorld(5);
    world.network.faults = { cut: 0.02, garble: 0.01 };
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox({ capacityMessages: 1_000 });
    b.register(2, inbox);
    const channel = world.relaxed(a, B, 2);
    for (let count = 0; count < 1_000; count += 1) {
      sendText(channel, String(count));
      world.time.advance(world.time.random() * 50);
    }
    world.time.advance(1_000);
    const numbers = inbox.texts.map(Number);
    expect(numbers.length).toBeGreaterThan(300);
    expect(numbers.length).toBeLessThan(1_000);
    expect(numbers).toEqual([...new Set(numbers)].sort((x, y) => x - y));
    expect(a.counters.reconnects).toBeGreaterThan(3);
    expect(b.counters.messagesIn).toBe(numbers.length);
  });

  it('drops a message of a broken connection that arrives after one of the next connection', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox();
    b.register(2, inbox);
    const channel = world.relaxed(a, B, 2);
    sendText(channel, 'first');
    world.time.advance(200);
    world.network.distanceMilliseconds = 900;
    sendText(channel, 'late');
    world.time.advance(50);
    world.network.distanceMilliseconds = 0;
    world.network.cutDiallingEnds();
    world.time.advance(100);
    sendText(channel, 'newer');
    world.time.advance(2_000);
    expect(inbox.texts).toEqual(['first', 'newer']);
    expect(b.counters.droppedConnections.superseded).toBe(1);
  });

  it('drops and counts messages to a missing or full mailbox', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const b = await world.hub(B);
    sendText(world.relaxed(a, B, 2), 'too early');
    world.time.advance(100);
    const inbox = new TextInbox({ capacityMessages: 2, consumesAtOnce: false });
    b.register(2, inbox);
    for (const text of texts(5)) sendText(world.relaxed(a, B, 2), text);
    world.time.advance(100);
    expect(inbox.texts).toEqual(['0', '1']);
    expect(b.counters.messagesDroppedNoMailbox).toBe(1);
    expect(b.counters.messagesDroppedMailboxFull).toBe(3);
  });

  it('drops a connection that stalls for the write timeout', async () => {
    const world = new HubWorld();
    world.network.pipeBytes = 100;
    const a = await world.hub(A);
    const b = await world.hub(B);
    const inbox = new TextInbox({ capacityMessages: 1_000 });
    b.register(2, inbox);
    const channel = world.relaxed(a, B, 2);
    sendText(channel, 'first');
    world.time.run(() => inbox.texts.length === 1);
    world.network.isFrozen = true;
    sendText(channel, 'x'.repeat(200));
    world.time.advance(1);
    sendText(channel, 'waits');
    world.time.advance(1_000);
    expect(a.counters.droppedConnections.stalled).toBe(0);
    world.time.advance(4_000);
    expect(a.counters.droppedConnections.stalled).toBe(1);
    expect(a.counters.messagesDroppedConnectionLost).toBe(1);
  });

  it('writes to a mailbox of its own hub without the network', async () => {
    const world = new HubWorld();
    const a = await world.hub(A);
    const inbox = new TextInbox({ capacityMessages: 2, consumesAtOnce: false });
    const channel = world.relaxed(a, A, 1);
    sendText(channel, 'no mailbox yet');
    a.register(1, inbox);
    for (const text of texts(3)) sendText(channel, text);
    expect(inbox.texts).toEqual(['0', '1']);
    expect(a.counters.messagesDroppedMailboxFull).toBe(1);
    expect(a.counters.messagesDroppedNoMailbox).toBe(1);
    expect(world.network.dials).toBe(0);
  });
});

it('only the same peer can supersede a connection of a relaxed link', () => {
  const successions = new Successions();
  const connect = (name: string, number: number): (() => boolean) | undefined =>
    successions.note({ peer: { name } } as Wire, makeTuple(false, makeTuple('link', number)));
  const isSuperseded = connect('ann', 1);
  connect('bob', 2);
  expect(isSuperseded?.()).toBe(false);
  connect('ann', 2);
  expect(isSuperseded?.()).toBe(true);
});
