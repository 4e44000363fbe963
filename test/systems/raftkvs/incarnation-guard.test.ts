import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { asFunction, toValue } from '../../../runtime/index.ts';
import type { Plain } from '../../../runtime/index.ts';
import type { RaftkvsConfig, ServerAddresses } from '../../../systems/raftkvs/config/config.ts';
import { directoryFeature, IncarnationGuard } from '../../../systems/raftkvs/server/incarnation-guard.ts';
import type { IncarnationGuardParts } from '../../../systems/raftkvs/server/incarnation-guard.ts';
import { contradictsCommitted } from '../../../systems/raftkvs/server/lost-entries.ts';
import { startRelay } from '../../runtime/postgres/relay.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, silentLogger, TestCluster, until, watchedLogger } from './cluster.ts';

useVirtualTime();

const outdated = {
  code: 'RAFTKVS_CANNOT_START',
  message: expect.stringMatching(/is outdated.*rejoins empty/u) as string,
};

const pause = (milliseconds: number): Promise<void> => new Promise((done) => setTimeout(done, milliseconds));

function inOtherFolder({ config }: TestCluster): RaftkvsConfig {
  return { ...config, dataDir: `${config.dataDir}-other` };
}

/** Release 0.3.0 stops only when a leader shows it the evidence. So must a server whose inquiries get no answer. */
function ignoreDescriptions(ids: readonly number[] = [1, 2, 3]): void {
  const { readDescriptions } = IncarnationGuard.prototype;
  const spy = vi.spyOn(IncarnationGuard.prototype, 'readDescriptions');
  spy.mockImplementation(function (this: IncarnationGuard) {
    const { parts } = this as unknown as { readonly parts: IncarnationGuardParts };
    if (!ids.includes(parts.id)) readDescriptions.call(this);
  });
  onTestFinished(() => spy.mockRestore());
}

/** Runs server 2 on another `dataDir` until the cluster has accepted that. */
async function replaceDataDir(cluster: TestCluster): Promise<void> {
  await cluster.stopServer(2);
  await cluster.startServer(2, {}, inOtherFolder(cluster));
  await cluster.settled();
}

describe('a server that returns to its former dataDir', () => {
  it('elects nobody who lacks a write, stops, and rejoins without its anchor', async (context) => {
    ignoreDescriptions();
    const cluster = await TestCluster.during(context);
    await replaceDataDir(cluster);
    await cluster.stopServer(3);
    const store = await cluster.connect();
    await store.put('color', 'blue');
    await cluster.stopServers();

    const error = vi.fn();
    const former = await cluster.startServer(2);
    await cluster.startServer(3, { logger: Object.assign(silentLogger(), { error }) });
    await pause(2_000);
    expect(cluster.statusOf(3).leader).toBeNull();
    expect(error.mock.calls).toEqual([[{ event: 'outdatedDirectory', server: 2 }, outdated.message]]);

    await cluster.startServer(1);
    await expect(former.failed).rejects.toMatchObject(outdated);
    await cluster.stopServer(2);
    rmSync(join(cluster.directoryOf(2), 'ANCHOR'));
    await cluster.startServer(2);
    await cluster.settled();
    expect(await store.get('color')).toBe('blue');
  });

  it('refuses to start again, although it meets no leader', async (context) => {
    const cluster = await TestCluster.during(context);
    await replaceDataDir(cluster);
    await cluster.stopServer(2);
    await expect((await cluster.startServer(2)).failed).rejects.toMatchObject(outdated);
    await cluster.stopServers();
    await expect(cluster.startServer(2)).rejects.toMatchObject(outdated);
  });

  it('stops if it is offered a snapshot', async (context) => {
    ignoreDescriptions();
    const cluster = await TestCluster.during(context);
    await replaceDataDir(cluster);
    const store = await cluster.connect();
    for (let count = 0; count < 50; count += 1) await store.put('count', String(count));
    await cluster.stopServer(2);
    const former = await cluster.startServer(2);
    await expect(Promise.race([former.failed, pause(5_000)])).rejects.toMatchObject(outdated);
  });

  it('stops if the entry lies several batches ahead of its log', async (context) => {
    ignoreDescriptions();
    const cluster = await TestCluster.during(context);
    await cluster.stopServer(2);
    const store = await cluster.connect();
    for (let count = 0; count < 12; count += 1) await store.put('large', 'x'.repeat(300_000));
    await cluster.startServer(2, {}, inOtherFolder(cluster));
    await cluster.settled();
    await cluster.stopServer(2);
    const former = await cluster.startServer(2);
    await expect(Promise.race([former.failed, pause(5_000)])).rejects.toMatchObject(outdated);
  });

  it('continues in a cluster of two, where the other server has every write', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 2 });
    await replaceDataDir(cluster);
    await cluster.stopServers();
    for (const id of [1, 2]) await cluster.startServer(id);
    await (await cluster.connect()).put('color', 'blue');
  });

  it('continues if the other directory never came to vote', async (context) => {
    const cluster = await TestCluster.during(context);
    const { id: leader } = await cluster.leader();
    const [stray, absent] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
    const { logLength } = cluster.statusOf(leader);
    await Promise.all([cluster.stopServer(stray), cluster.stopServer(absent)]);
    await cluster.startServer(stray, {}, inOtherFolder(cluster));
    await until('an uncommitted acceptance', () => cluster.statusOf(leader).logLength > logLength);
    await cluster.stopServers();
    // It helps to commit that acceptance. From the second start on, it has the entry, but not the accepted name.
    for (const color of ['blue', 'red']) {
      for (const id of [leader, stray]) await cluster.startServer(id);
      await (await cluster.connect({ clientIds: [] })).put('color', color);
      await cluster.stopServers();
    }
  });
});

