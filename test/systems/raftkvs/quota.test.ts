import { describe, expect, it } from 'vitest';
import { newLocalSharedVariable, toValue } from '../../../runtime/index.ts';
import type { Plain } from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { plainPut } from '../../../systems/raftkvs/protocol/operations.ts';
import type { Operation } from '../../../systems/raftkvs/protocol/operations.ts';
import { Quota } from '../../../systems/raftkvs/server/quota.ts';
import { parseSize } from '../../../systems/shared/size.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, watchedLogger } from './cluster.ts';

useVirtualTime();

const full = { code: 'RAFTKVS_FULL' };
/** With a key of four characters, this counts as 1 KB. */
const value = 'x'.repeat(770);
/** A request that is sent again is in doubt, and fails with another code. */
const settings = `${quickSettings.replace('clientRequestTimeout: 300ms', 'clientRequestTimeout: 10s')}\nquota: 10KB`;

describe('a store with a quota', () => {
  it('takes concurrent writes up to the quota, then only those that need no room', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const store = await cluster.connect({ clientIds: [] });
    const keys = Array.from({ length: 50 }, (_, index) => `k${100 + index}`);
    // Keyed writes are not packed.
    const results = await Promise.allSettled(
      keys.map((key) => store.put(key, value, { idempotencyKey: key })),
    );
    const stored = keys.filter((_, index) => results[index]?.status === 'fulfilled');
    expect((await store.list()).map(([key]) => key)).toEqual(stored);
    expect(cluster.statusOf(1)).toMatchObject({ keys: 10, usedBytes: 10_240, quotaBytes: 10_240 });
    const key = stored[0] as string;
    await expect(store.put('new', '')).rejects.toMatchObject(full);
    await expect(store.put(key, `${value}x`)).rejects.toMatchObject(full);
    await expect(store.compareAndSet('new', undefined, '')).rejects.toMatchObject(full);
    expect(await store.compareAndSet(key, value, value.toUpperCase())).toBe(true);
    expect(await store.delete(key)).toBe(true);
    expect(await store.compareAndSet('new', undefined, '')).toBe(true);
  });

  it('does not count overwritten or deleted values, also after a restart', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const store = await cluster.connect();
    for (let round = 0; round < 30; round += 1) {
      await store.put('grows', value + 'x'.repeat(round));
      await store.put(`k${round}`, value);
      await store.delete(`k${round}`);
    }
    await Promise.all([store.close(), cluster.stopServer(1)]);
    await cluster.startServer(1);
    await (await cluster.connect()).put('grows', 'é');
    expect(cluster.statusOf(1).usedBytes).toBe(250 + 5 + 2);
  });

  it('counts transactions and leases, and still renews, revokes and deletes when it is full', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const { operations } = await cluster.open();
    const id = '00000000000000ab';
    const transaction = (key: string): Operation => ({
      op: 'txn',
      compare: [],
      success: [plainPut(key, value, id)],
      failure: [],
    });
    await operations.execute({ op: 'grant', id, ttl: 600, at: 0 });
    const keys = Array.from({ length: 12 }, (_, index) => `k${100 + index}`);
    for (const key of keys.slice(0, 9)) await operations.execute(transaction(key));
    expect(cluster.statusOf(1).usedBytes).toBe(500 + 9 * (1_024 + 150));
    const outcomes = await Promise.allSettled(
      [
        transaction('k110'),
        { op: 'renew', id, at: 0 } as const,
        { op: 'grant', id: '00000000000000cd', ttl: 600, at: 0 } as const,
        plainPut('k111', ''),
        plainPut('k100', value.toUpperCase(), id),
      ].map((operation) => operations.execute(operation)),
    );
    const refused = { reason: full };
    expect(outcomes).toMatchObject([
      refused,
      { value: { kind: 'lease' } },
      refused,
      refused,
      { value: { kind: 'done' } },
    ]);
    expect(await operations.execute({ op: 'delete', key: 'k100', end: [], withPairs: false })).toMatchObject({
      count: 1,
    });
    await operations.execute(transaction('k100'));
    await operations.execute({ op: 'revoke', id });
    expect(cluster.statusOf(1).usedBytes).toBe(0);
    expect(await operations.execute(plainPut('k111', ''))).toMatchObject({ kind: 'done' });
  });

  it('keeps as much history as the quota of its leader allows', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const large = 'x'.repeat(900_000);
    const firstKeptOfSix = async (): Promise<unknown> => {
      const { store, feed } = await cluster.open();
      for (let count = 0; count < 6; count += 1) await store.put('k', large);
      return (await feed.history()).first;
    };
    // An overwrite weighs 1.8 MB, so four fit.
    expect(await firstKeptOfSix()).toBe(4);
    await cluster.stopServer(1);
    await cluster.startServer(1, {}, { ...cluster.config, quota: 100 * 1024 * 1024 });
    expect(await firstKeptOfSix()).toBe(4);
  });

  it('opens data that exceed the quota, and says that it is full', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    await (await cluster.connect()).put('k100', value);
    await cluster.stopServer(1);
    const { logger, warning } = watchedLogger();
    await cluster.startServer(1, { logger }, { ...cluster.config, quota: 512 });
    const store = await cluster.connect({ clientIds: [] });
    await expect(store.put('new', '')).rejects.toMatchObject(full);
    expect(await store.get('k100')).toBe(value);
    expect(await warning('full')).toContain('1 KB of 512 B');
  });
});

it('the quota counts the operations that await their commit', () => {
  const isFullAfter = (...ops: readonly object[]): unknown => {
    const cmd = { type: 'batch', key: '', value: '', ops };
    const variables = {
      log: newLocalSharedVariable(toValue({ index: 0, entries: [{ cmd }] } as Plain)),
      sm: newLocalSharedVariable(toValue({ data: { k100: value } })),
      commitIndex: newLocalSharedVariable(0),
    };
    return new Quota(2_048, variables).read(new Harness().attempt());
  };
  const put = plainPut('k101', value);
  const remove = { op: 'delete', key: 'k100', end: [] };
  const either = (operation: object): object => ({ op: 'txn', success: [], failure: [operation] });
  const grant = { op: 'grant' };
  const filling = [[put], [either(either(put))], [either(remove), put], [grant, grant, grant]];
  const fitting = [[plainPut('k100', value)], [remove, put], [grant, grant], [{ ...put, keepsValue: true }]];
  expect(filling.map((ops) => isFullAfter(...ops))).toEqual([true, true, true, true]);
  expect(fitting.map((ops) => isFullAfter(...ops))).toEqual([false, false, false, false]);
});

it('a size needs a positive amount and a unit', () => {
  expect(['1B', '2kb', '1.5 GB', '8MiB'].map(parseSize)).toEqual([1, 2_048, 1.5 * 2 ** 30, 8 * 2 ** 20]);
  for (const text of ['', '100', '0MB', '-1MB', 'MB', '1,5GB', '1e3MB', '99999999TB'])
    expect(parseSize(text)).toBeUndefined();
});
