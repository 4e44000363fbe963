import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { get as getPlain } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import type { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import type { TlsOptions } from '../../../../runtime/net/index.ts';
import { eventually, newAuthority, party } from './world.ts';
import type { Party } from './world.ts';

/** A server that answers with the result of `identify`. */
async function served(options: TlsOptions): Promise<Party & { readonly port: number }> {
  const own = await party(options, { listens: false });
  const { transport } = own;
  const server = createServer(transport.serverOptions(), ({ socket, headers }, response) => {
    const caller = transport.identify(socket, headers.authorization);
    response.end(typeof caller === 'object' ? caller.name : String(caller));
  });
  server.keepAliveTimeout = 600_000;
  await once(transport.secure(server).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { ...own, port: (server.address() as AddressInfo).port };
}

async function ask(port: number, files?: Readonly<Record<string, string>>): Promise<IncomingMessage> {
  const contents = Object.entries(files ?? {}).map(([name, path]) => [name, readFileSync(path)]);
  const options = { host: '127.0.0.1', port, agent: false, ...Object.fromEntries(contents) };
  return (await once((files === undefined ? getPlain : get)(options), 'response'))[0] as IncomingMessage;
}

it('an HTTPS server on a TLS transport identifies its callers, and turns plain ones away', async () => {
  const authority = newAuthority();
  const { port } = await served(authority.issue('server'));
  expect(await text(await ask(port, { ...authority.issue('app') }))).toBe('app');
  expect(await text(await ask(port, { ca: authority.path }))).toBe('no certificate was presented');
  expect(await text(await ask(port))).toBe('This port requires TLS. Use https.\n');
});

it('an HTTPS server keeps callers under the limits until they authenticate, and warns of refusals', async () => {
  const authority = newAuthority();
  const nameOfToken = (token: string): string | undefined => (token === 'right' ? 'dashboard' : undefined);
  const { port, skew, warnings } = await served({ ...authority.issue('server'), nameOfToken });
  const { cert, key } = authority.issue('app');
  const open = (own = {}): TLSSocket => connect({ host: '127.0.0.1', port, ca: authority.pem, ...own });
  const answer = async (socket: TLSSocket, headers = '', body = ''): Promise<string> => {
    socket.write(`PUT / HTTP/1.1\r\nHost: a\r\n${headers}Content-Length: ${body.length}\r\n\r\n${body}`);
    return String(await once(socket, 'data'));
  };
  const silent = open();
  const guessing = open();
  const bearer = open();
  const holder = open({ cert: readFileSync(cert), key: readFileSync(key) });
  onTestFinished(() => [bearer, holder].forEach((socket) => socket.destroy()));
  await Promise.all([silent, holder].map((socket) => once(socket, 'secureConnect')));
  expect(await answer(guessing, 'Authorization: guess\r\n')).toContain('the token is wrong');
  expect(await answer(bearer, 'Authorization: right\r\n', 'x'.repeat(200_000))).toContain('dashboard');
  const closings = [silent, guessing].map(
    (socket) =>
      new Promise((resolve) =>
        socket
          .on('error', () => undefined)
          .on('close', resolve)
          .resume(),
      ),
  );
  skew.elapsedMilliseconds = 5_000;
  await Promise.all(closings);
  expect(await answer(bearer, 'Authorization: right\r\n')).toContain('dashboard');
  expect(await answer(holder)).toContain('app');
  expect(warnings).toEqual(['refused a request from 127.0.0.1: the token is wrong, or has been revoked']);
});

it('an HTTPS server answers plain callers during a move, and takes over a new certificate', async () => {
  const authority = newAuthority();
  const { port, transport } = await served({ ...authority.issue('server'), mode: 'allow' });
  expect(await text(await ask(port))).toBe('undefined');
  authority.issue('server', { days: [-1, 7] });
  transport.review();
  const { socket } = await ask(port, { ca: authority.path });
  expect(Date.parse((socket as TLSSocket).getPeerCertificate().valid_to)).toBe(
    transport.expiryUnixMilliseconds,
  );
  socket.destroy();
});

it.each([
  ['at which it listens', { host: '127.0.0.2', dnsNames: ['kv.test'] }, '127.0.0.1'],
  ['by which a caller has reached it', {}, 'kv.test'],
])('a new certificate of an HTTPS server must keep the host %s', async (_, next, host) => {
  const authority = newAuthority();
  const { port, transport, warnings } = await served(authority.issue('server', { dnsNames: ['kv.test'] }));
  const { cert, key } = authority.issue('app');
  const own = { ca: authority.pem, cert: readFileSync(cert), key: readFileSync(key) };
  await once(get({ host: '127.0.0.1', port, agent: false, servername: 'kv.test', ...own }), 'response');
  authority.issue('server', next);
  for (let second = 0; second < 2; second += 1) transport.review();
  expect(warnings).toEqual([expect.stringContaining(`does not name the host ${host}`)]);
});

it('an HTTPS server resumes no session, and closes its connections when an authority is removed', async () => {
  const authority = newAuthority();
  const old = newAuthority('old');
  writeFileSync(authority.path, authority.pem + old.pem);
  const { port, transport } = await served(authority.issue('server'));
  const { cert, key } = old.issue('app');
  const options = {
    host: '127.0.0.1',
    port,
    ca: authority.pem,
    cert: readFileSync(cert),
    key: readFileSync(key),
  };
  const first = connect(options);
  const [session] = (await once(first, 'session')) as [Buffer];
  const second = connect({ ...options, session });
  for (const socket of [first, second]) onTestFinished(() => void socket.destroy());
  second.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  expect([String(await once(second, 'data')).slice(-3), second.isSessionReused()]).toEqual(['app', false]);
  for (const socket of [first, second]) socket.on('error', () => undefined).resume();
  writeFileSync(authority.path, authority.pem);
  transport.review();
  await eventually(() => first.destroyed && second.destroyed);
});
