/** A node that starts by itself cannot see whether the other replicas have data. */
import { expect, it } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { moduleOf, plan, run, Supervised } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

const counter = moduleOf(
  specOf(`archetype A(ref n) { a: n := n + 1 } variables count = 0;
    process (P \\in 1..2) == instance A(ref count) mapping @1 via Replicated;`),
);
const addresses = 'nodes: { 1: { address: "127.0.0.1:1" }, 2: { address: "127.0.0.1:2" } }';

/** The messages of `--node 2` before it starts the node, which never opens a socket. */
async function messagesOfOneNode(data: string, module = counter, yaml = addresses): Promise<string> {
  const deployment = await plan(module, { yaml, settings: { data } });
  const supervised = new Supervised(deployment, { node: '2' }, (child) => child.exit(1, null));
  await supervised.result;
  return supervised.error;
}

it('only a replica that starts by itself and without data is warned of a second history', async () => {
  const data = temporaryFolder();
  const warning = 'starts a new replica of count';
  expect(await messagesOfOneNode(data)).toContain(warning);
  expect((await run(counter, { settings: { data } })).error).not.toContain(warning);
  expect(await messagesOfOneNode(data)).not.toContain(warning);
});

it('a new replica is warned although its node has other data', async () => {
  const withReplicas = (ids: string): object =>
    moduleOf(
      specOf(`archetype A(ref n) { a: n := n + 1 } archetype B(ref n) { b: n := n + 1 } variables count = 0;
        process (Q \\in 1..2) == instance B(0) mapping @1 via Persistent;
        process (P \\in ${ids}) == instance A(ref count) mapping @1 via Replicated;`),
    );
  const data = temporaryFolder();
  await run(withReplicas('{3}'), { settings: { data }, yaml: 'nodes: { 1: { processes: [1, 3] } }' });
  const yaml = `nodes: { 1: { address: "127.0.0.1:1", processes: [1, 3] }, 2: { address: "127.0.0.1:2", processes: [2, 4] } }`;
  expect(await messagesOfOneNode(data, withReplicas('{3, 4}'), yaml)).toContain(
    'starts a new replica of count',
  );
});
