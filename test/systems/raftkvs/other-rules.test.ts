import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { TestContext } from 'vitest';
import { statusTable } from '../../../systems/raftkvs/command/status-table.ts';
import { restoreBackup } from '../../../systems/raftkvs/index.ts';
import { shippedSpec } from '../../../systems/raftkvs/module/compiled-spec.ts';
import type { RunningServer, ServerOptions } from '../../../systems/raftkvs/server/bootstrap.ts';
import { itInBulk } from '../../bulk.ts';
import { folderWith } from '../../cli/check-spec.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, silentLogger, TestCluster, watchedLogger } from './cluster.ts';
import { loadFifthVersion } from './second-version.ts';

useVirtualTime();

const edited = '0123456789ab';
const otherEdit = 'ba9876543210';

/** Starts a server as if its module had these rules. Compiling one is slow, so edited-spec.test.ts does that. */
async function startWith(
  cluster: TestCluster,
  id: number,
  editedRules: string,
  options: Partial<ServerOptions> = {},
): Promise<RunningServer> {
  Object.assign(shippedSpec, { editedRules });
  try {
    return await cluster.startServer(id, options);
  } finally {
    Object.assign(shippedSpec, { editedRules: undefined });
  }
}

async function stoppedCluster(context: TestContext, servers: number): Promise<TestCluster> {
  const cluster = await TestCluster.start({ servers, clients: 1, settings: quickSettings, running: [] });
  context.onTestFinished(() => cluster.stop());
  return cluster;
}

async function editedCluster(context: TestContext, servers: number): Promise<TestCluster> {
  const cluster = await stoppedCluster(context, servers);
  for (const id of cluster.config.servers.keys()) await startWith(cluster, id, edited);
  await (await cluster.connect()).put('color', 'blue');
  await cluster.settled();
  return cluster;
}

async function stopLeading(cluster: TestCluster, id: number): Promise<void> {
  while ((await cluster.leader()).id === id) await cluster.servers.get(id)?.handOver();
  await (await cluster.connect({ clientIds: [] })).put('color', 'red');
  await cluster.settled();
}

function refusal(pattern: RegExp): object {
  return { code: 'RAFTKVS_CANNOT_START', message: expect.stringMatching(pattern) as string };
}

it('a directory refuses a forgotten module and another one, until the operator names its rules', async (context) => {
  const cluster = await editedCluster(context, 1);
  await cluster.stopServer(1);
  const expected = refusal(
    /server-1 were written by the rules 0123456789ab .*--module.*--replace-rules 0123456789ab$/u,
  );
  await expect(cluster.startServer(1)).rejects.toMatchObject(expected);
  await expect(startWith(cluster, 1, otherEdit)).rejects.toMatchObject(expected);
  await expect(cluster.startServer(1, { replaceRules: 'shipped' })).rejects.toMatchObject(expected);
  await expect(cluster.startServer(1, { replaceRules: 'yes' })).rejects.toMatchObject(
    refusal(/takes the name/u),
  );

  await cluster.startServer(1, { replaceRules: edited });
  await cluster.leader();
  await cluster.stopServer(1);
  await expect(startWith(cluster, 1, edited)).rejects.toMatchObject(
    refusal(/by the shipped rules, but.*without --module/u),
  );
  await cluster.startServer(1);
  expect(await (await cluster.connect({ clientIds: [] })).get('color')).toBe('blue');
});

it('an emptied server that lacks the module stops by itself, and then joins with it', async (context) => {
  const cluster = await editedCluster(context, 3);
  await cluster.stopServer(3);
  cluster.replaceDisk(3);
  const server = await cluster.startServer(3);
  await expect(server.failed).rejects.toMatchObject(
    refusal(/^server [12] applies the log by the rules 0123456789ab/u),
  );
  expect(server.status().logLength).toBe(0);
  expect(server.health().cause).not.toBeNull();
  await cluster.stopServer(3);
  await startWith(cluster, 3, edited);
  await cluster.settled();
  expect(cluster.statusOf(3)).toMatchObject({ keys: 1, rules: edited });
});

