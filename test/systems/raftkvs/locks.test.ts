import { nodeEnvironment } from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import { CompactedError } from '../../../systems/raftkvs/client/feed.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import { coded, guest, intercept, scenario } from './client-scene.ts';
import type { Client } from './client-scene.ts';
import { withSite } from './simulated-site.ts';

scenario('a signal is aborted as soon as it is read too late, before any timer', async (scene, world) => {
  let skipped = 0;
  const holder = world.start('holder', () => {
    const environment = nodeEnvironment();
    const { clock } = environment;
    const late = {
      nowMilliseconds: () => clock.nowMilliseconds() + skipped,
      setTimer: clock.setTimer.bind(clock),
    };
    return openConnection(scene.site.config, { ...guest, environment: { ...environment, clock: late } });
  });
  const lock = await holder.call(({ store }) => store.lock('job', { ttlSeconds: 2 }));
  skipped = 1_800;
  expect(lock.signal.reason).toMatchObject(coded('LOCK_LOST'));
});

scenario('contenders get a lock one at a time, in order, with growing revisions', async (scene, world) => {
  const clients = [scene.client('first'), scene.client('second')];
  const queue = [];
  for (const turn of [0, 1, 0, 1])
    queue.push(await scene.contend(clients[turn] as Client, { value: `${turn}` }));
  let last = 0;
  for (const [position, contender] of queue.entries()) {
    const lock = await contender.lock;
    await world.sleep(300);
    expect(queue.filter(({ isHeld }) => isHeld)).toHaveLength(position + 1);
    const { pairs } = await scene.look((store) => store.read(`job/${lock.lease.id}`));
    expect(pairs).toMatchObject([{ key: lock.key, value: `${position % 2}`, created: lock.revision }]);
    expect(lock.revision).toBeGreaterThan(last);
    last = lock.revision;
    await clients[position % 2]?.call(() => lock.release());
    expect(lock.signal.reason).toMatchObject(coded('LOCK_LOST'));
  }
  await scene.requireNothingLeft();
});

scenario(
  'a holder that is cut off knows it before the lock passes on, and its guard fails',
  async (scene) => {
    const holder = scene.client('holder');
    const lock = await (await scene.contend(holder)).lock;
    const next = await scene.contend(scene.client('next'));
    const isGuarded = async () => (await scene.look((store) => store.transaction({ if: [lock.guard] }))).ok;
    const { signal } = lock;
    expect(await isGuarded()).toBe(true);
    scene.cutOff(holder);
    await next.lock;
    expect(signal.reason).toMatchObject(coded('LOCK_LOST'));
    expect(await isGuarded()).toBe(false);
  },
);

scenario(
  'a waiter that gives up leaves nothing, and lets nobody overtake the holder',
  async (scene, world) => {
    const client = scene.client('client');
    const impatience = new AbortController();
    const lock = await (await scene.contend(client, { signal: impatience.signal })).lock;
    const quitter = await scene.contend(client, { ttlSeconds: 600, signal: impatience.signal });
    const last = await scene.contend(client);
    await client.call(() => impatience.abort('enough'));
    await expect(quitter.lock).rejects.toBe('enough');
    expect(await scene.keys()).toHaveLength(2);
    await world.sleep(500);
    expect([lock.signal.aborted, last.isHeld]).toEqual([false, false]);
    await client.call(() => lock.release());
    await client.call(async () => (await last.lock).release());
    // This one gives up while its lease is being granted.
    const hasty = client.call(({ store }) => {
      const haste = new AbortController();
      const attempt = store.lock('job', { signal: haste.signal });
      haste.abort('haste');
      return attempt;
    });
    await expect(hasty).rejects.toBe('haste');
    await scene.requireNothingLeft();
  },
);

