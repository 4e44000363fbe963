/** The harness's end of `probe.ts`: it measures the programs that a subject has started. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import type { ProcessReading } from './process-gauge.ts';

interface Probe {
  readonly socket: Socket;
  readonly answers: AsyncIterator<string>;
}

export interface Probes {
  /** The arguments that make Node load the probe. */
  readonly nodeArguments: readonly string[];
  /** A reading of each process, by a name such as `server.js #2`. Rejects if one has ended. */
  read(): Promise<Map<string, ProcessReading>>;
  close(): void;
}

/** Writes the probe into `folder` as JavaScript, so that a built program needs no loader for it. */
export async function listenForProbes(folder: string): Promise<Probes> {
  const outfile = join(folder, 'probe.mjs');
  const entryPoints = [fileURLToPath(new URL('probe.ts', import.meta.url))];
  await build({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });

  const probes: Probe[] = [];
  const server = createServer((socket) => {
    const lines = createInterface(socket).on('error', () => lines.close());
    probes.push({ socket, answers: lines[Symbol.asyncIterator]() });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;

  async function ask({ socket, answers }: Probe, index: number): Promise<[string, ProcessReading]> {
    socket.write('\n');
    const answer = await answers.next();
    if (answer.done === true) throw new Error(`Process #${index + 1} of the subject has ended.`);
    const { program, ...reading } = JSON.parse(answer.value) as ProcessReading & { program: string };
    return [`${program} #${index + 1}`, reading];
  }

  return {
    // raftkvs gives V8's other threads a low priority, so a collection would wait for them on a busy machine.
    nodeArguments: ['--single-threaded-gc', '--import', `${pathToFileURL(outfile).href}?port=${port}`],
    read: async () => new Map(await Promise.all(probes.map(ask))),
    close() {
      server.close();
      for (const { socket } of probes) socket.destroy();
    },
  };
}
