import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../runtime/net/index.ts';
import type { Hub, NetworkError } from '../../../runtime/net/index.ts';
import { HubWorld, TextInbox, channelOptions, sendText } from './hub-world.ts';

class WarnedWorld extends HubWorld {
  readonly warnings: string[] = [];

  warnedHub(address: string): Promise<Hub> {
    const warn = (problem: Error): void =>
      void this.warnings.push(`${(problem as NetworkError).code}: ${problem.message}`);
    return this.hub(address, { environment: { ...this.time.environment, warn } });
  }

  /** Calls `send` once a second. */
  keepSending(seconds: number, send: () => void): void {
    for (let second = 0; second < seconds; second++) {
      send();
      this.time.advance(1_000);
    }
  }
}

describe.each(['reliable', 'relaxed'] as const)('a %s link', (kind) => {
  it('warns once for each outage that lasts', async () => {
    const world = new WarnedWorld();
    const channel = world[kind](await world.warnedHub('a:1'), 'b:1', 2, { bufferMessages: 1_000 });
    const send = (): void => sendText(channel, 'hello');
    world.keepSending(4, send);
    expect(world.warnings).toEqual([]);
    world.keepSending(120, send);
    expect(world.warnings).toEqual([
      expect.stringMatching(/^PEER_UNREACHABLE: b:1 has been unreachable for \d s/),
    ]);
    (await world.hub('b:1')).register(2, new TextInbox());
    world.keepSending(10, send);
    expect(world.warnings).toHaveLength(1);
    world.network.kill('b:1');
    world.keepSending(60, send);
    expect(world.warnings).toHaveLength(2);
  });

  it.each(['a:1', 'b:1'])(
    'from %s to a missing mailbox warns once, and names the ids that exist',
    async (from) => {
      const world = new WarnedWorld();
      const receiver = await world.warnedHub('b:1');
      receiver.register('2', new TextInbox());
      const channel = world[kind](from === 'b:1' ? receiver : await world.warnedHub(from), 'b:1', 2);
      world.keepSending(60, () => sendText(channel, 'hello'));
      expect(world.warnings).toEqual([
        expect.stringContaining(
          'MAILBOX_MISSING: a message was sent to mailbox 2, but this process has only "2".',
        ),
      ]);
    },
  );

  it('is silent if the mailbox opens a little later, or the hub closes first', async () => {
    const world = new WarnedWorld();
    const sender = await world.hub('a:1');
    const late = await world.warnedHub('b:1');
    const closing = await world.warnedHub('c:1');
    for (const address of ['b:1', 'c:1']) sendText(world[kind](sender, address, 2), 'hello');
    world.time.advance(3_000);
    late.register(2, new TextInbox());
    await closing.close();
    world.time.advance(60_000);
    expect(world.warnings).toEqual([]);
  });

  it('cannot fill the log with made-up ids', async () => {
    const world = new WarnedWorld();
    const sender = await world.hub('a:1');
    await world.warnedHub('b:1');
    for (let id = 0; id < 100; id++) sendText(world[kind](sender, 'b:1', id), 'hello');
    world.time.advance(60_000);
    expect(world.warnings).toHaveLength(8);
  });
});

it('several links to one address share a warning', async () => {
  const world = new WarnedWorld();
  const hub = await world.warnedHub('a:1');
  const channels = [
    world.reliable(hub, 'b:1', 2),
    world.relaxed(hub, 'b:1', 2),
    world.relaxed(hub, 'b:1', 2, { isUrgent: true }),
  ];
  world.keepSending(30, () => channels.forEach((channel) => sendText(channel, 'hello')));
  expect(world.warnings).toHaveLength(1);
});

it('the warning about a closed port says that nothing listens there', async () => {
  const real = nodeEnvironment();
  const gone = await startHub({ environment: real, listenAddress: '127.0.0.1:0' });
  const address = gone.address as string;
  await gone.close();
  let warn: (problem: Error) => void = () => undefined;
  const warning = new Promise<Error>((resolve) => (warn = resolve));
  // Each look at the clock takes a second, so that the test need not wait.
  let now = 0;
  const clock = { ...real.clock, nowMilliseconds: () => (now += 1_000) };
  const hub = await startHub({ environment: { ...real, clock, warn }, lingerMilliseconds: 0 });
  sendText(hub.openReliable(address, 2, channelOptions), 'hello');
  expect((await warning).message).toContain(
    'nothing listens there. Start that process, or correct its address.',
  );
  await hub.close();
});
