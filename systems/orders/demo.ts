/** Runs the server as a process of its own on LevelDB, beside the mock provider, and follows three orders. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { serve } from '@hono/node-server';
import type { Instance } from 'mpcal-ts/runtime';
import type { Order, Signal, State } from '../../generated/orders/orders.ts';
import { outliveReader } from '../shared/lost-output.ts';
import { Books, providerApp } from './books.ts';

outliveReader();
const folder = mkdtempSync(join(tmpdir(), 'orders-'));
const books = new Books();
let isAnswered = (): boolean | Promise<boolean> => true;
const app = providerApp(books, () => isAnswered());
const provider = serve({ fetch: app.fetch, hostname: '127.0.0.1', port: 0 });
await once(provider, 'listening');

async function startServer(patienceMilliseconds: number) {
  const env = {
    ...process.env,
    DATABASE_URL: '',
    DATA: folder,
    PORT: '0',
    PROVIDER: `http://127.0.0.1:${(provider.address() as { port: number }).port}`,
    PATIENCE: String(patienceMilliseconds),
  };
  const args = [...process.execArgv, fileURLToPath(new URL('server.ts', import.meta.url))];
  const child = spawn(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
  process.once('exit', () => child.kill());
  const stop = (signal: NodeJS.Signals) => Promise.all([once(child, 'exit'), child.kill(signal)]);
  for await (const line of createInterface(child.stdout)) return { url: line.split(' ')[1], stop };
  throw new Error('the server did not start');
}

async function send(method: string, id: string, body?: Order | Signal): Promise<Response> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${server.url}/${id}`, { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${id}: ${await response.text()}`);
  return response;
}

async function reaches(id: string, state: State): Promise<void> {
  while (((await (await send('GET', id)).json()) as Instance).variables['state'] !== state) await sleep(20);
  console.log(`  It is ${state}.`);
}

console.log('Order a: the provider takes the money, but its answer is lost. The order tries again.');
let server = await startServer(3_600_000);
isAnswered = () => books.entries.get('a')?.requests.length !== 1;
await send('PUT', 'a', { item: 'tea', cents: 450 });
await reaches('a', 'paid');
console.log('  The customer confirms.');
await send('POST', 'a', { op: 'confirm' });
await reaches('a', 'shipped');

console.log('Order b: the server is killed during the charge, and starts again.');
const charged = new Promise<void>((resolve) => {
  isAnswered = () => new Promise(() => resolve());
});
await Promise.all([send('PUT', 'b', { item: 'cup', cents: 1200 }), charged]);
await server.stop('SIGKILL');
isAnswered = () => true;
server = await startServer(3_600_000);
await reaches('b', 'paid');
console.log('  The customer confirms.');
await send('POST', 'b', { op: 'confirm' });
await reaches('b', 'shipped');

console.log('Order c: the customer has one second to confirm, and does not.');
await server.stop('SIGTERM');
server = await startServer(1000);
await send('PUT', 'c', { item: 'pot', cents: 3000 });
await reaches('c', 'refunded');

console.log("The provider's books:");
for (const [key, { chargedCents, refundedCents, parcels, requests }] of books.entries) {
  const sums = `${chargedCents} cents charged, ${refundedCents} refunded, ${parcels} shipped`;
  console.log(`  ${key}: ${sums}; requests: ${requests.join(', ')}`);
}
await server.stop('SIGTERM');
provider.close();
rmSync(folder, { recursive: true });
