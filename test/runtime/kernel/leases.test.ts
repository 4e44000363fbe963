/** A store on a storage that another process can take over. */
import { expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { settle, spec, testNode } from '../node/fixtures.ts';

async function counterWithoutLease() {
  const storage = Object.assign(rt.newMemoryStorage(), { isLeased: (): boolean => true });
  const node = await testNode({ storage });
  const api = node.endpoint();
  node.run(spec.newACounter, { durable: true, params: { api, step: 1, left: 1 } }).catch(() => undefined);
  await api.call('add');
  storage.isLeased = () => false;
  return { storage, api };
}

it('an answer that changes nothing waits for a write, once the lease has run out', async () => {
  const { storage, api } = await counterWithoutLease();
  storage.holdSyncs();
  const answer = api.call('get');
  const early = await Promise.race([answer, settle()]);
  storage.releaseSyncs();
  expect([early, await answer]).toEqual([undefined, { count: 1, left: 0 }]);
});

it('a replaced process gives no answer from its outdated state', async () => {
  const { storage, api } = await counterWithoutLease();
  storage.failNextWrite(new Error('the session has ended'));
  await expect(api.call('get')).rejects.toThrow('the session has ended');
});
