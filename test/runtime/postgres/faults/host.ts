/**
 * Takes the place of systems/orders/host.ts. In version 2 the field `cents` counts tenths of a cent, so no type reveals an
 * amount that is read under the wrong version.
 */
import type { PostgresStorage } from 'mpcal-ts/postgres';
import type { SystemNode } from 'mpcal-ts/runtime';
import { newAOrder } from '../../../../generated/orders/orders.ts';
import type { Command, Order } from '../../../../generated/orders/orders.ts';
import type { Provider } from '../../../../systems/orders/client.ts';
import { book, unitsPerCent } from './ledger.ts';

const version = Number(process.env['VERSION']);

/** Converts an input, a command or the variables of an order from version 1. */
function converted<T>(data: T): T {
  const { order } = data as { order: Order };
  return { ...data, order: { ...order, cents: order.cents * unitsPerCent(2) } };
}

function task<T>(send: (command: Command, signal: AbortSignal) => Promise<T>) {
  const work: typeof send = ({ key, order }, signal) =>
    send({ key, order: { ...order, cents: Math.ceil(order.cents / unitsPerCent(version)) } }, signal);
  return { work, timeoutMilliseconds: 5000 };
}

export function openOrders(node: SystemNode, provider: Provider, patience: number, storage: PostgresStorage) {
  const ledger = storage.statements(book);
  return node.instances('order', newAOrder, {
    constants: { Attempts: 3, Pause: 500, Patience: patience },
    params: () => ({
      charge: task(provider.charge),
      ship: task(provider.ship),
      refund: task(provider.refund),
      ledger,
    }),
    onFailure: (id, error) => console.error(`Parked: ${id}: ${String(error)}`),
    version,
    ...(version === 2 && {
      migrate: (stored) => ({
        ...stored,
        variables: converted(stored.variables),
        calls: stored.calls.map((call) => ({
          ...call,
          variables: { ...call.variables, input: converted(call.variables['input'] ?? {}) },
        })),
      }),
      convert: process.env['CONVERTS'] === 'true' ? { 1: { input: converted } } : {},
    }),
  });
}
