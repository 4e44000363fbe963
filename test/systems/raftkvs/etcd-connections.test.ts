import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { credentials, status } from '@grpc/grpc-js';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { Authority } from '../../certificates.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { quickSettings, TestCluster, until } from './cluster.ts';
import { EtcdClient, etcdRefusal, serveEtcdDuring } from './etcd-api.ts';
import { access, tlsSection, tokens } from './secure-cluster.ts';

useVirtualTime();

const folder = mkdtempSync(join(tmpdir(), 'raftkvs-etcd-'));
const authority = new Authority(folder);
const former = new Authority(folder, 'former', 'former-ca');
const ca = Buffer.from(authority.pem);
const endings: (() => unknown)[] = [];
let cluster: TestCluster;
let port: number;

beforeAll(async () => {
  writeFileSync(authority.path, authority.pem + former.pem);
  const tls = { ...tlsSection(authority, 1), mode: 'allow' };
  authority.issue('server-1', { dnsNames: ['localhost'] });
  const settings = `${quickSettings}\ntls: ${JSON.stringify(tls)}\naccess: ${JSON.stringify(access)}`;
  cluster = await TestCluster.start({ servers: 1, clients: 1, settings });
  const during = { onTestFinished: (end: unknown) => void endings.push(end as () => unknown) };
  port = Number((await serveEtcdDuring(during, cluster)).address.split(':')[1]);
});

