import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { TestContext } from 'vitest';
import { nodeEnvironment } from '../../../runtime/index.ts';
import type { Environment } from '../../../runtime/index.ts';
import type { RaftkvsConfig } from '../../../systems/raftkvs/index.ts';
import { freeAddresses, TestCluster, until, watchedLogger } from './cluster.ts';

const guest = { clientIds: [] };

/** A cluster that grew from one server to three, with its current configuration. Directory 99 is an early backup. */
async function grown(context: TestContext): Promise<readonly [TestCluster, RaftkvsConfig]> {
  const cluster = await TestCluster.during(context, { servers: 1 });
  await cluster.stopServer(1);
  cpSync(cluster.directoryOf(1), cluster.directoryOf(99), { recursive: true });
  await cluster.startServer(1);
  const config = await cluster.grow([2, 3]);
  const store = await cluster.connect(guest);
  await store.put('lock', 'held');
  await Promise.all([store.close(), cluster.settled()]);
  return [cluster, config];
}

function fasterBy(factor: number): Environment {
  const { clock, ...rest } = nodeEnvironment();
  return {
    ...rest,
    clock: {
      nowMilliseconds: () => factor * clock.nowMilliseconds(),
      setTimer: (delay, action) => clock.setTimer(delay / factor, action),
    },
  };
}

describe.concurrent('one cluster stays one cluster:', () => {
  it.for(['a new disk', 'an emptied directory', 'an early backup'])(
    'a founder with %s waits for the added servers, and names them',
    async (loss, context) => {
      const [cluster, config] = await grown(context);
      await cluster.stopServers();
      if (loss === 'a new disk') cluster.replaceDisk(1);
      else rmSync(cluster.directoryOf(1), { recursive: true });
      if (loss === 'an early backup') renameSync(cluster.directoryOf(99), cluster.directoryOf(1));
      const { logger, warning } = watchedLogger();
      await cluster.startServer(1, { logger }, loss === 'a new disk' ? config : cluster.config);
      expect(await warning('waiting')).toMatch(/nothing from server 2 at .*, server 3 at/u);
      expect(cluster.statusOf(1)).toMatchObject({ isLearner: true, leader: null });
      for (const id of [2, 3]) await cluster.startServer(id, {}, config);
      await cluster.settled();
      expect(await (await cluster.connect(guest)).get('lock')).toBe('held');
    },
  );

  it.for(['no data', 'an early backup'])(
    'a founder with %s that knows of no other server is found by those that run',
    async (kept, context) => {
      const [cluster] = await grown(context);
      await cluster.stopServer(1);
      cluster.replaceDisk(1);
      if (kept === 'an early backup') renameSync(cluster.directoryOf(99), cluster.directoryOf(1));
      await cluster.startServer(1);
      await cluster.settled();
      expect(cluster.statusOf(1)).toMatchObject({ cluster: cluster.statusOf(2).cluster, keys: 1 });
    },
  );

  it('an emptied server does not found a cluster if its note of the members is missing', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    await cluster.stopServers();
    for (const name of ['server-1', '.server-1.members'])
      rmSync(join(cluster.config.dataDir, name), { recursive: true });
    const { logger, warning } = watchedLogger();
    const { incarnation } = (await cluster.startServer(1, { logger, environment: fasterBy(5) })).status();
    expect(await warning('stillLearner')).toContain(`--trust-data ${incarnation}`);
    await cluster.stopServers();
    await cluster.startServer(1, { trustData: incarnation });
    expect(await (await cluster.connect()).list()).toEqual([]);
  });

  it('clients avoid the second cluster of a founder that could not know better', async (context) => {
    const [cluster, config] = await grown(context);
    const early = await cluster.connect(guest);
    await early.get('lock');
    await cluster.stopServers();
    cluster.replaceDisk(1);
    await cluster.startServer(1);
    await cluster.settled();
    const read = early.get('lock');
    for (const id of [2, 3]) await cluster.startServer(id, {}, config);
    const late = await Promise.all([1, 2, 3, 4].map(() => cluster.connect(guest, config)));
    expect(new Set(await Promise.all([read, ...late.map((store) => store.get('lock'))]))).toEqual(
      new Set(['held']),
    );
  });

  it('a recovery that waits for a listed server says so', async (context) => {
    const cluster = await TestCluster.during(context);
    await cluster.stopServers();
    const config = {
      ...cluster.config,
      servers: new Map(cluster.config.servers).set(4, await freeAddresses()),
    };
    const { logger, warning } = watchedLogger();
    await cluster.startServer(3, { logger }, config);
    for (const id of [1, 2]) cluster.replaceDisk(id);
    for (const id of [1, 2]) await cluster.startServer(id, {}, config);
    expect(await warning('waiting')).toMatch(/nothing from server 4 at .*delete it from addedServers/u);
  });

  it('a trusted survivor continues alone under a new name, and only emptied servers rejoin it', async (context) => {
    const cluster = await TestCluster.during(context);
    await (await cluster.connect(guest)).put('key', 'kept');
    await cluster.settled();
    const before = cluster.statusOf(3).cluster;
    await cluster.stopServers();
    rmSync(join(cluster.directoryOf(3), 'ANCHOR'));
    const trustData = (await cluster.startServer(3)).status().incarnation;
    await cluster.stopServers();
    await cluster.startServer(3, { trustData, environment: fasterBy(10) });
    const store = await cluster.connect(guest);
    expect(await store.compareAndSet('key', 'kept', 'changed')).toBe(true);
    await cluster.stopServers();
    cluster.replaceDisk(1);
    for (const id of [3, 2, 1]) await cluster.startServer(id);
    await until('a second voter', () => cluster.statusOf(1).voters.join() === '1,3');
    expect(await store.get('key')).toBe('changed');
    expect([1, 2, 3].map((id) => cluster.statusOf(id).cluster)).toEqual([trustData, before, trustData]);
  });

  it('a founder is added again at another address, while the others keep their old file', async (context) => {
    const cluster = await TestCluster.during(context);
    const store = await cluster.connect(guest);
    await store.removeServer(3);
    await cluster.stopServer(3);
    cluster.replaceDisk(3);
    await cluster.grow([3]);
    await Promise.all([cluster.stopServer(1), cluster.stopServer(2)]);
    await cluster.startServer(2);
    expect(await store.compareAndSet('key', undefined, 'value')).toBe(true);
  });
});
