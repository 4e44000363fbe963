import { expect, it } from 'vitest';
import * as rt from '../../../../runtime/index.ts';
import { newAuthority } from '../../net/tls/world.ts';
import { testNode } from '../../node/fixtures.ts';

it('a CRDT refuses a peer that may not act as the replica it names', async () => {
  const authority = newAuthority();
  const listen = '127.0.0.1:0';
  const options = { peers: [1, 2], lingerMilliseconds: 0 };
  const node = await testNode({ self: 1, listen, peers: {}, tls: authority.issue('1') });
  await node.crdt('count', rt.growOnlyCounter(), options);
  const tls = { ...authority.issue('app'), mayActAs: () => true };
  const mislabelled = await testNode({ self: 2, listen, peers: { 1: node.address ?? '' }, tls });
  await mislabelled.crdt('count', rt.growOnlyCounter(), options);
  await expect.poll(() => node.warnings.join()).toMatch(/from "app".*may not send as 2/);
});
