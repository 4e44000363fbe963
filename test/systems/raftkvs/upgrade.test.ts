import { readFileSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import type { TcpNetConnectOpts } from 'node:net';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, vi } from 'vitest';
import type { TestContext } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import type { RaftkvsClient } from '../../../systems/raftkvs/index.ts';
import { wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import { unpack } from '../../archive.ts';
import { oneIn } from '../../bulk.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, silentLogger, TestCluster, until } from './cluster.ts';
import { startFirstVersion } from './first-version.ts';
import { secondVersion } from './second-version.ts';

useVirtualTime();

/** The pairs in format-1.tar.gz. */
const stored = new Map(
  Array.from({ length: 150 }, (_, i) => [
    `${['key ', 'ключ-', 'k/'][i % 3]}${i}`,
    `value ${i} ${'x'.repeat(i % 50)}${i % 7 === 0 ? '\nsecond line "q" \\ end' : ''}`,
  ]),
);

/** A stopped cluster with the data directories that three servers of an earlier version wrote. */
async function withStoredData(context: TestContext, format = 1): Promise<TestCluster> {
  const cluster = await TestCluster.during(context, { clients: 4, running: [] });
  unpack(
    fileURLToPath(new URL(`./format-${format}.tar.gz`, import.meta.url)),
    dirname(cluster.config.dataDir),
  );
  return cluster;
}

/** Starts the revisions. All pairs get the first one, and the next write gets the second on every server. */
async function expectRevisions(cluster: TestCluster, config = cluster.config): Promise<void> {
  const servers = [...cluster.servers.values()];
  await until('level 7', () => servers.every((server) => server.status().featureLevel === 7));
  const { store, operations } = await openConnection(config, { clientIds: [] });
  try {
    const pairs = (await store.list()).map(([key, value]) => ({
      key,
      value,
      created: 1,
      modified: 1,
      version: 1,
    }));
    expect(await operations.execute(wholeRange({ key: '', end: [''] }))).toMatchObject({
      revision: 1,
      pairs,
    });
    await store.put('revised', '');
    await until('revision 2', () => servers.every((server) => server.status().revision === 2));
  } finally {
    await store.close();
  }
}

describe('an upgrade from the first version', () => {
  it('preserves all data through a snapshot and a restart', async (context) => {
    const cluster = await withStoredData(context);
    for (const id of [1, 2]) await cluster.startServer(id);
    const store = await cluster.connect();
    expect(await Promise.all([...stored.keys()].map((key) => store.get(key)))).toEqual([...stored.values()]);
    await cluster.startServer(3);
    await until('snapshots', () => [1, 2, 3].every((id) => cluster.statusOf(id).snapshotIndex > 0));
    for (const id of [1, 2, 3]) await cluster.stopServer(id);
    for (const id of [2, 3]) await cluster.startServer(id);
    expect(new Map(await store.list())).toEqual(stored);
    await cluster.startServer(1);
    await expectRevisions(cluster);
  });

  it('proceeds one server at a time while clients write', async (context) => {
    const cluster = await withStoredData(context);
    const old = await Promise.all([1, 2, 3].map((id) => startFirstVersion(cluster.config, id)));
    context.onTestFinished(async () => void (await Promise.all(old.map((server) => server.stop()))));
    const store = await cluster.connect();
    const expected = new Map(stored);
    const write = async (key: string): Promise<void> => {
      await store.put(key, key);
      expected.set(key, key);
    };
    await write('before');
    await expect(store.delete('before')).rejects.toThrow('server 1 runs the first version');
    for (const [position, server] of old.entries()) {
      await server.stop();
      await write(`without ${position + 1}`);
      await cluster.startServer(position + 1);
      await write(`with ${position + 1}`);
    }
    expect(new Map(await store.list())).toEqual(expected);
    expect(old.flatMap(({ refused }) => refused)).toEqual([]);
  });
});

describe('an upgrade from the second version', () => {
  it.for(oneIn(3, [[1, 2, 3], [1], [2], [3]]).map((kept) => ({ kept })))(
    'opens the directories $kept whole',
    async ({ kept }, context) => {
      const cluster = await withStoredData(context, 2);
      const text = readFileSync(join(dirname(cluster.config.dataDir), 'expected.json'), 'utf8');
      const { pairs, cluster: name, servers, voters } = JSON.parse(text) as Record<string, unknown>;
      for (const id of [1, 2, 3]) {
        if (!kept.includes(id)) rmSync(cluster.directoryOf(id), { recursive: true });
        await cluster.startServer(id);
      }
      const store = await cluster.connect({ clientIds: [] });
      expect(await store.list()).toEqual(pairs);
      await store.put('new key', 'value');
      await cluster.settled();
      for (const id of [1, 2, 3])
        expect(cluster.statusOf(id)).toMatchObject({ cluster: name, servers, voters, keys: 165 });
      await expectRevisions(cluster);
    },
  );

  it('proceeds and rolls back one server at a time, while old and new clients write', async (context) => {
    const cluster = await TestCluster.during(context, { running: [] });
    const startOld = async (id: number): Promise<unknown> =>
      cluster.servers.set(
        id,
        await secondVersion.startServer(cluster.config, id, { logger: silentLogger() }),
      );
    await Promise.all([1, 2, 3].map(startOld));
    const oldClient = await secondVersion.connect(cluster.config, { clientIds: [] });
    context.onTestFinished(() => oldClient.close());
    const clients = [oldClient, await cluster.connect(), await cluster.connect({ clientIds: [] })];
    let count = 0;
    await oldClient.put('count', '0');
    const write = async (): Promise<void> => {
      for (const client of [...clients, ...clients]) {
        expect(await client.compareAndSet('count', String(count), String(count + 1))).toBe(true);
        count += 1;
      }
    };
    for (const [step, id] of [1, 2, 3, 1].entries()) {
      await cluster.settled();
      const { incarnation } = cluster.statusOf(id);
      await cluster.stopServer(id);
      await write();
      await (step < 3 ? cluster.startServer(id) : startOld(id));
      expect(cluster.statusOf(id)).toMatchObject({ incarnation, isLearner: false });
      await write();
    }
    await cluster.settled();
    for (const server of cluster.servers.values())
      expect(await server.metrics()).toContain('"messagesRefused"} 0');
  });

  it('does not let an old client take a refused write for stored', async (context) => {
    // A write that is sent again may be refused because of its own first copy.
    const settings = 'clientRequestTimeout: 10s\nquota: 1KB';
    const cluster = await TestCluster.during(context, { servers: 1, settings });
    const store = await secondVersion.connect(cluster.config, { clientIds: [] });
    context.onTestFinished(() => store.close());
    await store.put('large', 'x'.repeat(2_000));
    await expect(store.put('more', 'x')).rejects.toMatchObject({ code: 'RAFTKVS_NO_ANSWER' });
    expect(await store.delete('large')).toBe(true);
  });
});

describe('an upgrade from the third version', () => {
  interface Receipt {
    readonly method: 'put' | 'compareAndSet' | 'delete';
    readonly args: readonly (string | null)[];
    readonly idempotencyKey: string;
    readonly result: boolean | null;
  }
  interface Sample {
    readonly cluster: string;
    readonly servers: readonly number[];
    readonly addressesOf4: Readonly<Record<'mailboxAddr' | 'monitorAddr', string>>;
    readonly pairs: readonly (readonly [string, string])[];
    readonly receipts: readonly Receipt[];
  }

  const fileOf = (cluster: TestCluster, name: string): string => join(dirname(cluster.config.dataDir), name);
  const sampleOf = (cluster: TestCluster): Sample =>
    JSON.parse(readFileSync(fileOf(cluster, 'expected.json'), 'utf8')) as Sample;

  function repeat(store: RaftkvsClient, { method, args, idempotencyKey }: Receipt): Promise<unknown> {
    return Reflect.apply(store[method], store, [...args.map((one) => one ?? undefined), { idempotencyKey }]);
  }

  /** The stored membership has the addresses of server 4. Connections to them go to free ports instead. */
  async function reroute(context: TestContext, { addressesOf4: stored }: Sample) {
    const actual = await freeAddresses();
    const { connect } = Socket.prototype;
    const spy = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket, ...args) {
      const options = (args as unknown[]).flat()[0] as TcpNetConnectOpts;
      for (const kind of ['mailboxAddr', 'monitorAddr'] as const) {
        if (`${options.host}:${options.port}` !== stored[kind]) continue;
        Object.assign(options, { host: '127.0.0.1', port: Number(actual[kind].split(':')[1]) });
      }
      return Reflect.apply(connect, this, args);
    });
    context.onTestFinished(() => spy.mockRestore());
    return actual;
  }

  it.for([{ kept: [1, 3, 4] }, { kept: [4] }])(
    'opens the directories $kept with their pairs, receipts, sessions and members',
    async ({ kept }, context) => {
      const cluster = await withStoredData(context, 3);
      const sample = sampleOf(cluster);
      const listen = await reroute(context, sample);
      const config = {
        ...cluster.config,
        servers: new Map([...cluster.config.servers, [4, sample.addressesOf4]]),
      };
      for (const id of sample.servers) {
        if (!kept.includes(id)) rmSync(cluster.directoryOf(id), { recursive: true });
        await cluster.startServer(id, id === 4 ? { listen } : {}, config);
      }
      const store = await cluster.connect({ clientIds: [1] }, config);
      for (const receipt of sample.receipts) {
        const { idempotencyKey, result } = receipt;
        expect((await repeat(store, receipt)) ?? null, idempotencyKey).toBe(result);
        await expect(store.put('other', '', { idempotencyKey })).rejects.toMatchObject({
          code: 'RAFTKVS_KEY_REUSED',
        });
      }
      expect(await store.list()).toEqual(sample.pairs);
      await store.put('new key', 'value');
      await cluster.settled();
      const { cluster: name, servers, pairs } = sample;
      await until('the voters', () => servers.every((id) => cluster.statusOf(id).voters.length === 3));
      for (const id of servers)
        expect(cluster.statusOf(id)).toMatchObject({ cluster: name, servers, keys: pairs.length + 1 });
      await expectRevisions(cluster, config);
    },
  );

  it('restores its backup', async (context) => {
    const source = await withStoredData(context, 3);
    const cluster = await TestCluster.during(context, { servers: 1, running: [] });
    await restoreBackup(cluster.config, 1, fileOf(source, 'raftkvs.backup'));
    await cluster.startServer(1);
    expect(await (await cluster.connect()).list()).toEqual(sampleOf(source).pairs);
  });
});
