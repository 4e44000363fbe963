import { exitCodes, runProgram, stopSignal } from '../shared/program.ts';
import { explain, nodeAddresses, nodesFlag } from './command-line.ts';
import { openServer } from './nodes.ts';

const usage = `Serves one lock until SIGINT or SIGTERM.

  --nodes SERVER,CLIENT,...  HOST:PORT of the server, then of each client`;

await runProgram({ name: 'locksvc-server', usage, flags: [nodesFlag], explain }, async (values) => {
  const addresses = nodeAddresses(values);
  const server = await openServer(addresses);
  void stopSignal().then(() => server.stop());
  console.log(`listening at ${addresses[0]}`);
  try {
    await server.run();
  } finally {
    await server.close();
  }
  return exitCodes.ok;
});
