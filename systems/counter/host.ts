import type { SystemNode } from 'mpcal-ts/runtime';
import { newANode } from '../../generated/counter/counter.ts';

/** Adds 1 to the shared counter `times` times, and resolves to the total once all nodes have done so. */
export async function count(
  node: SystemNode<string>,
  ids: readonly string[],
  times: number,
): Promise<number> {
  const { resources, running } = await node.start(newANode, {
    constants: { Nodes: new Set(ids), Times: times },
    params: { counter: { name: 'counter' } },
  });
  await running;
  return resources.counter.data.total;
}
