import { afterEach, describe, expect, it } from 'vitest';
import { newTcpMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import { until } from '../../../waiting.ts';
import { closeAll, hub, lengthOf, open, pair, receive, send } from './world.ts';

afterEach(closeAll);

describe('back-pressure of TCP mailboxes', () => {
  it('blocks writers until the mailbox is read, then delivers everything', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 3, sendChanSize: 2 });
    let written = 0;
    const write = (): boolean => {
      const attempt = world.harness.attempt();
      const taken = world.near.writeAt(attempt, 2, written);
      if (taken) written += 1;
      attempt[taken ? 'commitNow' : 'abort']();
      return taken;
    };
    while (written < 5) {
      if (!write()) await new Promise((resolve) => setImmediate(resolve));
    }
    await until(() => lengthOf(world.far, 2, world.harness.attempt()) === 3);
    const attempt = world.harness.attempt();
    expect(world.near.writeAt(attempt, 2, 'too much')).toBe(false);
    const parked = attempt.park();
    expect(parked.woken).toBe(false);
    for (let expected = 0; expected < 5; expected += 1)
      expect(await receive(world, world.far, 2)).toBe(expected);
    await until(() => parked.woken);
    expect(write()).toBe(true);
    expect(await receive(world, world.far, 2)).toBe(5);
  });

  it('keeps the order of the messages to a mailbox that its own set opens late', async () => {
    const world = await pair(newTcpMailboxes);
    const own = await hub();
    const mailboxes = newTcpMailboxes({
      hub: own,
      local: [],
      addressOf: () => own.address,
      receiveChanSize: 2,
      sendChanSize: 9,
    });
    open.push(mailboxes, own);
    send(world, mailboxes, 3, 1, 2, 3, 4);
    mailboxes.openLocal(3);
    const attempt = world.harness.attempt();
    expect([mailboxes.readAt(attempt, 3), mailboxes.writeAt(attempt, 3, 5)]).toEqual([1, true]);
    attempt.commitNow();
    for (const expected of [2, 3, 4, 5]) expect(await receive(world, mailboxes, 3)).toBe(expected);
  });

  it('lets a section exceed the capacity after its first write', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 1 });
    send(world, world.near, 2, 1, 2, 3, 4);
    for (const expected of [1, 2, 3, 4]) expect(await receive(world, world.far, 2)).toBe(expected);
  });

  it('frees the room reserved by an aborted section', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 1 });
    for (let count = 0; count < 10; count += 1) {
      const attempt = world.harness.attempt();
      expect(world.near.writeAt(attempt, 2, 'never')).toBe(true);
      attempt.abort();
    }
    send(world, world.near, 2, 'at last');
    expect(await receive(world, world.far, 2)).toBe('at last');
  });

  it('blocks a writer to a full local mailbox until it is read', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 2 });
    send(world, world.near, 1, 1, 2);
    const attempt = world.harness.attempt();
    expect(world.near.writeAt(attempt, 1, 3)).toBe(false);
    const parked = attempt.park();
    expect(await receive(world, world.near, 1)).toBe(1);
    expect(parked.wakeUps).toBe(1);
    send(world, world.near, 1, 3);
  });

  it('gives local writers their own room beside the messages of a connected sender', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 2 });
    send(world, world.near, 2, 'a', 'b');
    await until(() => lengthOf(world.far, 2, world.harness.attempt()) === 2);
    const write = (): boolean => {
      const attempt = world.harness.attempt();
      const isTaken = world.far.writeAt(attempt, 2, 'own');
      attempt[isTaken ? 'commitNow' : 'abort']();
      return isTaken;
    };
    expect([write(), write(), write()]).toEqual([true, true, false]);
    for (const expected of ['a', 'b']) expect(await receive(world, world.far, 2)).toBe(expected);
    expect(write()).toBe(false);
    expect(await receive(world, world.far, 2)).toBe('own');
    expect(write()).toBe(true);
  });

  it('lets a reader put back the messages whose places another local sender has filled', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 2 });
    const reader = world.harness.attempt();
    const putBack = (): boolean => {
      const isTaken = world.near.writeAt(reader, 1, 'again');
      reader[isTaken ? 'commitNow' : 'abort']();
      return isTaken;
    };
    send(world, world.near, 1, 1, 2);
    for (const job of [1, 2, 3]) {
      expect(world.near.readAt(reader, 1)).toBe(job);
      reader.commitNow();
      send(world, world.near, 1, job + 2);
    }
    expect(world.near.writeAt(world.harness.attempt(), 1, 'new')).toBe(false);
    // The capacity limits this too, so that the mailbox stays bounded.
    expect([putBack(), putBack(), putBack()]).toEqual([true, true, false]);
  });

  it('lets a section that reads from a full local mailbox write to it', async () => {
    const world = await pair(newTcpMailboxes, { receiveChanSize: 1 });
    send(world, world.near, 1, 1);
    const attempt = world.harness.attempt();
    expect(world.near.readAt(attempt, 1)).toBe(1);
    expect(world.near.writeAt(attempt, 1, 2)).toBe(true);
    attempt.commitNow();
    expect(await receive(world, world.near, 1)).toBe(2);
  });
});
