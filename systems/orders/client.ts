/** The provider's client library. A real provider has its own. */
import { Answer, Receipt } from '../../generated/orders/orders.ts';
import type { Command } from '../../generated/orders/orders.ts';

/** A function that rejects may have had its effect. */
export interface Provider {
  readonly charge: (command: Command, signal: AbortSignal) => Promise<Answer>;
  readonly ship: (command: Command, signal: AbortSignal) => Promise<Answer>;
  readonly refund: (command: Command, signal: AbortSignal) => Promise<Receipt>;
}

export function providerAt(url = 'http://127.0.0.1:7690'): Provider {
  const base = new URL(url);
  const post = async (path: string, command: Command, signal: AbortSignal): Promise<unknown> => {
    const headers = { 'content-type': 'application/json' };
    const body = JSON.stringify(command);
    const response = await fetch(new URL(path, base), { method: 'POST', headers, body, signal });
    const text = await response.text();
    if (!response.ok) throw new Error(`the provider answered ${path} with status ${response.status}`);
    return JSON.parse(text);
  };
  return {
    charge: async (command, signal) => Answer.parse(await post('charge', command, signal)),
    ship: async (command, signal) => Answer.parse(await post('ship', command, signal)),
    refund: async (command, signal) => Receipt.parse(await post('refund', command, signal)),
  };
}
