import { afterEach, describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../../runtime/net/index.ts';
import { newRelaxedMailboxes, newTcpMailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import type { Mailboxes } from '../../../../runtime/resources/mailboxes/mailboxes.ts';
import {
  interval,
  makeRecordFromObject,
  makeSet,
  makeTuple,
  modelValue,
  powerSet,
  sameValue,
} from '../../../../runtime/tla/index.ts';
import type { Value } from '../../../../runtime/tla/index.ts';
import { codeOf } from '../../../../runtime/testing/index.ts';
import { until } from '../../../waiting.ts';
import { closeAll, lengthOf, open, pair, receive, send } from './world.ts';

afterEach(closeAll);

describe.each([
  ['TCP', newTcpMailboxes],
  ['relaxed', newRelaxedMailboxes],
] as const)('%s mailboxes', (_name, make) => {
  it('round-trip every kind of value', async () => {
    const world = await pair(make);
    const values: Value[] = [
      true,
      -7,
      'text',
      modelValue('m'),
      makeTuple(1, 'a', makeTuple()),
      makeSet([3, 1, 2]),
      makeRecordFromObject({
        mtype: 'rvq',
        mterm: 3,
        mentries: makeTuple(makeRecordFromObject({ term: 1 })),
      }),
    ];
    for (const value of values) {
      send(world, world.near, 2, value);
      const arrived = await receive(world, world.far, 2);
      send(world, world.far, 1, arrived);
      expect(sameValue(await receive(world, world.near, 1), value)).toBe(true);
    }
  });

  it('deliver to a local id without the network', async () => {
    const world = await pair(make);
    send(world, world.near, 1, 'to myself', 'again');
    expect(await receive(world, world.near, 1)).toBe('to myself');
    expect(await receive(world, world.near, 1)).toBe('again');
    expect(world.hubs[0].counters.bytesOut).toBe(0);
  });

  it('show a section its own local writes after the queued messages', async () => {
    const world = await pair(make);
    send(world, world.near, 1, 'before');
    const attempt = world.harness.attempt();
    world.near.writeAt(attempt, 1, 'own');
    world.near.writeAt(attempt, 1, 'later');
    expect(lengthOf(world.near, 1, attempt)).toBe(3);
    expect(world.near.readAt(attempt, 1)).toBe('before');
    expect(world.near.readAt(attempt, 1)).toBe('own');
    expect(lengthOf(world.near, 1, attempt)).toBe(1);
    attempt.commitNow();
    expect(await receive(world, world.near, 1)).toBe('later');
  });

  it('let several mailbox sets share one hub', async () => {
    const world = await pair(make);
    const [hubA, hubB] = world.hubs;
    const addressOf = (id: Value): string | undefined =>
      id === 'a' || id === 'b' ? hubA.address : hubB.address;
    const a = make({ hub: hubA, local: ['a'], addressOf });
    const b = make({ hub: hubA, local: ['b'], addressOf });
    open.push(a, b);
    send(world, world.near, 2, 'from 1');
    send(world, a, 2, 'from a');
    send(world, a, 'b', 'inside');
    expect(await receive(world, world.far, 2)).toBe('from 1');
    expect(await receive(world, world.far, 2)).toBe('from a');
    expect(await receive(world, b, 'b')).toBe('inside');
    expect(hubA.counters.connectionsOpened).toBe(1);
  });

  it('skip messages for which isAcceptable returns false or throws, and deliver the rest', async () => {
    const isAcceptable = (message: Value): boolean => {
      if (message === 'throws') throw new Error('a fault of the host');
      return message !== 'refused';
    };
    const world = await pair(make, { isAcceptable });
    const [, { counters }] = world.hubs;
    const other = make({ hub: world.hubs[1], local: [], addressOf: () => world.hubs[1].address });
    open.push(other);
    for (const sender of [world.near, other]) {
      const before = counters.messagesRefused;
      send(world, sender, 2, 1, 'refused', 2, 'throws', 3);
      for (const expected of [1, 2, 3]) expect(await receive(world, world.far, 2)).toBe(expected);
      expect(counters.messagesRefused - before).toBe(2);
    }
    expect(counters.droppedConnections.badMessage).toBe(0);
  });

  it('show onReceived each acceptable message, and refuse one for which it throws', async () => {
    const seen: Value[] = [];
    const onReceived = (message: Value): void => {
      if (message === 'throws') throw new Error('a fault of the host');
      seen.push(message);
    };
    const world = await pair(make, { isAcceptable: (message) => message !== 'refused', onReceived });
    send(world, world.near, 2, 1, 'refused', 'throws', 2);
    await until(() => seen.length === 2);
    expect(seen).toEqual([1, 2]);
    for (const expected of seen) expect(await receive(world, world.far, 2)).toBe(expected);
    expect(world.hubs[1].counters.messagesRefused).toBe(2);
  });

  it('need no room for messages that only onReceived reads', async () => {
    const seen: Value[] = [];
    const options = { receiveChanSize: 2, sendChanSize: 8, keepsReceived: false };
    const world = await pair(make, { ...options, onReceived: (message) => seen.push(message) });
    send(world, world.near, 2, 1, 2, 3, 4, 5);
    await until(() => seen.length === 5);
    expect(seen).toEqual([1, 2, 3, 4, 5]);
    expect(lengthOf(world.far, 2, world.harness.attempt())).toBe(0);
    const [hub] = world.hubs;
    expect(codeOf(() => make({ ...options, hub, local: [], addressOf: String }))).toBe('OPTION_INVALID');
  });

  it('use names to separate sets with the same ids', async () => {
    const world = await pair(make);
    const [hubA, hubB] = world.hubs;
    const sets = [hubA, hubB].map((one, index) =>
      make({ hub: one, name: 'replies', local: [index + 1], addressOf: () => hubB.address }),
    );
    open.push(...sets);
    send(world, world.near, 2, 'request');
    send(world, sets[0] as Mailboxes, 2, 'reply');
    expect(await receive(world, world.far, 2)).toBe('request');
    expect(await receive(world, sets[1] as Mailboxes, 2)).toBe('reply');
  });

  it('fail writers after the hub closes, including blocked ones', async () => {
    const world = await pair(make, { receiveChanSize: 1 });
    await world.far.close();
    for (let isFull = false; !isFull && make === newTcpMailboxes; await new Promise(setImmediate)) {
      const attempt = world.harness.attempt();
      isFull = !world.near.writeAt(attempt, 2, 1);
      attempt[isFull ? 'abort' : 'commitNow']();
    }
    const attempt = world.harness.attempt();
    world.near.writeAt(attempt, 2, 2);
    const parked = attempt.park();
    const closing = world.hubs[0].close();
    expect(parked.wakeUps).toBe(1);
    expect(codeOf(() => world.near.writeAt(world.harness.attempt(), 2, 3))).toBe('CLOSED');
    await closing;
  });

  it('enforce the byte limit for local and remote writers', async () => {
    const world = await pair(make, { receiveChanBytes: 10_000, sendChanSize: 100, sendChanBytes: 100_000 });
    const text = 'x'.repeat(3_000);
    for (const id of [1, 2]) {
      for (let count = 0; count < 8; count += 1) {
        const attempt = world.harness.attempt();
        attempt[world.near.writeAt(attempt, id, text) ? 'commitNow' : 'abort']();
      }
    }
    expect(lengthOf(world.near, 1, world.harness.attempt())).toBe(4);
    await until(() => lengthOf(world.far, 2, world.harness.attempt()) === 4);
    await new Promise((resolve) => setTimeout(resolve, 30));
    expect(lengthOf(world.far, 2, world.harness.attempt())).toBe(4);
  });

  it('reject a duplicate id on one hub', async () => {
    const world = await pair(make);
    expect(codeOf(() => make({ hub: world.hubs[0], local: [1], addressOf: () => undefined }))).toBe(
      'MAILBOX_TAKEN',
    );
  });

  it('hold messages until earlier durable changes are synced', async () => {
    const world = await pair(make);
    world.harness.domain.durable({ collect: () => undefined });
    send(world, world.near, 2, 'promise');
    send(world, world.near, 1, 'to myself');
    const messagesOut = (): number => world.hubs[0].counters.messagesOut;
    await new Promise((resolve) => setImmediate(resolve));
    expect(messagesOut()).toBe(0);
    expect(lengthOf(world.near, 1, world.harness.attempt())).toBe(0);
    await world.harness.domain.sync();
    expect(await receive(world, world.far, 2)).toBe('promise');
    expect(await receive(world, world.near, 1)).toBe('to myself');
  });

  it('reject reads of a remote mailbox', async () => {
    const world = await pair(make);
    expect(codeOf(() => world.near.readAt(world.harness.attempt(), 2))).toBe(
      'RESOURCE_UNSUPPORTED_OPERATION',
    );
    expect(() => world.near.readAt(world.harness.attempt(), 2)).toThrow('2 is no local mailbox');
  });

  it('name the id that has no address', async () => {
    const world = await pair(make);
    expect(codeOf(() => world.near.writeAt(world.harness.attempt(), 3, 1))).toBe('UNKNOWN_MAILBOX');
    expect(() => world.near.writeAt(world.harness.attempt(), makeTuple(3), 1)).toThrow('<<3>>');
  });

  it('fail the section that writes a value that cannot be sent', async () => {
    const world = await pair(make);
    const subsets = powerSet(interval(1, 100));
    expect(codeOf(() => world.near.writeAt(world.harness.attempt(), 2, subsets))).toBe('not-encodable');
  });

  it('fail a section that writes an oversized message, without affecting later ones', async () => {
    const small = await startHub({ environment: nodeEnvironment(), frameLimitBytes: 10_000 });
    const world = await pair(make);
    const mailboxes = make({ hub: small, local: [], addressOf: () => world.hubs[1].address });
    open.push(small, mailboxes);
    const attempt = world.harness.attempt();
    expect(codeOf(() => mailboxes.writeAt(attempt, 2, 'x'.repeat(10_000)))).toBe('MESSAGE_TOO_LARGE');
    attempt.abort();
    send(world, mailboxes, 2, 'fits');
    expect(await receive(world, world.far, 2)).toBe('fits');
  });

  it('carry a one-megabyte message', async () => {
    const world = await pair(make);
    const large = 'x'.repeat(1024 * 1024);
    send(world, world.near, 2, large, 'after');
    expect(await receive(world, world.far, 2)).toBe(large);
    expect(await receive(world, world.far, 2)).toBe('after');
  });

  it('reject invalid capacities and timeouts', async () => {
    const world = await pair(make);
    const options = { hub: world.hubs[0], local: [], addressOf: () => undefined };
    expect(codeOf(() => make({ ...options, receiveChanSize: 0 }))).toBe('RESOURCE_BAD_OPTION');
    expect(codeOf(() => make({ ...options, dialTimeoutMilliseconds: NaN }))).toBe('RESOURCE_BAD_OPTION');
  });
});

describe('reopened TCP mailboxes', () => {
  it('receive the unread messages, then those sent while they were closed', async () => {
    const world = await pair(newTcpMailboxes);
    send(world, world.near, 2, 1, 2);
    send(world, world.far, 2, 'own');
    expect(await receive(world, world.far, 2)).toBe('own');
    expect(await receive(world, world.far, 2)).toBe(1);
    await world.far.close();
    send(world, world.near, 2, 3);
    const again = newTcpMailboxes({ hub: world.hubs[1], local: [2], addressOf: () => undefined });
    open.push(again);
    for (const expected of [2, 3]) expect(await receive(world, again, 2)).toBe(expected);
  });
});
