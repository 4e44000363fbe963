import { describe, expect, it } from 'vitest';
import { newLocalSharedVariable, openLevelStorage, toValue } from '../../../runtime/index.ts';
import { openLevelReader } from '../../../runtime/resources/durable/level-reader.ts';
import { loadStructure } from '../../../runtime/resources/durable/stored-structure.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { Quota } from '../../../systems/raftkvs/server/quota.ts';
import { marks } from '../../../systems/raftkvs/server/revisions-mark.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster } from './cluster.ts';

useVirtualTime();

describe('large snapshots', () => {
  it('are taken and sent in pages, which closes the directories to 0.2.0', async (context) => {
    const cluster = await TestCluster.during(context, {
      servers: 3,
      settings: quickSettings.replace(/snapshotEntries: \d+/u, 'snapshotEntries: 10'),
    });
    const store = await cluster.connect();
    const pairs = Array.from(
      { length: 40 },
      (_, index) => [`${10 + index}`.padEnd(200), `${index}`.padEnd(30_000)] as const,
    );
    for (const [key, value] of pairs) await store.put(key, value);
    await Promise.all([store.close(), cluster.stopServers()]);
    cluster.replaceDisk(3);
    for (const id of [1, 2, 3]) await cluster.startServer(id);
    await cluster.settled();
    expect(await (await cluster.connect()).list()).toEqual(pairs);
    await cluster.stopServers();
    for (const id of [1, 2, 3]) {
      const directory = cluster.directoryOf(id);
      const identity = `raftkvs server ${id} of 3`;
      const opening = openLevelStorage(directory, { identity, aliases: [identity + marks[0]] });
      expect(await opening.then((storage) => storage.close().then(() => 'opened'), String)).toContain(
        'start version 0.3.0',
      );
      const reader = await openLevelReader(directory);
      expect(await reader.keys('pages:')).not.toEqual([]);
      expect((await loadStructure('structure:snapshot:', reader)).value).toBeDefined();
      await reader.close();
    }
  });

  it('are measured for the quota in slices, which any exact measurement may overtake', () => {
    const machine = (length: number) =>
      toValue({ data: new Map(Array.from({ length }, (_, index) => [`${100_000 + index}`, ''])) });
    const sm = newLocalSharedVariable(machine(2_000));
    const unused = newLocalSharedVariable(0);
    const quota = new Quota(1, { sm, log: unused, commitIndex: unused });
    const slices: (() => void)[] = [];
    for (const length of [3_000, 100]) {
      quota.follow({ defer: (slice) => slices.push(slice) }, -1);
      slices.shift()?.();
      expect(slices).toHaveLength(1);
      const attempt = new Harness().attempt();
      sm.write(attempt, machine(length));
      attempt.commitNow();
      expect(quota.measure()).toBe(256 * length);
    }
  });
});
