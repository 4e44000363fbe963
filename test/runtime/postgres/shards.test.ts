import { expect, it } from 'vitest';
import { quotaOf, shardCount, shardOf } from '../../../runtime/postgres/shards.ts';

it('the shard of an id never changes, since stored rows and other versions have it', () => {
  expect(['1', 'a', 'order-17', 'order-71', 'é😀'].map(shardOf)).toEqual([54, 2, 27, 57, 49]);
});

it('consecutive ids reach all 64 shards', () => {
  const shards = new Set(Array.from({ length: 1000 }, (_, id) => shardOf(String(id))));
  expect([shards.size, Math.max(...shards) + 1, shardCount]).toEqual([64, 64, 64]);
});

it('any number of processes divide all shards evenly', () => {
  for (let count = 1; count <= 70; count += 1) {
    const members = Array.from({ length: count }, (_, at) => (at * 37) % 101);
    const quotas = members.map((member) => quotaOf(member, members));
    expect(quotas.reduce((sum, quota) => sum + quota)).toBe(shardCount);
    expect(Math.max(...quotas) - Math.min(...quotas)).toBeLessThanOrEqual(1);
  }
});
