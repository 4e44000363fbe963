import { exitCodes, runProgram, stopSignal } from '../shared/program.ts';
import { explain, nodeAddresses, nodesFlag } from './command-line.ts';
import { openServer } from './nodes.ts';

const usage = `Serves one lock until SIGINT or SIGTERM.

  --nodes SERVER,CLIENT,...  HOST:PORT of the server, then of each client`;

await runProgram({ name: 'locksvc-server', usage, flags: [nodesFlag], explain }, async (values) => {
  const addresses = nodeAddresses(values);
  const { node, serve } = await openServer(addresses);
  const closed = stopSignal().then(() => node.close());
  console.log(`listening at ${addresses[0]}`);
  await Promise.all([serve(), closed]);
  return exitCodes.ok;
});
