import { beforeEach, describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { archetypeOf, load, spec } from '../../../compiler/emit/harness.ts';
import { HubWorld } from '../../net/hub-world.ts';
import { ReleasedPeer } from '../../net/released-peer.ts';

const sender = archetypeOf(
  load(
    spec(`archetype ASender(ref net[_], ref suspected) {
    send: either { net[2] := "hello"; } or { await suspected; };
  }`),
  ),
  'ASender',
);
const near = '10.0.0.1:7000';
const far = '10.0.0.2:7000';

let world: HubWorld;
let hub: rt.Hub;
let suspected: rt.InputChannel;

beforeEach(async () => {
  world = new HubWorld();
  hub = await world.hub(near);
  suspected = rt.newInputChannel();
});

function newSender(options: Partial<rt.MailboxesOptions> = {}): rt.MPCalContext {
  const net = rt.newRelaxedMailboxes({
    hub,
    local: [],
    addressOf: () => far,
    blockWhenUnreachable: true,
    ...options,
  });
  return rt.newMPCalContext(
    1,
    sender,
    rt.ensureArchetypeRefParam('net', net),
    rt.ensureArchetypeRefParam('suspected', suspected),
    rt.withScheduler(new rt.Scheduler({ ...world.time.environment, print: () => undefined })),
  );
}

function startSender(options: Partial<rt.MailboxesOptions> = {}): rt.MPCalContext {
  const context = newSender(options);
  void context.run();
  return context;
}

function staysBlocked(context: rt.MPCalContext): boolean {
  world.time.advance(5_000);
  return context.currentLabel !== undefined;
}

function expectDeliveryOnceOpen(context: rt.MPCalContext, receiver: rt.Hub): void {
  expect(staysBlocked(context)).toBe(true);
  const net = rt.newRelaxedMailboxes({ hub: receiver, local: [2], addressOf: () => near });
  expect(staysBlocked(context)).toBe(false);
  const attempt = new Harness().attempt();
  expect([net.readAt(attempt, 2), net.readAt(attempt, 2)]).toEqual(['hello', undefined]);
}

describe('with blockWhenUnreachable', () => {
  it.each([false, true])(
    'a write waits until the peer listens and opens its mailbox (urgent: %s)',
    async (isUrgent) => {
      const context = startSender({ isUrgent: () => isUrgent });
      expect(staysBlocked(context)).toBe(true);
      expect(world.network.dials).toBeLessThan(20);
      expectDeliveryOnceOpen(context, await world.hub(far));
    },
  );

  it('a write waits for a peer that restarts', async () => {
    expectDeliveryOnceOpen(startSender(), await world.hub(far));
    world.network.kill(far);
    world.time.advance(100);
    const context = startSender();
    expect(staysBlocked(context)).toBe(true);
    expectDeliveryOnceOpen(context, await world.hub(far));
  });

  it('a write waits for a mailbox on the same hub', () => {
    expectDeliveryOnceOpen(startSender({ addressOf: () => near }), hub);
  });

  it('a write uses a connection that the peer opened', async () => {
    const other = await world.hub(far);
    rt.newRelaxedMailboxes({ hub: other, local: [], addressOf: () => near }).connect(1);
    world.time.advance(100);
    expectDeliveryOnceOpen(startSender(), other);
    expect(world.network.dials).toBe(1);
  });

  it('a write reaches a version that does not announce its mailboxes', async () => {
    const peer = new ReleasedPeer(world);
    await peer.listen(far);
    expect(staysBlocked(startSender())).toBe(false);
    expect(peer.texts).toEqual([expect.stringContaining('hello')]);
  });

  it('a section takes its other branch, and the dialling ends', () => {
    const context = startSender();
    expect(staysBlocked(context)).toBe(true);
    suspected.push(true);
    expect(staysBlocked(context)).toBe(false);
    const { dials } = world.network;
    world.time.advance(60_000);
    expect([world.network.dials, hub.counters.messagesDroppedPeerDown]).toEqual([dials, 0]);
  });

  it('another set on the hub still drops its messages', () => {
    const contexts = [startSender(), startSender({ blockWhenUnreachable: false })];
    expect(contexts.map(staysBlocked)).toEqual([true, false]);
  });

  it('a reply to a client that has left is dropped', () => {
    expect(staysBlocked(startSender({ addressOf: () => undefined, replyRoutes: true }))).toBe(false);
  });

  it('closing the hub fails a blocked writer', async () => {
    const context = newSender();
    const run = context.run();
    expect(staysBlocked(context)).toBe(true);
    void hub.close();
    world.time.advance(1);
    await expect(run).rejects.toMatchObject({ cause: { code: 'CLOSED' } });
  });

  it('TCP mailboxes cannot be created', () => {
    expect(() =>
      rt.newTcpMailboxes({ hub, local: [], addressOf: () => far, blockWhenUnreachable: true }),
    ).toThrow('blockWhenUnreachable is for relaxed mailboxes only');
  });
});
