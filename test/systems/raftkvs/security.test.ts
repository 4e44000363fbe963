import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import type { ConnectOptions, RaftkvsClient } from '../../../systems/raftkvs/client/connect.ts';
import type { RaftkvsStore } from '../../../systems/raftkvs/client/store.ts';
import { parseConfig } from '../../../systems/raftkvs/config/config.ts';
import { lowestGuest } from '../../../systems/raftkvs/config/node-ids.ts';
import { linkOptions } from '../../../systems/raftkvs/protocol/links.ts';
import { clientFrameLimitBytes } from '../../../systems/raftkvs/protocol/requests.ts';
import { Authority, dayMilliseconds } from '../../certificates.ts';
import type { CertificateFiles, CertificateOptions } from '../../certificates.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { firstAnswer, freeAddresses, TestCluster, until } from './cluster.ts';
import { access, environmentBehind, recordingLogger, tlsSection, tokens } from './secure-cluster.ts';

useVirtualTime();

const folder = mkdtempSync(join(tmpdir(), 'raftkvs-security-'));
const authority = new Authority(folder);
const other = new Authority(folder, 'other', 'other-ca');
const tls = tlsSection(authority, 2);
const configPath = join(folder, 'config.yaml');
const log = recordingLogger();
const oneServer = { numServers: 1, servers: { 1: { mailboxAddr: 'a:1', monitorAddr: 'a:2' } } };
let cluster: TestCluster;
let operator: RaftkvsClient;

const addressOfServer = (): string => cluster.config.servers.get(1)?.mailboxAddr ?? '';
const logged = (text: string): Promise<void> =>
  until(`the log entry ${text}`, () => log.text().includes(text));

async function connected(options: ConnectOptions, config = cluster.config): Promise<RaftkvsStore> {
  const client = await cluster.connect(options, config);
  onTestFinished(() => client.close());
  return client;
}

beforeAll(async () => {
  writeFileSync(configPath, JSON.stringify({ ...oneServer, tls, access }));
  const settings = `tls: ${JSON.stringify(tls)}\naccess: ${JSON.stringify(access)}\ndebug: true`;
  cluster = await TestCluster.start({ servers: 1, clients: 1, running: [], settings });
  await cluster.startServer(1, { logger: log.logger, configPath });
  operator = await cluster.connect({ tls: authority.issue('operator') });
  await operator.put('key', 'value');
});

