/** Instances in a directory. */
import { openNode } from '../../../runtime/index.ts';
import { runOrders } from '../orders.ts';
import type { Subject } from '../subject.ts';

export const start: Subject = async (site) => {
  const node = await openNode({ self: 1, directory: site.directory });
  site.atEnd(() => node.close());
  const turnOver = await runOrders(site, [{ node, shipments: () => undefined }]);
  return { turnOver, dataDirectory: site.directory };
};
