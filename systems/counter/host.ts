import type { SystemNode } from 'mpcal-ts/runtime';
import { model, newANode } from '../../generated/counter/counter.ts';

/** Adds 1 to the shared counter `times` times, and resolves to the total once all nodes have done so. */
export async function count(
  node: SystemNode<string>,
  ids: readonly string[],
  times: number,
): Promise<number> {
  const constants = { Nodes: new Set(ids), Times: times };
  const { initial, schemas } = model(constants);
  const counter = await node.replicated('counter', initial.shared, {
    replicas: ids,
    schema: schemas.Counter,
  });
  await node.run(newANode, { constants, params: { counter } });
  return counter.data.total;
}