it("an emptied server gets the cluster's name with its entries, even if it is never accepted", async (context) => {
  const cluster = await TestCluster.during(context);
  await (await cluster.connect()).put('color', 'blue');
  const { leader, cluster: name } = cluster.statusOf(1);
  const [absent, emptied] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
  await cluster.stopServer(absent);
  await cluster.stopServer(emptied);
  rmSync(cluster.directoryOf(emptied), { recursive: true });
  await cluster.startServer(emptied);
  await until('the entries arrive', () => cluster.statusOf(emptied).logLength > 0);
  await pause(2_000);
  expect(cluster.statusOf(emptied).cluster).toBe(name);
});

describe('a directory from before a recovery', () => {
  /** The leader crashes, and the others take writes. They lose those with their directories. Returns one of them. */
  async function afterRecovery(cluster: TestCluster, lostWrites = 12): Promise<number> {
    const survivor = (await cluster.leader()).id;
    const lost = [1, 2, 3].filter((id) => id !== survivor);
    await cluster.stopServer(survivor);
    const before = await cluster.connect();
    for (let key = 0; key < lostWrites; key += 1) await before.put(`lost ${key}`, 'x');
    await before.close();
    await cluster.stopServers();
    await cluster.startServer(survivor);
    for (const id of lost) await cluster.startServer(id, {}, inOtherFolder(cluster));
    await cluster.settled();
    // The lost directories may have had any number of elections.
    expect(cluster.statusOf(survivor).term).toBeGreaterThan(1_000_000);
    const after = await cluster.connect();
    for (let key = 0; key < 30; key += 1) await after.put(`kept ${key}`, 'x');
    await cluster.stopServer(lost[0] as number);
    return lost[0] as number;
  }

  it('has no term far ahead of the clock, even after two quick recoveries', async (context) => {
    const start = Date.now();
    const cluster = await TestCluster.during(context);
    await (await cluster.connect()).put('color', 'blue');
    for (let recoveries = 0; recoveries < 2; recoveries += 1) {
      await cluster.stopServers();
      for (const id of [2, 3]) cluster.replaceDisk(id);
      for (const id of [1, 2, 3]) await cluster.startServer(id);
      await cluster.settled();
    }
    const timeOfTerm = Date.UTC(2025, 0) + cluster.statusOf(1).term;
    expect(timeOfTerm).toBeGreaterThan(start);
    expect(timeOfTerm).toBeLessThan(Date.now() + 2_000);
  });

  it('stops if it comes back as a voter', async (context) => {
    const cluster = await TestCluster.during(context);
    const former = await cluster.startServer(await afterRecovery(cluster));
    await expect(former.failed).rejects.toMatchObject({ code: 'RAFTKVS_CANNOT_START' });
  });

  it('is not followed by the survivor if it makes a majority with another', async (context) => {
    ignoreDescriptions();
    const cluster = await TestCluster.during(context);
    const survivor = (await cluster.leader()).id;
    const lost = [1, 2, 3].filter((id) => id !== survivor);
    await afterRecovery(cluster);
    await cluster.stopServers();
    const error = vi.fn();
    const keeper = await cluster.startServer(survivor, { logger: Object.assign(silentLogger(), { error }) });
    for (const id of lost) await cluster.startServer(id);
    await Promise.race([keeper.failed, pause(10_000)]);
    expect(error).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('does not follow server'));
    expect(keeper.health().isReady).toBe(false);

    for (const id of lost) await cluster.stopServer(id);
    for (const id of lost) await cluster.startServer(id, {}, inOtherFolder(cluster));
    await cluster.settled();
    expect([1, 2, 3].map((each) => cluster.statusOf(each).keys)).toEqual([30, 30, 30]);
  });

  it.for(['before', 'after'])(
    'stops with the rest of its majority, if the survivor starts %s them',
    async (order, context) => {
      const cluster = await TestCluster.during(context);
      const survivor = (await cluster.leader()).id;
      const lost = [1, 2, 3].filter((id) => id !== survivor);
      await afterRecovery(cluster);
      await cluster.stopServers();
      if (order === 'before') await cluster.startServer(survivor);
      const formers = await Promise.all(lost.map((id) => cluster.startServer(id)));
      if (order === 'after') await cluster.leader().then(() => cluster.startServer(survivor));
      for (const { failed } of formers)
        await expect(Promise.race([failed, pause(5_000)])).rejects.toMatchObject(outdated);

      for (const id of lost) await cluster.stopServer(id);
      for (const id of lost) await cluster.startServer(id, {}, inOtherFolder(cluster));
      await cluster.settled();
      expect([1, 2, 3].map((each) => cluster.statusOf(each).keys)).toEqual([30, 30, 30]);
    },
  );

  it('stops no server with its word on an acceptance that the recovery has lost', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 5 });
    // Servers 1 to 3 accept another directory for server 5, and server 4 misses that.
    await Promise.all([cluster.stopServer(4), cluster.stopServer(5)]);
    await cluster.startServer(5, {}, inOtherFolder(cluster));
    await cluster.settled();
    await cluster.stopServers();
    for (const id of [2, 3]) cluster.replaceDisk(id);
    const kept = [await cluster.startServer(4), await cluster.startServer(5)];
    for (const id of [2, 3]) await cluster.startServer(id);
    await cluster.startServer(1, {}, inOtherFolder(cluster));
    await cluster.settled();

    // The former directory of server 1 meets no leader, so it keeps running.
    ignoreDescriptions([1]);
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    await pause(5_000);
    await cluster.startServer(1);
    await expect(Promise.race([...kept.map(({ failed }) => failed), pause(5_000)])).resolves.toBeUndefined();
  });

  it('stops even as a learner if its snapshot has lost entries', async (context) => {
    const cluster = await TestCluster.during(context);
    const id = await afterRecovery(cluster, 60);
    rmSync(join(cluster.directoryOf(id), 'ANCHOR'));
    const former = await cluster.startServer(id);
    await expect(Promise.race([former.failed, pause(5_000)])).rejects.toThrow('lost in a recovery');
  });

  it('gives up its lost entries as a learner', async (context) => {
    const cluster = await TestCluster.during(context);
    const id = await afterRecovery(cluster);
    rmSync(join(cluster.directoryOf(id), 'ANCHOR'));
    await cluster.startServer(id);
    await cluster.settled();
    expect([1, 2, 3].map((each) => cluster.statusOf(each).keys)).toEqual([30, 30, 30]);
  });

  it.each([
    { previous: 5, terms: [2], isShown: false },
    { previous: 5, terms: [9], isShown: true },
    { previous: 6, terms: [9], isShown: false },
    { previous: 3, terms: [1, 2, 2, 9], isShown: false },
    { previous: 3, terms: [1, 2, 9], isShown: true },
    { previous: 1, terms: [1, 1], isShown: false },
    { previous: 1, terms: [1, 9], isShown: true },
  ])(
    'with a snapshot of term 2 at index 5 is shown by %o',
    ({ previous, terms: [term, ...later], isShown }) => {
      const mentries = later.map((each) => ({ term: each }));
      const request = asFunction(
        toValue({ mprevLogIndex: previous, mprevLogTerm: term as number, mentries }),
      );
      expect(contradictsCommitted(request, toValue({ index: 5, term: 2, entries: [] }), 5)).toBe(isShown);
    },
  );
});

