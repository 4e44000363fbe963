import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/index.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';
import { Packer } from '../../../systems/raftkvs/client/packer.ts';
import { plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Transaction } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Answer, Failure, Request } from '../../../systems/raftkvs/protocol/requests.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until } from './cluster.ts';

useVirtualTime();

const put = (key: string, value = ''): Request => ({ type: 'put', key, value });
const done = (count: number): Answer => ({
  ok: true,
  value: '',
  found: [],
  results: Array.from({ length: count }, () => ({ kind: 'done', revision: 2 })),
});
const countOf = (request: Request): number => ('ops' in request ? request.ops.length : 0);

/** Submits the requests in one turn. `sent` has the type of each request that left, and the size of a pack. */
async function packed(
  requests: readonly Request[],
  reply: (request: Request) => Answer | Failure = (request) => done(countOf(request)),
  hasRevisions = true,
) {
  const sent: string[] = [];
  const send = (request: Request): Promise<Answer | Failure> => {
    sent.push(`${request.type}${countOf(request) || ''}`);
    return Promise.resolve(reply(request));
  };
  const packer = new Packer({ environment: nodeEnvironment(), send, hasRevisions: () => hasRevisions });
  return { answers: await Promise.all(requests.map((request) => packer.submit(request))), sent };
}

/** A packer whose requests end only through `ends` or `answers`. `inTurns` submits one in each turn, and lists those that left. */
function unanswered(isPatient = false) {
  const clock = new ManualClock();
  const sent: string[] = [];
  const starts: (number | undefined)[] = [];
  const ends: ((error: Error) => void)[] = [];
  const answers: ((answer: Answer) => void)[] = [];
  const packer = new Packer({
    isPatient,
    environment: { ...nodeEnvironment(), clock, defer: queueMicrotask.bind(undefined) },
    hasRevisions: () => true,
    send: (request, sinceMilliseconds) => {
      starts.push(sinceMilliseconds);
      sent.push(`${request.type}${countOf(request) || ''}`);
      return new Promise((resolve, reject) => {
        answers.push(resolve);
        ends.push(reject);
      });
    },
  });
  const inTurns = async (...requests: Request[]): Promise<string> => {
    await setImmediate();
    for (const request of requests) {
      packer.submit(request).catch(() => undefined);
      await setImmediate();
    }
    return sent.splice(0).join();
  };
  return { clock, sent, starts, answers, ends, inTurns };
}

