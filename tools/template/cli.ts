import { buySeat } from './customer.js';
import { openDesk } from './desk.js';

const [role, name = 'ada'] = process.argv.slice(2);
const { DESK = '127.0.0.1:7400' } = process.env;

if (role === 'desk') {
  const { node, running } = await openDesk(DESK, 'data');
  process.once('SIGINT', () => void node.close());
  console.log(`The desk is open at ${node.address}`);
  await running;
} else {
  console.log(await buySeat(name, DESK));
}
