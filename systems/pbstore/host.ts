import { fieldOf } from 'mpcal-ts/runtime';
import type { Endpoint, SystemNode } from 'mpcal-ts/runtime';
import { model, newAServer, Reply, Request } from '../../generated/pbstore/pbstore.ts';
import type { Store } from '../../generated/pbstore/pbstore.ts';

/** Starts one of at least three servers on a node with a directory. `running` settles when the node closes. */
export async function serve(
  node: SystemNode<string>,
  ids: readonly string[],
): Promise<{ api: Endpoint<Request, Reply>; running: Promise<void> }> {
  const constants = { Servers: new Set(ids) };
  const { initial, schemas } = model(constants);
  const params = {
    api: node.endpoint(Request, Reply),
    net: node.relaxedMailboxes(schemas.Message, { senderOf: (message) => fieldOf(message, 'from') }),
    view: await node.replicated('view', initial.shared, { replicas: ids, schema: schemas.View }),
    store: await node.persistent<Store>('store', { epoch: 0, step: 0, data: {} }),
    beat: node.timer(100),
    silence: node.timer(500, 500),
  };
  return { api: params.api, running: node.run(newAServer, { constants, params }) };
}
