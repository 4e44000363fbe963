import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { archetypeOf, load, spec } from '../../../compiler/emit/harness.ts';
import { HubWorld } from '../../net/hub-world.ts';
import { send } from './world.ts';

const reader = archetypeOf(
  load(spec(`archetype AReader(ref net[_]) { wait: await net[self] = "result"; }`)),
  'AReader',
);
const clientAddress = '10.0.0.1:7000';
const serverAddress = '10.0.0.2:7000';
const otherAddress = '10.0.0.3:7000';
const hourMilliseconds = 3_600_000;

type Options = Partial<rt.MailboxesOptions>;

/** A client and its server on a simulated network. */
class Scene extends HubWorld {
  readonly harness = new Harness();
  readonly warnings: Error[] = [];

  /** A hub that listens only if `options` say so. */
  async clientHub(options: Partial<rt.HubOptions> = {}): Promise<rt.Hub> {
    const environment = { ...this.time.environment, warn: (problem: Error) => this.warnings.push(problem) };
    const hub = this.newHub({ environment, transport: this.network.from('10.0.0.1'), ...options });
    await hub.listen();
    return hub;
  }

  client(hub: rt.Hub, options: Options = {}, make = rt.newRelaxedMailboxes): rt.Mailboxes {
    return make({ hub, local: ['client'], addressOf: () => serverAddress, ...options });
  }

  async server(options: Options = {}, make = rt.newRelaxedMailboxes): Promise<rt.Mailboxes> {
    const hub = await this.hub(serverAddress);
    return make({ hub, local: ['server'], addressOf: () => undefined, replyRoutes: true, ...options });
  }

  /** A client that has sent its only message. */
  async start(
    hubOptions: Partial<rt.HubOptions> = {},
    options: Options = {},
  ): Promise<{ hub: rt.Hub; client: rt.Mailboxes; server: rt.Mailboxes }> {
    const server = await this.server();
    const hub = await this.clientHub(hubOptions);
    const client = this.client(hub, options);
    this.say(client, 'server', 'order');
    return { hub, client, server };
  }

  say(net: rt.Mailboxes, id: string, message: string): void {
    send(this, net, id, message);
    this.time.advance(500);
  }

  take(net: rt.Mailboxes, id: string): rt.Value | undefined {
    const attempt = this.harness.attempt();
    const message = net.readAt(attempt, id);
    attempt.commitNow();
    return message;
  }

  /** Starts an archetype that waits for the result, and sends nothing. */
  wait(net: rt.Mailboxes): rt.MPCalContext {
    const context = rt.newMPCalContext(
      'client',
      reader,
      rt.ensureArchetypeRefParam('net', net),
      rt.withScheduler(new rt.Scheduler({ ...this.time.environment, print: () => undefined })),
    );
    void context.run();
    this.time.advance(1);
    return context;
  }

  /** Sends the result again and again for three seconds. True if the waiting archetype has got it. */
  reaches(server: rt.Mailboxes, waiting: rt.MPCalContext): boolean {
    for (let round = 0; round < 6; round += 1) this.say(server, 'client', 'result');
    return waiting.currentLabel === undefined;
  }

  dialsIn(milliseconds: number): number {
    const before = this.network.dials;
    this.time.advance(milliseconds);
    return this.network.dials - before;
  }

  /** True if a timer or a packet is pending, which would keep a real process alive. */
  get isBusy(): boolean {
    return this.time.step(this.time.nowMilliseconds() + hourMilliseconds);
  }
}

