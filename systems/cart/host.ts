import { addWinsSet, newOutputChannel } from 'mpcal-ts/runtime';
import type { Endpoint, SystemNode } from 'mpcal-ts/runtime';
import { Item, Items, newADevice, Request } from '../../generated/cart/cart.ts';

/** Runs one device of the cart until its node closes. `show` gets the items whenever they change. */
export async function openCart(
  node: SystemNode<string>,
  devices: readonly string[],
  show: (items: Items) => void,
): Promise<Endpoint<Request, Items>> {
  const api = node.endpoint(Request, Items);
  const cart = await node.crdt('cart', addWinsSet(Item), { peers: devices, durable: true });
  const screen = newOutputChannel({ schema: Items, consumer: show });
  void node.run(newADevice, { params: { api, cart, screen } });
  return api;
}
