// cspell:ignore restapi pgpass initdb
import { chownSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { expect, it } from 'vitest';
import { freePorts } from '../../../../systems/raftkvs/local-cluster.ts';
import { programPath, unprivileged } from '../../../postgres-server.ts';
import { post } from '../etcd-json.ts';
import { launch, patiently, prepare, restartEach } from './programs.ts';

async function startMember(name: string, folder: string, hosts: readonly string[]) {
  const [rest = '', database] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const user = unprivileged();
  const postgres = programPath('postgres');
  const config = {
    scope: 'test',
    name,
    watchdog: { mode: 'off' },
    etcd3: { hosts, username: 'ignored', password: 'ignored' },
    restapi: { listen: rest, connect_address: rest },
    bootstrap: { dcs: { ttl: 45, loop_wait: 2, retry_timeout: 20 }, initdb: [{ auth: 'trust' }, 'no-sync'] },
    postgresql: {
      listen: database,
      connect_address: database,
      data_dir: join(folder, name),
      pgpass: join(folder, `${name}.pgpass`),
      ...(isAbsolute(postgres) && { bin_dir: dirname(postgres) }),
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      parameters: { unix_socket_directories: folder },
    },
  };
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  writeFileSync(join(folder, `${name}.yaml`), JSON.stringify(config));
  const get = (path: string) => post(rest, path, '', { method: 'GET' });
  const becomes = (role: string): Promise<void> =>
    patiently(async () => expect((await get(`/${role}`))[0]).toBe(200));
  return { ...launch('patroni', [`${name}.yaml`], { ...user, cwd: folder }), rest, get, becomes };
}

it('Patroni keeps its primary while each server restarts, and replaces one whose lease expires', async () => {
  const { folder, addresses, cluster } = await prepare(
    'patroni',
    'Debian has it in patroni and python3-etcd',
  );
  const one = await startMember('one', folder, addresses);
  await one.becomes('primary');
  const two = await startMember('two', folder, addresses);
  await two.becomes('replica');
  // A member learns of another's write only through its watch.
  await restartEach(cluster, async (mark) => {
    await patiently(async () =>
      expect((await post(one.rest, '/config', { mark }, { method: 'PATCH' }))[0]).toBe(200),
    );
    await patiently(async () => expect(await two.get('/config')).toMatchObject([200, { mark }]));
  });
  expect(await one.get('/primary')).toMatchObject([200, { timeline: 1 }]);
  one.child.kill('SIGSTOP');
  await two.becomes('primary');
});
