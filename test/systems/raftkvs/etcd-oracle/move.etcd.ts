/** The steps of "Moving from etcd" in docs/raftkvs/etcd.md. */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runProgram } from '../run-program.ts';
import { Terminal } from './etcdctl.ts';
import { startEtcdStore, startOurProcesses } from './stores.ts';

it("moves etcd's pairs, and lets no client go on with one of etcd's revisions", async () => {
  const [etcd, ours] = await Promise.all([startEtcdStore(1), startOurProcesses(1)]);
  const from = new Terminal(etcd.addresses[0] as string);
  const to = new Terminal(ours.addresses[0] as string);
  onTestFinished(
    async () => void (await Promise.all([from.finish(), to.finish(), etcd.stop(), ours.stop()])),
  );
  const lease = (await from.run('lease grant 999')).split(' ')[1];
  await from.runAll(`put a 1\nput a 2\nput /b 3\nput lock me --lease ${lease}`);
  await from.run('put bytes', '\xff\0\x80');
  const last = await from.revision();

  for (const id of (await from.run('lease list')).trim().split('\n').slice(1))
    await from.run(`lease revoke ${id}`);
  const mirror = from.start(`make-mirror ${to.address}`);
  const all = "get '' --prefix --hex";
  const pairs = await from.run(all);
  await expect.poll(() => to.peek(all), { interval: 200 }).toBe(pairs);
  await from.end(mirror, 'SIGINT');

  const { cluster } = ours;
  const config = ['-c', cluster.configPath];
  const file = join(cluster.directory, 'moved.backup');
  expect(await runProgram('client', [...config, 'backup', file])).toMatchObject({ code: 0 });
  await cluster.stopServer(1);
  renameSync(cluster.config.dataDir, join(cluster.directory, 'former'));
  expect(await runProgram('server', [...config, '-srvId', '1', '--restore', file])).toMatchObject({
    code: 0,
  });
  cluster.startServer(1);
  await cluster.leader(60_000);

  expect(await to.run(`--user name:password ${all}`)).toBe(pairs);
  expect(await to.run('get lock')).toBe('');
  expect(await to.revision()).toBeGreaterThan(1e12);
  await to.start(`watch a --rev ${last}`).prints(/required revision has been compacted/u);
});
