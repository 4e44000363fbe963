import { afterEach, describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/kernel/node-environment.ts';
import { startHub } from '../../../runtime/net/index.ts';
import type { Hub } from '../../../runtime/net/index.ts';
import { mailboxLength } from '../../../runtime/resources/mailbox-length.ts';
import { newRelaxedMailboxes, newTcpMailboxes } from '../../../runtime/resources/mailboxes.ts';
import type { Mailboxes, MailboxesOptions } from '../../../runtime/resources/mailboxes.ts';
import {
  interval,
  makeRecordFromObject,
  makeSet,
  makeTuple,
  modelValue,
  powerSet,
  sameValue,
} from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { codeOf, Harness, resourceSuite, TestAttempt, until } from '../../../runtime/testing/index.ts';

const open: { close(): Promise<void> }[] = [];

afterEach(async () => {
  for (const part of open.splice(0).reverse()) await part.close();
});

type Factory = (options: MailboxesOptions) => Mailboxes;

function hub(): Promise<Hub> {
  return startHub({
    listenAddress: '127.0.0.1:0',
    environment: { ...nodeEnvironment(), warn: () => undefined },
    lingerMilliseconds: 200,
  });
}

/** Two processes, with mailboxes 1 and 2. */
interface Pair {
  readonly harness: Harness;
  readonly hubs: readonly [Hub, Hub];
  readonly near: Mailboxes;
  readonly far: Mailboxes;
}

async function pair(make: Factory, options: Partial<MailboxesOptions> = {}): Promise<Pair> {
  const hubs = [await hub(), await hub()] as const;
  const addressOf = (id: Value): string | undefined =>
    id === 1 ? hubs[0].address : id === 2 ? hubs[1].address : undefined;
  const near = make({ hub: hubs[0], local: [1], addressOf, ...options });
  const far = make({ hub: hubs[1], local: [2], addressOf, ...options });
  open.push(...hubs, near, far);
  return { harness: new Harness(), hubs, near, far };
}

function send({ harness }: { harness: Harness }, mailboxes: Mailboxes, id: Value, ...values: Value[]): void {
  const attempt = harness.attempt();
  for (const value of values) expect(mailboxes.writeAt(attempt, id, value)).toBe(true);
  expect(attempt.commitNow()).toBe(true);
}

/** Waits for a message and takes it. */
async function receive({ harness }: { harness: Harness }, mailboxes: Mailboxes, id: Value): Promise<Value> {
  for (;;) {
    const attempt = harness.attempt();
    const value = mailboxes.readAt(attempt, id);
    if (value !== undefined) {
      attempt.commitNow();
      return value;
    }
    const parked = attempt.park();
    await until(() => parked.woken);
  }
}

function lengthOf(mailboxes: Mailboxes, id: Value, attempt: TestAttempt): Value | undefined {
  return mailboxLength(mailboxes).readAt(attempt, id);
}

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
    const [a, b] = [
      make({ hub: hubA, local: ['a'], addressOf }),
      make({ hub: hubA, local: ['b'], addressOf }),
    ];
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

describe('the length of a mailbox', () => {
  it('excludes the messages that the section has taken', async () => {
    const world = await pair(newTcpMailboxes);
    send(world, world.near, 2, 1, 2, 3);
    await until(() => lengthOf(world.far, 2, world.harness.attempt()) === 3);
    const attempt = world.harness.attempt();
    world.far.readAt(attempt, 2);
    expect(lengthOf(world.far, 2, attempt)).toBe(2);
    attempt.abort();
    expect(lengthOf(world.far, 2, world.harness.attempt())).toBe(3);
  });

  it('wakes a parked reader when a message arrives or is taken', async () => {
    const world = await pair(newTcpMailboxes);
    const length = mailboxLength(world.far);
    const first = world.harness.attempt();
    expect(length.readAt(first, 2)).toBe(0);
    const parked = first.park();
    send(world, world.near, 2, 'hello');
    await until(() => parked.woken);
    const second = world.harness.attempt();
    expect(length.readAt(second, 2)).toBe(1);
    const parkedAgain = second.park();
    await receive(world, world.far, 2);
    expect(parkedAgain.wakeUps).toBe(1);
  });

  it('blocks while another commit has locked the mailbox', async () => {
    const world = await pair(newTcpMailboxes);
    send(world, world.near, 1, 'hello');
    const owner = world.harness.attempt();
    world.near.readAt(owner, 1);
    owner.lock();
    const other = world.harness.attempt();
    expect(lengthOf(world.near, 1, other)).toBeUndefined();
    const parked = other.park();
    await owner.commit();
    expect(parked.wakeUps).toBe(1);
    expect(lengthOf(world.near, 1, world.harness.attempt())).toBe(0);
  });

  it('is read-only, and available only for local mailboxes', async () => {
    const world = await pair(newTcpMailboxes);
    const length = mailboxLength(world.near);
    const attempt = world.harness.attempt();
    expect(length.index(1, attempt).read(attempt)).toBe(0);
    expect(codeOf(() => length.readAt(attempt, 2))).toBe('RESOURCE_INDEX_OUTSIDE_DOMAIN');
    expect(codeOf(() => length.writeAt(attempt, 1, 0))).toBe('RESOURCE_UNSUPPORTED_OPERATION');
  });
});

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

describe('the options of relaxed mailboxes', () => {
  it('replyRoutes reaches clients that do not listen, and drops messages without a route', async () => {
    const environment = nodeEnvironment();
    const [serverHub, clientHub] = [await hub(), await startHub({ environment, features: ['one'] })];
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
    await expect.poll(() => world.near.featuresOf(2), { timeout: 10_000 }).toEqual([]);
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

describe.each([
  ['TCP', newTcpMailboxes],
  ['relaxed', newRelaxedMailboxes],
] as const)('%s', (name, make) => {
  /** Mailbox 1 is local and mailbox 2 is remote. The peer reads whatever arrives. */
  resourceSuite(
    it,
    `a set of ${name} mailboxes`,
    { reads: 'takes', writes: 'sends', indexable: true, afterClose: 'error' },
    async () => {
      const hubs = [await hub(), await hub()] as const;
      const addressOf = (id: Value): string | undefined => hubs[id === 1 ? 0 : 1].address;
      const resource = make({ hub: hubs[0], local: [1], addressOf });
      const peer = make({ hub: hubs[1], local: [2], addressOf });
      const harness = new Harness();
      const peerHarness = new Harness();
      const arrived: Value[] = [];
      let offered = 0;
      return {
        resource,
        harness,
        readIndex: 1,
        writeIndex: 2,
        samples: ['first', 'second'],
        async offer(value) {
          offered += 1;
          send({ harness: peerHarness }, peer, 1, value);
          await until(() => hubs[0].counters.messagesIn === offered);
        },
        delivered() {
          const attempt = peerHarness.attempt();
          for (;;) {
            const value = peer.readAt(attempt, 2);
            if (value === undefined) break;
            arrived.push(value);
          }
          attempt.commitNow();
          return arrived;
        },
        async dispose() {
          await peer.close();
          await Promise.all(hubs.map((one) => one.close()));
        },
      };
    },
  );

  /** Mailbox 1 read and written by this process. */
  resourceSuite(
    it,
    `the local mailbox of a set of ${name} mailboxes`,
    {
      reads: 'takes',
      writes: 'none',
      indexable: true,
      afterClose: 'error',
    },
    async () => {
      const own = await hub();
      const resource = make({ hub: own, local: [1], addressOf: () => own.address });
      const harness = new Harness();
      return {
        resource,
        harness,
        readIndex: 1,
        samples: ['first', 'second'],
        offer: (value) => send({ harness: new Harness() }, resource, 1, value),
        dispose: () => own.close(),
      };
    },
  );
});

resourceSuite(
  it,
  'the length of mailboxes',
  { reads: 'value', writes: 'none', indexable: true, afterClose: 'unaffected' },
  async () => {
    const own = await hub();
    const mailboxes = newTcpMailboxes({ hub: own, local: [1], addressOf: () => undefined });
    return {
      resource: mailboxLength(mailboxes),
      harness: new Harness(),
      readIndex: 1,
      writeIndex: 1,
      samples: [1, 2],
      dispose: () => own.close(),
    };
  },
);

resourceSuite(
  it,
  'a set of TCP mailboxes that nobody reads',
  { reads: 'takes', writes: 'sends', indexable: true, bounded: true, afterClose: 'error' },
  async () => {
    const hubs = [await hub(), await hub()] as const;
    const addressOf = (id: Value): string | undefined => hubs[id === 1 ? 0 : 1].address;
    const resource = newTcpMailboxes({ hub: hubs[0], local: [1], addressOf, sendChanSize: 2 });
    let peer: Mailboxes | undefined;
    const arrived: Value[] = [];
    return {
      resource,
      harness: new Harness(),
      readIndex: 1,
      writeIndex: 2,
      samples: ['first', 'second'],
      capacity: 2,
      offer: (value) => send({ harness: new Harness() }, resource, 1, value),
      drain() {
        peer ??= newTcpMailboxes({ hub: hubs[1], local: [2], addressOf });
      },
      delivered() {
        peer ??= newTcpMailboxes({ hub: hubs[1], local: [2], addressOf });
        const attempt = new Harness().attempt();
        for (;;) {
          const value = peer.readAt(attempt, 2);
          if (value === undefined) break;
          arrived.push(value);
        }
        attempt.commitNow();
        return arrived;
      },
      async dispose() {
        await peer?.close();
        await Promise.all(hubs.map((one) => one.close()));
      },
    };
  },
);