afterAll(async () => {
  await Promise.all(endings.map((end) => end()));
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

function pairOf(name: string, issuer = authority): { key: Buffer; cert: Buffer } {
  const { key, cert } = issuer.issue(name);
  return { key: readFileSync(key), cert: readFileSync(cert) };
}

function clientOf({ key, cert }: Partial<ReturnType<typeof pairOf>> = {}): EtcdClient {
  const client = new EtcdClient(`127.0.0.1:${port}`, credentials.createSsl(ca, key, cert), {
    'grpc.ssl_target_name_override': 'localhost',
  });
  onTestFinished(() => client.close());
  return client;
}

const plain = (): Socket => connect(port, '127.0.0.1');
const secure = (issuer = authority): Socket =>
  connectTls({ host: '127.0.0.1', port, ca, ALPNProtocols: ['h2'], ...pairOf('app', issuer) });

/** Returns a function that waits for a text from the server or for the end, and says whether the text has come. */
function listen(socket: Socket): (text: string) => Promise<boolean> {
  let received = '';
  onTestFinished(() => void socket.destroy());
  socket.setNoDelay().on('error', () => undefined);
  socket.on('data', (chunk: Buffer) => (received += chunk.toString('latin1')));
  return async (text) => {
    await until(`the text ${text}`, () => received.includes(text) || socket.destroyed);
    return received.includes(text);
  };
}

const opening = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0');
const acknowledgement = Buffer.from('000000040100000000', 'hex');

/** From `etcdctl --endpoints http://127.0.0.1:40501 endpoint status`, without the headers after the content type. */
const statusCall = Buffer.from(
  '00003a0104000000018386459760a924882d9dcb6571afa066a925a87510ac6e48d36a3f' +
    '41909d29aee30c044eae05c0b86e3406c01f5f8b1d75d0620d263d4c4d6564' +
    '0000050001000000010000000000',
  'hex',
);

it.for([
  ['plain TCP', plain],
  ['TLS', secure],
] as const)('answers a first request whose authority is a URL, byte by byte over %s', async ([, dial]) => {
  const socket = dial();
  const receives = listen(socket);
  const send = async (...parts: Buffer[]): Promise<void> => {
    for (const byte of Buffer.concat(parts)) {
      await new Promise((resolve) => socket.write(Buffer.of(byte), resolve));
      await nextTurn();
    }
  };
  await Promise.all([once(socket, 'data'), send(opening)]);
  await send(acknowledgement, statusCall);
  expect(await receives('3.5.24')).toBe(true);
});

it('gives a caller of the JSON gateway its role, in both versions of HTTP', async () => {
  const statusOf = async (line: string, identity: object, header = 'X: y'): Promise<string> => {
    const socket = connectTls({ host: '127.0.0.1', port, ca, ALPNProtocols: ['http/1.1'], ...identity });
    listen(socket);
    socket.write(`${line} HTTP/1.1\r\nHost: etcd\r\n${header}\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}`);
    return String(await once(socket, 'data')).slice(9, 12);
  };
  const put = 'POST /v3/kv/put';
  const viewer = pairOf('viewer');
  expect([
    await statusOf('GET /version', {}),
    await statusOf('GET /version', viewer),
    await statusOf(put, viewer),
    await statusOf(put, {}, `Authorization: ${tokens.writer}`),
    await statusOf(put, {}, `Grpc-Metadata-Token: ${tokens.reader}`),
  ]).toEqual(['401', '200', '403', '200', '403']);
  const session = connectHttp2(`https://127.0.0.1:${port}`, { ca, ...viewer, servername: 'localhost' });
  onTestFinished(() => session.destroy());
  expect(String(await session.request({ ':path': '/version' }).toArray())).toContain('3.5.24');
});

it('answers a client of HTTP/1.0 that closes its sending half, also over TLS', async () => {
  const socket = connectTls({
    host: '127.0.0.1',
    port,
    ca,
    ALPNProtocols: ['http/1.0'],
    ...pairOf('viewer'),
  });
  await once(socket, 'secureConnect');
  socket.end('POST /v3/kv/range HTTP/1.0\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}');
  expect(String(await socket.toArray())).toMatch(/^HTTP\/1.1 200 .*"revision"/su);
});

it('lists a plain URL while clients may lack credentials', async () => {
  const { members } = await clientOf(pairOf('viewer')).call('MemberList', {});
  expect(members).toMatchObject([{ clientUrls: [`http://127.0.0.1:${port}`] }]);
});

it('closes although a client never ends its connection', async (context) => {
  const api = await serveEtcdDuring(context, cluster, 1, { timeoutMilliseconds: 1 });
  const socket = connect({ host: '127.0.0.1', port: Number(api.address.split(':')[1]), allowHalfOpen: true });
  const receives = listen(socket);
  socket.write(Buffer.concat([opening, acknowledgement, statusCall]));
  expect(await receives('3.5.24')).toBe(true);
  await expect(api.close()).resolves.toBeUndefined();
});

it('gives each certificate and token its role', async () => {
  const app = clientOf(pairOf('app'));
  const viewer = clientOf(pairOf('viewer'));
  const nobody = clientOf();
  const pair = { key: 'a' };
  const denied = etcdRefusal(status.PERMISSION_DENIED, 'permission denied');
  await app.call('Put', { ...pair, value: 'x'.repeat(200_000) });
  expect(await viewer.call('Txn', { success: [{ requestRange: pair }] })).toMatchObject({ succeeded: true });
  await expect(viewer.call('Txn', { failure: [{ requestPut: pair }] })).rejects.toMatchObject(denied);
  for (const name of ['Put', 'DeleteRange', 'Compact', 'LeaseGrant', 'LeaseRevoke'] as const)
    await expect(viewer.call(name, {})).rejects.toMatchObject(denied);
  expect(await once(viewer.stream('LeaseKeepAlive').resume(), 'error')).toMatchObject([denied]);
  await expect(nobody.call('Range', pair)).rejects.toMatchObject({
    code: status.UNAUTHENTICATED,
    details: 'raftkvs: no certificate or token was presented',
  });
  await expect(nobody.call('Put', pair, { token: tokens.reader })).rejects.toMatchObject(denied);
  await nobody.call('Put', pair, { authorization: `Bearer ${tokens.writer}` });
});

it('ends the connections of a removed authority, also those that have not begun HTTP/2', async () => {
  const early = secure(former);
  const late = secure(former);
  const earlyReceives = listen(early);
  const lateReceives = listen(late);
  early.write(opening);
  late.write(Buffer.concat([opening, acknowledgement, statusCall]));
  await once(early, 'data');
  expect(await lateReceives('3.5.24')).toBe(true);
  writeFileSync(authority.path, authority.pem);
  await until('the end of the open connection', () => late.destroyed);
  early.write(Buffer.concat([acknowledgement, statusCall]));
  expect(await earlyReceives('3.5.24')).toBe(false);
});
