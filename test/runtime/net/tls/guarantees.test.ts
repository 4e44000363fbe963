/** The guarantees of the manual's page on security that concern a connection after its first message. */
import { EventEmitter, once } from 'node:events';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { describe, expect, it, vi } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Lobby, lobbyLimit } from '../../../../runtime/net/tls/lobby.ts';
import { Harness, ManualClock } from '../../../../runtime/testing/index.ts';
import { dayMilliseconds } from '../../../certificates.ts';
import { receive, send } from '../../resources/mailboxes/world.ts';
import { channelOptions, sendText } from '../hub-world.ts';
import { deliver, eventually, newAuthority, party, refusal } from './world.ts';
import type { Party } from './world.ts';

const harness = { harness: new Harness() };

/** The mailboxes of a party. All others are at the address of `other`. */
function mailboxesOf({ hub }: Party, other: Party, options: Partial<rt.MailboxesOptions> = {}): rt.Mailboxes {
  return rt.newTcpMailboxes({ hub, local: [], addressOf: () => other.address, ...options });
}

async function pairOf(first: string, second: string): Promise<readonly [Party, Party]> {
  const authority = newAuthority();
  return [await party(authority.issue(first)), await party(authority.issue(second))];
}

describe('mailboxes with TLS', () => {
  it("give isAcceptable the sender's name", async () => {
    const [app, server] = await pairOf('app', '2');
    const names: unknown[] = [];
    const isAcceptable = (_: rt.Value, peer?: rt.PeerName): boolean => names.push(peer?.name) > 0;
    const inbox = mailboxesOf(server, app, { local: [2], isAcceptable });
    send(harness, mailboxesOf(app, server), 2, 'hello');
    await receive(harness, inbox, 2);
    expect(names).toEqual(['app']);
  });

  it('check the sender of a message that arrived while they were closed', async () => {
    const [app, server] = await pairOf('app', '2');
    const options = { local: [2], senderOf: (message: rt.Value) => message };
    const net = mailboxesOf(app, server);
    const first = mailboxesOf(server, app, options);
    send(harness, net, 2, 'app');
    await receive(harness, first, 2);
    await first.close();
    send(harness, net, 2, 'admin', 'app');
    // The messages to one process share a connection, so this one arrives last.
    send(harness, mailboxesOf(app, server, { name: 'other' }), 2, 'last');
    await receive(harness, mailboxesOf(server, app, { local: [2], name: 'other' }), 2);
    expect(await receive(harness, mailboxesOf(server, app, options), 2)).toBe('app');
  });

  it('send nothing to a second id on a connection whose peer may act only as the first', async () => {
    const [app, server] = await pairOf('app', '2');
    const net = mailboxesOf(app, server);
    const inbox = mailboxesOf(server, app, { local: [2, 3] });
    send(harness, net, 2, 'for 2');
    await receive(harness, inbox, 2);
    send(harness, net, 3, 'private');
    await eventually(() => app.warnings.length > 0 || server.hub.counters.messagesIn > 1);
    expect([server.hub.counters.messagesIn, app.warnings[0]]).toEqual([
      1,
      expect.stringContaining('may not act as 3'),
    ]);
  });

  it('take the features of an id only from a peer that may act as it', async () => {
    const [app, server] = await pairOf('app', '2');
    const options = { addressOf: () => undefined, replyRoutes: true };
    const net = rt.newRelaxedMailboxes({ hub: server.hub, local: [2], ...options });
    rt.newRelaxedMailboxes({ hub: app.hub, local: ['admin', 'app'], ...options });
    await deliver(app, server, 'hello');
    await eventually(() => net.featuresOf('app'));
    expect(net.featuresOf('admin')).toBeUndefined();
  });
});

