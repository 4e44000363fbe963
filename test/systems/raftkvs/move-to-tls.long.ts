import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { RaftkvsClient, RaftkvsConfig, RunningServer } from '../../../systems/raftkvs/index.ts';
import { newAuthority } from '../../runtime/net/tls/world.ts';
import { quickSettings, silentLogger, TestCluster } from './cluster.ts';
import { secondVersion } from './second-version.ts';
import { access, tlsSection, tokens } from './secure-cluster.ts';

/** Counts up, so that a lost or repeated write shows. Returns a function that stops it, and rejects if any request failed. */
function keepCounting(
  store: Pick<RaftkvsClient, 'compareAndSet' | 'close'>,
  key: string,
): () => Promise<number> {
  let count = 0;
  let isStopped = false;
  const counting = (async (): Promise<void> => {
    for (; !isStopped; count += 1) {
      expect(await store.compareAndSet(key, count === 0 ? undefined : `${count}`, `${count + 1}`)).toBe(true);
      await sleep(20);
    }
  })();
  counting.catch(() => undefined);
  return async () => {
    isStopped = true;
    await counting.finally(() => store.close());
    return count;
  };
}

it('a cluster of the second version moves to TLS and roles, and no request fails', async () => {
  const authority = newAuthority();
  const files = tlsSection(authority, 3);
  const cluster = await TestCluster.start({ servers: 3, clients: 1, running: [], settings: quickSettings });
  onTestFinished(() => cluster.stop());
  const configIn = (mode: 'allow' | 'prefer' | 'require'): RaftkvsConfig => ({
    ...cluster.config,
    tls: { ...files, mode },
    access,
  });
  const restartAll = async (config: RaftkvsConfig): Promise<void> => {
    for (const id of [1, 2, 3]) {
      await cluster.stopServer(id);
      await cluster.startServer(id, {}, config);
      await cluster.settled();
    }
  };
  for (const id of [1, 2, 3])
    cluster.servers.set(
      id,
      (await secondVersion.startServer(cluster.config, id, { logger: silentLogger() })) as RunningServer,
    );
  await cluster.settled();

  const oldClient = await secondVersion.connect(cluster.config, { clientIds: [] });
  onTestFinished(() => oldClient.close());
  const stopOld = keepCounting(oldClient, 'old');
  await restartAll(configIn('allow'));
  const stops = {
    guest: keepCounting(await cluster.connect({ token: tokens.writer }, configIn('allow')), 'guest'),
    configured: keepCounting(
      await cluster.connect({ tls: authority.issue('client-1') }, configIn('allow')),
      'configured',
    ),
  };
  await restartAll(configIn('prefer'));
  const counts = { old: await stopOld(), guest: 0, configured: 0 };
  await restartAll(configIn('require'));
  counts.guest = await stops.guest();
  counts.configured = await stops.configured();

  const reader = await cluster.connect({ token: tokens.reader }, configIn('require'));
  expect(Object.fromEntries((await reader.list()).map(([key, count]) => [key, Number(count)]))).toEqual(
    counts,
  );
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(0);
  const plain = await cluster.connect({ clientIds: [] });
  await expect(plain.get('old')).rejects.toThrow('it requires TLS');
}, 120_000);
