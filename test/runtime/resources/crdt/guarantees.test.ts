/** The guarantees of the manual's page on CRDTs that concern disks, catching up and the time to close. */
import { setTimeout } from 'node:timers/promises';
import { simulate } from 'mpcal-ts/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { keyOf } from '../../../../runtime/resources/crdt/element-keys.ts';
import { until } from '../../../waiting.ts';
import { outputTo, settle, spec, testNode } from '../../node/fixtures.ts';
import { updating } from '../replicated/fixtures.ts';
import { add, agreed, startMember } from './cluster.ts';

/** Nothing announces a message that must not be sent. On a slow machine, such a test passes too easily. */
const quiet = (): Promise<void> => setTimeout(50);

async function replicaOn(node: rt.SystemNode, peers: number[], durable = false, name = 'x') {
  const crdt = await node.crdt(name, rt.addWinsSet(), { peers, durable, lingerMilliseconds: 100 });
  /** Resolves once the section has committed in memory. */
  const write = async (element: string): Promise<void> => {
    const params = { net: rt.newHashMap([[1, crdt]]), to: 1, message: add(element) };
    node.run(spec.newASender, { params }).catch(() => undefined);
    await until(() => crdt.data.has(element));
  };
  return { node, crdt, write, has: (element: string) => () => crdt.data.has(element) };
}

/** Replica 1 is durable, and listens. */
async function withDisk() {
  const storage = rt.newMemoryStorage();
  const durable = await replicaOn(await testNode({ self: 1, listen: '127.0.0.1:0', storage }), [2], true);
  const peer = async (...peers: number[]) =>
    replicaOn(await testNode({ self: 2, peers: { 1: durable.node.address ?? '' } }), [1, ...peers]);
  onTestFinished(() => storage.releaseSyncs());
  return { storage, durable, peer };
}

describe('a durable replica', () => {
  it("keeps its peers' changes through a crash", async () => {
    const { storage, durable, peer } = await withDisk();
    await (await peer()).write('a');
    await until(durable.has('a'));
    await settle();
    const { crdt } = await replicaOn(await testNode({ storage: storage.crash() }), [], true);
    expect(crdt.data).toEqual(new Set(['a']));
  });

  it.each(['hangs', 'fails'])("does not take over a peer's last write while its disk %s", async (fault) => {
    const { storage, durable, peer } = await withDisk();
    const { node, crdt, write } = await peer();
    await crdt.caughtUp();
    if (fault === 'hangs') storage.holdSyncs();
    else storage.failNextWrite();
    await write('a');
    await until(durable.has('a'));
    durable.crdt.close().catch(() => undefined);
    await expect(node.close()).rejects.toThrow('Its last writes are lost');
  });

  it('shows no peer a write that is not on disk, even after a merge', async () => {
    const { storage, durable, peer } = await withDisk();
    const other = await peer();
    await other.crdt.caughtUp();
    storage.holdSyncs();
    await durable.write('unsynced');
    await other.write('a');
    await until(durable.has('a'));
    await quiet();
    expect(other.crdt.data).toEqual(new Set(['a']));
  });

  it.each([
    ['its log', 1],
    ['its whole state', 300],
  ])('leaves such a write out when it sends %s', async (_, kilobytes) => {
    const { storage, durable, peer } = await withDisk();
    const old = 'old'.padEnd(1_000 * kilobytes);
    const params = { net: rt.newHashMap([[1, durable.crdt]]), to: 1, message: add(old) };
    // The second write makes the log longer than the state has elements.
    for (let count = 0; count < 2; count += 1) await durable.node.run(spec.newASender, { params });
    storage.holdSyncs();
    await durable.write('unsynced');
    const other = await peer();
    await until(other.has(old));
    expect(other.crdt.data.has('unsynced')).toBe(false);
  });

  it('only warns on closing if no peer has its writes', async () => {
    const { durable } = await withDisk();
    await durable.write('a');
    await durable.node.close();
    expect(durable.node).toMatchObject({ warnings: [{ code: 'MESSAGES_UNDELIVERED' }] });
  });

  it('is stored apart from one with another name', async () => {
    const storage = rt.newMemoryStorage();
    const { node, write } = await replicaOn(await testNode({ storage }), [], true);
    await write('a');
    await node.close();
    const { crdt } = await replicaOn(await testNode({ storage: storage.crash() }), [], true, 'y');
    expect(crdt.data.size).toBe(0);
  });
});

