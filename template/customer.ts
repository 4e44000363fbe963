import { newOutputChannel, openNode } from 'mpcal-ts/runtime';
import { Answer, newACustomer } from './tickets.js';

/** Asks the desk until it answers. */
export async function buySeat(name: string, desk: string): Promise<string> {
  const node = await openNode({ self: name, peers: { desk } });
  const net = node.relaxedMailboxes(Answer);
  const ticket = newOutputChannel({ schema: Answer });
  await node.run(newACustomer, {
    params: { net, timeout: node.timer(500), ticket },
  });
  await node.close();
  const answer = await ticket.receive();
  return answer.status === 'sold' ? `Seat ${answer.seat}` : 'Sold out';
}
