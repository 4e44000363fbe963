import { describe, expect, it } from 'vitest';
import { Routes } from '../../../../runtime/net/relaxed/routes.ts';
import type { Duplex } from '../../../../runtime/net/wire/duplex.ts';
import type { Hub } from '../../../../runtime/net/hub.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { HubWorld, TextInbox, channelOptions, sendText, texts } from '../hub-world.ts';
import { ReleasedPeer } from '../released-peer.ts';

const S = 's:1';

/** A server with mailbox 1. It replies to each `ID TEXT` at mailbox ID. */
async function server(world: HubWorld): Promise<Hub> {
  const hub = await world.hub(S);
  hub.register(1, {
    capacityMessages: 100,
    capacityBytes: 1e6,
    accept(payload) {
      const [id = '', text = ''] = Buffer.from(payload).toString().split(' ');
      answer(hub, Number(id), `re ${text}`);
      return 'taken';
    },
  });
  return hub;
}

function answer(hub: Hub, id: Value, text: string): void {
  sendText(hub.openRouted(id, channelOptions), text);
}

/** A client that does not listen. */
function client(world: HubWorld, id: Value): { hub: Hub; inbox: TextInbox; ask(text: string): void } {
  const hub = world.newHub();
  const inbox = new TextInbox();
  hub.register(id, inbox);
  return { hub, inbox, ask: (text) => sendText(world.relaxed(hub, S, 1), `${id as number} ${text}`) };
}

function remembered(hub: Hub): number {
  const { routes } = (hub as unknown as { context: { routes: { announced: Map<unknown, unknown> } } })
    .context;
  return routes.announced.size;
}