scenario('a holder and a waiter whose keys are deleted both lose the lock', async (scene, world) => {
  const lock = await (await scene.contend(scene.client('holder'), { ttlSeconds: 600 })).lock;
  const client = scene.client('waiter');
  // The waiter hears only of the holder's key, so it must find the loss of its own by looking.
  const { feed } = await client.result();
  const watch = feed.watch.bind(feed);
  feed.watch = (range, ...rest) => watch(range.key === lock.key ? range : { key: 'other', end: [] }, ...rest);
  const waiter = await scene.contend(client, { ttlSeconds: 600 });
  await world.sleep(100);
  await scene.look((store) => store.transaction({ then: [{ delete: { prefix: 'job/' } }] }));
  await expect(waiter.lock).rejects.toMatchObject(coded('LOCK_LOST'));
  await world.sleep(500);
  expect(String(lock.signal.reason)).toContain('its key was deleted');
  await scene.requireNothingLeft();
});

scenario('a lock survives requests that took effect without an answer', async (scene, world) => {
  const client = scene.client('client');
  const doubted = new Set<string>();
  await intercept(client, async ({ op }, send) => {
    const result = await send();
    if (doubted.has(op)) return result;
    doubted.add(op);
    throw new RaftkvsError('RAFTKVS_NO_ANSWER', 'lost');
  });
  const take = () => client.call(({ store }) => store.lock('job', { ttlSeconds: 1 }));
  await expect(take()).rejects.toMatchObject(coded('NO_ANSWER'));
  await world.sleep(100);
  await scene.requireNothingLeft();
  const lock = await take();
  await world.sleep(1_500);
  expect([[...doubted], lock.signal.aborted]).toEqual([['grant', 'revoke', 'txn', 'renew'], false]);
  expect((await scene.look((store) => store.read(lock.key))).pairs).toMatchObject([
    { created: lock.revision, version: 1 },
  ]);
});

scenario('waitMilliseconds limits only the wait behind another contender', async (scene, world) => {
  const client = scene.client('client');
  await intercept(client, (_operation, send) => world.sleep(100).then(send));
  const take = (waitMilliseconds: number) =>
    client.call(({ store }) => store.lock('job', { waitMilliseconds }));
  const lock = await take(0);
  await expect(take(0)).rejects.toMatchObject({ ...coded('LOCK_TAKEN'), message: 'the lock "job" is taken' });
  await expect(take(1_000)).rejects.toThrow('the lock "job" is still taken after 1 s');
  expect(await scene.keys()).toEqual([lock.key]);
  const waiter = await scene.contend(client, { waitMilliseconds: 1_000 });
  await world.sleep(500);
  await client.call(() => lock.release());
  const next = await waiter.lock;
  await world.sleep(1_000);
  expect(next.signal.aborted).toBe(false);
});

scenario(
  'a timed wait gets a lock that was freed in time, although no event said so',
  async (scene, world) => {
    const holder = scene.client('holder');
    const client = scene.client('client');
    const lock = await (await scene.contend(holder)).lock;
    (await client.result()).operations.changes = () => new Promise(() => undefined);
    const waiter = await scene.contend(client, { waitMilliseconds: 1_000 });
    await world.sleep(300);
    await holder.call(() => lock.release());
    expect((await waiter.lock).signal.aborted).toBe(false);
  },
);

scenario('a timed wait behind a holder ends as taken if the cluster falls silent', async (scene, world) => {
  const client = scene.client('client');
  await (
    await scene.contend(scene.client('holder'))
  ).lock;
  const waiter = await scene.contend(client, { waitMilliseconds: 1_000, ttlSeconds: 60 });
  await world.sleep(500);
  await intercept(client, () => new Promise(() => undefined));
  await expect(waiter.lock).rejects.toMatchObject({ code: 'RAFTKVS_LOCK_TAKEN' });
});

scenario('after waitMilliseconds, a request without an answer is not repeated', async (scene) => {
  const client = scene.client('client');
  await intercept(client, ({ op }, send) =>
    op === 'txn' ? Promise.reject(new RaftkvsError('RAFTKVS_NO_ANSWER', 'lost')) : send(),
  );
  const attempt = client.call(({ store }) => store.lock('job', { waitMilliseconds: 200 }));
  await expect(attempt).rejects.toMatchObject(coded('NO_ANSWER'));
  await scene.requireNothingLeft();
});

