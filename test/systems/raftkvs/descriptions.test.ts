import { describe, expect, it } from 'vitest';
import type { DurableStore } from '../../../runtime/index.ts';
import { linkOptions } from '../../../systems/raftkvs/protocol/links.ts';
import { AddressBook } from '../../../systems/raftkvs/server/address-book.ts';
import { Describer } from '../../../systems/raftkvs/server/describer.ts';
import { addressesOf, peerOf, stubConfig, StubNetwork, StubStore } from './server-stubs.ts';

const description = { id: 2, incarnation: 'new', cluster: 'ours', hasLeader: true, index: 1, members: [] };

describe('if the file and the membership give different addresses, a server', () => {
  const listed = addressesOf(2);
  const learned = addressesOf(7);

  function choice(atListed: object | undefined, atLearned: object | undefined, peer = peerOf(2)) {
    const network = new StubNetwork();
    let used = listed;
    const book = new AddressBook(
      stubConfig(2),
      1,
      network.hub,
      () => 'ours',
      (id) => {
        used = book.server(id) ?? used;
      },
    );
    book.learn(new Map([[2, learned]]));
    if (atLearned)
      network.deliver({ address: learned.mailboxAddr, description: { ...description, ...atLearned } }, peer);
    if (atListed)
      network.deliver({ address: listed.mailboxAddr, description: { ...description, ...atListed } }, peer);
    return used;
  }

  it('prefers its file while that leads to the same server', () => {
    expect([choice({}, {}), choice({}, undefined)]).toEqual([listed, listed]);
    expect([choice(undefined, {}), choice({ incarnation: 'old' }, {})]).toEqual([learned, learned]);
  });

  it('ignores an answer with another cluster, id or certificate', () => {
    expect(choice(undefined, { cluster: 'theirs' })).toEqual(listed);
    expect(choice(undefined, { id: 3 }, peerOf(3))).toEqual(listed);
    expect(choice(undefined, {}, peerOf(3))).toEqual(listed);
  });
});

it('a server describes only what is on disk, to the owner of an id, for ten seconds', () => {
  const network = new StubNetwork();
  const store = new StubStore();
  const describer = new Describer({
    hub: network.hub,
    link: linkOptions(stubConfig(1)),
    store: store as unknown as DurableStore,
    addressOf: () => undefined,
    describe: () => description,
    roleOf: () => 'read',
  });
  const address = addressesOf(2).mailboxAddr;
  for (const node of [1, 3]) network.deliver({ node, address }, peerOf(1));
  expect(network.take()).toEqual([]);
  store.sync();
  expect(network.take()).toEqual([{ address, description: { ...description, access: 'read' } }]);
  expect([1, 3].map((id) => network.link?.admits?.(peerOf(id)))).toEqual([true, false]);
  const announcements = [9_999, 1].map((milliseconds) => {
    network.clock.advance(milliseconds);
    describer.announce();
    store.sync();
    return network.take().length;
  });
  expect(announcements).toEqual([1, 0]);
});