describe('caughtUp', () => {
  it('waits for every peer', async () => {
    const { crdt } = await (await withDisk()).peer(3);
    let isCaughtUp = false;
    crdt.caughtUp().then(() => (isCaughtUp = true), Boolean);
    for (let count = 0; count < 2; count += 1) await crdt.caughtUp({ peers: [1] });
    expect(isCaughtUp).toBe(false);
  });

  it('does not take an answer that a peer gave before the call', async () => {
    const { storage, durable, peer } = await withDisk();
    const other = await peer();
    await other.crdt.caughtUp();
    storage.holdSyncs();
    // The sync of another CRDT holds back the answer to an earlier call.
    await (await replicaOn(durable.node, [], true, 'y')).write('a');
    await until(() => storage.heldBatches === 1);
    other.crdt.caughtUp().catch(() => undefined);
    await quiet();
    await durable.write('b');
    const seen = other.crdt.caughtUp().then(() => other.crdt.data);
    storage.releaseSyncs(1);
    await quiet();
    storage.releaseSyncs();
    expect(await seen).toEqual(new Set(['b']));
  });

  it('rejects at once if its signal has aborted, or the replica has closed', async () => {
    const { crdt } = await replicaOn(await testNode(), []);
    await expect(crdt.caughtUp({ signal: AbortSignal.abort('too late') })).rejects.toBe('too late');
    await crdt.close();
    await expect(crdt.caughtUp()).rejects.toThrow('the CRDT is closed');
  });
});

it('closing gives up after 3 s without progress, counted from the last progress', async () => {
  let milliseconds = 0;
  await simulate({ spec: false, seeds: [0] }, async (world) => {
    const start = (self: number) => startMember(world, self, rt.growOnlyCounter());
    const first = start(1);
    await first.write(5);
    const closed = first.machine.call(({ node }) => node.close());
    await world.sleep(1_500);
    await agreed(world, [start(2)], '5');
    const progress = world.nowMilliseconds;
    await closed;
    milliseconds = world.nowMilliseconds - progress;
  });
  expect(Math.round(milliseconds / 1_000)).toBe(3);
});

it("the keys of a set's elements never change, since disks and peers have them", () => {
  const elements = [7, 'x'.repeat(20), 'x'.repeat(21), new Set(['a', 'b']), new Set(['a,b']), { a: [true] }];
  expect(elements.map((element) => rt.toTlaString(keyOf(rt.toValue(element))))).toEqual([
    '<<1, 7>>',
    '<<2, "xxxxxxxxxxxxxxxxxxxx">>',
    '<<0, "HLaBRiNf1Syf3O5FHB5x">>',
    '<<0, "qOnwQ5Hb9UrsOrPrpsIG">>',
    '<<0, "CAmIXx3ZGD6zYrwBb/7/">>',
    '<<0, "ZQ4z1kLNPs9nLklpKo3g">>',
  ]);
});

describe('a replica without a disk', () => {
  it('finds a peer that has moved to another address', async () => {
    let address = (await testNode({ listen: '127.0.0.1:0' })).address;
    const { write } = await replicaOn(await testNode({ self: 1, peers: () => address }), [2]);
    await write('a');
    await quiet();
    const moved = await replicaOn(await testNode({ self: 2, listen: '127.0.0.1:0' }), [1]);
    address = moved.node.address;
    await until(moved.has('a'));
    expect(moved.crdt.data).toEqual(new Set(['a']));
  });

  it("holds back a reader's output until the writer's durable changes are on disk", async () => {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const x = await node.crdt('x', rt.growOnlyCounter(), { peers: [] });
    const other = await node.persistent('other', 0);
    const seen = [] as rt.Plain[];
    storage.holdSyncs();
    const writing = node.run(
      updating(() => 1),
      { params: { x, other } },
    );
    await until(() => x.data === 1);
    const reading = updating((value) => value)({ self: 2, params: { x, other: outputTo(seen) } }).run();
    await settle();
    const early = seen.length;
    storage.releaseSyncs();
    await Promise.all([writing, reading]);
    expect([early, seen.length]).toEqual([0, 1]);
  });

  it("refuses a peer's changes if `read` throws for the merged state", async () => {
    const largest = (limit: number): rt.CrdtType<number, number, number> => ({
      initial: 0,
      write: (_state, _id, number) => number,
      merge: Math.max,
      read(state) {
        if (state > limit) throw new Error('too large');
        return state;
      },
    });
    const strict = await testNode({ self: 1, listen: '127.0.0.1:0' });
    const lax = await testNode({ self: 2, peers: { 1: strict.address ?? '' } });
    const x = await strict.crdt('x', largest(5), { peers: [2], lingerMilliseconds: 0 });
    const y = await lax.crdt('x', largest(9), { peers: [1], lingerMilliseconds: 0 });
    await lax.run(
      updating(() => 7),
      { params: { x: y } },
    );
    await until(() => strict.warnings.length > 0);
    expect([x.data, strict.warnings.join()]).toEqual([0, expect.stringContaining('too large')]);
  });
});
