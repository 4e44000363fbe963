import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { schema } from '../../../runtime/generated.ts';
import * as rt from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { eventually, until } from '../../waiting.ts';
import { outputTo, settle, spec, testNode } from './fixtures.ts';

const listen = '127.0.0.1:0';

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'mpcal-ts-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

/** Resolves to the first message that `node` receives. */
async function received(node: rt.SystemNode, net: rt.Resource): Promise<rt.Plain | undefined> {
  const values: rt.Plain[] = [];
  await node.run(spec.newASleeper, {
    params: { clock: node.clock, net, out: outputTo(values), delay: 20_000 },
  });
  return values[0];
}

describe('a node', () => {
  it('takes its address as its id, and delivers its messages before it closes', async () => {
    const sender = await testNode({ listen });
    const receiver = await testNode({ listen });
    expect(receiver.self).toMatch(/^127\.0\.0\.1:[1-9]/);
    const message = received(receiver, receiver.tcpMailboxes());
    await sender.run(spec.newASender, {
      params: { net: sender.tcpMailboxes(), to: receiver.self, message: 7 },
    });
    await sender.close();
    expect(await message).toBe(7);
  });

  it.each<[string, (address: string) => rt.Peers]>([
    ['an object', (address) => ({ 0: address })],
    ['an array', (address) => [address]],
    ['a Map', (address) => new Map([[0, address]])],
    ['a function', (address) => (id) => (id === 0 ? address : undefined)],
  ])('finds its peers in %s', async (_, peersWith) => {
    const receiver = await testNode({ self: 0, listen });
    const message = received(receiver, receiver.relaxedMailboxes());
    const sender = await testNode({ peers: peersWith(receiver.address ?? '') });
    await sender.run(spec.newASender, { params: { net: sender.relaxedMailboxes(), to: 0, message: 7 } });
    expect(await message).toBe(7);
  });

  it('gives its hub the options for it, and lets mailboxes have their own addresses', async () => {
    const receiver = await testNode({ self: 0, listen, hub: { features: ['shop/2'] } });
    const message = received(receiver, receiver.relaxedMailboxes());
    const sender = await testNode({ peers: {}, hub: { frameLimitBytes: 1_064 } });
    const net = sender.relaxedMailboxes(undefined, { addressOf: () => receiver.address });
    await sender.run(spec.newASender, { params: { net, to: 0, message: 7 } });
    expect([await message, receiver.hub.features, sender.hub.messageLimitBytes]).toEqual([
      7,
      ['shop/2'],
      1_000,
    ]);
  });

  it('drops a message of the wrong type, and one to an id without an address, and keeps running', async () => {
    const sender = await testNode({ listen });
    const receiver = await testNode({ listen });
    const message = received(receiver, receiver.tcpMailboxes(schema.natural));
    const net = sender.tcpMailboxes();
    for (const [to, message] of [
      ['nobody', 1],
      ['nobody', 2],
      [receiver.self, 'three'],
      [receiver.self, 4],
    ])
      await sender.run(spec.newASender, { params: { net, to, message } });
    expect(await message).toBe(4);
    expect(sender.warnings).toMatchObject([
      { code: 'UNKNOWN_MAILBOX', message: expect.stringContaining('"nobody"') },
    ]);
    expect(receiver.warnings).toMatchObject([{ code: 'MESSAGE_REFUSED' }]);
  });

  it('warns once about an id that is no peer and does not connect', async () => {
    const clock = new ManualClock();
    const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
    const net = node.relaxedMailboxes();
    const counts: number[] = [];
    for (let sent = 0; sent < 4; sent += 1) {
      await node.run(spec.newASender, { params: { net, to: 'east', message: sent } });
      clock.advance(3000);
      counts.push(node.warnings.length);
    }
    expect(counts).toEqual([0, 1, 1, 1]);
    expect(node.warnings[0]?.message).toMatch(/"east".*add it to the peers/);
  });

  it('answers what was committed, rejects the other calls, and frees its directory and its port', async () => {
    const directory = temporaryFolder();
    const first = await testNode({ self: 1, listen, directory });
    const api = first.endpoint();
    const running = first.run(spec.newACounter, { durable: true, params: { api, step: 1, left: 9 } });
    await api.call('add');
    const committed = api.call('add');
    await eventually(() => first.inspect()[0]?.variables['count'] === 2);
    const closed = first.close();
    await expect(api.call('add')).rejects.toMatchObject({ code: 'RESOURCE_CLOSED' });
    await Promise.all([closed, running]);
    expect(await committed).toEqual({ count: 2, left: 7 });
    await expect(first.run(spec.newAFailing, { params: {} })).rejects.toThrow('the node is closed');

    const second = await testNode({ self: 1, listen: first.address, directory });
    const again = second.endpoint();
    void second.run(spec.newACounter, { durable: true, params: { api: again, step: 1, left: 9 } });
    expect(await again.call('look')).toEqual({ count: 2, left: 7 });
  });

  it('may close while an archetype is loading its state', async () => {
    const node = await testNode({ directory: temporaryFolder() });
    const running = node.run(spec.newACounter, {
      durable: true,
      params: { api: node.endpoint(), step: 1, left: 9 },
    });
    await expect(Promise.all([node.close(), running])).resolves.toBeDefined();
  });

  it('closes when an archetype fails, and rejects every run with that failure', async () => {
    const node = await testNode();
    const api = node.endpoint();
    const other = node.run(spec.newASlow, { params: { api, gate: rt.newInputChannel() } });
    const failing = node.run(spec.newAFailing, { params: { gate: rt.newImmutableResource(true) } });
    const outcomes = await Promise.allSettled([other, failing, api.call('hello')]);
    const failure = { reason: { label: 'AFailing.check' } };
    expect(outcomes).toMatchObject([
      failure,
      failure,
      { reason: { code: 'RESOURCE_CLOSED', message: expect.stringContaining('because AFailing.check') } },
    ]);
  });

  it('leaves its directory free if it cannot listen', async () => {
    const directory = temporaryFolder();
    const { address } = await testNode({ listen });
    await expect(rt.openNode({ listen: address, directory })).rejects.toMatchObject({
      code: 'ADDRESS_IN_USE',
    });
    await (await rt.openNode({ listen, directory })).close();
  });

  it.each<[object, string]>([
    [{}, 'the node needs an id'],
    [{ listen: ':0' }, 'peers cannot dial :0'],
    [{ self: 1, dir: 'data' }, 'dir is not an option. Use self, '],
    [{ self: 1, lisetn: ':1' }, 'lisetn is not an option. Did you mean listen?'],
    [{ self: 1, hub: { listenAddress: ':1' } }, 'hub.listenAddress is not an option'],
    [{ self: 1, hub: { connectionLimit: 0 } }, 'connectionLimit'],
    [{ self: 1, scheduler: { slice: 1 } }, 'scheduler.slice is not an option'],
    [{ self: 1, scheduler: { sectionsPerTurn: 0 } }, 'sectionsPerTurn'],
    [{ self: 1.5 }, 'self: the value is 1.5'],
    [{ self: 1, peers: { a: undefined } }, 'the peer "a" has the address undefined'],
    [{ self: 1, directory: 'data', storage: rt.newMemoryStorage() }, 'not both'],
    [{ self: 1, pinDirectory: true, storage: rt.newMemoryStorage() }, 'pinDirectory needs directory'],
  ])('refuses the options %j', async (options, message) => {
    await expect(rt.openNode(options)).rejects.toThrow(message);
  });
});

