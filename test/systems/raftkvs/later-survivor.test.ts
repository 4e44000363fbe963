import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { asTuple } from '../../../runtime/index.ts';
import type { RaftkvsConfig, ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { IncarnationGuard } from '../../../systems/raftkvs/server/incarnation-guard.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, silentLogger, TestCluster, until, watchedLogger } from './cluster.ts';

useVirtualTime();

const pause = (milliseconds: number): Promise<void> => new Promise((done) => setTimeout(done, milliseconds));

async function colorIn(cluster: TestCluster, config = cluster.config): Promise<string | undefined> {
  return (await cluster.connect({ clientIds: [] }, config)).get('color');
}

/** Server 1 misses that server 5 is added again, and the write that follows. Then all five stop. */
async function addAgainBehindItsBack(cluster: TestCluster): Promise<void> {
  const store = await cluster.connect({ clientIds: [] });
  await cluster.stopServer(5);
  await store.removeServer(5);
  await until('server 1 knows of the removal', () => !cluster.statusOf(1).voters.includes(5));
  await pause(1_000);
  await cluster.stopServer(1);
  await cluster.startServer(5);
  await store.addServer(5, cluster.config.servers.get(5) as ServerAddresses);
  await until('server 5 votes again', () => cluster.statusOf(5).voters.includes(5));
  await store.put('color', 'blue');
  await pause(1_000);
  await cluster.stopServers();
}

it('a survivor that calls another removed leaves the recovery to it, if that has later writes', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 5 });
  await addAgainBehindItsBack(cluster);
  for (const id of [2, 3, 4]) cluster.replaceDisk(id);

  // Server 1 hears from server 5. Without it, server 1 would have all the votes that it asks for.
  const warn = vi.fn();
  await cluster.startServer(1, { logger: Object.assign(silentLogger(), { warn }) });
  await cluster.startServer(5);
  await pause(3_000);
  await cluster.stopServer(5);
  for (const id of [2, 3, 4]) await cluster.startServer(id);
  await pause(5_000);
  expect(cluster.statusOf(1).leader).toBeNull();
  expect(warn).toHaveBeenCalledWith({ event: 'laterSurvivor', server: 5 }, expect.any(String));

  await cluster.startServer(5);
  await cluster.settled();
  expect(await colorIn(cluster)).toBe('blue');
});

it('emptied servers wait for a survivor that was added again, even if it starts last', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 5 });
  await addAgainBehindItsBack(cluster);
  for (const id of [2, 3, 4]) rmSync(cluster.directoryOf(id), { recursive: true });

  const { logger, warning } = watchedLogger();
  await cluster.startServer(1);
  for (const id of [2, 3, 4]) await cluster.startServer(id, { logger });
  await pause(5_000);
  expect(cluster.statusOf(1).leader).toBeNull();
  expect(await warning('awaitsSurvivor')).toMatch(/waits for server 5 at .* Start it/u);

  await cluster.startServer(5);
  expect(await colorIn(cluster)).toBe('blue');
});

it('new servers do not elect a survivor that has never heard of an added one', async (context) => {
  const cluster = await TestCluster.during(context);
  await cluster.stopServer(3);
  const grown = await cluster.grow([4]);
  const store = await cluster.connect({ clientIds: [] }, grown);
  await store.removeServer(3);
  await store.put('color', 'blue');
  await cluster.settled();
  await cluster.stopServers();
  for (const id of [1, 2]) cluster.replaceDisk(id);

  await cluster.startServer(3);
  for (const id of [1, 2]) await cluster.startServer(id, {}, grown);
  await pause(5_000);
  expect(cluster.statusOf(3).leader).toBeNull();

  await cluster.startServer(4, {}, grown);
  expect(await colorIn(cluster, grown)).toBe('blue');
});

it('new servers wait for the others in their file, although it lacks the candidate', async (context) => {
  const cluster = await TestCluster.during(context);
  const withFourth = await cluster.grow([4]);
  await cluster.stopServer(4);
  await (await cluster.connect({ clientIds: [] })).removeServer(4);
  const withFifth = await cluster.grow([5]);
  await (await cluster.connect({ clientIds: [] }, withFifth)).put('color', 'blue');
  await cluster.settled();
  await cluster.stopServers();
  for (const id of [1, 2, 3]) cluster.replaceDisk(id);

  await cluster.startServer(4, {}, withFourth);
  await pause(1_000);
  for (const id of [1, 2, 3]) await cluster.startServer(id, {}, withFifth);
  await pause(5_000);
  expect(cluster.statusOf(4).leader).toBeNull();

  await cluster.startServer(5, {}, withFifth);
  expect(await colorIn(cluster, withFifth)).toBe('blue');
});

