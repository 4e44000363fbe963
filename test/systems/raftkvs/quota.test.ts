import { describe, expect, it } from 'vitest';
import { parseSize } from '../../../systems/shared/size.ts';
import { quickSettings, TestCluster, watchedLogger } from './cluster.ts';

const full = { code: 'RAFTKVS_FULL' };
/** With a key of four characters, this counts as 1 KB. */
const value = 'x'.repeat(770);
/** A request that is sent again is in doubt, and fails with another code. */
const settings = `${quickSettings.replace('clientRequestTimeout: 300ms', 'clientRequestTimeout: 10s')}\nquota: 10KB`;

describe.concurrent('a store with a quota', () => {
  it('takes concurrent writes up to the quota, then only those that need no room', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const store = await cluster.connect({ clientIds: [] });
    const keys = Array.from({ length: 50 }, (_, index) => `k${100 + index}`);
    const results = await Promise.allSettled(keys.map((key) => store.put(key, value)));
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

it('a size needs a positive amount and a unit', () => {
  expect(['1B', '2kb', '1.5 GB', '8MiB'].map(parseSize)).toEqual([1, 2_048, 1.5 * 2 ** 30, 8 * 2 ** 20]);
  for (const text of ['', '100', '0MB', '-1MB', 'MB', '1,5GB', '1e3MB', '99999999TB'])
    expect(parseSize(text)).toBeUndefined();
});
