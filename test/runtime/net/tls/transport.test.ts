import { once } from 'node:events';
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { nodeEnvironment } from '../../../../runtime/kernel/node-environment.ts';
import { newTlsTransport, parseAddress, tcpTransport } from '../../../../runtime/net/index.ts';
import type { TlsOptions } from '../../../../runtime/net/index.ts';
import { lobbyLimit, lobbyLimitBytes } from '../../../../runtime/net/tls/lobby.ts';
import { dayMilliseconds } from '../../../certificates.ts';
import type { Authority } from '../../../certificates.ts';
import { channelOptions, sendText } from '../hub-world.ts';
import { deliver, eventually, newAuthority, party, refusal } from './world.ts';
import type { Party } from './world.ts';

const expired = { days: [-3, -2] } as const;
/** A process refuses to start with an expired certificate, unless its clock is behind. */
const behind = { skewMilliseconds: -2.5 * dayMilliseconds };

function rawSocket({ address }: Party): Socket {
  const socket = connect(parseAddress(address)).on('error', () => undefined);
  onTestFinished(() => void socket.destroy());
  return socket.resume();
}

const closed = (socket: Socket): Promise<unknown> => new Promise((resolve) => socket.once('close', resolve));

describe('mutual TLS', () => {
  it('carries small and large messages in order, and tells the mailbox who sent them', async () => {
    const authority = newAuthority();
    const a = await party(authority.issue('a'));
    const b = await party(authority.issue('b'));
    const accept = vi.spyOn(b.inbox, 'accept');
    const texts = ['small', 'x'.repeat(300_000), 'last'];
    const channel = a.hub.openReliable(b.address, 1, channelOptions);
    for (const text of texts) sendText(channel, text);
    await eventually(() => b.inbox.texts.length === 3);
    expect(b.inbox.texts).toEqual(texts);
    expect(accept.mock.calls[0]?.at(2)).toMatchObject({ name: 'a', isToken: false });
    expect([...a.warnings, ...b.warnings]).toEqual([]);
  });

  const strangers: Record<string, readonly [(authority: Authority) => Promise<Party>, RegExp]> = {
    'without TLS': [() => party(undefined), /TLS, (and|so) no certificate was presented/],
    'without a certificate': [({ path }) => party({ ca: path }), /: no certificate was presented/],
    'of another authority': [
      ({ path }) => party({ ...newAuthority('other').issue('b'), ca: path }),
      /certificate of "b" was signed by another authority, "other"/,
    ],
    'of another authority with the same name': [
      ({ path }) => party({ ...newAuthority().issue('b'), ca: path }),
      /certificate of "b" was signed by another authority/,
    ],
    'whose certificate has expired': [
      (authority) => party(authority.issue('b', expired), behind),
      /certificate of "b" expired at \d{4}-.* UTC/,
    ],
    'with a token that nobody asked for': [({ path }) => party({ ca: path, token: 't' }), /token is wrong/],
  };

  it.each(Object.entries(strangers))(
    'refuses a caller %s, and tells both sides why',
    async (_, [open, cause]) => {
      const authority = newAuthority();
      const server = await party(authority.issue('a', { days: [-9, 9] }));
      const caller = await open(authority);
      expect(await refusal(caller, server)).toMatch(cause);
      expect(server.warnings).toEqual([expect.stringMatching(cause)]);
      expect(server.hub.counters.droppedConnections.refused).toBeGreaterThan(0);
      expect(server.hub.counters.connectionsAccepted).toBe(0);
    },
  );

  const impostors: Record<string, readonly [(authority: Authority) => Promise<TlsOptions>, RegExp]> = {
    'of another authority': [
      async ({ path }) => ({ ...newAuthority('other').issue('b'), ca: path }),
      /another authority/,
    ],
    'with the certificate of another host': [
      async (ca) => ca.issue('b', { host: '127.0.0.2' }),
      /names only "IP Address:127.0.0.2"/,
    ],
    'that the policy refuses': [async (authority) => authority.issue('client'), /not a server/],
  };

  it.each(Object.entries(impostors))('sends no token to a listener %s', async (_, [files, cause]) => {
    const authority = newAuthority();
    const nameOfToken = vi.fn(() => 'guest');
    const server = await party({ ...(await files(authority)), nameOfToken });
    const refusalOf: TlsOptions['refusalOf'] = ({ name }) => (name === 'client' ? 'not a server' : undefined);
    const caller = await party({ ca: authority.path, token: 'secret', refusalOf });
    expect(await refusal(caller, server)).toMatch(cause);
    await caller.hub.close();
    expect(nameOfToken).not.toHaveBeenCalled();
  });

  it.each([
    ['throws', (token: string): unknown => JSON.parse(token), /threw SyntaxError$/],
    ['is async', async (): Promise<undefined> => undefined, /token is wrong/],
  ])('admits nobody if the check of tokens %s', async (_, nameOfToken, cause) => {
    const authority = newAuthority();
    const server = await party({ ...authority.issue('a'), nameOfToken } as TlsOptions);
    expect(await refusal(await party({ ca: authority.path, token: 'secret' }), server)).toMatch(cause);
  });

  it('pauses after a refusal, even if the hub has no backoff', async () => {
    const authority = newAuthority();
    const server = await party(authority.issue('a'));
    const caller = await party({ ca: authority.path }, { backoffMilliseconds: 0 });
    const now = vi.spyOn(caller.hub.environment.clock, 'nowMilliseconds').mockReturnValue(0);
    await refusal(caller, server);
    const { messagesDroppedPeerDown: before } = caller.hub.counters;
    sendText(caller.hub.openRelaxed(server.address, 1, channelOptions), 'too soon');
    expect(caller.hub.counters.messagesDroppedPeerDown).toBe(before + 1);
    now.mockRestore();
  });

  it('never falls back to a listener without TLS', async () => {
    const caller = await party({ ...newAuthority().issue('a'), mode: 'prefer' });
    const plain = await party(undefined);
    expect(await refusal(caller, plain)).toMatch(/does not use TLS/);
    expect(plain.inbox.texts).toEqual([]);
  });

  it('connects each mode with its neighbours, in both directions', async () => {
    const authority = newAuthority();
    let before = await party(undefined);
    for (const mode of ['allow', 'prefer', 'require'] as const) {
      const next = await party({ ...authority.issue(mode), mode });
      await deliver(before, next, `to ${mode}`);
      await deliver(next, before, `from ${mode}`);
      before = next;
    }
    expect(before.warnings).toEqual([]);
  });

  it('ends the connection of a revoked token, and of a certificate that expires', async () => {
    const authority = newAuthority();
    const tokens = new Map([['secret', 'guest']]);
    const server = await party({
      ...authority.issue('a', { days: [-9, 9] }),
      nameOfToken: (token) => tokens.get(token),
    });
    const guest = await party({ ca: authority.path, token: 'secret' });
    const peer = await party(authority.issue('b'));
    await Promise.all([deliver(guest, server, 'guest'), deliver(peer, server, 'peer')]);
    tokens.clear();
    server.skew.milliseconds = 2 * dayMilliseconds;
    server.transport.review();
    expect(await refusal(guest, server)).toMatch(/token is wrong, or has been revoked/);
    expect(await refusal(peer, server)).toMatch(/"b" expired/);
    expect([...server.warnings, ...guest.warnings].join()).not.toContain('secret');
  });
});