// The running servers cannot tell these two histories apart, so they must wait in both.
describe('new servers whose file lacks the only running survivor, which has removed a founder', () => {
  /** Adds server 4, removes server 3, and stops both. Returns the file that lists server 4. */
  async function replaceFounder(cluster: TestCluster): Promise<RaftkvsConfig> {
    const grown = await cluster.grow([4]);
    const store = await cluster.connect({ clientIds: [] }, grown);
    await store.put('color', 'red');
    await cluster.stopServer(3);
    await store.removeServer(3);
    await store.close();
    await cluster.settled();
    await cluster.stopServer(4);
    return grown;
  }

  /** Servers 1 and 2 lose their disks, and get the founders' file. Returns their warning. */
  async function recoverFromFourth(cluster: TestCluster, grown: RaftkvsConfig): Promise<string> {
    await cluster.stopServers();
    for (const id of [1, 2]) cluster.replaceDisk(id);
    const { logger, warning } = watchedLogger();
    await cluster.startServer(4, {}, grown);
    await pause(1_000);
    for (const id of [1, 2]) await cluster.startServer(id, { logger });
    await pause(5_000);
    expect(cluster.statusOf(4).leader).toBeNull();
    return warning('awaitsSurvivor');
  }

  it('wait for that founder, and so keep its writes if it was added again', async (context) => {
    const cluster = await TestCluster.during(context);
    const grown = await replaceFounder(cluster);
    await cluster.startServer(3);
    const store = await cluster.connect({ clientIds: [] });
    await store.addServer(3, cluster.config.servers.get(3) as ServerAddresses);
    await until('server 3 votes again', () => cluster.statusOf(3).voters.includes(3));
    await store.put('color', 'blue');
    await store.close();

    expect(await recoverFromFourth(cluster, grown)).toContain('waits for server 3');
    await cluster.startServer(3);
    expect(await colorIn(cluster, grown)).toBe('blue');
  });

  it('go on without that founder once their file lists the survivor', async (context) => {
    const cluster = await TestCluster.during(context);
    const grown = await replaceFounder(cluster);

    expect(await recoverFromFourth(cluster, grown)).toContain('list server 4 under addedServers');
    for (const id of [1, 2]) {
      await cluster.stopServer(id);
      await cluster.startServer(id, {}, grown);
    }
    expect(await colorIn(cluster, grown)).toBe('red');
  });
});

it('a copy of the only voter waits for a server that was added again', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 2 });
  const store = await cluster.connect({ clientIds: [] });
  await store.removeServer(2);
  await cluster.stopServers();
  const copy = `${cluster.directoryOf(1)}-copy`;
  cpSync(cluster.directoryOf(1), copy, { recursive: true });
  for (const id of [1, 2]) await cluster.startServer(id);
  await store.addServer(2, cluster.config.servers.get(2) as ServerAddresses);
  await until('server 2 votes again', () => cluster.statusOf(2).voters.includes(2));
  await store.put('color', 'blue');
  await cluster.stopServers();
  rmSync(cluster.directoryOf(1), { recursive: true });
  renameSync(copy, cluster.directoryOf(1));

  await cluster.startServer(1);
  await pause(5_000);
  expect(cluster.statusOf(1).leader).toBeNull();

  await cluster.startServer(2);
  expect(await colorIn(cluster)).toBe('blue');
});

it.for([
  { servers: 4, lost: [2, 3] },
  { servers: 2, lost: [] },
])('a recovery does not wait for the last of $servers servers, which was removed', async (sizes, context) => {
  const { servers, lost } = sizes;
  const cluster = await TestCluster.during(context, { servers });
  const store = await cluster.connect({ clientIds: [] });
  await store.removeServer(servers);
  await cluster.stopServer(servers);
  await store.put('color', 'blue');
  await cluster.settled();
  await cluster.stopServers();
  rmSync(join(cluster.directoryOf(1), 'ANCHOR'));
  for (const id of lost) cluster.replaceDisk(id);

  for (const id of [1, ...lost]) await cluster.startServer(id);
  expect(await colorIn(cluster)).toBe('blue');
});