afterAll(async () => {
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

interface Stranger {
  /** Undefined means plain TCP. */
  readonly files: (name: string) => CertificateFiles | undefined;
  readonly cause: (name: string) => string;
}

const file = 'stranger';
const strangers: Record<string, Stranger> = {
  'no certificate': { files: () => undefined, cause: () => 'no certificate was presented' },
  'another authority': {
    files: (name) => ({ ...other.issue(name, { file, days: [-9, 9] }), ca: authority.path }),
    cause: (name) => `the certificate of "${name}" was signed by another authority, "other"`,
  },
  'an expired certificate': {
    files: (name) => authority.issue(name, { file, days: [-9, -1] }),
    cause: (name) => `the certificate of "${name}" expired at`,
  },
};

describe.each(Object.entries(strangers))('a process with %s', (_, { files, cause }) => {
  it('can neither read, write nor add a server, and is told why', async () => {
    const options = { tls: files('operator'), clientIds: [], environment: environmentBehind() };
    const client = await connected(options, { ...cluster.config, tls: undefined });
    const error = { code: 'RAFTKVS_UNAUTHENTICATED', message: expect.stringContaining(cause('operator')) };
    await expect(client.put('key', 'changed')).rejects.toMatchObject(error);
    await expect(client.get('key')).rejects.toMatchObject(error);
    await expect(client.status()).rejects.toMatchObject(error);
    await expect(client.backup(join(folder, 'backup'))).rejects.toMatchObject(error);
    await expect(client.addServer(2, await freeAddresses())).rejects.toMatchObject(error);
    expect(await operator.get('key')).toBe('value');
  });

  it('cannot join as a server, and the log says why', async () => {
    const own = files('server-2');
    const servers = new Map(cluster.config.servers).set(2, await freeAddresses());
    const config = {
      ...cluster.config,
      persist: false,
      servers,
      tls: own && { ...own, mode: 'require' as const },
    };
    const { logger, text } = recordingLogger();
    await cluster.startServer(2, { logger, environment: environmentBehind() }, config);
    onTestFinished(() => cluster.stopServer(2));
    await until('the refusal', () => text().includes(cause('server-2')));
    await logged(cause('server-2'));
    expect(cluster.statusOf(2)).toMatchObject({ cluster: null, keys: 0, isLearner: true });
  });
});

describe('a server checks each message itself, and refuses', () => {
  /** A client that skips the checks of `connect`. */
  async function sendAs(
    name: string,
    payload: string | Uint8Array,
    mailbox?: number,
    to: rt.Value = 1,
  ): Promise<rt.Hub> {
    const hub = await rt.startHub({
      environment: rt.nodeEnvironment(),
      tls: authority.issue(name, { file }),
    });
    onTestFinished(() => hub.close());
    if (mailbox !== undefined)
      hub.register(mailbox, { capacityMessages: 1, capacityBytes: 1, accept: () => 'taken' });
    const bytes = typeof payload === 'string' ? rt.encodeValue(rt.parseTlaValue(payload)) : payload;
    hub.openRelaxed(addressOfServer(), to, linkOptions(cluster.config)).send(bytes);
    return hub;
  }

  const request = (type: 'get' | 'put', source: number): string =>
    `[mtype |-> "c${type[0]}q", msource |-> ${source}, mdest |-> 1,
      mcmd |-> [type |-> "${type}", session |-> -1, idx |-> 1, key |-> "key", value |-> "changed"]]`;

  /** The log has one entry a minute, but the counter has every refusal. */
  async function expectRefusal(send: () => Promise<unknown>, cause = 'badMessage'): Promise<void> {
    const count = async (): Promise<string | undefined> =>
      new RegExp(`raftkvs_dropped_connections\\{cause="${cause}"\\} \\d+`).exec(
        (await cluster.servers.get(1)?.metrics()) ?? '',
      )?.[0];
    const before = await count();
    await send();
    await until('the refusal', async () => (await count()) !== before);
    expect(await operator.get('key')).toBe('value');
  }

  it('a write of a reader', async () => {
    await expectRefusal(() => sendAs('viewer', request('put', lowestGuest)));
    await logged('put needs the role write, but the certificate of "viewer" has the role read');
  });

  it("a server's message from a client, even from an admin", async () => {
    const { term } = cluster.statusOf(1);
    const vote =
      '[mtype |-> "rvq", mterm |-> 99, mlastLogTerm |-> 99, mlastLogIndex |-> 99, msource |-> 2, mdest |-> 1]';
    await expectRefusal(() => sendAs('operator', vote));
    await expectRefusal(() => sendAs('server-3', vote));
    expect(cluster.statusOf(1).term).toBe(term);
  });

  it("a configured client's request from another client", () =>
    expectRefusal(() => sendAs('app', request('put', 7))));

  it("a guest's request from another client", async () => {
    const guest = lowestGuest + 1;
    const owner = await sendAs('viewer', request('get', guest), guest);
    await until("the owner's answer", () => owner.counters.messagesIn > 0);
    await expectRefusal(() => sendAs('app', request('put', guest), guest));
  });

  it('a backup for a writer', () =>
    expectRefusal(() =>
      sendAs('app', Buffer.from('{"action":"begin","node":1,"from":0}'), undefined, 'backups'),
    ));

  it("a client's oversized frame", () =>
    expectRefusal(() => sendAs('app', new Uint8Array(clientFrameLimitBytes)), 'oversized'));
});

describe('a role', () => {
  const callers: Record<string, readonly [() => ConnectOptions, readonly string[]]> = {
    'read, by certificate': [() => ({ tls: authority.issue('viewer') }), ['ok', 'write', 'admin']],
    'read, by token': [() => ({ token: tokens.reader }), ['ok', 'write', 'admin']],
    'write, by certificate': [() => ({ tls: authority.issue('app') }), ['ok', 'ok', 'admin']],
    'write, by token': [() => ({ token: tokens.writer }), ['ok', 'ok', 'admin']],
    'write, as a configured client': [() => ({ tls: authority.issue('client-1') }), ['ok', 'ok', 'admin']],
  };

  it('read allows a transaction of gets, unless that has an idempotency key', async () => {
    const client = await connected({ token: tokens.reader });
    const reading = { then: [{ get: 'key' }] };
    expect(await client.transaction(reading)).toMatchObject({ ok: true });
    await expect(client.transaction(reading, { idempotencyKey: 'a' })).rejects.toThrow('the role write');
  });

  it.each(Object.entries(callers))(
    '%s allows its operations, and names the role for others',
    async (_, [options, needs]) => {
      const client = await connected(options());
      const requests = [client.get('key'), client.put('own', 'x'), client.removeServer(2)];
      const outcomes = (await Promise.allSettled(requests)).map((outcome) =>
        outcome.status === 'fulfilled'
          ? 'ok'
          : outcome.reason.code + /needs the role \w+/.exec(outcome.reason.message),
      );
      expect(outcomes).toEqual(
        needs.map((need) => (need === 'ok' ? need : `RAFTKVS_FORBIDDENneeds the role ${need}`)),
      );
    },
  );

  it.each(Object.entries(callers))('%s may watch', async (_, [options]) => {
    const watch = await (await connected(options())).watch('watched');
    await operator.put('watched', 'x');
    expect((await watch.next()).value?.events).toMatchObject([{ pair: { value: 'x' } }]);
  });

  it('admin is needed for a backup, and reaches the membership', async () => {
    const writer = await connected({ token: tokens.writer });
    const path = join(folder, 'backup');
    await expect(writer.backup(path)).rejects.toThrow('backup needs the role admin');
    expect(await operator.backup(path)).toMatchObject({ keys: cluster.statusOf(1).keys });
    await expect(operator.removeServer(2)).rejects.toThrow('it is not a member');
  });

  it.each([
    [
      (): ConnectOptions => ({ tls: authority.issue('unlisted') }),
      'the certificate of "unlisted" has no role',
    ],
    [(): ConnectOptions => ({ token: 'guessed' }), 'the token is wrong'],
  ])('is needed to connect (%#)', async (options, cause) => {
    await expect((await connected(options())).get('key')).rejects.toThrow(cause);
  });

  it('changes with the file, which may neither be broken nor drop the section', async () => {
    const client = await connected({ token: tokens.writer });
    await client.put('own', 'x');
    const change = (text: string): void => {
      writeFileSync(configPath, text);
      for (let poll = 0; poll < 2; poll += 1) cluster.servers.get(1)?.security.review();
    };
    change('{');
    change(JSON.stringify({ ...oneServer, tls }));
    expect(log.text().match(/keeps the previous roles.*(YAML|lost its access section)/g)).toHaveLength(2);
    await client.put('own', 'y');
    const lowered = { importer: { ...access.tokens.importer, role: 'read' } };
    change(JSON.stringify({ ...oneServer, tls, access: { ...access, tokens: lowered } }));
    await expect(client.put('own', 'z')).rejects.toThrow('put needs the role write');
    await expect(client.lock('own')).rejects.toThrow('a lease or a lock needs the role write');
    const watching = (await client.watch('own')).next().catch((error: unknown) => error);
    change(JSON.stringify({ ...oneServer, tls, access: { ...access, tokens: {} } }));
    expect(await watching).toMatchObject({ code: 'RAFTKVS_UNAUTHENTICATED' });
    await expect(client.get('own')).rejects.toThrow('has been revoked');
    change(JSON.stringify({ ...oneServer, tls, access }));
    expect(await firstAnswer(() => client.get('own'))).toBe('y');
  });
});

describe('a process does not start', () => {
  it("as a server with a client's certificate", async () => {
    const config = { ...cluster.config, tls: { ...authority.issue('app'), mode: 'require' as const } };
    await expect(cluster.startServer(1, {}, config)).rejects.toThrow(
      'is for "app", but this server needs one for "server-1"',
    );
  });

  it('as a client that could not authenticate', async () => {
    await expect(connected({})).rejects.toThrow('this client has no certificate or token');
    await expect(connected({ token: tokens.writer, clientIds: [1] })).rejects.toThrow(
      'needs a certificate for "client-1"',
    );
  });

  it('as a client that would send its token in clear', async () => {
    const plain = { ...cluster.config, tls: undefined };
    await expect(connected({ token: tokens.writer }, plain)).rejects.toThrow(
      'credentials are sent only over TLS',
    );
  });

  it.each([
    ['access: { certificates: { app: write } }', 'access: expected a section tls beside it'],
    [
      'tls: { ca: a }\naccess: { certificates: { app: all } }',
      'app: expected one of read, write, admin, but found "all"',
    ],
    ['tls: { ca: a }\naccess: { certificates: { server-1: read } }', 'a server is always an admin'],
    ['tls: { ca: a, key: "-----BEGIN\\nSECRET" }', 'tls.key: expected the path of a file'],
    ['tls: { ca: a, token: SECRET }', 'tls.token: expected no such key'],
    [
      'tls: { ca: a }\naccess: { tokens: { app: { role: read, sha256: SECRET } } }',
      "NAME.sha256: expected the token's SHA-256",
    ],
    [
      'tls: { ca: a }\naccess: { tokens: { SECRET: read } }',
      'access.tokens.NAME: expected a group of the keys role, sha256',
    ],
    ['tls: { ca: a }\naccess:\n  tokens:\n    app: SECRET: read', 'expected well-formed YAML'],
  ])('with the configuration %j, and the message has no secret', (text, problem) => {
    const parse = (): unknown =>
      parseConfig(`numServers: 1\nservers: ${JSON.stringify(oneServer.servers)}\n${text}`, 'a.yaml');
    expect(parse).toThrow(problem);
    expect(parse).not.toThrow('SECRET');
  });
});

it('the log names who took a backup, and a metric gives the expiry of the certificate', async () => {
  await operator.backup(join(folder, 'named.backup'));
  expect(log.text()).toMatch(/supplies a backup at index \d+ to the certificate of "operator"/u);
  const metrics = (await cluster.servers.get(1)?.metrics()) ?? '';
  const seconds = Number(/^raftkvs_certificate_expiry_timestamp_seconds (\d+)$/mu.exec(metrics)?.[1]);
  expect(Math.round((1000 * seconds - Date.now()) / dayMilliseconds)).toBe(9);
});

describe('a server with certificates of its own', () => {
  async function startWith(options: CertificateOptions, section = {}) {
    const own = new Authority(mkdtempSync(join(folder, 'own-')));
    const settings = `tls: ${JSON.stringify({ ...own.issue('server-1', options), ...section })}`;
    const alone = await TestCluster.start({ servers: 1, clients: 1, settings });
    onTestFinished(() => alone.stop());
    await alone.settled();
    return { own, alone, health: () => alone.servers.get(1)?.health() };
  }

  it('is not ready until its certificate names its host', async () => {
    const { own, health } = await startWith({ host: '127.0.0.2' });
    expect(health()?.cause).toContain('does not name the host 127.0.0.1');
    own.issue('server-1');
    await until('readiness', () => health()?.isReady === true);
  });

  it.each([
    ['spiffe://test/kv/{name}', 'uris'],
    ['{name}.kv.test', 'dnsNames'],
  ])('takes names of the form %s', async (names, kind) => {
    const named = (name: string): CertificateOptions => ({
      [kind]: [names.replace('{name}', name)],
      file: name,
    });
    const { own, alone } = await startWith(named('server-1'), { names });
    await (await alone.connect({ tls: own.issue('', named('app')) })).put('key', 'value');
    const unnamed = own.issue('app');
    await expect(alone.connect({ tls: unnamed })).rejects.toThrow('has no name of the form');
  });
});

it('no secret is in the log, the status or the metrics', async () => {
  const server = cluster.servers.get(1);
  const shown = [log.text(), JSON.stringify(server?.status()), await server?.metrics()].join();
  const key = readFileSync(tls.key.replace('{id}', '1'), 'utf8').split('\n')[1] as string;
  expect(shown).toContain('uses TLS in the mode require');
  for (const secret of [key, 'guessed', ...Object.values(tokens)]) expect(shown).not.toContain(secret);
});
