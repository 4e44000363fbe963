/**
 * The cost of one change of a set, by the size of the set. Two durable replicas talk over loopback, and store in memory.
 * Each change is a section that reads the set afterwards, and the next one waits until the peer has it.
 */
import assert from 'node:assert/strict';
import type * as Runtime from '../../runtime/index.ts';
import { builtRuntime, compiledSpec } from './built-package.ts';
import { publish, tableHead, tableRow } from './page.ts';

type Replica = Runtime.Crdt<Set<Runtime.Plain>, Runtime.SetCommand>;

const sizes = [1_000, 100_000];
const changes = 2_000;

const rt = await builtRuntime('dist');
const spec = (await compiledSpec('dist', 'crdt/edit.tla')) as Record<
  'newAFill' | 'newAEdit',
  (
    bindings: { self: number; params: object },
    ...configs: Runtime.MPCalContextConfig[]
  ) => Runtime.MPCalContext
>;

async function measure(type: typeof rt.addWinsSet, size: number): Promise<readonly number[]> {
  const environment = rt.nodeEnvironment();
  const hubs = await Promise.all(
    [0, 1].map(() => rt.startHub({ environment, listenAddress: '127.0.0.1:0' })),
  );
  const addressOf = (id: Runtime.Value): string | undefined => hubs[Number(id)]?.address;
  let diskBytes = 0;
  const [own, peer] = (await Promise.all(
    hubs.map((hub, self) => {
      const memory = rt.newMemoryStorage();
      const write = (batch: readonly Runtime.StorageOperation[]): Promise<void> => {
        for (const one of batch) diskBytes += one.key.length + (one.kind === 'put' ? one.value.length : 0);
        return memory.write(batch);
      };
      const storage = { write, entries: memory.entries.bind(memory), close: memory.close.bind(memory) };
      const store = new rt.DurableStore(storage, new rt.Scheduler(environment));
      return rt.newCrdt(type(), { hub, self, peers: [0, 1], addressOf, store });
    }),
  )) as [Replica, Replica];
  let onMerge = (): void => undefined;
  peer.park({ wake: () => onMerge() });
  const reach = async (count: number): Promise<void> => {
    while (rt.asSet(peer.value).size !== count) await new Promise<void>((resolve) => (onMerge = resolve));
  };
  await spec.newAFill({ self: 0, params: { set: own, size } }).run();
  await reach(size);

  const api = rt.newEndpoint();
  const context = spec.newAEdit({ self: 0, params: { set: own, api } });
  void context.run();
  const totals = (): number[] => {
    const { user, system } = process.cpuUsage();
    return [hubs.reduce((sum, { counters }) => sum + counters.bytesOut, 0), diskBytes, user + system];
  };
  const before = totals();
  for (let count = 0; count < changes; count += 1) {
    const isAdd = count % 2 === 0;
    const expected = size + Number(isAdd);
    assert.equal(await api.call({ cmd: isAdd ? 1 : 2, elem: 1_000_000 + (count >> 1) }), expected);
    await reach(expected);
  }
  const costs = totals().map((total, index) => Math.round((total - (before[index] ?? 0)) / changes));
  await Promise.all([context.close(), peer.close()]);
  await hubs[1]?.close();
  return costs;
}

// Warms up the compiler.
for (let turn = 0; turn < 2; turn += 1) await measure(rt.addWinsSet, 1_000);
const rows = [];
for (const [name, type] of [
  ['add-wins', rt.addWinsSet],
  ['last-writer-wins', rt.lastWriterWinsSet],
] as const)
  for (const size of sizes) rows.push([name, size.toLocaleString('en'), ...(await measure(type, size))]);
const heads = ['set', 'elements', 'bytes sent', 'bytes stored', 'CPU time (us)'];
const lines = [...tableHead(heads), ...rows.map((row) => tableRow(row.map(String)))];
console.log(lines.join('\n'));
publish('crdt', lines);
