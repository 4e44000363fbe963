/** The promises that depend on how `connect` joins its parts. */
import { expect, it } from 'vitest';
import { toTlaString } from '../../../runtime/index.ts';
import type { Resource } from '../../../runtime/index.ts';
import { Harness } from '../../../runtime/testing/index.ts';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import { UpgradeGate } from '../../../systems/raftkvs/client/upgrade-gate.ts';
import { connect } from '../../../systems/raftkvs/index.ts';
import { revisionsFeature } from '../../../systems/raftkvs/protocol/peer-versions.ts';
import type { Request } from '../../../systems/raftkvs/protocol/requests.ts';
import { coded, guest, scenario } from './client-scene.ts';

scenario(
  'with one request in flight, calls keep their order, but a renewal overtakes them',
  async (scene, world) => {
    const client = world.start('client', () =>
      openConnection(scene.site.config, { ...guest, concurrentRequests: 1 }),
    );
    const { id } = await client.call(({ store }) => store.lease(600));
    const order: string[] = [];
    await client.call(({ store, operations }) => {
      const calls = {
        get: store.get('a'),
        put: store.put('a', '1'),
        list: store.list(),
        renew: operations.execute({ op: 'renew', id, at: 0 }),
      };
      return Promise.all(Object.entries(calls).map(([name, call]) => call.then(() => order.push(name))));
    });
    expect(order).toEqual(['get', 'renew', 'put', 'list']);
  },
);

scenario('a client gives its archetypes the name of the chosen cluster', async (scene, world) => {
  const resources = new Map<string, Resource>();
  const interpose = (name: string, resource: Resource): Resource => {
    resources.set(name, resource);
    return resource;
  };
  const client = world.start('client', () => connect(scene.site.config, { ...guest, interpose }));
  const { cluster } = await client.call((store) => store.get('a').then(() => store.status()));
  const servers = resources.get('servers')?.read(new Harness().attempt());
  expect(toTlaString(servers ?? '')).toContain(`cluster |-> "${cluster}"`);
});

scenario('connect refuses ids and limits that cannot work', async (scene) => {
  await scene.keys();
  for (const [options, cause] of [
    [{ clientIds: [3] }, 'there is no client 3'],
    [{ clientIds: [1, 2] }, 'does not share the address'],
    [{ clientIds: [1, 1] }, 'duplicates'],
    [{ concurrentRequests: 0 }, 'a whole number from 1'],
  ] as const)
    await expect(
      scene.look(() => connect(scene.site.config, { ...guest, ...options })),
    ).rejects.toMatchObject({
      ...coded('CANNOT_START'),
      message: expect.stringContaining(cause) as string,
    });
});

it.each<[Request, boolean]>([
  [{ type: 'query', key: '', ops: [{ op: 'history' }] }, false],
  [{ type: 'batch', key: '', ops: [{ op: 'revoke', id: '' }] }, false],
  [{ type: 'watch', key: '', end: [], start: 1, value: '' }, false],
  [{ type: 'put', key: 'a', value: '', idempotencyKey: 'once' }, true],
])('while a member is too old for revisions, %j is sent: %s', async (request, isSent) => {
  const gate = new UpgradeGate({
    hasRevisions: false,
    findOld: () => Promise.resolve(undefined),
    findWithout: (feature: string) => Promise.resolve(feature === revisionsFeature ? 2 : undefined),
  } as never);
  const answer = { ok: true, value: '', found: [], results: [] };
  const refusal = { failure: 'outdated', isInDoubt: false, outdatedServer: 2 };
  expect(await gate.pass(request, () => Promise.resolve(answer))).toEqual(isSent ? answer : refusal);
});