describe('a packer', () => {
  const three = [put('a'), put('b'), put('c')];

  it('keeps reads, long values and keyed writes apart, and bounds a pack', async () => {
    const others = [put('long', 'x'.repeat(70_000)), { ...put('keyed'), idempotencyKey: 'k' }];
    const gets = ['a', 'b'].map((key) => ({ type: 'get', key }) as const);
    const many = Array.from({ length: 66 }, () => put('a'));
    expect((await packed([...gets, ...others, ...many])).sent.join()).toBe('put,put,batch64,batch2,query2');
  });

  it('sends a transaction with many short parts alone, because a pack of them would outgrow a message', async () => {
    const around = (inner: readonly Transaction[]): Transaction => ({
      op: 'txn',
      compare: [],
      success: inner,
      failure: [],
    });
    const wide = (inner: Transaction): Transaction => around(Array<Transaction>(60).fill(inner));
    const request = { type: 'batch', key: '', ops: [wide(wide(around([])))] } as const;
    expect((await packed([...three, request, request])).sent.join()).toBe('batch1,batch1,batch3');
  });

  it('packs renewals apart from other writes, and sends them first', async () => {
    const renewal = { type: 'batch', key: '', ops: [{ op: 'renew', id: '0'.repeat(16), at: 0 }] } as const;
    expect((await packed([...three, renewal, renewal])).sent.join()).toBe('batch2,batch3');
  });

  it('sends a delete that may outweigh the history alone', async () => {
    const sweep = {
      type: 'batch',
      key: '',
      ops: [{ op: 'delete', key: '', end: [''], withPairs: false }],
    } as const;
    expect((await packed([...three, sweep])).sent.join()).toBe('batch1,batch3');
  });

  it('gathers writes behind two unanswered packs, until one ends or 100 ms pass', async () => {
    const { clock, sent, ends, inTurns } = unanswered();
    expect(await inTurns(...three, ...three, { type: 'get', key: 'a' })).toBe('put,put,get');
    ends[0]?.(new Error('no answer'));
    expect(await inTurns(...three)).toBe('batch4');
    clock.advance(100);
    expect(sent).toEqual(['batch3']);
  });

  it('lets other writes pass those that scan ranges, of which two packs are under way', async () => {
    const { clock, starts, ends, inTurns } = unanswered();
    const range = { key: 'a', end: ['b'] };
    const write = (parts: Partial<Transaction>): Request => ({
      type: 'batch',
      key: '',
      ops: [{ op: 'txn', compare: [], success: [plainPut('a', '')], failure: [], ...parts }],
    });
    const reading = write({ failure: [wholeRange(range)] });
    const compare = [{ ...range, field: 'version', relation: '>', operand: 0 }] as const;
    const sweeping = write({ compare, success: [{ op: 'delete', ...range, withPairs: false }] });
    const scans = [reading, reading, write({ compare }), reading, sweeping, reading];
    expect(await inTurns(...scans, put('a'))).toBe('batch1,batch1,put');
    const arrival = clock.nowMilliseconds();
    clock.advance(1_000);
    expect(await inTurns(write({ failure: [{ ...wholeRange(range), shows: 'count' }] }))).toBe('batch1');
    for (const [index, next] of [
      [0, 'batch2'],
      [1, 'batch1'],
      [4, 'batch1'],
      [5, ''],
    ] as const) {
      ends[index]?.(new Error('no answer'));
      expect(await inTurns()).toBe(next);
    }
    expect(starts.slice(-3)).toEqual([arrival, arrival, arrival]);
  });

  it.each([true, false])(
    'restarts the time limit of a waiting scan after an answer only if patient (%s)',
    async (isPatient) => {
      const { clock, starts, answers, ends, inTurns } = unanswered(isPatient);
      const success = [plainPut('a', 'x'.repeat(70_000)), wholeRange({ key: 'a', end: ['b'] })];
      const scan: Request = {
        type: 'batch',
        key: '',
        ops: [{ op: 'txn', compare: [], success, failure: [] }],
      };
      const start = clock.nowMilliseconds() + (isPatient ? 1_000 : 0);
      await inTurns(scan, scan, scan, scan);
      clock.advance(1_000);
      answers[0]?.(done(1));
      await inTurns();
      clock.advance(1_000);
      ends[1]?.(new Error('no answer'));
      await inTurns();
      expect(starts.slice(2)).toEqual([start, start]);
    },
  );

  it('does not pack a write whose caller has gone, so that the pool can drop it', async () => {
    const writes = [false, true, false].map((isOver): Request => ({
      type: 'batch',
      key: '',
      ops: [plainPut('a', '')],
      interest: { caller: { isOver }, goesAlone: false },
    }));
    expect((await packed(writes)).sent.join()).toBe('batch1,batch2');
  });

  it('does not start the revisions of an upgraded cluster', async () => {
    expect((await packed(three, undefined, false)).sent.join()).toBe('put,put,put');
  });

  it('sends again only the operations that were cut off', async () => {
    expect((await packed(three, () => done(1))).sent.join()).toBe('batch3,batch2,put');
  });

  it('gives each caller its own verdict after a refusal', async () => {
    const full = { failure: 'full', isInDoubt: false } as const;
    const { answers } = await packed(three, ({ key }) => (key === 'b' ? done(0) : full));
    expect(answers).toEqual([full, done(0), full]);
  });

  it('never repeats a write that is in doubt', async () => {
    const ended = { failure: 'ended', isInDoubt: true } as const;
    expect(await packed(three, () => ended)).toEqual({ sent: ['batch3'], answers: [ended, ended, ended] });
  });
});

describe('concurrent calls', () => {
  it('share log entries, and each gets its own result and revision', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    await until('revisions', () => cluster.statusOf(1).revision !== undefined);
    const { store, operations } = await cluster.open();
    const keys = Array.from({ length: 64 }, (_, index) => `key${index}`);
    const results = await Promise.all(keys.map((key) => operations.execute(plainPut(key, key))));
    expect(results.map(({ revision }) => revision).sort((a, b) => a - b)).toEqual(
      keys.map((_, at) => at + 2),
    );
    const before = cluster.statusOf(1).logLength;
    expect(await Promise.all([...keys, 'none'].map((key) => store.get(key)))).toEqual([...keys, undefined]);
    const deleted = await Promise.all(['none', ...keys].map((key) => store.delete(key)));
    expect(deleted).toEqual([false, ...keys.map(() => true)]);
    expect(cluster.statusOf(1).logLength - before).toBeLessThan(32);
  });

  it('get values that do not fit into one answer', async (context) => {
    const { store } = await (await TestCluster.during(context, { servers: 1 })).open();
    await store.put('large', 'x'.repeat(600_000));
    const values = await Promise.all(Array.from({ length: 7 }, () => store.get('large')));
    expect(values.map((value) => value?.length)).toEqual(values.map(() => 600_000));
  });

  it('keep their order on a connection with one client', async (context) => {
    const store = await (await TestCluster.during(context, { servers: 1 })).connect();
    await store.put('a', 'first');
    const calls = [
      store.get('a'),
      store.put('a', 'second'),
      store.put('a', 'x'.repeat(70_000)),
      store.get('a'),
    ];
    expect((await Promise.all(calls)).map((value) => value?.length)).toEqual([
      5,
      undefined,
      undefined,
      70_000,
    ]);
  });
});
