/** Leases and locks in simulated time, so that no result depends on the machine's speed. */
import assert from 'node:assert/strict';
import { simulate } from 'mpcal-ts/testing';
import type { SimulatedNode, World } from 'mpcal-ts/testing';
import { nodeEnvironment } from 'mpcal-ts/runtime';
import { expect, it } from 'vitest';
import { openConnection } from '../../../systems/raftkvs/client/connect.ts';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import type { LockOptions, RaftkvsStore } from '../../../systems/raftkvs/index.ts';
import { RaftkvsError } from '../../../systems/raftkvs/index.ts';
import type { Operation } from '../../../systems/raftkvs/protocol/operations.ts';
import { Site } from './simulated-site.ts';

type Client = SimulatedNode<Connection>;

const guest = { clientIds: [], tls: { cert: 'missing.pem', key: 'missing.key' } };

class Scene {
  readonly world: World;
  readonly site: Site;
  readonly observer: Client;

  constructor(world: World) {
    this.world = world;
    this.site = new Site(world, [1]);
    this.observer = this.client('observer');
  }

  client(name: string): Client {
    return this.world.start(name, () => openConnection(this.site.config, guest));
  }

  look<Answer>(action: (store: RaftkvsStore) => Promise<Answer>): Promise<Answer> {
    return this.observer.call(({ store }) => action(store));
  }

  async keys(): Promise<string[]> {
    return (await this.look((store) => store.list())).map(([key]) => key);
  }

  /** Starts to wait for the lock `job`, and returns once the contender's key exists. */
  async contend(client: Client, options: LockOptions = {}) {
    const count = (await this.keys()).length;
    const state = {
      isHeld: false,
      lock: client.call(({ store }) => store.lock('job', { ttlSeconds: 2, ...options })),
    };
    state.lock.then(
      () => (state.isHeld = true),
      () => undefined,
    );
    await this.world.until(async () => (await this.keys()).length > count);
    return state;
  }

  cutOff(client: Client, oneWay = false): void {
    this.world.partition([this.site.server(1)], [client], { milliseconds: Infinity, oneWay });
  }

  async requireNothingLeft(): Promise<void> {
    const leases = await this.observer.call(({ operations }) => operations.execute({ op: 'leases' }));
    expect([await this.keys(), leases]).toMatchObject([[], { ids: [] }]);
  }
}

function scenario(title: string, play: (scene: Scene, world: World) => Promise<void>): void {
  it(title, () => simulate({ spec: false, faults: [], seeds: 1 }, (world) => play(new Scene(world), world)));
}

const coded = (code: string) => ({ code: `RAFTKVS_${code}` });

/** Lets a test decide what becomes of each of a client's operations. */
async function intercept(
  client: Client,
  handle: (operation: Operation, send: () => Promise<unknown>) => Promise<unknown>,
) {
  const { operations } = await client.result();
  const execute = operations.execute.bind(operations);
  Object.assign(operations, {
    execute: (operation: Operation) => handle(operation, () => execute(operation)),
  });
}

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
    const [holder, client] = [scene.client('holder'), scene.client('client')];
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
