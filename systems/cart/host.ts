import { newOutputChannel } from 'mpcal-ts/runtime';
import type { Endpoint, SystemNode } from 'mpcal-ts/runtime';
import { Items, newADevice } from '../../generated/cart/cart.ts';
import type { Request } from '../../generated/cart/cart.ts';

/** Runs one device of the cart until its node closes. `show` gets the items whenever they change. */
export async function openCart(
  node: SystemNode<string>,
  devices: readonly string[],
  show: (items: Items) => void,
): Promise<Endpoint<Request, Items>> {
  const screen = newOutputChannel({ schema: Items, consumer: show });
  const { resources } = await node.start(newADevice, {
    params: { cart: { name: 'cart', peers: devices }, screen },
  });
  return resources.api;
}
