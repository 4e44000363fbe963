import type { SystemNode } from 'mpcal-ts/runtime';
import { Answer, Command, newAOrder, Receipt, Signal, State } from '../../generated/orders/orders.ts';
import type { Provider } from './client.ts';

export const openOrders = (node: SystemNode, provider: Provider, patienceMilliseconds: number) =>
  node.instances('order', newAOrder, {
    constants: { Attempts: 3, Pause: 500, Patience: patienceMilliseconds },
    params: () => ({
      api: node.endpoint(Signal, State),
      charge: node.task(provider.charge, { input: Command, output: Answer, timeoutMilliseconds: 5000 }),
      ship: node.task(provider.ship, { input: Command, output: Answer, timeoutMilliseconds: 5000 }),
      refund: node.task(provider.refund, { input: Command, output: Receipt, timeoutMilliseconds: 5000 }),
      clock: node.clock,
    }),
    retentionMilliseconds: 30 * 86_400_000,
  });
