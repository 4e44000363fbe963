/** A mock of the payment and shipping provider. It keeps its books in memory. */
import { sValidator } from '@hono/standard-validator';
import { Hono } from 'hono';
import { Command } from '../../generated/orders/orders.ts';
import type { Answer } from '../../generated/orders/orders.ts';

const actions = ['charge', 'ship', 'refund'] as const;
export type Action = (typeof actions)[number];

/** The provider declines to charge more than this, and to ship this item. */
export const limitCents = 100_000;
export const soldOutItem = 'unicorn';

/** Everything that was done under one key. */
export interface Entry {
  chargedCents: number;
  refundedCents: number;
  parcels: number;
  /** The requests that have arrived, repetitions included. */
  readonly requests: Action[];
}

export class Books {
  readonly entries = new Map<string, Entry>();
  private readonly answers = new Map<string, Answer>();

  /** A repetition changes nothing, and gets the first answer again. */
  apply(action: Action, command: Command): Answer {
    const { key } = command;
    const entry = this.entries.get(key) ?? { chargedCents: 0, refundedCents: 0, parcels: 0, requests: [] };
    this.entries.set(key, entry);
    entry.requests.push(action);
    const answer = this.answers.get(`${action} ${key}`) ?? book(entry, action, command);
    this.answers.set(`${action} ${key}`, answer);
    return answer;
  }
}

function book(entry: Entry, action: Action, { order }: Command): Answer {
  if (action === 'charge') {
    // A charge that has timed out can arrive after its refund.
    if (order.cents > limitCents || entry.requests.includes('refund')) return 'declined';
    entry.chargedCents += order.cents;
  } else if (action === 'ship') {
    if (order.item === soldOutItem) return 'declined';
    entry.parcels += 1;
  } else entry.refundedCents += entry.chargedCents;
  return 'done';
}

/** Runs after a request has taken effect. It may delay the answer, or return false to lose it. */
export type Answering = (action: Action, key: string) => boolean | Promise<boolean>;

export function providerApp(books: Books, isAnswered: Answering): Hono {
  const app = new Hono().get('/books', (c) => c.json(Object.fromEntries(books.entries)));
  for (const action of actions) {
    app.post(`/${action}`, sValidator('json', Command), async (c) => {
      const command = c.req.valid('json');
      const answer = books.apply(action, command);
      return (await isAnswered(action, command.key)) ? c.json(answer) : c.body(null, 504);
    });
  }
  return app;
}
