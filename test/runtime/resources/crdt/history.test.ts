/** The log of a replica: the part that a peer gets, the part that a restart keeps, and the part that closing could lose. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { latticeOf } from '../../../../runtime/resources/crdt/crdt-type.ts';
import { Handover } from '../../../../runtime/resources/crdt/handover.ts';
import { Peer } from '../../../../runtime/resources/crdt/peer.ts';
import { lifeMarks, Replica } from '../../../../runtime/resources/crdt/replica.ts';
import { ReplicaRecords } from '../../../../runtime/resources/crdt/replica-records.ts';
import { Harness } from '../../../../runtime/testing/index.ts';
import { emptyTuple } from '../../../../runtime/tla/index.ts';
import { HubWorld } from '../../net/hub-world.ts';

it('a backlog that needs several messages arrives whole and in order', async () => {
  const world = new HubWorld();
  const open = async (self: number) => {
    const hub = await world.hub(`n${self}:1`, { frameLimitBytes: 1 << 17 });
    return rt.newCrdt(rt.addWinsSet(), { self, hub, peers: [1, 2], addressOf: (id) => `n${Number(id)}:1` });
  };
  const writer = await open(1);
  const reader = await open(2);
  const harness = new Harness();
  for (const letter of 'abcde') {
    const attempt = harness.attempt();
    writer.write(attempt, rt.toValue({ cmd: 1, elem: letter.repeat(25_000) }));
    attempt.commitNow();
  }
  await harness.domain.sync();
  const seen = new Set<string>();
  while (world.time.step(5000)) seen.add([...reader.data].map((element) => (element as string)[0]).join(''));
  expect([...seen]).toEqual(['', 'ab', 'abcd', 'abcde']);
});

describe('a durable replica that restarts', () => {
  /** Runs one life with the peers 2 and 3, which stores one more change. */
  async function live(storage: rt.Storage, life: string): Promise<Replica> {
    const largest = { initial: 0, read: Number, write: Number, merge: Math.max };
    const replica = new Replica(life, latticeOf<number, number, number>(largest));
    const store = new rt.DurableStore(storage, new rt.Scheduler(rt.nodeEnvironment()));
    const records = await ReplicaRecords.open('x', store, replica, [2, 3]);
    replica.absorb([{ state: replica.current.number + 1, events: emptyTuple }]);
    if (!records.wasOnDisk) replica.positions.set(2, [2, ['peer', 7]]);
    store.markDirty(records);
    await store.whenIdle();
    records.releaseKey();
    return replica;
  }

  async function thirdLife(): Promise<Replica> {
    const storage = rt.newMemoryStorage();
    for (const life of ['first', 'second']) await live(storage, life);
    return live(storage, 'third');
  }

  it('continues its log, and knows how far each earlier life and each peer had come', async () => {
    const replica = await thirdLife();
    const states = [1, 2, 3].map(
      (number) => replica.unpacked([replica.entry(number).change])[0]?.state as rt.Value,
    );
    expect(states).toEqual([1, 2, 3]);
    expect(['first', 'second', 'unknown'].map((life) => replica.numberAt([life, 9]))).toEqual([1, 2, 0]);
    expect(replica.positions.get(2)).toEqual([2, ['peer', 7]]);
  });

  it.each([
    [2, 2, 'second'],
    [2, 3, 'third'],
    [3, 2, 'third'],
  ])('with two changes, whose peers know %i and %i, writes as its %s life', async (one, other, writer) => {
    const replica = await thirdLife();
    replica.checkHistory(2, ['second', one]);
    expect(replica.writer).toBe('third');
    replica.checkHistory(3, ['second', other]);
    replica.checkHistory(2, ['second', 2]);
    expect(replica.writer).toBe(writer);
  });
});

it.each([
  [['volatile closed lacks'], [0], true],
  [['volatile closed has', 'volatile closed lacks'], [], false],
  [['volatile closed has', 'volatile open lacks'], [1], false],
  [['volatile closed has', 'durable closed lacks'], [1], true],
  [['volatile closed has', 'silent open lacks'], [1], true],
  [['volatile open has', 'durable closed lacks'], [1], false],
  [['durable closed has', 'durable closed lacks'], [], false],
])('closing with a write in memory and the peers %j waits for %j (a loss: %s)', (states, awaited, isLoss) => {
  const lives: Record<string, string> = { ...lifeMarks, silent: '' };
  const peers = states.map((state, id) => {
    const [kind = '', stage, holding] = state.split(' ');
    return Object.assign(new Peer(id), {
      life: lives[kind],
      hasLeft: stage === 'closed',
      known: Number(holding === 'has'),
    });
  });
  const handover = new Handover(peers, { latest: 1, written: 1, volatile: 1 });
  expect([handover.behind().map(({ id }) => id), handover.isLoss()]).toEqual([awaited, isLoss]);
});
