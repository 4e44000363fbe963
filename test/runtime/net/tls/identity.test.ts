import { describe, expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import type { Authority } from '../../../certificates.ts';
import { receive, send } from '../../resources/mailboxes/world.ts';
import { channelOptions, sendText } from '../hub-world.ts';
import { deliver, eventually, newAuthority, party } from './world.ts';

const listen = '127.0.0.1:0';
const harness = { harness: new Harness() };
const senderOf = (message: rt.Value): rt.Value => rt.fieldOf(message, 'from');

async function nodeWith(options: rt.NodeOptions<rt.Plain>): Promise<rt.SystemNode & { warnings: string[] }> {
  const warnings: string[] = [];
  const environment = { ...rt.nodeEnvironment(), warn: ({ message }: Error) => void warnings.push(message) };
  const node = await rt.openNode({ ...options, environment });
  onTestFinished(() => node.close().catch(() => undefined));
  return Object.assign(node, { warnings });
}

/** A node that takes any id, whatever its certificate says. */
function mislabelled(
  authority: Authority,
  name: string,
  options: rt.NodeOptions<rt.Plain>,
): ReturnType<typeof nodeWith> {
  return nodeWith({ ...options, tls: { ...authority.issue(name), mayActAs: () => true } });
}

describe.each(['tcpMailboxes', 'relaxedMailboxes'] as const)('%s with TLS', (kind) => {
  it("refuse a message in another's name", async () => {
    const authority = newAuthority();
    const server = await nodeWith({ self: 1, listen, tls: authority.issue('1') });
    const client = await nodeWith({
      self: 'app',
      listen,
      peers: { 1: server.address ?? '' },
      tls: authority.issue('app'),
    });
    const inbox = server[kind](undefined, { senderOf });
    const messages = ['app', 2, 'app'].map((from, number) => rt.toValue({ from, number }));
    send(harness, client[kind](), 1, ...messages);
    expect([await receive(harness, inbox, 1), await receive(harness, inbox, 1)]).toEqual([
      messages[0],
      messages[2],
    ]);
    expect(server.warnings).toEqual([expect.stringMatching(/from "app".*may not send as 2/)]);
  });

  it('send nothing to a process that has the address but not the certificate', async () => {
    const authority = newAuthority();
    const wrong = await mislabelled(authority, 'app', { self: 2, listen });
    wrong[kind]();
    const sender = await party(authority.issue('1'));
    const make = kind === 'tcpMailboxes' ? rt.newTcpMailboxes : rt.newRelaxedMailboxes;
    send(harness, make({ hub: sender.hub, local: [], addressOf: () => wrong.address }), 2, 'private');
    expect(await eventually(() => sender.warnings[0])).toMatch(/is for "app", which may not act as 2/);
    expect(sender.hub.counters.messagesOut).toBe(0);
  });
});

describe('with TLS', () => {
  it("a client that announces another's mailbox does not get its replies", async () => {
    const authority = newAuthority();
    const server = await nodeWith({ self: 1, listen, tls: authority.issue('1') });
    const inbox = server.relaxedMailboxes();
    const peers = { 1: server.address ?? '' };
    const own = (await nodeWith({ self: 'ann', peers, tls: authority.issue('ann') })).relaxedMailboxes();
    const later = (await mislabelled(authority, 'bob', { self: 'ann', peers })).relaxedMailboxes();
    for (const net of [own, later]) {
      send(harness, net, 1, 'hello');
      await receive(harness, inbox, 1);
    }
    send(harness, inbox, 'ann', 'private');
    expect(await receive(harness, own, 'ann')).toBe('private');
  });

  it("a caller that claims another's address gets neither its messages nor its session", async () => {
    const authority = newAuthority();
    const server = await party(authority.issue('a'));
    const owner = await party(authority.issue('b'));
    const caller = await party(authority.issue('c'), {
      advertisedAddress: owner.address,
      features: ['false'],
    });
    for (const from of [owner, caller]) {
      sendText(from.hub.openReliable(server.address, 1, channelOptions), from.address);
      await eventually(() => server.inbox.texts.includes(from.address));
    }
    await deliver(caller, server, 'relaxed');
    const admits = ({ name }: rt.PeerName): boolean => name === 'b';
    sendText(
      server.hub.openReliable(owner.address, 1, { ...channelOptions, admits }),
      'on its own connection',
    );
    await eventually(() => owner.inbox.texts.length === 1);
    expect(server.hub.counters.connectionsOpened).toBe(0);
    await deliver(server, owner, 'private');
    expect(caller.inbox.texts).toEqual([]);
    expect(await eventually(() => server.hub.featuresOf(owner.address))).toEqual([]);
    expect(server.hub.counters.droppedConnections.superseded).toBe(0);
  });

  it("monitors and detectors share the node's credentials, and a monitor vouches only for its own ids", async () => {
    const authority = newAuthority();
    const watched = await nodeWith({ self: 2, tls: authority.issue('2') });
    const monitor = await rt.newMonitor(listen, watched);
    for (const id of [2, 3]) monitor.register(id);
    const watcher = await nodeWith({ self: 1, tls: authority.issue('1') });
    const [secure, plain] = [watcher.transport, undefined].map((transport) =>
      rt.newFailureDetector(() => monitor.address, { ...watcher, transport, timeoutMilliseconds: 20_000 }),
    ) as [rt.FailureDetector, rt.FailureDetector];
    onTestFinished(async () => void (await Promise.all([secure.close(), plain.close(), monitor.close()])));
    const suspects = (detector: rt.FailureDetector, id: number): unknown => {
      const attempt = harness.harness.attempt();
      const value = detector.readAt(attempt, id);
      attempt.commitNow();
      return value;
    };
    await eventually(
      () => [suspects(secure, 2), suspects(secure, 3), suspects(plain, 2)].join() === 'false,true,true',
    );
    expect(monitor.counters.droppedConnections.refused).toBeGreaterThan(0);
  });

  it('a node does not start with the certificate of another id', async () => {
    await expect(nodeWith({ self: 2, tls: newAuthority().issue('1') })).rejects.toThrow(
      /is for "1", which may not act as 2/,
    );
  });

  it('nodes whose ids are their addresses need certificates for their hosts', async () => {
    const authority = newAuthority();
    const a = await nodeWith({ listen, tls: authority.issue('a') });
    const b = await nodeWith({ listen, tls: authority.issue('b') });
    const inbox = b.tcpMailboxes(undefined, { senderOf });
    send(harness, a.tcpMailboxes(), b.self as string, rt.toValue({ from: a.self }));
    expect(senderOf(await receive(harness, inbox, b.self as string))).toBe(a.self);
    await expect(nodeWith({ listen, tls: authority.issue('c', { host: '127.0.0.2' }) })).rejects.toThrow(
      /may not act/,
    );
  });
});

describe('a node that advertises another address', () => {
  it('takes it as its id, and is reached there', async () => {
    const node = await nodeWith({ listen, advertise: 'localhost:0' });
    const sender = await nodeWith({ listen });
    expect(node.self).toBe(node.address?.replace('127.0.0.1', 'localhost'));
    const inbox = node.tcpMailboxes();
    send(harness, sender.tcpMailboxes(), node.self as string, 'hello');
    expect(await receive(harness, inbox, node.self as string)).toBe('hello');
  });

  it('needs a host that peers can dial, and a port to listen on', async () => {
    await expect(nodeWith({ listen, advertise: '0.0.0.0:1' })).rejects.toThrow(
      'give a host that peers can dial',
    );
    await expect(nodeWith({ self: 1, advertise: 'localhost:1' })).rejects.toThrow(
      'give an address to listen on',
    );
  });
});
