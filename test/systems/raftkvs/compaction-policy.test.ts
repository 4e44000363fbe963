import { expect, it } from 'vitest';
import { makeRecordFromObject, makeTuple, makeTupleFrom } from '../../../runtime/index.ts';
import type { Value } from '../../../runtime/index.ts';
import { CompactionPolicy, staggered } from '../../../systems/raftkvs/server/compaction-policy.ts';
import { memoryBudget } from '../../../systems/raftkvs/server/memory.ts';
import { ManualClock } from '../../../runtime/testing/index.ts';

class Policy extends CompactionPolicy {
  /** Returns the compaction index for a log with `length` entries after `index`. */
  upTo(index: number, length: number, value = ''): Value | undefined {
    const entry = makeRecordFromObject({ cmd: makeRecordFromObject({ key: '', value }) });
    this.observeLog(
      makeRecordFromObject({ index, entries: makeTupleFrom(new Array<Value>(length).fill(entry)) }),
    );
    return this.readValue();
  }
}

it('compaction repeatedly cuts a long log to a quarter', () => {
  const policy = new Policy(100, memoryBudget(2 ** 32), new ManualClock());
  expect([policy.upTo(0, 99), policy.upTo(0, 100), policy.upTo(75, 25), policy.upTo(75, 100)]).toEqual([
    undefined,
    75,
    undefined,
    150,
  ]);
});

it('compaction cuts a log of a few large entries by size', () => {
  const policy = new Policy(1_000, memoryBudget(2 ** 30), new ManualClock());
  const value = 'x'.repeat(1024 * 1024);
  expect([policy.upTo(0, 31, value), policy.upTo(0, 32, value)]).toEqual([undefined, 25]);
});

it('on a large heap, only long values let the log grow beyond 32 MB', () => {
  const upTo = (valueBytes: number, lengths: readonly number[]): readonly (Value | undefined)[] => {
    const policy = new Policy(1_000_000, memoryBudget(2 ** 33), new ManualClock());
    return lengths.map((length) => policy.upTo(0, length, 'x'.repeat(valueBytes)));
  };
  expect(upTo(2 ** 20, [127, 128])).toEqual([undefined, 121]);
  expect(upTo(896, [32_767, 32_768])).toEqual([undefined, 24_576]);
});

it('five servers take their large snapshots at different lengths of the log', () => {
  const value = 'x'.repeat(1024 * 1024);
  const lengths = [1, 2, 3, 4, 5].map((server) => {
    const policy = new Policy(1_000, staggered(memoryBudget(2 ** 30), server), new ManualClock());
    return Array.from({ length: 40 }).findIndex((_, length) => policy.upTo(0, length, value) !== undefined);
  });
  expect(lengths).toEqual([32, 30, 28, 26, 24]);
});

it('servers take their early snapshots at different lengths too', () => {
  const upTo = (server: number): Value | undefined =>
    new Policy(20_000, staggered(memoryBudget(2 ** 32), server), new ManualClock()).upTo(0, 5_700);
  expect([1, 2].map(upTo)).toEqual([undefined, 700]);
});

it('the log is held for a follower only while it makes progress', () => {
  const clock = new ManualClock();
  const policy = new Policy(100, memoryBudget(2 ** 32), clock);
  policy.observeMatches(makeTuple(10), makeTuple(0));
  expect(policy.upTo(0, 200)).toBeUndefined();
  clock.advance(6_000);
  expect(policy.upTo(0, 201)).toBe(176);
});

it('a restart with 100,000 keys has at most 2,000 entries to apply again, unless sessions would end for that', () => {
  const policy = new Policy(20_000, memoryBudget(2 ** 32), new ManualClock());
  policy.observeKeys(100_000);
  expect([policy.upTo(7, 5_000), policy.upTo(7, 6_999), policy.upTo(7, 7_000)]).toEqual([
    undefined,
    undefined,
    2_007,
  ]);
  expect(policy.upTo(7, 7_100)).toBe(2_107);
  policy.observeKeys(100_000, 10_001);
  expect([policy.upTo(2_107, 5_000), policy.upTo(2_107, 19_999)]).toEqual([undefined, undefined]);
});

it.each([
  [99_999, 6_000],
  [300_000, 2_000],
  [1_200_000, 8_000],
])('a store with %i keys takes an early snapshot after %i entries', (keys, entries) => {
  const policy = new Policy(20_000, memoryBudget(2 ** 32), new ManualClock());
  policy.observeKeys(keys);
  expect(policy.upTo(0, entries - 1)).toBeUndefined();
  expect(policy.upTo(0, entries)).toBeDefined();
});

it('a store with many keys takes a snapshot after a tenth of the bytes', () => {
  const policy = new Policy(1_000, memoryBudget(2 ** 32), new ManualClock());
  const value = 'x'.repeat(2 ** 20);
  policy.observeKeys(100_000);
  expect([policy.upTo(0, 3, value), policy.upTo(0, 4, value)]).toEqual([undefined, 1]);
});

it('many new keys bring a snapshot forward, which keeps the log', () => {
  const policy = new Policy(100, memoryBudget(2 ** 32), new ManualClock());
  const upTo = (keys: number, index: number, length: number): Value | undefined => {
    policy.observeKeys(keys);
    return policy.upTo(index, length);
  };
  expect([upTo(105_000, 0, 10), upTo(114_999, 0, 11), upTo(115_000, 0, 12)]).toEqual([
    undefined,
    undefined,
    1,
  ]);
  expect([upTo(115_000, 1, 11), upTo(115_001, 1, 12), upTo(125_001, 1, 30)]).toEqual([
    undefined,
    undefined,
    6,
  ]);
});

it('data that lose a third of their size bring one snapshot forward, unless they are small', () => {
  const policy = new Policy(100, memoryBudget(2 ** 32), new ManualClock());
  const upTo = (megabytes: number, index: number): Value | undefined => {
    policy.observeUsage(megabytes * 2 ** 20);
    return policy.upTo(index, 10);
  };
  expect([upTo(7, 0), upTo(0, 0), upTo(90, 0), upTo(61, 0)].filter(Boolean)).toEqual([]);
  expect(upTo(59, 0)).toBe(1);
  expect([upTo(59, 1), upTo(59, 1)]).toEqual([undefined, undefined]);
});
