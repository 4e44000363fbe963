import { afterEach, describe, expect, it } from 'vitest';
import { newRelaxedMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Mailboxes, MailboxesOptions } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { until } from '../../../waiting.ts';
import { closeAll, lengthOf, open, pair, receive } from './world.ts';

afterEach(closeAll);

type World = Awaited<ReturnType<typeof pair>>;

/** A link names the sources of its messages only once the peer has introduced itself. */
async function connectedPair(options: Partial<MailboxesOptions>): Promise<World> {
  const world = await pair(newRelaxedMailboxes, options);
  world.near.connect(2);
  await until(() => world.near.featuresOf(2) !== undefined);
  return world;
}

/** Each call stands for another process. */
function send({ harness }: World, mailboxes: Mailboxes, id: Value, ...values: Value[]): void {
  const attempt = Object.assign(harness.attempt(), { identity: {} });
  for (const value of values) expect(mailboxes.writeAt(attempt, id, value)).toBe(true);
  expect(attempt.commitNow()).toBe(true);
}

function numbers(count: number): number[] {
  return Array.from({ length: count }, (_, position) => position);
}

/** Waits until the mailbox 2 has taken or dropped this many messages in all, and then empties it. */
async function contentsAfter(world: World, total: number): Promise<Value[]> {
  const length = (): number => lengthOf(world.far, 2, world.harness.attempt()) as number;
  await until(() => length() + world.hubs[1].counters.messagesDroppedMailboxFull === total);
  const contents: Value[] = [];
  while (length() > 0) contents.push(await receive(world, world.far, 2));
  return contents;
}

describe('a relaxed mailbox that one sender has filled', () => {
  const options = { receiveChanSize: 4, sendChanSize: 100 };

  it.each([
    ['a process of the same distant node', 'near', 'near'],
    ['a distant process, after a flood of its own node', 'far', 'near'],
    ['a process of its own node', 'far', 'far'],
  ] as const)('takes the share of %s', async (_, flooding, other) => {
    const world = await connectedPair(options);
    send(world, world[flooding], 2, ...numbers(10));
    send(world, world[other], 2, 'a', 'b', 'c');
    expect(await contentsAfter(world, 13)).toEqual([0, 1, 2, 3, 'a', 'b']);
  });

  it('tells apart the processes of another set on its hub', async () => {
    const world = await connectedPair(options);
    const [, hub] = world.hubs;
    const neighbour = newRelaxedMailboxes({ hub, local: [3], addressOf: () => hub.address });
    open.push(neighbour);
    send(world, neighbour, 2, ...numbers(10));
    send(world, neighbour, 2, 'a', 'b', 'c');
    expect(await contentsAfter(world, 13)).toEqual([0, 1, 2, 3, 'a', 'b']);
  });

  it('has shares of its bytes too', async () => {
    const world = await connectedPair({ receiveChanBytes: 1000, sendChanBytes: 100_000 });
    const large = 'x'.repeat(1100);
    const medium = 'y'.repeat(600);
    send(world, world.near, 2, large, large);
    send(world, world.near, 2, medium, 'z');
    expect(await contentsAfter(world, 4)).toEqual([large, medium]);
  });

  it('never holds more than twice its capacity', async () => {
    const world = await connectedPair(options);
    for (const sender of numbers(50)) send(world, world.near, 2, sender);
    expect(await contentsAfter(world, 50)).toEqual(numbers(8));
  });

  it('forgets the senders whose messages were read', async () => {
    const world = await connectedPair(options);
    for (const sender of numbers(4)) send(world, world.far, 2, sender);
    await contentsAfter(world, 4);
    send(world, world.far, 2, ...numbers(4));
    send(world, world.far, 2, 'a', 'b');
    expect(await contentsAfter(world, 6)).toEqual([0, 1, 2, 3, 'a', 'b']);
  });
});

describe('a relaxed send buffer that overflows', () => {
  it('spares the older messages of a quiet sender, and keeps the order', async () => {
    const world = await connectedPair({ sendChanSize: 8 });
    send(world, world.near, 2, 'a', 'b');
    send(world, world.near, 2, ...numbers(10));
    expect(await contentsAfter(world, 10)).toEqual(['a', 'b', 2, 3, 4, 5, 6, 7, 8, 9]);
    expect(world.hubs[0].counters.messagesDroppedQueueFull).toBe(2);
  });
});
