import { afterEach, describe, expect, it, vi } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../../runtime/net/index.ts';
import { newRelaxedMailboxes, newTcpMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { codeOf, Harness, TestAttempt } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';
import { closeAll, hub, lengthOf, open, pair, receive, send } from './world.ts';

afterEach(closeAll);

describe('relaxed mailboxes', () => {
  it('drop and count messages to a full remote mailbox', async () => {
    const world = await pair(newRelaxedMailboxes, { receiveChanSize: 3, sendChanSize: 100 });
    send(world, world.near, 2, 0, 1, 2, 3, 4, 5, 6);
    await until(() => world.hubs[1].counters.messagesDroppedMailboxFull === 4);
    for (const expected of [0, 1, 2]) expect(await receive(world, world.far, 2)).toBe(expected);
    expect(lengthOf(world.far, 2, world.harness.attempt())).toBe(0);
  });

  it('drop and count messages to a full local mailbox', async () => {
    const world = await pair(newRelaxedMailboxes, { receiveChanSize: 2 });
    send(world, world.near, 1, 1, 2, 3);
    expect(lengthOf(world.near, 1, world.harness.attempt())).toBe(2);
    expect(world.hubs[0].counters.messagesDroppedMailboxFull).toBe(1);
  });

  it('never block a writer, even to a process that is down', async () => {
    const world = await pair(newRelaxedMailboxes, { receiveChanSize: 2 });
    await world.hubs[1].close();
    for (let count = 0; count < 1_000; count += 1) send(world, world.near, 2, count);
    const { counters } = world.hubs[0];
    await until(() => counters.dialFailures > 0);
    await until(() => counters.messagesDroppedPeerDown + counters.messagesDroppedQueueFull >= 1_000);
  });
});

describe('a buffer that drops relaxed messages', () => {
  it.each([
    ['a remote mailbox', { receiveChanSize: 2, sendChanSize: 100 }, 2, /^mailbox 2 is full.*receiveChanSize/],
    ['a local mailbox', { receiveChanSize: 2 }, 1, /^mailbox 1 is full.*receiveChanSize/],
    ['a send buffer', { sendChanBytes: 250 }, 2, /^the send buffer for 127.0.0.1:\d+ is full.*sendChanBytes/],
  ])('warns once: %s', async (_, options, id, text) => {
    const world = await pair(newRelaxedMailboxes, options);
    const warnings: Error[] = [];
    for (const { environment } of world.hubs)
      vi.spyOn(environment, 'warn').mockImplementation((warning) => void warnings.push(warning));

    send(world, world.near, id, ...Array<Value>(5).fill('x'.repeat(100)));
    await until(() =>
      world.hubs.some(
        ({ counters }) => counters.messagesDroppedMailboxFull + counters.messagesDroppedQueueFull === 3,
      ),
    );
    expect(warnings).toMatchObject([{ code: 'BUFFER_FULL', message: expect.stringMatching(text) }]);
  });

  it.each([{ sendChanSize: 2 }, { sendChanBytes: 2 }])(
    'has the room that a set asks for, even if one with %j has sent first',
    async (small) => {
      const world = await pair(newRelaxedMailboxes);
      const addressOf = (): string | undefined => world.hubs[1].address;
      const first = newRelaxedMailboxes({ hub: world.hubs[0], local: [], addressOf, ...small });
      open.push(first);

      send(world, first, 2, 0);
      send(world, world.near, 2, 1, 2, 3, 4);
      expect(world.hubs[0].counters.messagesDroppedQueueFull).toBe(0);
      for (const expected of [0, 1, 2, 3, 4]) expect(await receive(world, world.far, 2)).toBe(expected);
    },
  );
});

describe('the options of relaxed mailboxes', () => {
  it('replyRoutes reaches clients that do not listen, and drops messages without a route', async () => {
    const environment = nodeEnvironment();
    const serverHub = await hub();
    const clientHub = await startHub({ environment, features: ['one'] });
    const addressOf = (id: Value): string | undefined => (id === 1 ? serverHub.address : undefined);
    const far = newRelaxedMailboxes({ hub: serverHub, local: [1], addressOf, replyRoutes: true });
    const near = newRelaxedMailboxes({ hub: clientHub, local: ['client'], addressOf });
    open.push(serverHub, clientHub, near, far);
    const world = { harness: new Harness() };
    send(world, far, 'client', 'too early');
    expect(serverHub.counters.messagesDroppedNoRoute).toBe(1);
    send(world, near, 1, 'question');
    expect(await receive(world, far, 1)).toBe('question');
    expect(far.featuresOf('client')).toEqual(['one']);
    send(world, far, 'client', 'answer');
    expect(await receive(world, near, 'client')).toBe('answer');
    // Many clients come and go.
    for (let id = 0; id < 5_000; id += 1) send(world, far, `gone ${id}`, 'answer');
    expect(serverHub.counters.messagesDroppedNoRoute).toBe(5_001);
    send(world, far, 'client', 'another answer');
    expect(await receive(world, near, 'client')).toBe('another answer');
    expect(codeOf(() => near.writeAt(world.harness.attempt(), 'nobody', 1))).toBe('UNKNOWN_MAILBOX');
  });

  it('TCP mailboxes reject replyRoutes and isUrgent', async () => {
    const options = { hub: await hub(), local: [], addressOf: () => undefined };
    open.push(options.hub);
    for (const more of [{ replyRoutes: true }, { isUrgent: () => true }])
      expect(codeOf(() => newTcpMailboxes({ ...options, ...more }))).toBe('OPTION_INVALID');
  });

  it('urgent messages skip the sync while urgentSkipsDisk returns true', async () => {
    let maySkip = false;
    const world = await pair(newRelaxedMailboxes, {
      isUrgent: (message) => message !== 'usual',
      urgentSkipsDisk: () => maySkip,
    });
    const held: (() => void)[] = [];
    const commit = (message: Value): void => {
      const attempt = new TestAttempt(
        { durable: () => undefined, release: (effect) => void held.push(effect) },
        1,
      );
      world.near.writeAt(attempt, 2, message);
      attempt.commitNow();
    };
    commit('held');
    maySkip = true;
    commit('usual');
    commit('overtaking');
    expect(await receive(world, world.far, 2)).toBe('overtaking');
    expect(held).toHaveLength(2);
  });

  it('connect learns the features of a peer without sending a message', async () => {
    const world = await pair(newRelaxedMailboxes);
    expect(world.near.featuresOf(2)).toBeUndefined();
    world.near.connect(2);
    await expect.poll(() => world.near.featuresOf(2)).toEqual([]);
    expect(world.hubs[0].counters.messagesOut).toBe(0);
  });

  it('urgent messages use a separate connection', async () => {
    const world = await pair(newRelaxedMailboxes, { isUrgent: (message) => message === 'urgent' });
    send(world, world.near, 2, 'usual', 'urgent');
    const received = [await receive(world, world.far, 2), await receive(world, world.far, 2)];
    expect(received.sort()).toEqual(['urgent', 'usual']);
    expect(world.hubs[0].counters.connectionsOpened).toBe(2);
    send(world, world.near, 1, 'urgent');
    expect(await receive(world, world.near, 1)).toBe('urgent');
  });
});
