/** A node that does not listen, and a peer to which it has not sent. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { load } from '../../compiler/emit/harness.ts';
import { textOf } from '../assumptions/specs.ts';
import { send } from '../resources/mailboxes/world.ts';
import { HubWorld } from '../net/hub-world.ts';

type Factory = (bindings: { self: rt.Plain; params: object }) => rt.MPCalContext;

const { newAClient } = load(
  textOf(`
    archetype AClient(ref net[_], ref out) { wait: out := net[self] }
    archetype AServer(ref net[_], box) { serve: while (TRUE) { net[net[box]] := "result" } }
    archetype AListener(ref net[_]) { hear: await net[self] = "news" }
    variables network = NewMailboxes(1..20);
    process (Client \\in {1, 2}) == instance AClient(ref network[_], <<>>)
      mapping network[_] via RelaxedMailbox mapping @2 via OutputChannel;
    process (Server \\in {3, 4}) == instance AServer(ref network[_], self + 10) mapping network[_] via RelaxedMailbox;
    process (Listener = 5) == instance AListener(ref network[_]) mapping network[_] via RelaxedMailbox;`),
) as { newAClient: Factory };

const serverAddress = '10.0.0.2:7000';
const otherAddress = '10.0.0.3:7000';

class Scene extends HubWorld {
  readonly harness = new Harness();
  readonly warnings: Error[] = [];
  readonly outputs: rt.Plain[] = [];

  client(peers: rt.Peers, listen?: string): Promise<rt.SystemNode<number>> {
    const warn = (problem: Error): void => void this.warnings.push(problem);
    const environment = { ...this.time.environment, print: () => undefined, warn };
    return rt.openNode({ self: 1, peers, listen, environment, transport: this.network.from('10.0.0.1') });
  }

  /** Starts the client's archetype, which only waits. Without `net`, the node creates the mailboxes. */
  async wait(node: rt.SystemNode<number>, net?: rt.Mailboxes): Promise<void> {
    const out = (value: rt.Plain): void => void this.outputs.push(value);
    await node.start(newAClient, { params: { out, ...(net && { net }) } });
    this.time.advance(1);
  }

  /** Starts a server that sends to the client for three seconds. True if the client has got a message. */
  async isReachedFrom(address: string): Promise<boolean> {
    const hub = await this.hub(address);
    const server = rt.newRelaxedMailboxes({
      hub,
      local: [13],
      addressOf: () => undefined,
      replyRoutes: true,
    });
    for (let round = 0; round < 6; round += 1) {
      send(this, server, 1, 'result');
      this.time.advance(500);
    }
    await new Promise((resolve) => setImmediate(resolve));
    return this.outputs.length > 0;
  }

  dialsIn(milliseconds: number): number {
    const before = this.network.dials;
    this.time.advance(milliseconds);
    return this.network.dials - before;
  }
}

const onlyFor =
  (known: number) =>
  (id: rt.Plain): string | undefined =>
    id === known ? serverAddress : undefined;

describe.each(['the node', 'the host'])('a node that does not listen, with mailboxes from %s', (maker) => {
  it.each<[string, rt.Peers]>([
    ['an object', { 3: serverAddress }],
    ['a Map', new Map([[3, serverAddress]])],
    ['a list with an id that the spec lacks', { relay: serverAddress }],
    ['a function of the process', onlyFor(4)],
    ['a function of its mailbox', onlyFor(14)],
    ['a function that throws for other ids', (id) => onlyFor(4)(id) ?? expect.unreachable()],
  ])('gets the message of a server to which it has not sent, if its peers are %s', async (_form, peers) => {
    const scene = new Scene();
    const node = await scene.client(peers);
    await scene.wait(node, maker === 'the host' ? node.relaxedMailboxes() : undefined);
    expect(await scene.isReachedFrom(serverAddress)).toBe(true);
    expect(scene.warnings).toEqual([]);
  });
});

describe('a node that does not listen', () => {
  it('asks a function only for the other archetypes that write to its mailboxes', async () => {
    const scene = new Scene();
    const asked: rt.Plain[] = [];
    await scene.wait(await scene.client((id) => void asked.push(id)));
    expect(asked).toEqual([3, 13, 4, 14]);
  });

  it('finds its senders in the spec even if the host gives every resource', async () => {
    const scene = new Scene();
    const node = await scene.client(onlyFor(3));
    const out = rt.newOutputChannel({ consumer: (value) => void scene.outputs.push(rt.fromValue(value)) });
    await node.start(newAClient, { params: { net: node.relaxedMailboxes(), out } });
    expect(await scene.isReachedFrom(serverAddress)).toBe(true);
  });

  it('dials nobody until a step reads', async () => {
    const scene = new Scene();
    (await scene.client({ 3: serverAddress })).relaxedMailboxes();
    expect([scene.dialsIn(60_000), scene.network.dials]).toEqual([0, 0]);
  });

  it('does not dial its own mailboxes, which a shared list of peers may have', async () => {
    const scene = new Scene();
    const node = await scene.client({ 1: serverAddress, 2: otherAddress });
    await node.start(newAClient, { self: 2, params: { out: () => undefined } });
    await scene.wait(node);
    scene.time.advance(1_000);
    expect([scene.dialsIn(60_000), scene.warnings]).toEqual([0, []]);
  });

  it('stops dialling when its mailboxes close', async () => {
    const scene = new Scene();
    const node = await scene.client({ 3: serverAddress });
    const { hub } = node;
    await node.relaxedMailboxes().close();
    await scene.wait(node, rt.newRelaxedMailboxes({ hub, local: [1], addressOf: () => undefined }));
    expect(scene.network.dials).toBe(0);
  });

  it.each([
    ['had another', otherAddress],
    ['had none', undefined],
  ])('follows readdress to a server that %s', async (_before, first) => {
    const scene = new Scene();
    let address = first;
    const node = await scene.client((id) => (id === 3 ? address : undefined));
    const net = node.relaxedMailboxes();
    await scene.wait(node, net);
    address = serverAddress;
    net.readdress(3);
    expect(await scene.isReachedFrom(serverAddress)).toBe(true);
    expect(scene.warnings).toEqual([]);
  });

  it('leaves the size of a send buffer to the first set that writes', async () => {
    const scene = new Scene();
    const node = await scene.client({ 3: serverAddress });
    node.relaxedMailboxes(undefined, { name: 'small', sendChanSize: 1 });
    const large = node.relaxedMailboxes(undefined, { name: 'large', sendChanSize: 10 });
    for (let count = 0; count < 10; count += 1) send(scene, large, 3, 'order');
    expect(node.hub.counters.messagesDroppedQueueFull).toBe(0);
  });
});

it('a node that listens leaves the dialling to its peers', async () => {
  const scene = new Scene();
  await scene.wait(await scene.client({ 3: serverAddress }, '10.0.0.1:7000'));
  expect([scene.dialsIn(60_000), scene.network.dials]).toEqual([0, 0]);
});
