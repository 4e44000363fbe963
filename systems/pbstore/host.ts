import { fieldOf } from 'mpcal-ts/runtime';
import type { Endpoint, SystemNode } from 'mpcal-ts/runtime';
import { newAServer } from '../../generated/pbstore/pbstore.ts';
import type { Reply, Request } from '../../generated/pbstore/pbstore.ts';

/** Starts one of at least three servers on a node with a directory. `running` settles when the node closes. */
export async function serve(
  node: SystemNode<string>,
  ids: readonly string[],
): Promise<{ api: Endpoint<Request, Reply>; running: Promise<void> }> {
  const { resources, running } = await node.start(newAServer, {
    constants: { Servers: new Set(ids) },
    params: {
      net: { senderOf: (message) => fieldOf(message, 'from') },
      view: { name: 'view' },
      store: { name: 'store' },
      beat: 100,
      silence: { milliseconds: 500, offsetMilliseconds: 500 },
    },
  });
  return { api: resources.api, running };
}
