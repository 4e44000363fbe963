import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { AccessFile } from '../../../systems/raftkvs/server/access-file.ts';
import { temporaryFolder } from '../../runtime/net/tls/world.ts';
import { silentLogger } from './cluster.ts';
import { addressesOf } from './server-stubs.ts';

it('new roles apply only when two readings of the file agree, since it may be half written', () => {
  const path = join(temporaryFolder(), 'config.yaml');
  const file = new AccessFile(path, silentLogger());
  const rest = { numServers: 1, servers: { 1: addressesOf(1) }, tls: { ca: 'ca.pem' } };
  const applied = ['admin', 'read', 'read', 'read'].map((app) => {
    writeFileSync(path, JSON.stringify({ ...rest, access: { certificates: { app } } }));
    return file.poll(undefined)?.certificates;
  });
  expect(applied).toEqual([undefined, undefined, { app: 'read' }, undefined]);
});
