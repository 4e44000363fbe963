/** A directory that moves between the launcher and a host program never restarts a durable archetype in silence. */
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { DurableOptions, DurableStore, Endpoint } from '../../runtime/index.ts';
import { writeContents } from '../../runtime/node/inventory.ts';
import { temporaryFolder } from '../cli/harness.ts';
import { testNode } from '../runtime/node/fixtures.ts';
import type { Factory } from '../runtime/node/fixtures.ts';
import { useVirtualTime } from '../virtual-time.ts';
import { moduleOf, run } from './in-process.ts';
import type { Supervised } from './in-process.ts';
import { specOf } from './specs.ts';

useVirtualTime();

const tally = moduleOf(
  specOf(`archetype A(ref api) variables count = 0; {
      a: while (TRUE) with (c = api) { count := count + 1; api := [id |-> c.id, reply |-> count] } }
    process (P = 1) == instance A(NewEndpoint({1}, 1)) mapping @1 via Endpoint;`),
);

function launched(data: string, yaml = ''): Promise<Supervised> {
  return run(tally, { settings: { data, archetypes: { A: { durable: true } } }, yaml }, 0, { call: 1 });
}

async function hosted(
  directory: string,
  durable: true | DurableOptions,
): Promise<{ readonly count: unknown; readonly warnings: readonly string[] }> {
  const node = await testNode({ self: 1, directory });
  try {
    const { resources } = await node.start((tally as { newA: Factory }).newA, { durable } as never);
    const count = await (resources as { api: Endpoint }).api.call(1);
    return { count, warnings: node.warnings.map(({ message }) => message) };
  } finally {
    await node.close();
  }
}

describe('a host on a directory of the launcher', () => {
  it('is refused under the default name, and resumes under the name in the message', async () => {
    const data = temporaryFolder();
    await launched(data);
    await expect(hosted(join(data, '1'), true)).rejects.toThrow('pass durable: { name: "A(1)" }');
    expect(await hosted(join(data, '1'), { name: 'A(1)' })).toEqual({ count: 2, warnings: [] });
    expect((await launched(data)).values).toEqual([3]);
  });

  it('is warned if it opens the whole data folder, and the launcher still resumes its own data', async () => {
    const data = temporaryFolder();
    await launched(data);
    expect((await hosted(data, true)).warnings).toEqual([expect.stringContaining('pass its own directory')]);
    const { values, error } = await launched(data);
    expect([values, error]).toEqual([[2], expect.stringContaining('resumes only the directories in it')]);
  });

  it('is warned once if it chooses another name, and both states then continue', async () => {
    const data = temporaryFolder();
    await launched(data);
    expect(await hosted(join(data, '1'), { name: 'main' })).toEqual({
      count: 1,
      warnings: [expect.stringContaining('it is stored under the name A(1)')],
    });
    expect(await hosted(join(data, '1'), true)).toEqual({ count: 2, warnings: [] });
    expect((await launched(data)).values).toEqual([2]);
  });
});

describe('the launcher on a directory of a host', () => {
  it.each([
    ['is new to it', false],
    ['has a list without that archetype', true],
  ])('refuses to restart a durable archetype if the directory %s', async (_, isListed) => {
    const data = temporaryFolder();
    await hosted(join(data, '1'), true);
    if (isListed) {
      const node = await testNode({ self: 1, directory: join(data, '1') });
      await writeContents(node.store as DurableStore, { entries: [], formOfIds: 'strings', fileLines: [] });
      await node.close();
    }
    const refusal = await launched(data).catch(String);
    expect(refusal).toContain('A host program has stored A(1) under the name main');
    const remedy = /leaveBehind: .*/.exec(refusal as string)?.[0];
    expect((await launched(data, remedy)).values).toEqual([1]);
    expect((await launched(data)).values).toEqual([2]);
  });

  it('resumes the state under its own name, and warns once that it cannot tell of other data', async () => {
    const data = temporaryFolder();
    await hosted(join(data, '1'), { name: 'A(1)' });
    const first = await launched(data);
    expect(first.values).toEqual([2]);
    expect(first.error).toContain('This run opens only the durable archetype A(1).');
    expect((await launched(data)).error).not.toContain('list of contents');
  });

  it('warns if no node uses the directory', async () => {
    const data = temporaryFolder();
    await hosted(join(data, 'node-1'), true);
    expect((await launched(data)).error).toMatch(/node-1 has data .* No node of this run uses/);
  });

  it('warns if the directory is passed as the data folder', async () => {
    const data = temporaryFolder();
    await hosted(data, true);
    expect((await launched(data)).error).toContain('is the directory of one node');
  });
});
