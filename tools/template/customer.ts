import { openNode } from 'mpcal-ts/runtime';
import { newACustomer } from './tickets.js';

/** Asks the desk until it answers. */
export async function buySeat(name: string, desk: string): Promise<string> {
  const node = await openNode({ self: name, peers: { desk }, strict: true });
  const { resources, running } = await node.start(newACustomer, { params: { timeout: 500 } });
  await running;
  await node.close();
  const answer = await resources.ticket.receive();
  return answer.status === 'sold' ? `Seat ${answer.seat}` : 'Sold out';
}