scenario('close aborts leases, locks and waits, and removes the keys of the waits', async (scene, world) => {
  const client = scene.client('client');
  const lock = await (await scene.contend(client)).lock;
  const waiter = await scene.contend(client, { ttlSeconds: 600 });
  const impatience = new AbortController();
  const quitter = await scene.contend(client, { ttlSeconds: 600, signal: impatience.signal });
  await client.call(({ store }) => {
    impatience.abort('enough');
    return store.close();
  });
  expect([lock.signal.reason, lock.lease.signal.reason]).toMatchObject([coded('CLOSED'), coded('CLOSED')]);
  await expect(waiter.lock).rejects.toMatchObject(coded('CLOSED'));
  await expect(quitter.lock).rejects.toBe('enough');
  expect(await scene.keys()).toEqual([lock.key]);
  await world.sleep(2_500);
  await scene.requireNothingLeft();
});

scenario('close does not wait long for a cluster that cannot remove a waiter', async (scene, world) => {
  await scene.contend(scene.client('holder'), { ttlSeconds: 600 });
  const client = scene.client('client');
  const waiter = await scene.contend(client, { ttlSeconds: 600 });
  scene.cutOff(client);
  const closed = client.call(({ store }) => store.close()).then(() => 'closed');
  expect(await Promise.race([closed, world.sleep(2_500)])).toBe('closed');
  await expect(waiter.lock).rejects.toMatchObject(coded('CLOSED'));
});

scenario(
  'a connection that closes before it knows the servers rejects its calls at once',
  async (scene, world) => {
    await scene.keys();
    const client = scene.client('client');
    scene.cutOff(client);
    const ends = client.call(async ({ store }) => {
      const calls = Promise.allSettled([store.lock('job'), store.watch('a'), store.get('a')]);
      await store.close();
      return calls;
    });
    const closed = { reason: coded('CLOSED') };
    expect(await Promise.race([ends, world.sleep(100)])).toMatchObject([closed, closed, closed]);
  },
);

scenario(
  'a lock waits only for the keys under its name, and lives for ten seconds by default',
  async (scene) => {
    const take = (name: string) => scene.look((store) => store.lock(name, { waitMilliseconds: 0 }));
    await take('jobs/1');
    await expect(take('job')).resolves.toMatchObject({ lease: { ttlSeconds: 10 } });
    await expect(take('jobs')).rejects.toMatchObject(coded('LOCK_TAKEN'));
    await expect(take('')).rejects.toMatchObject(coded('BAD_REQUEST'));
  },
);

scenario('a write to the key of a lock neither ends it nor brings it back', async (scene, world) => {
  const lock = await scene.look((store) => store.lock('job'));
  const isGuarded = async () => (await scene.look((store) => store.transaction({ if: [lock.guard] }))).ok;
  await scene.look((store) => store.put(lock.key, 'changed', { lease: lock.lease }));
  const rival = scene.look((store) => store.lock('job', { waitMilliseconds: 0 }));
  await expect(rival).rejects.toMatchObject(coded('LOCK_TAKEN'));
  await world.sleep(100);
  expect([lock.signal.aborted, await isGuarded()]).toEqual([false, true]);
  await scene.look((store) => lock.release().then(() => store.put(lock.key, 'again')));
  expect(await isGuarded()).toBe(false);
});

scenario('a waiter that repeats its entry keeps its place behind the holder', async (scene, world) => {
  const holder = await scene.contend(scene.observer);
  const client = scene.client('client');
  let entries = 0;
  await intercept(client, async ({ op }, send) => {
    const result = await send();
    if (op !== 'txn' || (entries += 1) > 1) return result;
    await world.sleep(200);
    throw new RaftkvsError('RAFTKVS_NO_ANSWER', 'lost');
  });
  const queue = [holder, await scene.contend(client), await scene.contend(scene.observer)];
  const holders = () => world.sleep(400).then(() => queue.map(({ isHeld }) => isHeld));
  expect(await holders()).toEqual([true, false, false]);
  await scene.look(async () => (await holder.lock).release());
  expect(await holders()).toEqual([true, true, false]);
});

