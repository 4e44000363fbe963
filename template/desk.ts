import { deskAddress, listen } from './network.js';
import { newADesk } from './tickets.js';

const { self, net } = await listen(deskAddress);
const desk = newADesk({
  self,
  constants: { Desk: self },
  params: { net, seats: 2 },
});

process.on('SIGINT', () => void desk.stop());
console.log(`The desk is open at ${self}`);
try {
  await desk.run();
} finally {
  await desk.close();
}
