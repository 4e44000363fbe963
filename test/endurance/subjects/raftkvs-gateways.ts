/** The HTTP API and etcd's API of raftkvs, with connections that stay, and others that leave in the middle of a stream. */
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { freePorts } from '../../../systems/raftkvs/local-cluster.ts';
import { EtcdClient } from '../../systems/raftkvs/etcd-api.ts';
import { startCluster } from '../cluster.ts';
import { chooseSize, keyOf, repeat, until } from '../load.ts';
import type { Subject } from '../subject.ts';

export const start: Subject = async (site) => {
  const { values, valueBytes } = chooseSize(site, { values: 40, bytes: 2e6 });
  const [http, etcd] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`) as [string, string];
  const flags = ['--http', http, '--http-timeout', '10m', '--etcd', etcd, '--etcd-timeout', '10m'];
  const { servers, turnoverOf } = await startCluster(site, { serverFlags: (id) => (id === 1 ? flags : []) });
  await until(() => servers.isReady(1));
  const lasting = new EtcdClient(etcd);
  site.atEnd(() => lasting.close());
  let written = 0;

  /** Each request has a connection of its own. */
  async function send(url: string, method: string, body?: object): Promise<IncomingMessage> {
    const options = { method, agent: false, headers: { 'content-type': 'application/json' } };
    const sent = request(`http://${url}`, options).end(JSON.stringify(body));
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`${method} ${url}: ${await text(response)}`);
    return response;
  }

  async function watchOneChange(client: EtcdClient): Promise<void> {
    const key = keyOf(written++);
    const inJson = await send(`${etcd}/v3/watch`, 'POST', { create_request: { key: btoa(key) } });
    const inGrpc = client.stream('Watch').on('error', () => undefined);
    const responses = inGrpc[Symbol.asyncIterator]();
    inGrpc.write({ createRequest: { key } });
    await responses.next();
    const lease = await client.call('LeaseGrant', { ttl: 3_600 });
    const renewals = client.stream('LeaseKeepAlive').on('error', () => undefined);
    renewals.write({ id: lease.id });
    await once(renewals, 'data');
    await client.call('Put', { key, value: site.noise(valueBytes), lease: lease.id });
    await responses.next();
    await text(await send(`${http}/v1/keys/${key}`, 'PUT', { value: site.noise(valueBytes) }));
    await text(await send(`${http}/v1/keys/${key}`, 'DELETE'));
    await client.call('LeaseRevoke', { id: lease.id });
    inJson.destroy();
    inGrpc.cancel();
    renewals.cancel();
  }

  return {
    turnOver: turnoverOf(async () => {
      const leaving = new EtcdClient(etcd);
      await repeat(values, 16, (index) => watchOneChange(index % 2 === 0 ? lasting : leaving));
      leaving.close();
    }),
  };
};
