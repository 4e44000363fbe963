/** The server of systems/orders as a process, with the mock provider in the test's own. */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { serve } from '@hono/node-server';
import type { Instance } from 'mpcal-ts/runtime';
import { expect, onTestFinished } from 'vitest';
import type { Order, State } from '../../../generated/orders/orders.ts';
import { Books, providerApp } from '../../../systems/orders/books.ts';
import type { Answering } from '../../../systems/orders/books.ts';
import { Programs } from '../programs.ts';

export interface Server {
  readonly child: ChildProcess;
  send(method: string, id: string, body?: unknown): Promise<[status: number, body: unknown]>;
  reaches(id: string, state: State): Promise<void>;
}

type Program = `server${string}`;

export class Shop extends Programs<Program> {
  readonly books = new Books();
  isAnswered: Answering = () => true;

  static async create(env: Readonly<Record<string, string>> = {}): Promise<Shop> {
    const shop = new Shop('orders', { DATABASE_URL: '', DATA: 'FOLDER/data', PORT: '0', ...env });
    const app = providerApp(shop.books, (...request) => shop.isAnswered(...request));
    const provider = serve({
      fetch: app.fetch,
      hostname: '127.0.0.1',
      port: 0,
      overrideGlobalObjects: false,
    });
    onTestFinished(() => void provider.close());
    await once(provider, 'listening');
    shop.env['PROVIDER'] = `http://127.0.0.1:${(provider.address() as AddressInfo).port}`;
    return shop.bundle('server');
  }

  async startServer(program: Program = 'server', env: NodeJS.ProcessEnv = {}): Promise<Server> {
    const child = this.start(program, env);
    const url = (await this.greeting(child)).trim().split(' ')[1];
    const send: Server['send'] = async (method, id, body) => {
      const text = typeof body === 'string' ? body : JSON.stringify(body);
      const headers = { 'content-type': 'application/json' };
      // `fetch` would take most of a campaign's time.
      const response = await new Promise<IncomingMessage>((resolve, reject) =>
        request(`${url}/${encodeURIComponent(id)}`, { method, headers }, resolve)
          .on('error', reject)
          .end(text),
      );
      const reply = Buffer.concat(await response.toArray()).toString();
      const isJson = response.headers['content-type']?.includes('json') === true;
      return [Number(response.statusCode), isJson ? JSON.parse(reply) : reply];
    };
    const stateOf = async (id: string) => ((await send('GET', id))[1] as Instance).variables['state'];
    return {
      child,
      send,
      reaches: (id, state) => expect.poll(() => stateOf(id), { message: id }).toBe(state),
    };
  }

  /** Resolves when the next request has taken effect, with a function that lets its answer go. */
  holdAnswer(): Promise<() => void> {
    return new Promise((arrived) => {
      this.isAnswered = () => {
        this.isAnswered = () => true;
        return new Promise((answer) => arrived(() => answer(true)));
      };
    });
  }
}

/** Tests the provider's entry for a finished order. */
export function expectSettled(books: Books, id: string, { cents }: Order, state: unknown): void {
  const entry = books.entries.get(id);
  // An order that has given up on its charge refunds whatever was taken.
  const taken = entry?.chargedCents === 0 ? 0 : cents;
  const expected = {
    declined: { chargedCents: 0, refundedCents: 0, parcels: 0 },
    shipped: { chargedCents: cents, refundedCents: 0, parcels: 1 },
    refunded: { chargedCents: taken, refundedCents: taken, parcels: 0 },
  }[String(state)];
  expect(entry, `${id} is ${String(state)}`).toMatchObject(expected ?? { state: 'a final one' });
}