describe('credential files', () => {
  it('are reloaded, so that a system can change its authority while it runs', async () => {
    const old = newAuthority('old');
    const next = newAuthority('next');
    const files = old.issue('a');
    const server = await party(files);
    const stale = await party({ ...old.issue('stale'), ca: newAuthorityFile(old, next) });
    const fresh = await party({ ...next.issue('fresh'), ca: newAuthorityFile(old, next) });
    expect(await refusal(fresh, server)).toMatch(/another authority/);
    writeFileSync(files.ca, old.pem + next.pem);
    await Promise.all([deliver(fresh, server, 'by the timer'), deliver(stale, server, 'both count')]);
    const renewed = next.issue('a');
    copyFileSync(renewed.cert, files.cert);
    copyFileSync(renewed.key, files.key);
    writeFileSync(files.ca, next.pem);
    server.transport.review();
    expect(await refusal(stale, server)).toMatch(/another authority, "old"/);
    await deliver(await party(next.issue('strict')), server, 'the new certificate');
  });

  function newAuthorityFile(...authorities: Authority[]): string {
    const { path } = newAuthority();
    writeFileSync(path, authorities.map(({ pem }) => pem).join(''));
    return path;
  }

  type Damage = (
    files: Required<Pick<TlsOptions, 'ca'>> & { cert: string; key: string },
    authority: Authority,
  ) => unknown;
  const damages: Record<string, readonly [Damage, RegExp]> = {
    'a missing key': [({ key }) => rmSync(key), /cannot read the key .*a\.key: there is no such file/],
    'half a certificate': [
      ({ cert }) => writeFileSync(cert, readFileSync(cert).subarray(0, 200)),
      /a\.pem is damaged/,
    ],
    'a key in place of the certificate': [({ cert, key }) => copyFileSync(key, cert), /a\.pem has no line/],
    'an empty authority': [({ ca }) => writeFileSync(ca, ''), /ca\.pem has no line/],
    'the key of another certificate': [
      ({ key }, ca) => copyFileSync(ca.issue('b').key, key),
      /does not belong/,
    ],
    'an expired certificate': [(_, authority) => authority.issue('a', expired), /a\.pem expired at/],
  };
  const surprises: typeof damages = {
    'another name': [(_, authority) => authority.issue('b', { file: 'a' }), /is for "b", but this is "a"/],
    'another authority': [({ ca }) => writeFileSync(ca, newAuthority().pem), /no authority in .* has signed/],
  };

  it.each(Object.entries(damages))('with %s stop the start', (_, [damage, cause]) => {
    const authority = newAuthority();
    const files = authority.issue('a');
    damage(files, authority);
    const error = { code: 'CREDENTIALS_INVALID', message: expect.stringMatching(cause) };
    expect(() => newTlsTransport(files, nodeEnvironment())).toThrow(expect.objectContaining(error));
  });

  it.each(Object.entries({ ...damages, ...surprises }))(
    'that change to %s leave the old ones in use, with one warning',
    async (_, [damage, cause]) => {
      const authority = newAuthority();
      const files = authority.issue('a');
      const secret = readFileSync(files.key, 'utf8').split('\n')[1] as string;
      const server = await party(files);
      const caller = await party({ ...authority.issue('c'), ca: newAuthorityFile(authority) });
      damage(files, authority);
      for (let second = 0; second < 4; second += 1) server.transport.review();
      await deliver(caller, server, 'still');
      expect(server.warnings).toEqual([expect.stringMatching(cause)]);
      expect(server.warnings[0]).not.toContain(secret);
    },
  );

  it('cause one warning when the certificate is about to expire', async () => {
    const server = await party(newAuthority().issue('a', { days: [-20, 1] }));
    server.transport.review();
    expect(server.warnings).toEqual([expect.stringMatching(/a\.pem is valid only until/)]);
  });

  it.each([
    [{ ca: 'ca.pem', cert: 'a.pem' }, 'tls.key expects the path'],
    [{ ca: '-----BEGIN\nsecret' }, 'tls.ca expects the path'],
    [{ ca: 'ca.pem', mode: 'on' }, 'tls.mode expects one of allow, prefer, require'],
    [{ ca: 'ca.pem', token: 'secret\n' }, 'a token consists of'],
    [{ ca: 'ca.pem', certificate: 'a.pem' }, 'tls.certificate is not an option'],
  ])('are not read if the options are %j', (options, message) => {
    const open = (): unknown => newTlsTransport(options as TlsOptions, nodeEnvironment());
    expect(open).toThrow(message);
    expect(open).not.toThrow('secret');
  });
});

