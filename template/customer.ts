import { newHashMap, newOutputChannel } from 'mpcal-ts/runtime';
import { deskAddress, listen } from './network.js';
import { newACustomer } from './tickets.js';

const { self, net } = await listen('127.0.0.1:0');
const printer = newOutputChannel({
  consumer: (seat) => console.log(seat === 0 ? 'Sold out' : `Seat ${seat}`),
});
const customer = newACustomer({
  self,
  constants: { Desk: deskAddress },
  params: { net, ticket: newHashMap([[self, printer]]) },
});

console.log(`Asking the desk at ${deskAddress}`);
try {
  await customer.run();
} finally {
  await customer.close();
}
