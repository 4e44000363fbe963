import { setTimeout as sleep } from 'node:timers/promises';
import { durationFlag, FlagError, idFlag } from '../shared/flags.ts';
import type { Flag } from '../shared/flags.ts';
import { exitCodes, runProgram } from '../shared/program.ts';
import { explain, nodeAddresses, nodesFlag } from './command-line.ts';
import { withLock } from './nodes.ts';

const usage = `Acquires the lock, holds it for a while and releases it.

  --nodes SERVER,CLIENT,...  HOST:PORT of the server, then of each client
  --id ID                    this client's number, from 1
  --hold DURATION            time to hold the lock (default: 1s)`;

const flags: readonly Flag[] = [
  nodesFlag,
  { name: 'id', aliases: [], kind: 'text' },
  { name: 'hold', aliases: [], kind: 'text' },
];

await runProgram({ name: 'locksvc-client', usage, flags, explain }, async (values) => {
  const addresses = nodeAddresses(values);
  const id = idFlag(values, 'id', '--id ID');
  if (id >= addresses.length) throw new FlagError(`--nodes has no address for client ${id}`);
  const hold = durationFlag(values, 'hold') ?? 1000;
  await withLock(id, addresses, async () => {
    console.log(`client ${id} holds the lock`);
    await sleep(hold);
  });
  console.log(`client ${id} released the lock`);
  return exitCodes.ok;
});
