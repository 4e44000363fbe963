import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import * as rt from '../../../runtime/index.ts';
import { useVirtualTime } from '../../virtual-time.ts';
import { until } from '../../waiting.ts';
import { add, updating } from '../resources/replicated/fixtures.ts';
import { releasedDirectories, testNode } from './fixtures.ts';

useVirtualTime();

/** Nodes on the directories `PREFIX-ID`. A node that is down has the address of one that has no replicas. */
async function group(prefix: string, ids: readonly number[]) {
  const bystander = await testNode({ listen: '127.0.0.1:0' });
  const nodes: Awaited<ReturnType<typeof testNode>>[] = [];
  const peers = (id: rt.Plain) => (nodes[ids.indexOf(Number(id))] ?? bystander).address;
  for (const self of ids)
    nodes.push(await testNode({ self, listen: '127.0.0.1:0', peers, directory: `${prefix}-${self}` }));
  return { nodes, close: () => Promise.all(nodes.map((node) => node.close())) };
}

describe('the directories of a released version', () => {
  it('keep their CRDTs, also after these have been stored in the present form', async () => {
    const prefix = join(releasedDirectories(), 'crdt');
    const views = async (ids: readonly number[]): Promise<unknown[]> => {
      const { nodes, close } = await group(prefix, ids);
      const options = { peers: [1, 2], durable: true, lingerMilliseconds: 0 };
      const view = async (node: rt.SystemNode): Promise<unknown> => {
        const crdts = [
          await node.crdt('visits', rt.growOnlyCounter(), options),
          await node.crdt('cart', rt.addWinsSet(), options),
          await node.crdt('tags', rt.lastWriterWinsSet(), options),
        ];
        for (const crdt of crdts) await crdt.caughtUp({ peers: ids });
        return crdts.map(({ data }) => (typeof data === 'number' ? data : [...data].join())).join(' ');
      };
      return Promise.all(nodes.map(view)).finally(close);
    };
    const merged = '117 rice,tea,Öl milk,salt,tea';
    expect(await views([2])).toEqual(['107 Öl milk,salt,tea,Öl']);
    expect(await views([1, 2])).toEqual([merged, merged]);
    expect(await views([1])).toEqual([merged]);
  });

  it('keep their replicated variable, and count at once', async () => {
    const { nodes } = await group(join(releasedDirectories(), 'replica'), [2, 3]);
    const options = { replicas: [1, 2, 3], lingerMilliseconds: 0 };
    const [, x] = await Promise.all(nodes.map((node) => node.replicated('notes', 0, options)));
    await nodes[1]?.run(
      updating((value) => value),
      { params: { x } },
    );
    expect(x?.data).toMatchObject({ count: 12 });
    // Unpacking has made copies, which that version cannot tell from the originals.
    expect(nodes[1]).toMatchObject({
      warnings: expect.arrayContaining([expect.objectContaining({ code: 'REPLICA_COPIED' })]),
    });
  });

  it("do not give a node another's replica, and stay their owner's", async () => {
    const directory = join(releasedDirectories(), 'replica-2');
    const wrong = await testNode({ self: 1, directory });
    await expect(wrong.replicated('notes', 0, { replicas: [1] })).rejects.toThrow('holds replica 2 of notes');
    await wrong.close();
    expect((await testNode({ self: 2, directory })).self).toBe(2);
  });
});

describe('the copied directory of a replica', () => {
  async function start(prefix: string, ids: readonly number[], trustCopy = false) {
    const { nodes, close } = await group(prefix, ids);
    const options = { replicas: [1, 2, 3], lingerMilliseconds: 0, timeoutMilliseconds: 20, trustCopy };
    const variables = await Promise.all(nodes.map((node) => node.replicated('x', 0, options)));
    const count = async (index: number): Promise<unknown> => {
      await nodes[index]?.run(updating(add), { params: { x: variables[index] } });
      return variables[index]?.data;
    };
    const codes = (): unknown[] =>
      nodes.flatMap(({ warnings }) => warnings.map((warning) => Object(warning).code));
    return { nodes, count, close, codes };
  }

  /** Three replicas that have counted to 3, and a copy of each directory. */
  async function founded(): Promise<readonly [original: string, copy: string]> {
    const [original, copy] = ['original', 'copy'].map((name) => join(releasedDirectories(), name)) as [
      string,
      string,
    ];
    const { count, close } = await start(original, [1, 2, 3]);
    for (const index of [0, 1, 2]) await count(index);
    await close();
    for (const id of [1, 2, 3]) cpSync(`${original}-${id}`, `${copy}-${id}`, { recursive: true });
    return [original, copy];
  }

  it('does not count until the others have admitted it, so no value is given twice', async () => {
    const [original, copy] = await founded();
    const majority = await start(original, [1, 2]);
    expect(await majority.count(0)).toBe(4);
    await majority.close();
    rmSync(`${original}-2`, { recursive: true });
    cpSync(`${copy}-2`, `${original}-2`, { recursive: true });

    const outdated = await start(original, [2, 3]);
    const outcome = outdated.count(1).catch(() => undefined);
    await until(() => outdated.nodes[1]?.['parts'].hub.counters.messagesIn !== 0);
    expect(await Promise.race([outcome, outdated.nodes[1]?.sleep(300)])).toBeUndefined();
    expect(outdated.codes()).toContain('REPLICA_COPIED');
    await Promise.allSettled(outdated.nodes.map((node) => node.close()));
    expect(await (await start(original, [1, 2, 3])).count(1)).toBe(5);
  });

  it('counts with trustCopy, even after a start without it', async () => {
    const [, copy] = await founded();
    await (await start(copy, [1])).close();
    expect(await (await start(copy, [1, 3], true)).count(0)).toBe(4);
  });
});
