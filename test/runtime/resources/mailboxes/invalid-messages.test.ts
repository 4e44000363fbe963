import { afterEach, describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../../runtime/net/index.ts';
import { newRelaxedMailboxes, newTcpMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { until } from '../../../waiting.ts';
import { closeAll, open, pair, receive, send } from './world.ts';

afterEach(closeAll);

describe('a peer that sends an unacceptable message', () => {
  it('loses its connection and is counted, and the message is not delivered', async () => {
    const isAcceptable = (message: Value): boolean => typeof message === 'string';
    const world = await pair(newRelaxedMailboxes, { isAcceptable });
    send(world, world.near, 2, 7);
    await until(() => world.hubs[1].counters.droppedConnections.badMessage === 1);
    await until(() => {
      send(world, world.near, 2, 'good');
      return world.hubs[1].counters.messagesIn > 0;
    });
    expect(await receive(world, world.far, 2)).toBe('good');
  });
});

describe('a peer whose first message is ignored', () => {
  it('keeps its connection, and its later messages are delivered', async () => {
    const isAcceptable = (message: Value): true | 'ignore' => typeof message === 'string' || 'ignore';
    const world = await pair(newRelaxedMailboxes, { isAcceptable });
    send(world, world.near, 2, 7);
    await until(() => world.hubs[1].counters.messagesIn === 1);
    send(world, world.near, 2, 'good');
    expect(await receive(world, world.far, 2)).toBe('good');
    expect(world.hubs[1].counters).toMatchObject({
      messagesRefused: 0,
      droppedConnections: { badMessage: 0 },
    });
  });
});

describe('a peer that sends undecodable bytes', () => {
  it('loses its connection and is counted, and others are served', async () => {
    const world = await pair(newTcpMailboxes);
    const stranger = await startHub({
      environment: nodeEnvironment(),
      name: 'stranger',
      lingerMilliseconds: 1,
    });
    open.push(stranger);
    const channel = stranger.openReliable(world.hubs[1].address ?? '', 2, {
      bufferMessages: 10,
      bufferBytes: 1_000,
      dialTimeoutMilliseconds: 1_000,
      writeTimeoutMilliseconds: 1_000,
    });
    const payload = Buffer.from('this is no value');
    channel.reserve(payload.length);
    channel.send(payload);
    await until(() => world.hubs[1].counters.droppedConnections.badMessage > 0);
    send(world, world.near, 2, 'good');
    expect(await receive(world, world.far, 2)).toBe('good');
  });
});
