import assert from 'node:assert/strict';
import { expect } from 'vitest';
import { runCommand } from '../../../systems/raftkvs/command/commands.ts';
import { readCommand } from '../../../systems/raftkvs/command/lines.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import { coded, intercept, scenario } from './client-scene.ts';

scenario('a lease renews itself, and its keys go when it is revoked', async (scene, world) => {
  const owner = scene.client('owner');
  const lease = await owner.call(({ store }) => store.lease(1));
  await owner.call(({ store }) => store.put('a', 'v', { lease }));
  await world.sleep(3_000);
  expect((await scene.look((store) => store.read('a'))).pairs).toMatchObject([{ lease: lease.id }]);
  expect(lease.signal.aborted).toBe(false);
  await owner.call(() => lease.revoke().then(() => lease.revoke()));
  expect(lease.signal.reason).toMatchObject(coded('LEASE_ENDED'));
  await expect(scene.look((store) => store.put('a', 'v', { lease }))).rejects.toMatchObject(
    coded('LEASE_ENDED'),
  );
  for (const ttl of [0, 1.5, NaN, '5' as never])
    await expect(scene.look((store) => store.lease(ttl))).rejects.toMatchObject(coded('BAD_REQUEST'));
  await scene.requireNothingLeft();
});

scenario(
  'a lease that is cut off aborts before its keys go, although its last answer came late',
  async (scene, world) => {
    const owner = scene.client('owner');
    const lease = await owner.call(({ store }) => store.lease(2));
    await owner.call(({ store }) => store.put('a', 'v', { lease }));
    let isAborted = false;
    lease.signal.addEventListener('abort', () => (isAborted = true));
    await intercept(owner, async (_operation, send) => {
      const result = await send();
      scene.cutOff(owner);
      return world.sleep(1_000).then(() => result);
    });
    await world.until(async () => (await scene.keys()).length === 0);
    assert.ok(isAborted);
    expect(lease.signal.reason).toMatchObject(coded('LEASE_ENDED'));
  },
);

scenario('a lease learns that another client has revoked it', async (scene, world) => {
  const lease = await scene.client('owner').call(({ store }) => store.lease(4));
  await scene.observer.call(({ operations }) => operations.execute({ op: 'revoke', id: lease.id }));
  await world.sleep(1_200);
  expect(String(lease.signal.reason)).toContain('another client has revoked it');
});

scenario('a lease that had to wait for the cluster is fresh', async (scene, world) => {
  await scene.site.server(1).crash({ milliseconds: 3_000 });
  const lease = await scene.look((store) => store.lease(1));
  await world.sleep(1_500);
  expect(lease.signal.aborted).toBe(false);
});

scenario(
  'a lease is renewed after each quarter of its time, and aborts after nine tenths',
  async (scene, world) => {
    await scene.keys();
    const sent: number[] = [];
    await intercept(scene.observer, async (_operation, send) => {
      const count = sent.push(world.nowMilliseconds);
      const result = await send();
      return world.sleep(count < 3 ? 100 : 1_000).then(() => result);
    });
    const { id, signal } = await scene.look((store) => store.lease(1));
    let aborted = NaN;
    signal.addEventListener('abort', () => (aborted = world.nowMilliseconds));
    await world.sleep(2_000);
    const hundredths = [...sent, aborted].map((time) => Math.round((time - (sent[0] as number)) / 10));
    expect(hundredths).toEqual([0, 25, 50, 25 + 90]);
    expect(id).toMatch(/^[1-7][\da-f]{15}$/u);
  },
);

scenario('a renewal is repeated on a busy connection, but a refusal ends the lease', async (scene, world) => {
  const { signal } = await scene.look((store) => store.lease(1));
  const errors = [
    new RaftkvsError('RAFTKVS_BUSY', 'busy'),
    new RaftkvsError('RAFTKVS_UNAUTHENTICATED', 'who?'),
  ];
  await intercept(scene.observer, () => Promise.reject(errors.shift() as Error));
  await world.sleep(500);
  expect(signal.reason).toMatchObject({ ...coded('LEASE_ENDED'), cause: coded('UNAUTHENTICATED') });
});

scenario('no lease is given out if every grant takes most of its time', async (scene, world) => {
  await intercept(scene.observer, ({ op }, send) => world.sleep(op === 'grant' ? 950 : 0).then(send));
  await expect(scene.look((store) => store.lease(1))).rejects.toMatchObject(coded('LEASE_ENDED'));
  await world.sleep(100);
  await scene.requireNothingLeft();
});

scenario('a change of the time of day ends no lease', async (scene, world) => {
  const lease = await scene.look((store) => store.lease(2));
  await scene.look((store) => store.put('a', 'v', { lease }));
  await world.sleep(100);
  for (const node of [scene.site.server(1), scene.observer])
    node.fault('clockJump', { size: 3_600_000, milliseconds: Infinity });
  await world.sleep(1_200);
  expect([await scene.keys(), lease.signal.aborted]).toEqual([['a'], false]);
});

scenario(
  'a new leader gives a lease its whole time, and then deletes the keys that still have it',
  async (scene, world) => {
    await scene.client('owner').call(async ({ store }) => {
      const lease = await store.lease(2);
      for (const key of ['a', 'b', 'detached']) await store.put(key, 'v', { lease: lease.id });
      await store.put('detached', 'w');
      await store.close();
    });
    const watch = await scene.look((store) => store.watch({ prefix: '' }));
    await world.sleep(1_500);
    await scene.site.server(1).crash({ milliseconds: 1 });
    const start = world.nowMilliseconds;
    const { value } = await scene.look(() => watch.next());
    expect(world.nowMilliseconds - start).toBeGreaterThan(2_000);
    expect(value?.events.map(({ type, pair }) => `${type} ${pair.key}`)).toEqual(['delete a', 'delete b']);
  },
);

scenario('another client lists the leases, and revokes one by its id', async (scene, world) => {
  await scene.keys();
  const owner = scene.client('owner');
  const lock = await owner.call(({ store }) => store.lock('job', { ttlSeconds: 600 }));
  const { id } = lock.lease;
  const short = await owner.call(({ store }) => store.lease(60));
  await world.sleep(1_100);
  const listed = await scene.look((store) => runCommand({ kind: 'leases' }, store, {}));
  expect(listed.text).toBe(`${short.id} 58 60\n${id} 598 600`);
  const revoke = () => scene.look((store) => runCommand({ kind: 'revoke', id }, store, {}));
  expect([await revoke(), await revoke()]).toMatchObject([{ data: { revoked: true } }, { miss: 'notFound' }]);
  await world.until(() => lock.signal.aborted);
  expect(await scene.look((store) => store.leases())).toMatchObject([{ id: short.id, ttlSeconds: 60 }]);
  expect(await scene.look((store) => store.revoke('0'.repeat(16)))).toBe(false);
  for (const wrong of ['', 'ab', undefined as never])
    await expect(scene.look((store) => store.revoke(wrong))).rejects.toMatchObject(coded('BAD_REQUEST'));
  expect(readCommand(['revoke', 'job'])).toContain('16 lower-case hexadecimal digits');
});
