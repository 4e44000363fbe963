import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get as getPlain } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import type { TlsOptions, TlsTransport } from '../../../../runtime/net/index.ts';
import { newAuthority, party } from './world.ts';

/** A server that answers with the result of `identify`. */
async function served(
  options: TlsOptions,
): Promise<{ readonly port: number; readonly transport: TlsTransport }> {
  const { transport } = await party(options);
  const server = createServer(transport.serverOptions(), ({ socket }, response) => {
    const caller = transport.identify(socket);
    response.end(typeof caller === 'object' ? caller.name : String(caller));
  });
  await once(transport.secure(server).listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, transport };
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
