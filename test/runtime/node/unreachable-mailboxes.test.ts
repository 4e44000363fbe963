/** A node that does not listen, and a peer to which it has not sent. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { load } from '../../compiler/emit/harness.ts';
import { textOf } from '../assumptions/specs.ts';
import { HubWorld } from '../net/hub-world.ts';
import { send } from '../resources/mailboxes/world.ts';

type Factory = (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext;

/** The client of a spec whose servers have the ids `servers`. */
function clientWith(code: string, servers = '{3}'): Factory {
  const text = textOf(
    `archetype AClient(ref net[_], ref out) { ${code} }
    archetype AServer(ref net[_]) { serve: while (TRUE) { net[net[self]] := "result" } }
    variables network = NewMailboxes(1..4);
    process (Client \\in {1, 2}) == instance AClient(ref network[_], <<>>)
      mapping network[_] via RelaxedMailbox mapping @2 via OutputChannel;
    process (Server \\in ${servers}) == instance AServer(ref network[_]) mapping network[_] via RelaxedMailbox;`,
    'CONSTANT Servers',
  );
  return (load(text) as { newAClient: Factory }).newAClient;
}

const asks = 'ask: net[3] := self; wait: out := net[self]';
const works = 'take: while (TRUE) { out := net[self]; give: net[3] := self }';
const newSubscriber = clientWith('wait: out := net[self]');
const newAsker = clientWith(asks);
const serverAddress = '10.0.0.2:7000';
const otherAddress = '10.0.0.3:7000';

class Scene extends HubWorld {
  readonly harness = new Harness();
  readonly warnings: Error[] = [];
  readonly outputs: rt.Plain[] = [];
  readonly out = (value: rt.Plain): void => void this.outputs.push(value);

  client(options: rt.NodeOptions<number> = {}): Promise<rt.SystemNode<number>> {
    const warn = (problem: Error): void => void this.warnings.push(problem);
    return rt.openNode({
      self: 1,
      peers: { 3: serverAddress, 4: otherAddress },
      environment: { ...this.time.environment, print: () => undefined, warn },
      transport: this.network.from('10.0.0.1'),
      ...options,
    });
  }

  /** Starts a server that sends to the client for three seconds. True if the client has got a message. */
  async isReachedFrom(address: string): Promise<boolean> {
    const hub = await this.hub(address);
    const server = rt.newRelaxedMailboxes({ hub, local: [3], addressOf: () => undefined, replyRoutes: true });
    for (let round = 0; round < 6; round += 1) {
      send(this, server, 1, 'result');
      this.time.advance(500);
    }
    await new Promise((resolve) => setImmediate(resolve));
    return this.outputs.length > 0;
  }
}

describe('the option connectTo', () => {
  it.each(['node', 'host'])(
    'lets a late server send first, if the %s creates the mailboxes',
    async (maker) => {
      const scene = new Scene();
      const node = await scene.client();
      const options = { connectTo: [3] };
      const net = maker === 'node' ? options : node.relaxedMailboxes(undefined, options);
      await node.start(newSubscriber, { params: { net, out: scene.out } });
      scene.time.advance(1_000);
      expect(await scene.isReachedFrom(serverAddress)).toBe(true);
      expect(scene.warnings).toEqual([]);
    },
  );

  it('may differ between the processes that share a set', async () => {
    const scene = new Scene();
    const node = await scene.client();
    await node.start(newSubscriber, { self: 2, params: { net: { connectTo: [3] }, out: scene.out } });
    await node.start(newSubscriber, { params: { net: { connectTo: [4] }, out: scene.out } });
    expect(await scene.isReachedFrom(otherAddress)).toBe(true);
  });

  it('follows a server that has moved', async () => {
    const scene = new Scene();
    let address = otherAddress;
    const node = await scene.client({ peers: () => address });
    const net = node.relaxedMailboxes(undefined, { connectTo: [3] });
    await node.start(newSubscriber, { params: { net, out: scene.out } });
    address = serverAddress;
    net.readdress(3);
    expect(await scene.isReachedFrom(serverAddress)).toBe(true);
  });

  it.each<[unknown, string]>([
    [[3, 5], 'connectTo: no address is known for mailbox 5. Add it to the peers.'],
    [[1], 'connectTo: 1 is a mailbox of this process.'],
    [3, 'connectTo must be a list of ids, such as [1, 2]'],
  ])('refuses %j, and leaves the mailbox free', async (connectTo, message) => {
    const node = await new Scene().client();
    expect(() => node.relaxedMailboxes(undefined, { connectTo: connectTo as [] })).toThrow(message);
    expect(node.relaxedMailboxes().localMailbox(1)).toBeDefined();
  });

  it('is refused for TCP mailboxes', async () => {
    const node = await new Scene().client({ listen: '10.0.0.1:7000' });
    expect(() => node.tcpMailboxes(undefined, { connectTo: [3] })).toThrow('for relaxed mailboxes only');
  });
});

