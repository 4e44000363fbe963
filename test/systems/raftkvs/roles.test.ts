/** The manual's tables of roles and of the ids that each name may act as. */
import { describe, expect, it } from 'vitest';
import { nodeEnvironment } from '../../../runtime/index.ts';
import type { PeerName, Plain } from '../../../runtime/index.ts';
import { nameOfPattern } from '../../../systems/raftkvs/config/certificate-names.ts';
import { parseConfig } from '../../../systems/raftkvs/config/config.ts';
import { lowestGuest, NodeIds } from '../../../systems/raftkvs/config/node-ids.ts';
import { roles } from '../../../systems/raftkvs/config/roles.ts';
import { routes } from '../../../systems/raftkvs/http/routes.ts';
import { permits } from '../../../systems/raftkvs/protocol/roles.ts';
import { ServerSecurity } from '../../../systems/raftkvs/server/security.ts';
import { newAuthority } from '../../runtime/net/tls/world.ts';
import { access, recordingLogger, tlsSection } from './secure-cluster.ts';

const certificate = (name: string): PeerName => ({ name, isToken: false });
const token = (name: string): PeerName => ({ name, isToken: true });

/** Server 1 of two. Clients 1 and 2 share an address, and the certificate `app` is connected as the first guest. */
function securityWith(sections: object): ServerSecurity {
  const server = (port: number): object => ({ mailboxAddr: `a:${port}`, monitorAddr: `a:${port + 10}` });
  const config = {
    numServers: 2,
    servers: { 1: server(1), 2: server(2) },
    tls: tlsSection(newAuthority(), 1),
    ...sections,
  };
  const clients = new Map(['c:1', 'c:1', 'c:3'].map((address, index) => [index + 1, address]));
  return new ServerSecurity({ ...parseConfig(JSON.stringify(config), 'cluster.yaml'), clients }, 1, {
    environment: nodeEnvironment(),
    logger: recordingLogger().logger,
    configPath: undefined,
    holderOf: (guest) => (guest === lowestGuest ? certificate('app') : undefined),
  });
}

describe('the roles of raftkvs', () => {
  const read = ['get', 'list', 'status', 'query', 'watch'];
  const write = [...read, 'put', 'delete', 'cas', 'batch'];
  const admin = [...write, 'backup', 'server'];

  it.each([
    [certificate('viewer'), read],
    [certificate('app'), write],
    [certificate('operator'), admin],
    [certificate('server-2'), admin],
    [certificate('server-2-old'), []],
    [certificate('old-server-2'), []],
    [certificate('dashboard'), []],
    [token('dashboard'), read],
    [token('operator'), []],
    [token('server-2'), []],
  ])('allow %j exactly %j', (peer, operations) => {
    const security = securityWith({ access });
    expect(admin.filter((operation) => security.denial(peer, operation) === undefined)).toEqual(operations);
  });

  it.each(routes)('apply to $method $path', ({ method, path, command: operation }) => {
    const needed = method === 'GET' ? 'read' : path.startsWith('/v1/members') ? 'admin' : 'write';
    expect(roles.find((role) => permits(role, operation))).toBe(needed);
  });

  it("without access, every certificate of the authority is an admin's, but no token", () => {
    const security = securityWith({});
    expect([certificate('any'), token('any')].map((peer) => security.roleOf(peer))).toEqual([
      'admin',
      undefined,
    ]);
  });
});

describe('a peer of raftkvs', () => {
  const ids = new NodeIds(2);
  const nodes: Record<string, Plain> = {
    server1: 1,
    server2: 2,
    client1: ids.client(1),
    client2: ids.client(2),
    client3: ids.client(3),
    client4: ids.client(4),
    heldGuest: lowestGuest,
    freeGuest: lowestGuest + 1,
    text: 'server-2',
  };

  it.each([
    [certificate('server-2'), 'server2 freeGuest'],
    [certificate('client-1'), 'client1 client2 freeGuest'],
    [certificate('client-3'), 'client3 freeGuest'],
    [certificate('app'), 'heldGuest freeGuest'],
    [token('app'), 'freeGuest'],
    [token('server-2'), 'freeGuest'],
    [token('client-1'), 'freeGuest'],
  ])('with the name %j may act as %s', (peer, allowed) => {
    const security = securityWith({ access });
    const names = Object.keys(nodes).filter((name) => security['mayActAs'](peer, nodes[name] as Plain));
    expect(names.join(' ')).toBe(allowed);
  });
});

it.each([
  [['app.kv.test', 'localhost'], 'app'],
  [['app.kv.test', 'operator.kv.test'], undefined],
  [['operator.team.kv.test'], undefined],
  [['*.kv.test'], undefined],
  [['operator.kv.shop'], undefined],
  [['spiffe://test/kv/app', 'spiffe://test/db/operator'], 'app'],
  [['spiffe://test/kv/team/operator'], undefined],
])('exactly one name in a certificate must fit tls.names: %j', (names, name) => {
  const isUri = names.join().includes(':');
  const nameOf = nameOfPattern(isUri ? 'spiffe://test/kv/{name}' : '{name}.kv.test');
  expect(nameOf?.({ commonName: 'operator', uris: isUri ? names : [], dnsNames: isUri ? [] : names })).toBe(
    name,
  );
});