/** Removes the leader of four servers, and empties the others. Returns the removed server, and then those. */
async function leaveOnlyRemoved(cluster: TestCluster): Promise<readonly [number, ...number[]]> {
  const { id: removed } = await cluster.leader();
  const store = await cluster.connect({ clientIds: [] });
  await store.put('color', 'blue');
  await store.removeServer(removed);
  await store.close();
  await pause(500);
  await cluster.stopServers();
  const others = [1, 2, 3, 4].filter((id) => id !== removed);
  for (const id of others) cluster.replaceDisk(id);
  return [removed, ...others];
}

it('a removed server that is the only survivor passes its writes on, and steps down', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 4 });
  for (const id of await leaveOnlyRemoved(cluster)) await cluster.startServer(id);
  await pause(5_000);
  expect([...cluster.servers.values()].filter((server) => server.health().isReady)).toHaveLength(3);
  expect(await colorIn(cluster)).toBe('blue');
});

it('a removed survivor that no longer stands does so once its anchor is deleted', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 4 });
  const [removed, ...others] = await leaveOnlyRemoved(cluster);
  // In this first recovery it logs another membership, so a restart no longer lets it stand to commit its removal.
  for (const id of [removed, ...others]) await cluster.startServer(id);
  await colorIn(cluster);
  await cluster.stopServers();
  for (const id of others) cluster.replaceDisk(id);

  const { logger, warning } = watchedLogger();
  await cluster.startServer(removed);
  for (const id of others) await cluster.startServer(id, { logger });
  expect(await warning('nonMemberSurvivor')).toMatch(
    new RegExp(`server ${removed} has the latest.*ANCHOR`, 'u'),
  );

  await cluster.stopServer(removed);
  rmSync(join(cluster.directoryOf(removed), 'ANCHOR'));
  await cluster.startServer(removed);
  await pause(2_000);
  expect(await colorIn(cluster)).toBe('blue');
});

describe('a survivor that was still being added', () => {
  /**
   * Server 3 has only the color. Server 4 gets some later entries, but not the one that adds it. Then all four stop.
   * Returns the file that lists server 4.
   */
  async function interruptAddition(cluster: TestCluster): Promise<RaftkvsConfig> {
    const store = await cluster.connect({ clientIds: [] });
    await store.put('color', 'blue');
    await cluster.settled();
    const { logLength } = cluster.statusOf(3);
    await cluster.stopServer(3);
    // These entries need several messages.
    for (let count = 0; count < 12; count += 1) await store.put('large', 'x'.repeat(300_000));

    const addresses = await freeAddresses();
    const grown = { ...cluster.config, servers: new Map(cluster.config.servers).set(4, addresses) };
    const added = await cluster.startServer(4, {}, grown);
    const lastWrite = (await cluster.leader()).status().logLength;
    // Server 4 loses every message that reaches beyond the writes.
    const network = vi.spyOn(IncarnationGuard.prototype, 'admits').mockImplementation((message) => {
      const entries = message.get('mentries');
      if (message.get('mdest') !== 4 || entries === undefined || asTuple(entries).length === 0) return true;
      return (message.get('mprevLogIndex') as number) + asTuple(entries).length <= lastWrite;
    });
    try {
      store.addServer(4, addresses).catch(() => undefined);
      await until('server 4 is ahead of server 3', () => added.status().logLength > logLength);
      expect(added.status().servers).toEqual([1, 2, 3]);
      await store.close();
      await cluster.stopServers();
    } finally {
      network.mockRestore();
    }
    return grown;
  }

  /** Starts all servers, and empties server 4 when the log asks for that. Returns that warning. */
  async function recoverAndEmptyFourth(cluster: TestCluster, grown: RaftkvsConfig): Promise<string> {
    const { logger, warning } = watchedLogger();
    for (const id of [4, 3, 2, 1]) await cluster.startServer(id, { logger }, grown);
    const text = warning('nonMemberSurvivor');
    await expect(text).resolves.toMatch(/server 4 has the latest.*still being added.*start it empty/u);
    expect(cluster.statusOf(3).leader).toBeNull();

    await cluster.stopServer(4);
    renameSync(cluster.directoryOf(4), `${cluster.directoryOf(4)}-aside`);
    await cluster.startServer(4, {}, grown);
    return text;
  }

  async function addFourthAgain(cluster: TestCluster, grown: RaftkvsConfig): Promise<void> {
    const store = await cluster.connect({ clientIds: [] }, grown);
    await store.addServer(4, grown.servers.get(4) as ServerAddresses);
    await until('server 4 is ready', () => cluster.servers.get(4)?.health().isReady === true);
  }

  it('is named in the log, and leaves the recovery to another survivor once it is empty', async (context) => {
    const cluster = await TestCluster.during(context);
    const grown = await interruptAddition(cluster);
    for (const id of [1, 2]) cluster.replaceDisk(id);

    await recoverAndEmptyFourth(cluster, grown);
    expect(await colorIn(cluster, grown)).toBe('blue');
    await addFourthAgain(cluster, grown);
  });

  it('gives way to an empty cluster if it was the only one, once the others restart', async (context) => {
    const cluster = await TestCluster.during(context);
    const grown = await interruptAddition(cluster);
    for (const id of [1, 2, 3]) cluster.replaceDisk(id);

    expect(await recoverAndEmptyFourth(cluster, grown)).toContain('restart the others');
    // They remember that a server had data.
    await pause(5_000);
    expect(cluster.statusOf(1).leader).toBeNull();
    for (const id of [1, 2, 3]) {
      await cluster.stopServer(id);
      await cluster.startServer(id, {}, grown);
    }
    expect(await colorIn(cluster, grown)).toBeUndefined();
    await addFourthAgain(cluster, grown);
  });
});