describe('inspect', () => {
  it('gives the label, the line, the variables, and what a section has waited for since when', async () => {
    const clock = new ManualClock();
    const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
    const values: rt.Plain[] = [];
    const params = { clock: node.clock, net: node.relaxedMailboxes(), out: outputTo(values), delay: 100 };
    const running = node.run(spec.newASleeper, { params });
    await settle();
    clock.advance(70);
    await settle();
    expect(node.inspect()).toEqual([
      {
        self: 1,
        status: 'waiting',
        deadline: 100,
        label: 'ASleeper.sleep',
        place: 'fixtures.tla:67',
        variables: { delay: 100, deadline: 100 },
        waitsFor: ['clock', 'net[1]'],
        waitingMilliseconds: 70,
        callers: [],
      },
    ]);
    clock.advance(30);
    // The section could pass now, but only the context may take the step.
    expect(node.inspect()).toMatchObject([{ status: 'waiting', waitsFor: ['clock', 'net[1]'] }]);
    expect(values).toEqual([]);
    await running;
    expect(values).toEqual(['late']);
  });

  it('sees every access of a section that is being recorded', async () => {
    const node = await testNode();
    const api = node.endpoint();
    const gate = rt.newInputChannel();
    const params = { a: gate, b: api, gate: rt.newImmutableResource(true) };
    void node.run(spec.newAPay, { params }, rt.withTracing({ directory: temporaryFolder() }));
    await settle();
    expect(node.inspect()[0]?.waitsFor).toEqual(['gate', 'a']);
    await node.close();
  });

  it('gives the call stack, and follows a context from its creation to its end', async () => {
    const gate = rt.newInputChannel();
    const context = spec.newANested({ self: 1, params: { gate, out: outputTo([]) } });
    expect(context.inspect()).toMatchObject({ status: 'new', label: 'ANested.start' });
    const running = context.run();
    await settle();
    expect(context.inspect()).toMatchObject({
      label: 'Add.pass',
      variables: { amount: 1, caller: 0 },
      waitsFor: ['gate'],
      callers: [{ label: 'Twice.second' }, { label: 'ANested.finish', variables: { sum: 10 } }],
    });
    for (let passes = 0; passes < 4; passes += 1) gate.push(true);
    await running;
    expect(context.inspect()).toMatchObject({
      status: 'ended',
      label: 'ANested.Done',
      variables: { sum: 11 },
    });
  });
});

