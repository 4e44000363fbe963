/** The guarantees of the manual's page on nested archetypes that concern the disk, time, and the rules for answers. */
import { describe, expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import {
  AnswerChannel,
  commitRequest,
  readRequest,
  RequestChannel,
} from '../../../../runtime/resources/nested/protocol.ts';
import { Harness, ManualClock } from '../../../../runtime/testing/index.ts';
import { eventually } from '../../../waiting.ts';
import { outputTo, settle, testNode } from '../../node/fixtures.ts';
import { register, registers as spec } from './hosts.ts';

describe('with storage', () => {
  async function setUp() {
    const storage = rt.newMemoryStorage();
    const node = await testNode({ storage });
    const kept = await node.persistent('kept', 0);
    /** Returns what `observe` gives while the sync is held, and after it. */
    const aroundSync = async (run: () => Promise<void>, observe: () => unknown): Promise<unknown[]> => {
      storage.holdSyncs();
      const running = run();
      for (let request = 0; request < 4; request += 1) await settle();
      const before = observe();
      storage.releaseSyncs();
      await running;
      await settle();
      return [before, observe()];
    };
    return { node, kept, aroundSync };
  }

  it("an answer waits until the nested archetypes' durable changes are on disk", async () => {
    const { node, kept, aroundSync } = await setUp();
    const x = node.nested(register(kept));
    const run = (): Promise<void> => node.run(spec.newAIncrement, { params: { x, times: 2 } });
    expect(await aroundSync(run, () => kept.value)).toEqual([1, 2]);
  });

  it("the nested archetypes' output waits until the section's durable changes are on disk", async () => {
    const { node, kept, aroundSync } = await setUp();
    const heard: rt.Plain[] = [];
    const x = node.nested(register(rt.newLocalSharedVariable(0), heard));
    const run = (): Promise<void> => node.run(spec.newASetBoth, { params: { x, y: kept } });
    expect(await aroundSync(run, () => heard.includes('commit_req'))).toEqual([false, true]);
  });
});

it("a closing node stops the host's nested archetypes first, so that its storage closes last", async () => {
  const storage = rt.newMemoryStorage();
  const node = await testNode({ storage });
  const kept = await node.persistent('kept', 0);
  const x = rt.newIncrementalMap(() => rt.newNestedArchetype(register(kept)));
  const closed: string[] = [];
  const slow = Object.assign(rt.newDummy(), {
    close: () => node.sleep(20).then(() => void closed.push('slow')),
  });
  storage.close = () => Promise.resolve(void closed.push('storage'));
  await node.run(spec.newASum, { params: { xs: x, count: 1, out: slow } });
  await node.close();
  expect(closed).toEqual(['slow', 'storage']);
});

describe('a nested archetype', () => {
  const ack = { tpe: 'read_ack', value: 1 };

  it.each([
    ['refuses to commit', commitRequest, true, [{ tpe: 'aborted' }], 'whose tpe is "commit_ack"'],
    ['answers twice', readRequest, true, [ack, ack], 'answer it once'],
    ['answers a request that it has not read', readRequest, false, [ack], 'Read a request first'],
  ])('fails if it %s', (_, request, isRead, messages, remedy) => {
    const requests = new RequestChannel();
    const answers = new AnswerChannel(requests);
    const attempt = new Harness().attempt();
    requests.offer(request, () => undefined);
    if (isRead) requests.read(attempt);
    expect(() => messages.map((message) => answers.write(attempt, rt.toValue(message)))).toThrow(remedy);
  });
});

/** A node whose time stands still. */
async function stillNode() {
  const clock = new ManualClock();
  const node = await testNode({ environment: { ...rt.nodeEnvironment(), clock } });
  const heard: rt.Plain[] = [];
  const outputs: rt.Plain[] = [];
  const stored = rt.newLocalSharedVariable(0);
  const pass = async (milliseconds = 0): Promise<void> => {
    await settle();
    clock.advance(milliseconds);
    await settle();
  };
  /** A register of `stored`, each of whose answers waits for `delay`. */
  const slow = (delay: (tag: rt.Value) => Promise<unknown>, requests: rt.Plain[] = []) =>
    node.nested((from, answers) => {
      const late = rt.newInputChannel();
      const consumer = (answer: rt.Value) =>
        delay(rt.fieldOf(answer, 'tpe')).then(() => void late.push(answer));
      return [
        register(stored, requests)(from, rt.newOutputChannel({ consumer })),
        spec.newAForward({ self: 1, params: { from: late, to: answers } }),
      ];
    });
  const silent = () =>
    node.nested((from) => spec.newAForward({ self: 0, params: { from, to: rt.newDummy() } }));
  return { node, heard, outputs, out: outputTo(outputs), stored, pass, slow, silent };
}

describe('a section that uses a nested resource', () => {
  it('asks again after ABORTED, with a delay that grows to 1 s', async () => {
    const { node, heard, stored, pass } = await stillNode();
    const everyRead = Array.from({ length: 100 }, (_, count) => 2 * count + 1);
    void node.run(spec.newAIncrement, {
      params: { x: node.nested(register(stored, heard, everyRead)), times: 1 },
    });
    for (let second = 0; second < 15; second += 1) await pass(1_000);
    heard.length = 0;
    await pass(999);
    expect(heard).toEqual([]);
    await pass(1);
    expect(heard).toEqual(['read_req', 'abort_req']);
  });

  it('gets the transaction after those that have waited longer', async () => {
    const { node, pass, slow } = await stillNode();
    const x = slow(() => node.sleep(1));
    const ended: number[] = [];
    for (const self of [1, 2, 3]) {
      void node.run(spec.newAIncrement, { self, params: { x, times: 2 } }).then(() => ended.push(self));
      await pass();
    }
    void node.run(spec.newAIncrement, { self: 4, params: { x, times: 1 } }).then(() => ended.push(4));
    for (let step = 0; step < 60 && ended.length < 4; step += 1) await pass(1);
    expect(ended).toEqual([4, 1, 2, 3]);
  });

  it("does not continue a younger section's transaction when it takes the resource", async () => {
    const { node, heard, out, stored, pass, slow, silent } = await stillNode();
    const shared = node.nested(register(stored, heard));
    void node.run(spec.newAPair, { self: 1, params: { x: slow(() => node.sleep(10)), y: shared, out } });
    await pass();
    void node.run(spec.newAPair, { self: 2, params: { x: shared, y: silent(), out } });
    await pass(10);
    const beforeTheVote = heard.slice(0, 3);
    for (let answer = 0; answer < 3; answer += 1) await pass(10);
    expect(beforeTheVote).toEqual(['read_req', 'abort_req', 'read_req']);
  });

  it.each(['x', 'y'])(
    'sends PRECOMMIT_REQ only once the other resource %s has answered too',
    async (other) => {
      const { node, heard, stored, pass, silent } = await stillNode();
      const x = node.nested(register(stored, heard));
      void node.run(spec.newASetBoth, { params: { x, y: x, [other]: silent() } });
      await pass();
      expect(heard).toEqual(['write_req']);
    },
  );

  it("aborts after 100 ms without a request, while it waits for another's answer", async () => {
    const { node, heard, out, stored, pass, silent } = await stillNode();
    void node.run(spec.newAPair, { params: { x: node.nested(register(stored, heard)), y: silent(), out } });
    await pass(99);
    expect(heard).toEqual(['read_req']);
    await pass(1);
    expect(heard.slice(0, 2)).toEqual(['read_req', 'abort_req']);
  });

  it.each([
    [3, 3],
    [20, 8],
  ])(
    'begins a new transaction if a variable that it has read changes %i times, up to eight times',
    async (changes, seen) => {
      const { node, outputs, out, stored, slow } = await stillNode();
      const x = slow(async (tag) => {
        await settle();
        const value = Number(stored.value) + 1;
        if (tag === 'read_ack' && value <= changes)
          await node.run(spec.newASet, { params: { x: stored, value } });
      });
      await node.run(spec.newAAwait, { params: { x, least: 0, out } });
      expect(outputs).toEqual([seen]);
    },
  );

  it('begins a new transaction if such a variable changes while its write is under way', async () => {
    const { node, stored, slow } = await stillNode();
    const x = slow(async (tag) => {
      await settle();
      if (tag === 'write_ack' && stored.value === 0)
        await node.run(spec.newASet, { params: { x: stored, value: 10 } });
    });
    await node.run(spec.newAIncrement, { params: { x, times: 1 } });
    expect(stored.value).toBe(11);
  });

  it('unlocks its resources if its last writes take more than 100 ms', async () => {
    const { node, outputs, out, pass, silent } = await stillNode();
    const y = rt.newLocalSharedVariable(0);
    void node.run(spec.newASetBoth, { params: { x: silent(), y } });
    await pass();
    void node.run(spec.newAAwait, { self: 2, params: { x: y, least: 0, out } });
    await pass(99);
    expect(outputs).toEqual([]);
    await pass(1);
    expect(outputs).toEqual([0]);
  });

  it('fails while it awaits a value, if one of the archetypes fails', async () => {
    const { node, out, stored, pass } = await stillNode();
    const inputs = rt.newInputChannel();
    const x = node.nested((requests, answers) => [
      register(stored)(requests, answers),
      spec.newAAssert({ self: 0, params: { x: inputs, least: 1 } }),
    ]);
    const failures: unknown[] = [];
    node
      .run(spec.newAAwait, { params: { x, least: 1, out } })
      .catch((error: unknown) => failures.push(error));
    await pass();
    inputs.push(0);
    await eventually(() => failures.length > 0);
    expect(failures).toMatchObject([{ cause: { code: 'RESOURCE_NESTED_FAILED' } }]);
  });

  it('waits five seconds for COMMIT_ACK when it is told to stop, and the resource then closes in doubt', async () => {
    const { node, pass } = await stillNode();
    const x = node.nested((from, out) => spec.newASilentCommit({ self: 0, params: { in: from, out } }));
    node.run(spec.newASet, { params: { x, value: 1 } }).catch(() => undefined);
    await pass();
    const failures: unknown[] = [];
    x.close().catch((error: unknown) => failures.push(error));
    await pass(4_999);
    expect(failures).toEqual([]);
    await pass(1);
    expect(failures).toMatchObject([{ code: 'RESOURCE_IN_DOUBT' }]);
  });
});

it('closing a nested resource rejects if a resource of its archetypes fails to close', async () => {
  const stored = Object.assign(rt.newLocalSharedVariable(0), {
    close: () => Promise.reject(new Error('lost')),
  });
  await expect(rt.newNestedArchetype(register(stored)).close()).rejects.toThrow('lost');
});