describe('a peer', () => {
  it('loses its connection at a frame above its frameLimitOf', async () => {
    const authority = newAuthority();
    const frameLimitOf = ({ name }: rt.PeerName): number => (name === 'app' ? 10_000 : Infinity);
    const server = await party(authority.issue('a'), { frameLimitOf });
    await deliver(await party(authority.issue('b')), server, 'b'.repeat(20_000));
    const { hub } = await party(authority.issue('app'));
    sendText(hub.openRelaxed(server.address, 1, channelOptions), 'x'.repeat(20_000));
    const { droppedConnections } = server.hub.counters;
    await eventually(() => droppedConnections.oversized > 0 || server.inbox.texts.at(-1)?.startsWith('x'));
    expect(droppedConnections.oversized).toBe(1);
  });

  it('is shut out by refusalOf, even if it is connected already', async () => {
    const authority = newAuthority();
    let reason: string | undefined = undefined;
    const server = await party({ ...authority.issue('a'), refusalOf: () => reason });
    const caller = await party(authority.issue('b'));
    await deliver(caller, server, 'before');
    reason = 'its key was stolen';
    server.transport.review();
    expect(await refusal(caller, server)).toContain(reason);
  });

  it('that we have dialled loses its connection when its certificate expires', async () => {
    const authority = newAuthority();
    const server = await party(authority.issue('a'));
    const dialler = await party(authority.issue('b', { days: [-9, 9] }));
    await deliver(dialler, server, 'before');
    dialler.skew.milliseconds = 2 * dayMilliseconds;
    dialler.transport.review();
    expect(await refusal(dialler, server)).toMatch(/"a" expired/);
  });

  it('with a token has its name, and acts as no address of its certificate', async () => {
    const authority = newAuthority();
    const server = await party({ ...authority.issue('a'), nameOfToken: () => 'guest' });
    const accept = vi.spyOn(server.inbox, 'accept');
    await deliver(await party({ ...authority.issue('b'), token: 'secret' }), server, 'hello');
    const peer = accept.mock.calls[0]?.at(2) as unknown as rt.PeerIdentity;
    expect(['guest', 'b', '127.0.0.1:1'].map((id) => peer.mayActAs(id))).toEqual([true, false, false]);
  });

  it.each([
    [undefined, [true, false, false, false]],
    [(_: rt.PeerName, id: rt.Plain) => id === 12, [false, true, false, false]],
    [(() => Promise.resolve(false)) as unknown as () => boolean, [false, false, false, false]],
  ])('may act as the id that is its name, unless mayActAs replaces that rule', async (mayActAs, answers) => {
    const { identity } = (await party({ ...newAuthority().issue('1'), mayActAs })).transport;
    expect([1, 12, '', '127.0.0.2:1'].map((id) => identity?.mayActAs(id))).toEqual(answers);
  });

  it('is refused before its certificate is valid', async () => {
    const authority = newAuthority();
    const server = await party(authority.issue('a', { days: [-9, 9] }), {
      skewMilliseconds: -2 * dayMilliseconds,
    });
    expect(await refusal(await party(authority.issue('b')), server)).toMatch(/"b" is not valid before/);
  });
});

it.each([
  [15, 0],
  [8, 1],
])('a certificate with %i of its 100 days left causes %i warnings', async (left, count) => {
  const server = await party(newAuthority().issue('a', { days: [left - 100, left] }));
  expect(server.warnings).toHaveLength(count);
});

it.each([
  ['allow', 1],
  ['prefer', 1],
  ['require', 0],
  [undefined, 0],
] as const)('listening beyond loopback in the mode %s gives %i warnings', async (mode, count) => {
  const tls = { ...newAuthority().issue('a'), ...(mode && { mode }) };
  const transport = rt.newTlsTransport(tls, rt.nodeEnvironment()) as rt.TlsTransport;
  // No port is opened.
  transport.listen = (address) => Promise.resolve({ address, close: () => Promise.resolve() });
  const { warnings } = await party(undefined, { listenAddress: '10.1.2.3:1', transport });
  expect(warnings).toHaveLength(count);
});

it('too many connections that have not authenticated displace the oldest of the host with the most', () => {
  const lobby = new Lobby(new ManualClock(), { timeoutMilliseconds: Infinity, onDropped: () => undefined });
  const closed: number[] = [];
  for (let remotePort = 0; remotePort <= lobbyLimit; remotePort += 1) {
    const remoteAddress = remotePort === 0 ? 'quiet' : 'busy';
    const socket = { remoteAddress, remotePort, destroy: () => closed.push(remotePort) };
    lobby.enter(Object.assign(new EventEmitter(), socket) as unknown as Socket);
  }
  expect(closed).toEqual([1]);
});

it('a token does not excuse an expired certificate', async () => {
  const authority = newAuthority();
  const options = { ...authority.issue('2', { days: [-1, 9] }), nameOfToken: () => 'app' };
  const server = await party(options, { skewMilliseconds: 2 * dayMilliseconds });
  const client = await party({ ...authority.issue('app'), token: 'secret' });
  expect(await refusal(client, server)).toContain('expired');
});

it('a listener refuses TLS before version 1.3', async () => {
  const { address } = await party(newAuthority().issue('2'));
  const port = Number(address.split(':')[1]);
  const socket = connect({ host: '127.0.0.1', port, maxVersion: 'TLSv1.2', rejectUnauthorized: false });
  await expect(once(socket, 'secureConnect').finally(() => socket.destroy())).rejects.toThrow();
});
