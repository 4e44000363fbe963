import { describe, expect, it } from 'vitest';
import { RaftkvsError } from '../../../../systems/raftkvs/errors.ts';
import { plainPut, wholeRange } from '../../../../systems/raftkvs/protocol/operations.ts';
import type { Operation, Operations, Result } from '../../../../systems/raftkvs/protocol/operations.ts';
import { fencedKey, Ledger } from './ledger.ts';
import { absent } from './reference-store.ts';

const key = 'a';
const id = '1';
const range = { key, end: [] };
const get = { op: 'get', key } as const;
const done = (revision: number): Result => ({ kind: 'done', revision });
const none = (revision: number): Result => ({ kind: 'pairs', revision, count: 0, pairs: [], more: false });
const pair = { key, value: 'x', created: 2, modified: 2, version: 1, lease: '' };
const some: Result = { kind: 'pairs', revision: 2, count: 1, pairs: [pair], more: false };
const granted = (revision: number): Result => ({ kind: 'lease', revision, ttl: 1, at: 0, keys: [] });

/** Feeds a ledger with invented answers. Each call takes 10 ms. */
class Script {
  now = 0;
  readonly ledger = new Ledger(() => this.now);

  async call(operation: Operation, answer: Result | RaftkvsError): Promise<void> {
    const execute = (): Promise<Result> => {
      this.now += 9;
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    };
    const operations = { execute } as unknown as Operations;
    this.ledger.observe(operations);
    await operations.execute(operation).catch(() => undefined);
    this.now += 1;
  }

  async writeUnanswered(keyCount: 1 | 2): Promise<void> {
    const success = ['b', 'c'].slice(0, keyCount).map((other) => plainPut(other, 'x'));
    await this.call(
      { op: 'txn', compare: [], success, failure: [] },
      new RaftkvsError('RAFTKVS_NO_ANSWER', ''),
    );
  }

  /** A watch that starts at revision 2 is told that this one is gone. */
  async loseSecondRevision(): Promise<void> {
    const changes = (): Promise<Result> => Promise.resolve({ kind: 'history', revision: 2, first: 3 });
    const operations = { changes } as unknown as Operations;
    this.ledger.observe(operations);
    await operations.changes(range, 2, new AbortController().signal);
    this.now += 1;
  }

  async leaseTwoKeys(): Promise<void> {
    await this.call({ op: 'grant', id, ttl: 1, at: 0 }, granted(1));
    await this.call(plainPut(key, 'x', id), done(2));
    await this.call(plainPut('b', 'y', id), done(3));
  }

  get verdict(): string {
    try {
      this.ledger.judge(1);
      return 'ok';
    } catch (error) {
      return /breaks (\w+)/u.exec(String(error))?.[1] ?? String(error);
    }
  }
}

describe("the workload's ledger", () => {
  it.each([
    ['RAFTKVS_NO_ANSWER', 'ok'],
    ['RAFTKVS_FULL', 'Linearizability'],
  ] as const)('judges a write that takes effect after %s as %s', async (code, verdict) => {
    const script = new Script();
    await script.call(plainPut(key, 'x'), new RaftkvsError(code, ''));
    await script.call(get, none(1));
    await script.call(get, some);
    expect(script.verdict).toBe(verdict);
  });

  it('explains no lost revision by a write that starts later', async () => {
    const script = new Script();
    await script.writeUnanswered(1);
    await script.loseSecondRevision();
    await script.writeUnanswered(2);
    expect(script.verdict).toBe('ExactWatches');
  });

  it.each<[(1 | 2)[], string]>([
    [[2, 1, 1, 1, 1, 1, 1, 1, 1, 1], 'ok'],
    [[1, 2], 'ok'],
    [[2, 1], 'ok'],
    [[1, 1], 'ExactWatches'],
  ])('judges a lost revision after unanswered writes of %j keys as %s', async (sizes, verdict) => {
    const script = new Script();
    for (const size of sizes) await script.writeUnanswered(size);
    await script.call(get, none(2));
    await script.loseSecondRevision();
    expect(script.verdict).toBe(verdict);
  });

  it.each([
    ['a stale read', get, none(1)],
    ['a revision that no write explains', get, { ...some, revision: 3 }],
    ['two writes with one revision', plainPut('b', 'y'), done(2)],
    [
      'a history that is too short',
      { ...wholeRange(range), revision: 1 },
      { kind: 'error', revision: 2, error: 'compacted' },
    ],
  ] as const)('rejects %s', async (_, operation, result) => {
    const script = new Script();
    await script.call(plainPut(key, 'x'), done(2));
    await script.call(operation, result);
    expect(script.verdict).toBe('Linearizability');
  });

  it.each([
    ['in time', 1_500, 4, 'ok'],
    ['too soon after its renewal', 1_490, 4, 'NoEarlyExpiry'],
    ['at two revisions', 1_500, 5, 'Linearizability'],
  ])('judges a lease that ends %s', async (_, milliseconds, revision, verdict) => {
    const script = new Script();
    await script.leaseTwoKeys();
    script.now = 500;
    await script.call({ op: 'renew', id, at: 0 }, granted(3));
    script.now = milliseconds;
    await script.call(get, none(revision));
    expect(script.verdict).toBe(verdict);
  });

  it.each([
    [0, 'ExactWatches'],
    [1, 'ok'],
    [2, 'ExactWatches'],
  ])('judges a watcher that gets a change %d times', async (count, verdict) => {
    const script = new Script();
    await script.call(plainPut(key, 'x'), done(2));
    const changes = Array.from({ length: count }, () => ({ before: absent, pair }));
    script.ledger.sight('a watcher', range, 2, 2, changes);
    expect(script.verdict).toBe(verdict);
  });

  it('rejects a second holder while the key of the first exists', async () => {
    const script = new Script();
    await script.leaseTwoKeys();
    script.ledger.hold(key, 2);
    expect(script.verdict).toBe('ok');
    script.ledger.hold('b', 3);
    expect(script.verdict).toBe('OneHolder');
  });

  it('rejects a guarded write with an older fence', async () => {
    const script = new Script();
    await script.call(plainPut(fencedKey, '8'), done(2));
    await script.call(plainPut(fencedKey, '7'), done(3));
    expect(script.verdict).toBe('OneHolder');
  });
});
