import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Resource } from '../../../runtime/index.ts';
import { LevelStorage } from '../../../runtime/resources/durable/level-storage.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { TestCluster, until } from './cluster.ts';

useVirtualTime();

/** Makes each read of one parameter throw. */
function breaking(parameter: string) {
  const fail = (): never => {
    throw new Error(`${parameter} is broken`);
  };
  return (name: string, resource: Resource): Resource =>
    name === parameter ? Object.assign(resource, { read: fail, readAt: fail }) : resource;
}

describe('after an archetype has failed', () => {
  it('a server reports the cause, and releases its addresses and its directory', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    await (await cluster.connect()).put('color', 'blue');
    await cluster.stopServer(1);
    const server = await cluster.startServer(1, { interpose: breaking('netLen') });
    await expect(server.failed).rejects.toMatchObject({
      code: 'RAFTKVS_FAILED',
      message: expect.stringContaining('netLen is broken') as string,
    });
    await cluster.stopServer(1);
    await cluster.startServer(1);
    expect(await (await cluster.connect({ clientIds: [] })).get('color')).toBe('blue');
  });

  it('a client rejects its current and later requests, and still closes', async (context) => {
    const cluster = await TestCluster.during(context, { servers: 1 });
    const store = await cluster.connect({ clientIds: [], interpose: breaking('servers') });
    for (const key of ['current', 'later'])
      await expect(store.get(key)).rejects.toMatchObject({ code: 'RAFTKVS_FAILED' });
    await store.close();
  });
});

it('a server whose disk hangs fails to stop cleanly, and still releases its addresses', async (context) => {
  const cluster = await TestCluster.during(context, { servers: 1 });
  const server = await cluster.leader();
  const store = await cluster.connect({ clientIds: [] });
  await store.put('color', 'blue');

  let recover = (): void => undefined;
  const hung = new Promise<void>((resolve) => (recover = resolve));
  const write = vi.spyOn(LevelStorage.prototype, 'write').mockReturnValue(hung);
  onTestFinished(() => (write.mockRestore(), recover()));
  store.put('color', 'red').catch(() => undefined);
  await until('the write', () => write.mock.calls.length > 0);
  await expect(cluster.stopServer(1)).rejects.toMatchObject({
    code: 'RAFTKVS_FAILED',
    message: 'server 1 did not stop cleanly: its disk hangs. No acknowledged write is lost.',
  });
  await expect(server.stop()).rejects.toThrow('its disk hangs');
  await cluster.startServer(1, {}, { ...cluster.config, persist: false });
});
