// cspell:ignore configmaps readyz
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { json, text } from 'node:stream/consumers';
import { expect, it } from 'vitest';
import { freePorts } from '../../../../systems/raftkvs/local-cluster.ts';
import { Authority } from '../../../certificates.ts';
import { launch, patiently, prepare, restartEach } from './programs.ts';

interface Item {
  readonly metadata: { readonly name?: string; readonly continue?: string };
  readonly items: readonly Item[];
}

type Ask = (method: string, path: string, body?: object) => Promise<IncomingMessage>;

const maps = '/api/v1/namespaces/default/configmaps';

async function startApiServer(folder: string, addresses: readonly string[]): Promise<Ask> {
  const [port] = await freePorts(1);
  const authority = new Authority(folder);
  const { cert, key } = authority.issue('server');
  writeFileSync(join(folder, 'tokens'), 'test,admin,1,system:masters\n');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  writeFileSync(join(folder, 'accounts'), privateKey.export({ type: 'sec1', format: 'pem' }));
  const flags = `--etcd-servers=${addresses.map((address) => `http://${address}`).join()} --etcd-compaction-interval=20s
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=${port} --endpoint-reconciler-type=none
    --tls-cert-file=${cert} --tls-private-key-file=${key} --cert-dir=. --token-auth-file=tokens
    --service-account-key-file=accounts --service-account-signing-key-file=accounts
    --service-account-issuer=https://127.0.0.1:${port} --service-cluster-ip-range=192.0.2.0/24 --event-ttl=5s`;
  launch('kube-apiserver', flags.split(/\s+/u), { cwd: folder, killSignal: 'SIGKILL' });
  const headers = { authorization: 'Bearer test', 'content-type': 'application/json' };
  return async (method, path, body) => {
    const sent = request({ host: '127.0.0.1', port, method, path, headers, ca: authority.pem });
    return (await once(sent.end(JSON.stringify(body)), 'response'))[0] as IncomingMessage;
  };
}

it('kube-apiserver lists from its cache, and keeps a watch while each server restarts', async () => {
  const { folder, addresses, cluster } = await prepare(
    'kube-apiserver',
    'conda-forge has it in kubernetes-server',
  );
  const ask = await startApiServer(folder, addresses);
  const status = async (...parts: Parameters<Ask>) => (await ask(...parts)).resume().statusCode;
  const get = async (path: string) => (await json(await ask('GET', path))) as Item;
  const names: string[] = [];
  const create = (name: string): Promise<void> => {
    names.push(name);
    return patiently(async () =>
      expect([201, 409]).toContain(await status('POST', maps, { metadata: { name } })),
    );
  };
  await patiently(async () => expect(await status('GET', '/readyz')).toBe(200));
  for (const name of 'abc') await create(name);

  const stale = await get(`${maps}/a`);
  expect(await status('PUT', `${maps}/a`, { ...stale, data: { n: '1' } })).toBe(200);
  expect(await status('PUT', `${maps}/a`, { ...stale, data: { n: '2' } })).toBe(409);

  // After a write of another kind, the cache is consistent only once it has asked for progress.
  const events = '/api/v1/namespaces/default/events';
  expect(
    await status('POST', events, { metadata: { name: 'leased' }, involvedObject: { namespace: 'default' } }),
  ).toBe(201);
  expect((await get(maps)).items).toHaveLength(3);
  expect(await text(await ask('GET', '/metrics'))).toMatch(
    /consistent_read_total\{fallback="false".*resource="configmaps",success="true"/u,
  );
  const page = await get(`${maps}?limit=2`);
  await create('d');
  expect((await get(`${maps}?continue=${page.metadata.continue}`)).items).toMatchObject([
    { metadata: { name: 'c' } },
  ]);

  const streamed =
    'watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';
  const seen: unknown[] = [];
  createInterface(await ask('GET', `${maps}?${streamed}`))
    .on('error', () => undefined)
    .on('line', (line: string) => {
      const { type, object } = JSON.parse(line) as { type: string; object: Item };
      if (type !== 'BOOKMARK') seen.push(type === 'ADDED' ? object.metadata.name : line);
    });
  await restartEach(cluster, (id) => create(`without-${id}`));
  await patiently(() => expect(seen.length).toBeGreaterThanOrEqual(names.length));
  expect(seen).toEqual(names);
  await patiently(async () => expect(await status('GET', `${events}/leased`)).toBe(404));
});