describe('the directory of a node', () => {
  async function count(options: rt.NodeOptions<rt.Plain>): Promise<rt.Plain> {
    const node = await testNode(options);
    const a = await node.persistent('a', 0);
    const b = await node.persistent('b', 0);
    await node.run(spec.newAPay, { params: { a, b, gate: rt.newImmutableResource(true) } });
    await node.close();
    return b.data;
  }

  it('is refused to another node, unless that names its former id', async () => {
    const directory = temporaryFolder();
    await count({ self: 1, directory });
    for (const other of [{ self: 2 }, { self: '1' }, { listen }, { self: 2, formerSelf: 3 }])
      await expect(count({ ...other, directory })).rejects.toMatchObject({
        code: 'STORAGE_IDENTITY_MISMATCH',
        message: expect.stringContaining('belongs to the node 1'),
      });
    expect(await count({ self: 2, formerSelf: 1, directory })).toBe(2);
    await expect(count({ self: 1, directory })).rejects.toThrow('belongs to the node 2');
  });

  it('belongs to the new id from then on, even if no section writes', async () => {
    const directory = temporaryFolder();
    await count({ self: 1, directory });
    await (await testNode({ self: 2, formerSelf: 1, directory })).close();
    await expect(count({ self: 1, directory })).rejects.toThrow('belongs to the node 2');
  });

  it('fails an idle archetype when it is removed, also at its first start', async () => {
    const directory = join(temporaryFolder(), 'data');
    const node = await testNode({ directory });
    const running = node.run(spec.newAFailing, { durable: true, params: { gate: rt.newInputChannel() } });
    await until(() => node.inspect()[0]?.status === 'waiting');
    rmSync(directory, { recursive: true });
    await expect(running).rejects.toThrow(rt.DurabilityError);
  });

  it('opens at another address if that is the id', async () => {
    const directory = temporaryFolder();
    await count({ listen, directory });
    await count({ listen, directory });
    expect(await count({ self: 'elsewhere:7', directory })).toBe(3);
  });

  it('from an earlier version belongs to the first node that writes to it', async () => {
    const directory = temporaryFolder();
    await count({ self: 1, storage: await rt.openLevelStorage(directory) });
    await (await testNode({ self: 2, directory })).close();
    expect(await count({ self: 1, directory })).toBe(2);
    await expect(count({ self: 2, directory })).rejects.toThrow('belongs to the node 1');
  });
});

describe('closing a node always ends', () => {
  const never = (): Promise<never> => new Promise(() => {});

  it.each(['preCommit', 'commit', 'close', 'sync'])('and rejects if a %s never does', async (stuck) => {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ listen, storage, closeTimeoutMilliseconds: 20 });
    const a = await node.persistent('a', 0);
    const b = Object.assign(rt.newLocalSharedVariable(0), { [stuck]: never });
    if (stuck === 'sync') storage.holdSyncs();
    const running = node.run(spec.newAPay, { params: { a, b, gate: rt.newImmutableResource(true) } });
    const failure = running.catch(String);
    await settle();
    await expect(node.close()).rejects.toMatchObject({ code: 'CLOSE_TIMED_OUT' });
    // The archetype has finished before its resources close.
    expect(await failure).toEqual(
      stuck === 'close' ? undefined : expect.stringContaining('stopped waiting for'),
    );
    expect(node['parts'].hub.isClosed).toBe(true);
  });

  it('but waits 10 s for a part that is stuck', async () => {
    const clock = new ManualClock();
    const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
    node.task(() => 1).close = never;
    const failures: unknown[] = [];
    node.close().catch((error: unknown) => failures.push(error));
    const seen: number[] = [];
    for (const milliseconds of [0, 9_999, 1]) {
      clock.advance(milliseconds);
      await settle();
      seen.push(failures.length);
    }
    expect(seen).toEqual([0, 0, 1]);
  });

  it('but lets mailboxes linger for their own time, and rejects for their lost messages', async () => {
    const peer = await testNode({ listen });
    const peers = { 2: peer.address ?? '' };
    const node = await testNode({ self: 1, listen, peers, closeTimeoutMilliseconds: 1 });
    await peer.close();
    await node.run(spec.newASender, { params: { net: node.tcpMailboxes(), to: 2, message: 1 } });
    await expect(node.close()).rejects.toMatchObject({ code: 'MESSAGES_UNDELIVERED' });
  });

  it('but lets a replica linger for its own time', async () => {
    const node = await testNode({ closeTimeoutMilliseconds: 1 });
    const x = await node.crdt('x', rt.growOnlyCounter(), { peers: [2], lingerMilliseconds: 100 });
    await node.run(spec.newASender, { params: { net: rt.newHashMap([[1, x]]), to: 1, message: 1 } });
    await expect(node.close()).rejects.toMatchObject({ code: 'MESSAGES_UNDELIVERED' });
  });
});

it('closes a resource that was still opening before it closes the storage', async () => {
  const node = await testNode({ self: 'a', directory: temporaryFolder() });
  const closeStore = vi.spyOn(node.store as rt.DurableStore, 'close');
  const opening = node.crdt('sum', rt.growOnlyCounter(), { peers: [], durable: true });
  const closing = node.close();
  const closeCrdt = vi.spyOn(await opening, 'close');
  await closing;
  expect(closeCrdt).toHaveBeenCalledBefore(closeStore);
});
