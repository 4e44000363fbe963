import { openNode } from 'mpcal-ts/runtime';
import { newADesk } from './tickets.js';

/** Starts to sell. `running` resolves when the node closes, and rejects if the desk fails. */
export async function openDesk(listen: string, directory: string) {
  const node = await openNode({ self: 'desk', listen, directory, strict: true });
  const running = node.run(newADesk, { durable: true, params: { seats: 2 } });
  return { node, running };
}