describe('before it has authenticated, a caller is dropped', () => {
  it('when its time is up', async () => {
    const server = await party(newAuthority().issue('a'), { handshakeTimeoutMilliseconds: 20 });
    const silent = rawSocket(server);
    const slow = rawSocket(server);
    slow.write(Buffer.from([0x16, 3, 1]));
    await Promise.all([closed(silent), closed(slow)]);
    expect(server.hub.counters.droppedConnections.handshakeTimeout).toBe(2);
  });

  it('when it has sent too many bytes', async () => {
    const server = await party(newAuthority().issue('a'), { handshakeTimeoutMilliseconds: Infinity });
    // An incomplete ClientHello of 120,000 bytes, which OpenSSL would go on reading.
    const record = (): Buffer => Buffer.concat([Buffer.from([0x16, 3, 1, 0x40, 0]), Buffer.alloc(0x4000)]);
    const records = Buffer.concat(Array.from({ length: lobbyLimitBytes / 0x4000 + 1 }, record));
    records.writeUInt32BE(0x01000000 + 120_000, 5);
    const socket = rawSocket(server);
    socket.write(records);
    await closed(socket);
    expect(server.hub.counters.droppedConnections.oversized).toBe(1);
  });

  it('as soon as it announces an oversized token', async () => {
    const { ca, cert, key } = newAuthority().issue('a');
    const server = await party({ ca, cert, key }, { handshakeTimeoutMilliseconds: Infinity });
    const socket = connectTls({ ...parseAddress(server.address), ca: readFileSync(ca) });
    socket.write(Buffer.from([0xff, 0xff]));
    expect(String(await once(socket, 'data'))).toContain('the token is too long');
    await closed(socket);
  });

  it('when an authority is withdrawn, since its handshake may have relied on that', async () => {
    const authority = newAuthority();
    const files = authority.issue('a');
    writeFileSync(files.ca, authority.pem + newAuthority('old').pem);
    const server = await party(files, { handshakeTimeoutMilliseconds: Infinity });
    const socket = connectTls({ ...parseAddress(server.address), ca: authority.pem });
    await once(socket.on('error', () => undefined).resume(), 'secureConnect');
    writeFileSync(files.ca, authority.pem);
    server.transport.review();
    await closed(socket);
    expect(server.hub.counters.droppedConnections.local).toBe(1);
  });

  it('when it is the oldest of too many, so that idle connections lock nobody out', async () => {
    const authority = newAuthority();
    const server = await party(authority.issue('a'), { handshakeTimeoutMilliseconds: Infinity });
    const oldest = rawSocket(server);
    await once(oldest, 'connect');
    for (let count = 0; count < lobbyLimit; count += 1) rawSocket(server);
    await closed(oldest);
    await deliver(await party(authority.issue('b')), server, 'through the crowd');
    expect(server.hub.counters.droppedConnections.tooMany).toBeGreaterThanOrEqual(2);
  });
});

it.each([
  ['0.0.0.0', 1],
  ['10.1.2.3', 1],
  ['localhost', 0],
  ['[::1]', 0],
])('listening at %s without TLS gives %i warnings', async (host, count) => {
  const listen: typeof tcpTransport.listen = async (address) => ({ address, close: async () => undefined });
  const { warnings } = await party(undefined, {
    listenAddress: `${host}:1`,
    transport: { ...tcpTransport, listen },
  });
  expect(warnings).toEqual(Array(count).fill(expect.stringContaining(`${host}:1 accepts plain TCP`)));
});
