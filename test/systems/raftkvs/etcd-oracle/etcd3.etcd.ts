import { once } from 'node:events';
import type { EventEmitter } from 'node:events';
import { Etcd3, EtcdLeaseInvalidError, EtcdLockFailedError } from 'etcd3';
import type { IKeyValue, Watcher } from 'etcd3';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { waitUntil } from '../../../../tools/bench/raftkvs/processes.ts';
import { startEtcdStore, startOurProcesses } from './stores.ts';
import type { Store } from './stores.ts';

const event = (emitter: unknown, name: string): Promise<unknown[]> => once(emitter as EventEmitter, name);

/** Collects a watcher's events, and returns a function that waits for a number of them. */
function eventsOf(watcher: Watcher): (count: number) => Promise<string[]> {
  const events: string[] = [];
  const was = (previous?: IKeyValue): string => (previous ? ` (was ${previous.value})` : '');
  watcher.on('put', ({ key, value }, previous) => events.push(`${key} = ${value}${was(previous)}`));
  watcher.on('delete', ({ key }, previous) => events.push(`${key} deleted${was(previous)}`));
  return (count) =>
    waitUntil(`receiving ${count} events`, 20_000, () => events.length >= count).then(() => events);
}

// The run on etcd shows that these tests expect etcd's behaviour.
describe.for([
  { name: 'raftkvs', start: () => startOurProcesses(3) },
  { name: 'etcd', start: () => startEtcdStore(1) },
])('the package etcd3 on $name', ({ start }) => {
  let store: Store;
  /** With three servers, `one` talks to the leader and `other` to a follower. */
  let one: Etcd3, other: Etcd3;

  beforeAll(async () => {
    store = await start();
    const connect = (hosts = ''): Etcd3 => new Etcd3({ hosts, grpcOptions: { 'grpc.enable_http_proxy': 0 } });
    one = connect(store.addresses[0]);
    other = connect(store.addresses.at(-1));
  }, 120_000);

  afterAll(() => {
    for (const client of [one, other]) client.close();
    return store.stop();
  });

  it('reads, sorts, counts and deletes within a namespace', async () => {
    const space = one.namespace('space/');
    const inner = other.namespace('space/').namespace('in/');
    await one.put('space0').value('outside');
    await space.put('b').value(1);
    await inner.put('a').value(Buffer.from([0xff, 0]));
    expect(await other.get('space/b').number()).toBe(1);
    expect(await space.get('in/a').buffer()).toEqual(Buffer.from([0xff, 0]));
    expect(await space.getAll().sort('Create', 'Descend').keys()).toEqual(['in/a', 'b']);
    expect((await space.put('b').value(2).getPrevious()).value.toString()).toBe('1');
    await space.put('b').touch();
    expect((await space.get('b').exec()).kvs).toMatchObject([{ version: '3', value: Buffer.from('2') }]);
    expect(await space.getAll().count()).toBe(2);
    expect(await space.delete().all()).toMatchObject({ deleted: '2' });
    expect(await other.getAll().prefix('space').strings()).toEqual({ space0: 'outside' });
  });

  it('gives a lock to one holder at a time', async () => {
    const held = await one.lock('lock').acquire();
    await expect(other.lock('lock').acquire()).rejects.toBeInstanceOf(EtcdLockFailedError);
    await held.release();
    const attempts = await Promise.allSettled(
      [one, other, one, other, one, other].map((client) => client.lock('lock').acquire()),
    );
    const holders = attempts.filter((attempt) => attempt.status === 'fulfilled');
    expect(holders).toHaveLength(1);
    await holders[0]?.value.release();
    expect(await other.lock('lock').do(() => one.get('lock').exists())).toBe(true);
    expect(await one.get('lock').exists()).toBe(false);
  });

  it('elects candidates in order, and tells an observer', async () => {
    const observer = await other.election('boss').observe();
    const observed = (value: string | undefined): Promise<void> =>
      waitUntil(`observing ${value}`, 20_000, () => observer.leader() === value);
    const first = await one.election('boss').campaign('first').wait();
    await observed('first');
    const second = other.election('boss').campaign('second');
    const elected = second.wait();
    await event(second, '_isWaiting');
    await first.proclaim('still first');
    await observed('still first');
    expect(await Promise.race([elected, other.election('boss').leader()])).toBe('still first');
    await first.resign();
    await Promise.all([elected, observed('second')]);
    await second.resign();
    await observed(undefined);
    await observer.cancel();
  });

  it('watches keys and prefixes, from now and from a revision', async () => {
    const space = other.namespace('watch/');
    const all = await space.watch().prefix('').withPreviousKV().create();
    const deletes = await space.watch().key('a').only('delete').create();
    const allEvents = eventsOf(all);
    const deleteEvents = eventsOf(deletes);
    const { header } = await one.put('watch/a').value(1);
    await one
      .if('watch/a', 'Value', '==', '1')
      .then(one.put('watch/b').value(2), one.put('watch/a').value(3))
      .commit();
    await one.delete().prefix('watch/');
    const expected = ['a = 1', 'b = 2', 'a = 3 (was 1)', 'a deleted (was 3)', 'b deleted (was 2)'];
    expect(await allEvents(5)).toEqual(expected);
    expect(await deleteEvents(1)).toEqual(['a deleted']);
    await all.cancel();
    const late = space.watch().prefix('').startRevision(header.revision).withPreviousKV().watcher();
    expect(await eventsOf(late)(5)).toEqual(expected);
    await Promise.all([deletes.cancel(), late.cancel()]);
  });

  it('keeps a lease alive, and loses its keys when the renewals stop', async () => {
    const watcher = await one.watch().key('leased').only('delete').create();
    const events = eventsOf(watcher);
    const lease = other.lease(3);
    await lease.put('leased').value('here');
    for (let renewal = 0; renewal < 4; renewal++) await event(lease, 'keepaliveSucceeded');
    expect(await one.get('leased').string()).toBe('here');
    lease.release();
    expect(await events(1)).toEqual(['leased deleted']);
    await expect(lease.keepaliveOnce()).rejects.toBeInstanceOf(EtcdLeaseInvalidError);
    await watcher.cancel();
  });

  it('reports the loss of a lease that another client revokes', async () => {
    const lease = other.lease(60, { autoKeepAlive: false });
    const lost = event(lease, 'lost');
    await one.leaseClient.leaseRevoke({ ID: await lease.grant() });
    await expect(lease.put('lost').value('').exec()).rejects.toBeInstanceOf(EtcdLeaseInvalidError);
    expect(await lost).toEqual([expect.any(EtcdLeaseInvalidError)]);
  });

  it('loses no update in concurrent software transactions', async () => {
    // At its default isolation, etcd3 never commits a write to keys that it has read with different revisions.
    await one.if('from', 'Create', '==', 0).then(one.put('from').value(100), one.put('to').value(0)).commit();
    const transfer = (client: Etcd3, amount: number): Promise<void> =>
      client.stm({ retries: 100 }).transact(async (view) => {
        const from = await view.get('from').number();
        const to = await view.get('to').number();
        await view.put('from').value(Number(from) - amount);
        await view.put('to').value(Number(to) + amount);
      });
    await Promise.all([1, 2, 3, 4, 5, 6, 7, 8].map((amount) => transfer(amount % 2 ? one : other, amount)));
    expect([await one.get('from').number(), await other.get('to').number()]).toEqual([64, 36]);
  });
});