describe('replies to processes that do not listen', () => {
  it('use the connection of the request', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    const clients = [11, 12, 13].map((id) => client(world, id));
    for (const text of texts(5)) for (const { ask } of clients) ask(text);
    world.time.run(() => clients.every(({ inbox }) => inbox.texts.length === 5));
    for (const { inbox } of clients) expect(inbox.texts).toEqual(texts(5, 're '));
    expect(world.network.dials).toBe(3);
    expect(hub.counters.messagesDroppedNoRoute).toBe(0);
  });

  it('follow the mailboxes of a process that took a slow server for an older version', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    const own = world.newHub();
    const first = own.register(11, new TextInbox());
    const requests = world.relaxed(own, S, 1);
    sendText(requests, '11 first');
    world.time.run(() => own.counters.framesOut > 0);
    world.network.isFrozen = true;
    world.time.advance(900);
    expect(own.featuresOf(S)).toEqual([]);
    const inboxes = [new TextInbox(), new TextInbox()] as const;
    first.end();
    own.register(12, inboxes[0]);
    world.network.isFrozen = false;
    world.time.advance(100);
    own.register(13, inboxes[1]);
    for (const id of [12, 13]) sendText(requests, `${id} again`);
    world.time.advance(100);
    expect(inboxes.map((inbox) => inbox.texts)).toEqual([['re again'], ['re again']]);
    expect(hub.featuresOfMailbox(11)).toBeUndefined();
    expect(world.network.dials).toBe(1);
  });

  it('are dropped and counted while the process is not connected', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    answer(hub, 11, 'nobody');
    expect(hub.counters.messagesDroppedNoRoute).toBe(1);
    const { inbox, ask } = client(world, 11);
    ask('first');
    world.time.run(() => inbox.texts.length === 1);
    world.network.cutAll();
    answer(hub, 11, 'cut off');
    expect(hub.counters.messagesDroppedNoRoute).toBe(2);
    world.time.advance(100);
    ask('second');
    world.time.run(() => inbox.texts.length === 2);
    expect(inbox.texts).toEqual(['re first', 're second']);
  });

  it('go to the process that announced the mailbox last', async () => {
    const world = new HubWorld();
    await server(world);
    const first = client(world, 11);
    const second = client(world, 11);
    first.ask('1');
    world.time.run(() => first.inbox.texts.length === 1);
    second.ask('2');
    world.time.run(() => second.inbox.texts.length === 1);
    first.ask('3');
    world.time.run(() => second.inbox.texts.length === 2);
  });

  it('reach mailboxes opened after connecting, but not closed ones', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    const { hub: clientHub, ask } = client(world, 11);
    ask('hello');
    world.time.advance(100);
    const late = new TextInbox();
    const registration = clientHub.register('late', late);
    world.time.advance(100);
    answer(hub, 'late', 'hello');
    world.time.run(() => late.texts.length === 1);
    registration.end();
    world.time.advance(100);
    answer(hub, 'late', 'again');
    expect(hub.counters.messagesDroppedNoRoute).toBe(1);
  });

  it('reach thousands of mailboxes of one process', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    const clientHub = world.newHub();
    const inboxes = texts(3_000, 'x'.repeat(100)).map((id) => {
      const inbox = new TextInbox();
      clientHub.register(id, inbox);
      return { id, inbox };
    });
    sendText(world.relaxed(clientHub, S, 'none'), 'hello');
    world.time.advance(100);
    for (const { id } of inboxes) answer(hub, id, 'hello');
    world.time.advance(1_000);
    const reached = inboxes.filter(({ inbox }) => inbox.texts.length === 1).length;
    expect(reached + hub.counters.messagesDroppedQueueFull).toBe(3_000);
    expect(hub.counters.messagesDroppedNoRoute).toBe(0);
  });

  it('leave no routes behind after a disconnect', async () => {
    const world = new HubWorld();
    const hub = await server(world);
    for (let id = 0; id < 200; id += 1) {
      const { inbox, ask } = client(world, id);
      ask('hello');
      world.time.run(() => inbox.texts.length === 1);
      if (id === 100) expect(remembered(hub)).toBe(1);
      world.network.cutAll();
    }
    expect(remembered(hub)).toBe(0);
  });

  it('return on the same connection to a process with an address', async () => {
    const world = new HubWorld();
    const a = await world.hub('a:1');
    const b = await world.hub('b:1');
    const inbox = new TextInbox();
    a.register(1, inbox);
    b.register(2, {
      capacityMessages: 100,
      capacityBytes: 1e6,
      accept(payload, origin) {
        origin?.consumed(payload.length);
        const kind = Buffer.from(payload).toString() as 'relaxed' | 'reliable';
        sendText(world[kind](b, 'a:1', 1), `${kind} answer`);
        return 'taken';
      },
    });
    for (const kind of ['relaxed', 'reliable'] as const) sendText(world[kind](a, 'b:1', 2), kind);
    world.time.run(() => inbox.texts.length === 2);
    expect(world.network.dials).toBe(2);
    world.time.advance(100);
    world.network.cutAll();
    sendText(world.reliable(b, 'a:1', 1), 'later');
    world.time.run(() => inbox.texts.length === 3);
    expect(world.network.dials).toBe(3);
  });

  it('use a new connection if the caller is another machine with the same address', async () => {
    const world = new HubWorld();
    const server = await world.hub('s:1');
    const configured = new TextInbox();
    (await world.hub('127.0.0.1:7')).register(1, configured);
    world.network.forgetListener('127.0.0.1:7');
    const stranger = await world.hub('127.0.0.1:7', { transport: world.network.from('elsewhere') });
    const other = new TextInbox();
    stranger.register(1, other);
    sendText(world.relaxed(stranger, 's:1', 2), 'hello');
    world.time.advance(100);
    const dials = world.network.dials;
    sendText(world.relaxed(server, '127.0.0.1:7', 1), 'hello');
    world.time.advance(100);
    expect(world.network.dials).toBe(dials + 1);
  });
});

describe('an older peer', () => {
  it('treats announcements as unknown mailboxes', async () => {
    const world = new HubWorld();
    const peer = new ReleasedPeer(world);
    await peer.listen(S);
    const { hub, ask } = client(world, 11);
    ask('hello');
    world.time.advance(1_000);
    hub.register('late', new TextInbox());
    ask('again');
    world.time.advance(1_000);
    expect(peer.texts).toEqual(['11 hello', '11 again']);
    expect(peer.faults).toEqual([]);
  });
});

it('a connection can announce 4,096 mailboxes', () => {
  const routes = new Routes();
  const duplex = {} as Duplex;
  const opened = Array.from({ length: 5_000 }, (_, mailbox) => routes.open(duplex, mailbox));
  expect(opened.indexOf(false)).toBe(4_096);
});