it('a follower with a wrong address of its leader is not ready', async (context) => {
  const cluster = await TestCluster.during(context);
  const leader = cluster.statusOf(1).leader as number;
  const follower = leader === 1 ? 2 : 1;
  const servers = new Map(cluster.config.servers).set(leader, await freeAddresses());
  await cluster.stopServer(follower);
  const server = await cluster.startServer(follower, {}, { ...cluster.config, servers });
  await until('it hears its leader', () => server.status().leader === leader);
  await pause(2_000);
  expect(server.health()).toMatchObject({ isReady: false, cause: expect.stringContaining('cannot connect') });
});

it('a follower whose address of its leader reaches another server is not ready', async (context) => {
  const cluster = await TestCluster.during(context);
  const leader = cluster.statusOf(1).leader as number;
  const [follower, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
  const addressesOf = (id: number): ServerAddresses => cluster.config.servers.get(id) as ServerAddresses;
  const servers = new Map(cluster.config.servers)
    .set(leader, addressesOf(other))
    .set(other, addressesOf(leader));
  await cluster.stopServer(follower);
  const server = await cluster.startServer(follower, {}, { ...cluster.config, servers });
  await until('it hears its leader', () => server.status().leader === leader);
  await pause(2_000);
  expect(server.health()).toMatchObject({ isReady: false, cause: expect.stringContaining('cannot connect') });
});

it('a follower that can no longer send to its leader is not ready', async (context) => {
  const cluster = await TestCluster.during(context);
  const leader = cluster.statusOf(1).leader as number;
  const follower = leader === 1 ? 2 : 1;
  const direct = cluster.config.servers.get(leader) as ServerAddresses;
  const relay = await startRelay(`tcp://${direct.mailboxAddr}`);
  const mailboxAddr = new URL(relay.url).host;
  const servers = new Map(cluster.config.servers).set(leader, { ...direct, mailboxAddr });
  await cluster.stopServer(follower);
  const server = await cluster.startServer(follower, {}, { ...cluster.config, servers });
  await until('it is ready', () => server.health().isReady);
  await relay.close();
  await pause(5_000);
  expect(server.health()).toMatchObject({ isReady: false, cause: expect.stringContaining('cannot connect') });
});

it('a removed server makes no majority in place of the one that has taken its id', async (context) => {
  const cluster = await TestCluster.during(context);
  const addresses = await freeAddresses();
  const config = { ...inOtherFolder(cluster), servers: new Map(cluster.config.servers).set(2, addresses) };
  const store = await cluster.connect({ clientIds: [], requestTimeoutMilliseconds: 6_000 }, config);
  await cluster.stopServer(2);
  await store.removeServer(2);
  await cluster.startServer(2, {}, config);
  await store.addServer(2, addresses);
  await cluster.settled();
  await Promise.all([cluster.stopServer(2), cluster.stopServer(3)]);
  await cluster.startServer(2);
  await expect(store.put('color', 'blue')).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
});

it('a replaced machine whose successor has another address names that cause, while the others run', async (context) => {
  const cluster = await TestCluster.during(context);
  const addresses = await freeAddresses();
  const config = { ...inOtherFolder(cluster), servers: new Map(cluster.config.servers).set(2, addresses) };
  const store = await cluster.connect({ clientIds: [] }, config);
  await cluster.stopServer(2);
  await store.removeServer(2);
  await cluster.startServer(2, {}, config);
  await store.addServer(2, addresses);
  await cluster.settled();
  await cluster.stopServer(2);
  // The others no longer try the former address once their files are current.
  for (const id of [1, 3]) {
    await cluster.stopServer(id);
    await cluster.startServer(id, {}, { ...cluster.config, servers: config.servers });
  }

  const { logger, warning } = watchedLogger();
  const former = await cluster.startServer(2, { logger });
  await pause(6_000);
  expect(await warning('waiting')).toMatch(/connect to server 1 and server 3.*taken this server's id, stop/u);
  expect(await warning('waiting')).not.toContain('Start a majority');
  expect(former.health()).toMatchObject({
    isReady: false,
    cause: expect.stringContaining('another machine'),
  });

  for (const id of [1, 3]) await cluster.stopServer(id);
  await pause(6_000);
  expect(await warning('waiting')).toMatch(/server 3 at \S+ Start a majority of the voters$/u);
  expect(former.health().cause).toContain('a majority may be down');
});

it('a server that has won a recovery counts, although another directory was accepted for it', async (context) => {
  const cluster = await TestCluster.during(context);
  await replaceDataDir(cluster);
  await cluster.stopServers();
  const config = inOtherFolder(cluster);
  rmSync(join(config.dataDir, 'server-2', 'ANCHOR'));
  for (const id of [1, 3]) cluster.replaceDisk(id);
  await cluster.startServer(2, {}, config);
  for (const id of [1, 3]) await cluster.startServer(id);
  await cluster.settled();
  await cluster.stopServer(3);
  while ((await cluster.leader()).id === 2) await cluster.servers.get(2)?.handOver();
  await (await cluster.connect()).put('color', 'blue');
});

describe('if the directory "new" was accepted for server 2 at index 5, server 1', () => {
  const vote = { mtype: 'rvp', mvoteGranted: true };
  const rejection = { mtype: 'app', msuccess: false };

  function takes(
    message: Record<string, Plain>,
    {
      features = [directoryFeature('old')],
      committed = 5,
      commitIndex = 5,
      described = {} as object,
      logger = silentLogger(),
      servers = ['', '', ''],
      onDoubtsChanged = vi.fn(),
    } = {},
  ): boolean {
    const none = { name: '', index: 0 };
    const members = toValue({
      servers,
      incarnations: [none, { name: 'new-1', index: 5 }, none],
    });
    const parts = {
      id: 1,
      storage: {
        isLearner: { value: false },
        cluster: { value: 'ours' },
        currentTerm: { value: 1 },
        acceptances: { index: committed, observe: vi.fn() },
      },
      variables: { members: { value: members }, commitIndex: { value: commitIndex } },
      addresses: {
        onNews: vi.fn(),
        descriptionOf: () => ({ incarnation: 'old', acceptanceIndex: 0, ...described }),
      },
      logger,
      onDoubtsChanged,
    };
    const guard = new IncarnationGuard(parts as unknown as IncarnationGuardParts);
    return guard.admits(asFunction(toValue({ mterm: 1, msource: 2, ...message })), features);
  }

  it('drops all that would count an earlier directory', () => {
    for (const message of [vote, { mtype: 'rip' }, { mtype: 'app', msuccess: true, mmatchIndex: 5 }])
      expect(takes(message)).toBe(false);
    expect(takes(vote, { described: { incarnation: 'new-1', acceptanceIndex: 5 } })).toBe(false);
  });

  it.each([rejection, { mtype: 'app', msuccess: true, mmatchIndex: 4 }])(
    'takes %j only when its answer would call the entry committed',
    (message) => {
      expect([takes(message, { commitIndex: 4 }), takes(message)]).toEqual([false, true]);
    },
  );

  it.each([
    { servers: ['', '', ''], calls: 0 },
    { servers: ['', 'removed', '', ''], calls: 1 },
  ])('has such a sender asked, unless it is asked as a member of $servers', ({ servers, calls }) => {
    const onDoubtsChanged = vi.fn();
    takes({ mtype: 'apq' }, { servers, onDoubtsChanged });
    expect(onDoubtsChanged).toHaveBeenCalledTimes(calls);
  });

  it('follows no such leader', () => {
    expect([takes({ mtype: 'apq' }), takes({ mtype: 'isq' })]).toEqual([false, false]);
  });

  it('follows no such leader after the cluster has shrunk to two, but then counts its votes', () => {
    const servers = ['', '', 'removed'];
    expect([takes({ mtype: 'apq' }, { servers }), takes(vote, { servers })]).toEqual([false, true]);
  });

  it('names the address as a cause while that leader has not described itself', () => {
    const info = vi.fn();
    const logger = Object.assign(silentLogger(), { info });
    expect(takes({ mtype: 'apq' }, { described: { incarnation: 'new-1' }, logger })).toBe(false);
    expect(info).toHaveBeenCalledWith(expect.anything(), expect.stringContaining('address of server 2'));
  });

  it('takes its other requests, and leaves learners to the spec', () => {
    expect([takes({ mtype: 'rvq' }), takes({ ...vote, mlearner: 'old-1' })]).toEqual([true, true]);
  });

  it('counts the accepted directory, a later or trusted one, and a server of an earlier release', () => {
    expect(takes(vote, { features: [directoryFeature('new')] })).toBe(true);
    for (const acceptanceIndex of [5, undefined])
      expect(takes(vote, { described: { acceptanceIndex } })).toBe(true);
    expect(takes({ mtype: 'rip' }, { described: { acceptanceIndex: 9 } })).toBe(true);
    expect(takes(vote, { features: [] })).toBe(true);
  });

  it('drops the vote of a directory whose later acceptance was lost in a recovery', () => {
    expect(takes(vote, { described: { acceptanceIndex: 9 } })).toBe(false);
  });

  it('draws no conclusion while the entry may be uncommitted', () => {
    expect(takes(vote, { committed: 0 })).toBe(true);
  });
});
