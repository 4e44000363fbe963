import { afterAll, beforeAll, expect, it } from 'vitest';
import { scenes } from './etcdctl-scenes.ts';
import { Terminal } from './etcdctl.ts';
import { startEtcdStore, startOurProcesses } from './stores.ts';
import type { Store } from './stores.ts';

const stores: Store[] = [];
let terminals: Terminal[] = [];

beforeAll(async () => {
  for (const size of [1, 3]) {
    stores.push(await startEtcdStore(size));
    stores.push(await startOurProcesses(size));
  }
  terminals = stores.map(({ addresses }) => new Terminal(addresses.at(-1) as string));
}, 120_000);

afterAll(() => Promise.all(stores.map((store) => store.stop())));

it.for(Object.keys(scenes))('etcdctl prints the same for raftkvs as for etcd: %s', async (name) => {
  const outcomes = await Promise.allSettled(terminals.map((terminal) => scenes[name]?.(terminal)));
  const [etcd, ours, etcdFollower, ourFollower] = await Promise.all(terminals.map((one) => one.finish()));
  expect.soft(ours, 'with one server').toBe(etcd);
  expect.soft(ourFollower, 'through a follower').toBe(etcdFollower);
  for (const outcome of outcomes) if (outcome.status === 'rejected') throw outcome.reason;
});