it('a removed survivor keeps a candidate that has never heard of it from winning, also after a restart', async (context) => {
  const cluster = await TestCluster.during(context);
  await cluster.stopServer(1);
  const grown = await cluster.grow([4, 5]);
  const store = await cluster.connect({ clientIds: [] }, grown);
  await store.put('color', 'blue');
  await store.removeServer(4);
  await store.close();
  await pause(500);
  await cluster.stopServers();

  // Server 4 leads one recovery, after which it no longer stands. Server 1 misses that too, on another dataDir.
  const elsewhere = { ...grown, dataDir: `${grown.dataDir}-other` };
  await cluster.startServer(4, {}, grown);
  for (const id of [1, 2, 3, 5]) await cluster.startServer(id, {}, elsewhere);
  await colorIn(cluster, grown);
  await cluster.stopServers();
  for (const id of [2, 3, 5]) cluster.replaceDisk(id);

  const { logger, warning } = watchedLogger();
  await cluster.startServer(4, {}, grown);
  await cluster.startServer(1);
  for (const id of [2, 3, 5]) await cluster.startServer(id, { logger }, grown);
  await pause(5_000);
  expect(cluster.statusOf(1).leader).toBeNull();
  expect(await warning('laterSurvivor')).toContain('server 4');
});

it('a removed server that still runs is not called a survivor while the members are down', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 4 });
  await (await cluster.connect({ clientIds: [] })).removeServer(4);
  await pause(500);
  for (const id of [1, 2, 3]) await cluster.stopServer(id);
  cluster.replaceDisk(2);

  const warn = vi.fn();
  await cluster.startServer(2, { logger: Object.assign(silentLogger(), { warn }) });
  await pause(6_000);
  expect(warn).toHaveBeenCalledWith({ event: 'waiting', silent: [1, 3] }, expect.any(String));
  expect(warn).not.toHaveBeenCalledWith({ event: 'nonMemberSurvivor', server: 4 }, expect.any(String));
});

it('a recovery does not wait for a removed server that runs, but cannot answer', async (context) => {
  const cluster = await TestCluster.during(context);
  const store = await cluster.connect({ clientIds: [] });
  await store.removeServer(3);
  await store.put('color', 'blue');
  await pause(500);
  await cluster.stopServers();
  cluster.replaceDisk(2);

  const outdated = new Map(cluster.config.servers).set(2, await freeAddresses());
  await cluster.startServer(3, {}, { ...cluster.config, servers: outdated });
  for (const id of [1, 2]) await cluster.startServer(id);
  expect(await colorIn(cluster)).toBe('blue');
});
