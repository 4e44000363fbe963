import { ResourceError, TlaValueError } from 'mpcal-ts/runtime';
import { Order, Signal } from '../../generated/orders/orders.ts';
import type { openOrders } from './host.ts';

type Orders = Awaited<ReturnType<typeof openOrders>>;

/** Passes a broker's message to its order. The result says what to tell the broker. */
export async function deliver(orders: Orders, kind: 'order' | 'signal', id: string, json: string) {
  try {
    const body: unknown = JSON.parse(json);
    if (kind === 'order') await orders.start(id, { order: Order.parse(body) });
    else await orders.call(id, 'api', Signal.parse(body), { signal: AbortSignal.timeout(20_000) });
    return 'acknowledge';
  } catch (error) {
    const code = error instanceof ResourceError ? error.code : undefined;
    const isBad = error instanceof SyntaxError || error instanceof TlaValueError;
    if (isBad || code === 'RESOURCE_BAD_VALUE') return 'reject';
    // A failed or stopped order may still need its signal.
    const order = code === 'INSTANCE_ENDED' ? await orders.get(id).catch(() => undefined) : undefined;
    return order?.status === 'finished' ? 'acknowledge' : 'redeliver';
  }
}