describe.each([1, 2, 3])('a client without an address (seed %i)', (seed) => {
  it.each([false, true])(
    'gets a repeated message after its connection broke (urgent: %s)',
    async (urgent) => {
      const scene = new Scene(seed);
      const { client, server } = await scene.start({}, { isUrgent: () => urgent });
      const waiting = scene.wait(client);
      scene.network.cutAll();
      expect(scene.reaches(server, waiting)).toBe(true);
    },
  );

  it('gets a repeated message from a server that has restarted', async () => {
    const scene = new Scene(seed);
    const waiting = scene.wait((await scene.start()).client);
    scene.network.kill(serverAddress);
    scene.time.advance(20_000);
    expect(scene.reaches(await scene.server(), waiting)).toBe(true);
  });

  it('reaches a server that starts late, after a call of connect', async () => {
    const scene = new Scene(seed);
    const client = scene.client(await scene.clientHub());
    client.connect('server');
    const waiting = scene.wait(client);
    scene.time.advance(3_000);
    expect(scene.reaches(await scene.server(), waiting)).toBe(true);
  });

  it('dials only once a step waits, even at another set of mailboxes', async () => {
    const scene = new Scene(seed);
    const { hub, client, server } = await scene.start({}, { local: [] });
    await client.close();
    scene.network.cutAll();
    expect(scene.dialsIn(60_000)).toBe(0);
    expect(scene.reaches(server, scene.wait(scene.client(hub)))).toBe(true);
  });

  it.each(['message', 'length'])('dials for a step that polls for a %s, and sets no timer', async (kind) => {
    const scene = new Scene(seed);
    const { client, server } = await scene.start();
    const poll = (): unknown =>
      kind === 'message'
        ? scene.take(client, 'client')
        : rt.mailboxLength(client).readAt(scene.harness.attempt(), 'client');
    scene.network.block(serverAddress);
    scene.time.advance(60_000);
    poll();
    expect([scene.dialsIn(60_000), scene.isBusy]).toEqual([0, false]);
    scene.network.unblock(serverAddress);
    poll();
    scene.time.advance(500);
    scene.say(server, 'client', 'result');
    expect(scene.take(client, 'client')).toBe('result');
  });

  it.each([0, 1_000])(
    'dials ever less, and warns once, if the server is gone (backoff %i)',
    async (backoff) => {
      const scene = new Scene(seed);
      scene.wait((await scene.start({ backoffMilliseconds: backoff })).client);
      scene.network.kill(serverAddress);
      expect(scene.dialsIn(10_000)).toBeLessThan(25);
      scene.time.advance(hourMilliseconds);
      expect(scene.dialsIn(hourMilliseconds)).toBeLessThan(140);
      expect(scene.warnings).toMatchObject([{ code: 'PEER_UNREACHABLE' }]);
    },
  );

  it.each([false, true])(
    'sends at once after failed redials (blocking: %s)',
    async (blockWhenUnreachable) => {
      const scene = new Scene(seed);
      const server = await scene.server();
      const client = scene.client(await scene.clientHub(), { blockWhenUnreachable });
      client.connect('server');
      scene.time.advance(500);
      scene.wait(client);
      scene.network.block(serverAddress);
      scene.time.advance(hourMilliseconds);
      const { dials } = scene.network;
      scene.time.run(() => scene.network.dials > dials);
      scene.time.advance(100);
      scene.network.unblock(serverAddress);
      if (blockWhenUnreachable) {
        expect(client.writeAt(scene.harness.attempt(), 'server', 'order')).toBe(false);
        scene.time.advance(100);
      }
      scene.say(client, 'server', 'order');
      expect(scene.take(server, 'server')).toBe('order');
    },
  );

  it.each(['step', 'mailboxes', 'hub'] as const)('leaves no timer after the end of its %s', async (part) => {
    const scene = new Scene(seed);
    const { hub, client } = await scene.start();
    const attempt = scene.harness.attempt();
    client.readAt(attempt, 'client');
    attempt.park();
    scene.network.kill(serverAddress);
    scene.time.advance(60_000);
    const { dials } = scene.network;
    scene.time.run(() => scene.network.dials > dials);
    scene.time.advance(100);
    if (part === 'step') client.localMailbox('client')?.wake();
    else await (part === 'hub' ? hub : client).close();
    expect(scene.isBusy).toBe(false);
  });

  it('stops dialling the old address of a server that has moved', async () => {
    const scene = new Scene(seed);
    let address = serverAddress;
    const { client } = await scene.start({}, { addressOf: () => address });
    scene.wait(client);
    scene.network.kill(serverAddress);
    scene.time.advance(1_000);
    await scene.hub(otherAddress);
    address = otherAddress;
    client.readdress('server');
    client.connect('server');
    expect(scene.dialsIn(60_000)).toBe(0);
  });
});

describe('a client that listens', () => {
  it('dials again if the server has answered without its address', async () => {
    const scene = new Scene();
    const { client, server } = await scene.start({ listenAddress: clientAddress });
    scene.say(server, 'client', 'accepted');
    expect(scene.take(client, 'client')).toBe('accepted');
    const waiting = scene.wait(client);
    scene.network.cutAll();
    expect(scene.reaches(server, waiting)).toBe(true);
  });

  it.each([
    ['relaxed', rt.newRelaxedMailboxes],
    ['TCP', rt.newTcpMailboxes],
  ])('leaves the dialling to a server that has its address (%s)', async (_kind, make) => {
    const scene = new Scene();
    const server = await scene.server({ addressOf: () => clientAddress, replyRoutes: false }, make);
    const client = scene.client(await scene.clientHub({ listenAddress: clientAddress }), {}, make);
    scene.say(client, 'server', 'order');
    scene.say(server, 'client', 'accepted');
    expect([scene.take(client, 'client'), scene.network.dials]).toEqual(['accepted', 1]);
    const waiting = scene.wait(client);
    scene.network.cutAll();
    expect(scene.dialsIn(60_000)).toBe(0);
    expect(scene.reaches(server, waiting)).toBe(true);
  });
});
