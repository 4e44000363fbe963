import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { parseAddress } from '../../../runtime/index.ts';
import type { ServerAddresses } from '../../../systems/raftkvs/index.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { freeAddresses, TestCluster } from './cluster.ts';

useVirtualTime();

it('a server that listens behind a proxy serves at the addresses in the configuration, and reports those', async () => {
  const cluster = await TestCluster.start({
    servers: 1,
    clients: 1,
    running: [],
    settings: 'persist: false',
  });
  onTestFinished(() => cluster.stop());
  const advertised = cluster.config.servers.get(1) as ServerAddresses;
  const listen = await freeAddresses();
  for (const port of ['mailboxAddr', 'monitorAddr'] as const) {
    const proxy = createServer((near) => {
      const far = connect(parseAddress(listen[port]));
      near.on('error', () => far.destroy()).pipe(far);
      far.on('error', () => near.destroy()).pipe(near);
    });
    await once(proxy.listen(parseAddress(advertised[port])), 'listening');
    onTestFinished(() => void proxy.close());
  }
  await cluster.startServer(1, { listen });
  const store = await cluster.connect({ clientIds: [] });
  await store.put('key', 'value');
  expect((await store.status()).members).toMatchObject([advertised]);
  await expect(cluster.startServer(1, { listen })).rejects.toThrow(
    `the address ${listen.mailboxAddr} is in use`,
  );
});