scenario('a waiter that is cut off loses its place', async (scene, world) => {
  const holder = await scene.contend(scene.observer);
  const client = scene.client('client');
  const waiter = await scene.contend(client, { ttlSeconds: 1 });
  await world.sleep(100);
  scene.cutOff(client);
  await expect(Promise.race([waiter.lock, world.sleep(2_000)])).rejects.toMatchObject(coded('LOCK_LOST'));
  expect(await scene.keys()).toEqual([(await holder.lock).key]);
});

scenario('a signal ends the call within a second while no server answers', async (scene, world) => {
  scene.cutOff(scene.observer);
  const impatience = new AbortController();
  const attempt = scene.look((store) => store.lock('job', { signal: impatience.signal }));
  await world.sleep(100);
  await scene.observer.call(() => impatience.abort('enough'));
  await expect(Promise.race([attempt, world.sleep(1_100)])).rejects.toBe('enough');
});

scenario(
  'a slow cluster does not make a lock count as taken before a contender was seen',
  async (scene, world) => {
    const lock = await scene.look((store) => store.lock('job'));
    const client = scene.client('client');
    await intercept(client, ({ op }, send) => world.sleep(op === 'txn' ? 600 : 0).then(send));
    const waiter = await scene.contend(client, { waitMilliseconds: 0 });
    await scene.look(() => lock.release());
    await expect(waiter.lock).resolves.toMatchObject({ signal: { aborted: false } });
  },
);

scenario('a holder whose watch fails looks at its key, or leaves it to expire', async (scene, world) => {
  const client = scene.client('client');
  const polls: ((error: Error) => void)[] = [];
  (await client.result()).operations.changes = () => new Promise((_, reject) => void polls.push(reject));
  const failWatch = (error: Error) => client.call(() => polls.pop()?.(error)).then(() => world.sleep(100));
  const take = (name: string) => client.call(({ store }) => store.lock(name, { ttlSeconds: 1 }));
  const lock = await take('job');
  await failWatch(new CompactedError(1, 2));
  expect(lock.signal.aborted).toBe(false);
  await scene.look((store) => store.delete(lock.key).then(() => store.put(lock.key, 'another')));
  await failWatch(new CompactedError(1, 2));
  expect(String(lock.signal.reason)).toContain('its key was deleted');

  const blind = await take('task');
  await failWatch(new RaftkvsError('RAFTKVS_UNAUTHENTICATED', 'who?'));
  expect([blind.signal.reason, await scene.keys()]).toMatchObject([
    coded('LOCK_LOST'),
    [lock.key, blind.key],
  ]);
  await world.sleep(1_200);
  expect(await scene.keys()).toEqual([lock.key]);
});

scenario('of the waiters of one connection, only the first reads the queue', async (scene, world) => {
  const lock = await scene.look((store) => store.lock('job'));
  const client = scene.client('client');
  let transactions = 0;
  await intercept(client, ({ op }, send) => {
    if (op === 'txn') transactions += 1;
    return send();
  });
  const all = client.call(({ store }) =>
    Promise.all(Array.from({ length: 10 }, async () => (await store.lock('job')).release())),
  );
  await world.sleep(1_000);
  expect(transactions).toBe(10 + 1);
  await scene.look(() => lock.release());
  await all;
});

it('large writes and a lock move on from a leader that is cut off', () =>
  withSite({}, async (site) => {
    const { world } = site;
    const client = world.start('writer', () => openConnection(site.config, guest));
    const write = (size: number) =>
      client.call(({ store }) => Promise.all([...'abc'].map((key) => store.put(key, 'x'.repeat(size)))));
    await write(70_000);
    const lock = await client.call(({ store }) => store.lock('job', { ttlSeconds: 4 }));
    const old = site.server((await site.leader()).id);
    const start = world.nowMilliseconds;
    world.partition(
      [old],
      [...site.servers.values()].filter((one) => one !== old),
      { milliseconds: Infinity },
    );
    await write(500_000);
    expect(world.nowMilliseconds - start).toBeLessThan(2_000);
    await world.sleep(4_000);
    expect(lock.signal.aborted).toBe(false);
  }));
