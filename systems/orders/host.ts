import type { SystemNode } from 'mpcal-ts/runtime';
import { newAOrder } from '../../generated/orders/orders.ts';
import type { Provider } from './client.ts';

export const openOrders = (node: SystemNode, provider: Provider, patienceMilliseconds: number) =>
  node.instances('order', newAOrder, {
    constants: { Attempts: 3, Pause: 500, Patience: patienceMilliseconds },
    params: () => ({
      charge: { work: provider.charge, timeoutMilliseconds: 5000 },
      ship: { work: provider.ship, timeoutMilliseconds: 5000 },
      refund: { work: provider.refund, timeoutMilliseconds: 5000 },
    }),
    retentionMilliseconds: 30 * 86_400_000,
  });
