/** A node opens no directory but its own, although it takes its id from there. */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { temporaryFolder } from '../cli/harness.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { moduleOf, run } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

const counters = moduleOf(
  specOf(
    `archetype A(ref n, ref out) { a: n := n + 1; out := n }
    process (P \\in Ids) == instance A(0, <<>>) mapping @1 via Persistent mapping @2 via OutputChannel;`,
    'CONSTANT Ids',
  ),
);
const shared = moduleOf(
  specOf(
    `archetype A(ref n, ref out) { a: n := n + 1; out := n }
    variables count = 0;
    process (P \\in Ids) == instance A(ref count, <<>>) mapping @1 via Persistent mapping @2 via OutputChannel;`,
    'CONSTANT Ids',
  ),
);

/** The variable has the option `name`, since a default name has a guard of its own. */
async function countIn(data: string, ids: string, nodes = '{}', module = counters): Promise<unknown[]> {
  const yaml = `constants: { Ids: [${ids}] }\nnodes: ${nodes}\narchetypes: { A: { params: { n: { name: total } } } }`;
  return (await run(module, { settings: { data }, yaml })).values;
}

it('two directories that were swapped are refused, and work again in their places', async () => {
  const data = temporaryFolder();
  const swap = (): void => {
    renameSync(join(data, '1'), join(data, 'spare'));
    renameSync(join(data, '2'), join(data, '1'));
    renameSync(join(data, 'spare'), join(data, '2'));
  };
  await countIn(data, '1, 2');
  swap();
  await expect(countIn(data, '1, 2')).rejects.toThrow(
    /1: the directory belongs to the id 2, which runs on the node 2, and not on 1.\n.*2: the directory belongs to the id 1/,
  );
  swap();
  expect(await countIn(data, '1, 2')).toEqual([2, 2]);
});

it("a copy of another node's directory is refused", async () => {
  const data = temporaryFolder();
  await countIn(data, '1, 2');
  rmSync(join(data, '1'), { recursive: true });
  cpSync(join(data, '2'), join(data, '1'), { recursive: true });
  await expect(countIn(data, '1, 2')).rejects.toThrow('1: the directory belongs to the id 2');
});

it('the directory of a node that has left the spec is refused for another', async () => {
  const data = temporaryFolder();
  await countIn(data, '3');
  renameSync(join(data, '3'), join(data, '1'));
  await expect(countIn(data, '1')).rejects.toThrow(
    '1: the directory belongs to the id 3 of the node 3, but the node 1 has the id 1.',
  );
});

it('a node keeps its directory under a new name, and after its first process has left', async () => {
  const data = temporaryFolder();
  await countIn(data, '1, 2', '{ old: { processes: [P] } }', shared);
  renameSync(join(data, 'old'), join(data, 'main'));
  const nodes = '{ main: { processes: [P] } }';
  await countIn(data, '1, 2', nodes, shared);
  expect(await countIn(data, '2', nodes, shared)).toEqual([5]);
  expect(await countIn(data, '2', nodes, shared)).toEqual([6]);
});
