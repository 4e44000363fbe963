import { describe, expect, it } from 'vitest';
import { parseTlaValue } from '../../../runtime/index.ts';
import type { PeerName } from '../../../runtime/index.ts';
import { BackupTransfer } from '../../../systems/raftkvs/backup/transfer.ts';
import type { TransferParts } from '../../../systems/raftkvs/backup/transfer.ts';
import { linkOptions } from '../../../systems/raftkvs/protocol/links.ts';
import { BackupSource } from '../../../systems/raftkvs/server/backup-source.ts';
import type { BackupSourceParts } from '../../../systems/raftkvs/server/backup-source.ts';
import { settle } from '../../waiting.ts';
import { silentLogger } from './cluster.ts';
import { peerOf, stubConfig, StubNetwork, StubStore } from './server-stubs.ts';

describe('a server that is asked for a backup', () => {
  /** The clients 1 to 3 have sessions. */
  function supplier(attached = '<<>>') {
    const network = new StubNetwork();
    const store = new StubStore();
    const machine = parseTlaValue(`[sessions |-> <<0, 0, 0>>, revision |-> 2, data |-> [a |-> "1"],
      created |-> [a |-> 2], updated |-> <<>>, leases |-> [granted |-> <<>>, attached |-> ${attached}]]`);
    new BackupSource(1, {
      hub: network.hub,
      logger: silentLogger(),
      rules: { name: 'shipped' },
      security: { denial: (peer?: PeerName) => (peer?.name === 'server-9' ? new Error('no') : undefined) },
      storage: { store, cluster: { value: 'ours' } },
      variables: { sm: { value: machine }, commitIndex: { value: 5 } },
    } as unknown as BackupSourceParts);
    const ask = (action: string, node: number, version = 2): object | undefined => {
      network.deliver({ action, node, from: 0, version });
      store.sync();
      return network.take()[0];
    };
    return { network, store, ask };
  }

  it('supplies only a state that has the session of the client, and that is on disk', () => {
    const { network, store, ask } = supplier();
    expect(ask('begin', 4)).toMatchObject({ kind: 'behind' });
    network.deliver({ action: 'begin', node: 1, from: 0, version: 2 });
    expect(network.take()).toEqual([]);
    store.sync();
    expect(network.take()).toMatchObject([{ kind: 'begun', index: 5, keys: 1, revision: 2 }]);
  });

  it('sends it only to a peer that may take backups', () => {
    const { network, ask } = supplier();
    ask('begin', 1);
    expect([1, 9].map((id) => network.link?.admits?.(peerOf(id)))).toEqual([true, false]);
  });

  it('holds two at once, each until its client has been silent for a minute', () => {
    const { network, ask } = supplier();
    expect([1, 2, 3].map((node) => ask('begin', node))).toMatchObject([
      { kind: 'begun' },
      { kind: 'begun' },
      { kind: 'busy' },
    ]);
    network.clock.advance(59_999);
    ask('read', 1);
    network.clock.advance(1);
    expect([ask('read', 1), ask('read', 2), ask('begin', 3)]).toMatchObject([
      { pairs: [['a', '1', 2, 2, 1]] },
      { kind: 'unknown' },
      { kind: 'begun' },
    ]);
  });

  it('gives an earlier client plain pairs, unless one has a lease', () => {
    const { ask } = supplier();
    ask('begin', 1, 1);
    expect(ask('read', 1, 1)).toMatchObject({ pairs: [['a', '1']] });
    const leased = supplier('(<<"ab", "a">> :> TRUE)');
    expect([leased.ask('begin', 1, 1), leased.ask('begin', 1)]).toMatchObject([
      { kind: 'behind' },
      { kind: 'begun' },
    ]);
  });
});

describe('a client that takes a backup', () => {
  function transfer(changes: Partial<TransferParts> = {}) {
    const network = new StubNetwork();
    const parts: Uint8Array[] = [];
    const text = new BackupTransfer({
      hub: network.hub,
      link: linkOptions(stubConfig(1)),
      node: 7,
      suppliers: () =>
        ['leader', 'follower'].map((mailboxAddr, at) => ({ id: at + 1, mailboxAddr, isLeader: at === 0 })),
      hasOldMember: () => false,
      patienceMilliseconds: 9_000,
      signal: new AbortController().signal,
      ...changes,
    })
      .run((bytes) => Promise.resolve(void parts.push(bytes)), undefined)
      .then(() => Buffer.concat(parts).toString(), String);
    /** Delivers a reply of the follower, lets time pass, and returns the requests so far. */
    const reply = async (fields: object, milliseconds = 0): Promise<object[]> => {
      network.deliver({ server: 2, ...fields });
      await settle();
      network.clock.advance(milliseconds);
      await settle();
      return network.take();
    };
    return { text, reply };
  }

  it('asks the leader only after a second', async () => {
    const { reply } = transfer();
    expect(await reply({ kind: 'behind' }, 980)).toMatchObject([{ to: 'follower' }, { to: 'follower' }]);
    expect(await reply({ kind: 'behind' }, 20)).toMatchObject([{ to: 'leader' }]);
  });

  it.each([
    { hasOldMember: true, error: 'too old to supply a backup' },
    { hasOldMember: false, error: 'no server began the backup in' },
  ])('without a supplier fails with $error', async ({ hasOldMember, error }) => {
    const { text, reply } = transfer({ suppliers: () => [], hasOldMember: () => hasOldMember });
    for (const milliseconds of [1_000, 8_000]) await reply({ kind: 'behind' }, milliseconds);
    expect(await text).toContain(error);
  });

  it('says so if the servers stay busy', async () => {
    const { text, reply } = transfer();
    await reply({ kind: 'busy' }, 9_000);
    expect(await text).toContain('busy with other backups');
  });

  it('asks again for a lost part, and ignores a repeated part or one of another server', async () => {
    const { text, reply } = transfer();
    await reply({ kind: 'begun', cluster: 'ours', index: 5, keys: 2 });
    const part = (from: number, key: string) => ({ kind: 'pairs', from, pairs: [[key, '']] });
    expect(await reply({ ...part(0, 'other'), server: 1 }, 5_000)).toMatchObject([
      { action: 'read', from: 0 },
    ]);
    for (const fields of [part(0, 'a'), part(0, 'a'), part(1, 'b')]) await reply(fields);
    expect(await text).toContain('}\n["a",""]\n["b",""]\n{');
  });
});