describe('a node that does not listen, without connectTo', () => {
  it.each<[string, Factory, rt.NodeOptions<number>]>([
    ['it sends nothing', newSubscriber, {}],
    ['it sends nothing', clientWith('wait: out := net[self]', '{}'), {}],
    ['it sends only after it has got a message', clientWith(works), {}],
    ['it sends only after it has got a message', clientWith(`greet: out := 0; ${works}`), {}],
    ['it need not send again after a restart', newAsker, { storage: rt.newMemoryStorage() }],
    ['it need not send to every process that may answer', clientWith(asks, '{3, 4}'), {}],
    ['it need not send to every process that may answer', clientWith(asks, 'Servers'), {}],
  ])('warns once that a step may wait for ever, because %s', async (cause, factory, options) => {
    const scene = new Scene();
    const node = await scene.client({ ...options, strict: true });
    for (const self of [1, 2]) await node.start(factory, { self, params: { out: scene.out } });
    expect(scene.warnings).toMatchObject([{ code: 'MAILBOX_UNREACHABLE' }]);
    expect(scene.warnings[0]?.message).toMatch(
      new RegExp(`^Spec.tla:\\d+: .* reach AClient. But ${cause}, .* the option connectTo of net`),
    );
  });

  it('warns even if the host gives every resource', async () => {
    const scene = new Scene();
    const node = await scene.client();
    await node.start(newSubscriber, { params: { net: node.relaxedMailboxes(), out: rt.newOutputChannel() } });
    expect(scene.warnings).toMatchObject([{ code: 'MAILBOX_UNREACHABLE' }]);
  });

  it('warns if its mailboxes have the addresses', async () => {
    const scene = new Scene();
    const node = await scene.client({ peers: undefined });
    await node.start(newSubscriber, { params: { net: { addressOf: () => serverAddress }, out: scene.out } });
    expect(scene.warnings).toMatchObject([{ code: 'MAILBOX_UNREACHABLE' }]);
  });

  it('connects only to the peers to which it sends, since another client may have its id', async () => {
    const scene = new Scene();
    await (await scene.client()).start(newAsker, { params: { out: scene.out } });
    expect(await scene.isReachedFrom(otherAddress)).toBe(false);
    expect(await scene.isReachedFrom(serverAddress)).toBe(true);
  });
});

it.each<[string, Factory, rt.NodeOptions<number>, object]>([
  ['asks its only server', newAsker, {}, {}],
  ['asks in a loop', clientWith(`ask: while (self > 0) { net[3] := self }; ${works}`), {}, {}],
  [
    'may ask or read',
    clientWith('act: while (TRUE) { either { out := net[self] } or { net[3] := self } }'),
    {},
    {},
  ],
  ['reads nothing', clientWith('ask: net[3] := self', '{3, 4}'), {}, {}],
  ['listens', newSubscriber, { listen: '10.0.0.1:7000' }, {}],
  ['has no peers', newSubscriber, { peers: undefined }, {}],
  ['has an empty connectTo', newSubscriber, {}, { connectTo: [] }],
])('a client that %s gets no warning', async (_case, factory, options, net) => {
  const scene = new Scene();
  await (await scene.client(options)).start(factory, { params: { net, out: scene.out } });
  expect(scene.warnings).toEqual([]);
});

it('a client whose host has called connect gets no warning', async () => {
  const scene = new Scene();
  const node = await scene.client();
  const net = node.relaxedMailboxes();
  net.connect(3);
  await node.start(newSubscriber, { params: { net, out: scene.out } });
  expect([await scene.isReachedFrom(serverAddress), scene.warnings]).toEqual([true, []]);
});

it('a server names each client that stays away, and not one that connects in time', async () => {
  const scene = new Scene();
  const node = await scene.client({
    self: 3,
    peers: {},
    listen: serverAddress,
    transport: scene.network.from('10.0.0.2'),
  });
  const net = node.relaxedMailboxes();
  for (const id of [1, 2, 5]) send(scene, net, id, 'job');
  (await scene.client()).relaxedMailboxes(undefined, { connectTo: [3] });
  scene.time.advance(6_000);
  expect(scene.warnings.map(({ message }) => message)).toEqual([
    expect.stringMatching(/mailbox 2, .* its option connectTo/),
    expect.stringMatching(/mailbox 5, .* its option connectTo/),
  ]);
});