it('the only founder with a module gets no vote, and stops once the others have a leader', async (context) => {
  const cluster = await stoppedCluster(context, 3);
  const { logger, warning } = watchedLogger();
  const odd = await startWith(cluster, 1, edited);
  await cluster.startServer(2, { logger });
  expect(await warning('otherRules')).toMatch(/^server 1 .* gets no vote/u);
  await cluster.startServer(3);
  await expect(odd.failed).rejects.toMatchObject(refusal(/by the shipped rules, but/u));
  await cluster.stopServer(1);
  await cluster.settled();
});

it('a change that is meant goes from server to server, and admits no new server with the former rules', async (context) => {
  const cluster = await editedCluster(context, 3);
  const store = await cluster.connect({ clientIds: [] });
  for (const id of [1, 2, 3]) {
    await cluster.stopServer(id);
    await startWith(cluster, id, otherEdit, { replaceRules: edited });
    await store.put(`key ${id}`, 'x');
    await cluster.settled();
    // A server that waits for its turn follows one that has changed.
    if (id === 2) await stopLeading(cluster, 3);
  }
  expect([1, 2, 3].map((id) => cluster.statusOf(id).keys)).toEqual([4, 4, 4]);
  await cluster.stopServer(3);
  cluster.replaceDisk(3);
  await expect((await startWith(cluster, 3, edited)).failed).rejects.toMatchObject(refusal(/ba9876543210/u));
});

it('a restored cluster needs the module of its backup', async (context) => {
  const old = await editedCluster(context, 1);
  const path = join(folderWith({}), 'monday.backup');
  await (await old.connect({ clientIds: [] })).backup(path);
  const cluster = await stoppedCluster(context, 2);
  await restoreBackup(cluster.config, 1, path);
  await expect(cluster.startServer(1)).rejects.toMatchObject(refusal(/written by the rules 0123456789ab/u));
  await startWith(cluster, 1, edited);
  await expect((await cluster.startServer(2)).failed).rejects.toMatchObject(refusal(/^server 1 applies/u));
  await cluster.stopServer(2);
  await startWith(cluster, 2, edited);
  expect(await (await cluster.connect()).get('color')).toBe('blue');
});

it('the status table has the modules if a member runs its own', async (context) => {
  const status = await (await (await editedCluster(context, 1)).connect({ clientIds: [] })).status();
  expect(status.members).toMatchObject([{ module: 'shipped', rules: edited }]);
  expect(statusTable(status)).not.toContain('MODULE');
  const members = status.members.map((member) => ({ ...member, module: '3e8d7471' }));
  expect(statusTable({ ...status, members })).toMatch(/MODULE +RULES[^]*3e8d7471 +0123456789ab/u);
});

itInBulk('servers and directories of 0.3.0 work with any rules', async (context) => {
  const cluster = await stoppedCluster(context, 2);
  const { startServer } = loadFifthVersion();
  const startOld = async (id: number): Promise<RunningServer> => {
    const server = await startServer(cluster.config, id, { logger: silentLogger() });
    onTestFinished(() => server.stop());
    return server;
  };
  const first = await startOld(1);
  const second = await startOld(2);
  const store = await cluster.connect();
  await store.put('a', '1');
  await first.stop();
  await startWith(cluster, 1, edited);
  await store.put('b', '2');
  // The release still opens a directory that has a name of rules.
  await cluster.stopServer(1);
  const again = await startOld(1);
  await store.put('c', '3');
  await Promise.all([again.stop(), second.stop()]);
  await expect(cluster.startServer(1)).rejects.toMatchObject(refusal(/0123456789ab/u));
  for (const id of [1, 2]) await startWith(cluster, id, edited);
  expect(await store.get('c')).toBe('3');
});
