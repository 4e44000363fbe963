/**
 * One client's round trip between two processes on loopback: compiled archetypes over TCP mailboxes, beside the same program on plain `node:net` with
 * lines of JSON. They take turns, so that other load hits both. `make bench-net` runs it; an argument names another build's dist folder.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import type * as Runtime from '../../runtime/index.ts';
import { builtRuntime, compiledSpec } from './built-package.ts';
import { publish } from './page.ts';

interface Message {
  readonly from: string;
  readonly number: number;
  readonly text: string;
}

const requests = 2_000;
const warmUpRounds = 10;
const rounds = 41;

const [, , dist = 'dist', clientAddress] = process.argv;
const rt = await builtRuntime(dist);

function onMessages(socket: Socket, take: (message: Message) => void): void {
  let rest = '';
  socket.setEncoding('utf8').on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) take(JSON.parse(line) as Message);
  });
}

function send(socket: Socket, message: Message): void {
  socket.write(`${JSON.stringify(message)}\n`);
}

const { AClient, AServer } = (await compiledSpec(dist, 'net/echo.tla')) as Record<
  'AClient' | 'AServer',
  Runtime.MPCalArchetype
>;
const hub = await rt.startHub({ listenAddress: '127.0.0.1:0', environment: rt.nodeEnvironment() });

function runner(self: string, archetype: Runtime.MPCalArchetype, peer: string): () => Promise<void> {
  const net = rt.ensureArchetypeRefParam(
    'net',
    rt.newTcpMailboxes({ hub, local: [self], addressOf: () => peer }),
  );
  return () => rt.newMPCalContext(self, archetype, net, rt.defineConstantValue('Requests', requests)).run();
}

async function serve(client: string): Promise<void> {
  const plain = createServer({ noDelay: true }, (socket) =>
    onMessages(socket, ({ number, text }) => send(socket, { from: 'server', number, text })),
  );
  await once(plain.listen(0, '127.0.0.1'), 'listening');
  process.once('disconnect', () => process.exit());
  process.send?.({ address: hub.address, port: (plain.address() as AddressInfo).port });
  await runner('server', AServer, client)();
}

function plainRunner(port: number): () => Promise<void> {
  const socket = createConnection({ port, host: '127.0.0.1', noDelay: true }).unref();
  const ask = (number: number): void =>
    send(socket, { from: 'client', number, text: 'a request of an ordinary size' });
  onMessages(socket, ({ number }) => (number < requests ? ask(number + 1) : socket.emit('done')));
  return async () => {
    ask(1);
    await once(socket, 'done');
  };
}

async function microsecondsPerTrip(run: () => Promise<void>): Promise<number> {
  const start = performance.now();
  await run();
  return (1000 * (performance.now() - start)) / requests;
}

async function compare(): Promise<void> {
  const server = fork(fileURLToPath(import.meta.url), [dist, hub.address ?? '']);
  const [{ address, port }] = (await once(server, 'message')) as [{ address: string; port: number }];
  const runPlain = plainRunner(port);
  const runOurs = runner('client', AClient, address);
  const results: Record<'plain' | 'ours' | 'ratio', number>[] = [];
  for (let round = -warmUpRounds; round < rounds; round += 1) {
    const plain = await microsecondsPerTrip(runPlain);
    const ours = await microsecondsPerTrip(runOurs);
    if (round >= 0) results.push({ plain, ours, ratio: ours / plain });
  }
  const median = (name: 'plain' | 'ours' | 'ratio'): number =>
    results.map((result) => result[name]).sort((a, b) => a - b)[rounds >> 1] ?? NaN;
  const line = `A round trip takes ${median('ours').toFixed(0)} us against ${median('plain').toFixed(0)} us. Both are medians, and the median of the rounds' ratios is ${median('ratio').toFixed(2)}.`;
  console.log(line);
  if (dist === 'dist') publish('round trip', [line]);
  await hub.close();
  server.disconnect();
}

await (clientAddress === undefined ? compare() : serve(clientAddress));
