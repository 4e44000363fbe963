import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

export interface Relay {
  /** The database's URL, by way of the relay. */
  readonly url: string;
  /** Stops passing on anything, until `mend`. Neither side learns that the other has closed. */
  hold(): void;
  /** Holds the answers from the moment that a request contains `text`. */
  holdAnswersAfter(text: string): void;
  /** Does what `hold` does, in the middle of the next request that contains `text`. Resolves then. */
  holdWithin(text: string): Promise<void>;
  mend(): void;
  /** Ends the present connections: at both ends, or only at the server's. */
  cut(where?: 'server'): void;
  close(): Promise<void>;
}

/** A network between a process and its database, which the test can break. The latency is for a round trip. */
export async function startRelay(databaseUrl: string, latencyMilliseconds = 0): Promise<Relay> {
  const target = new URL(databaseUrl);
  const links = new Set<readonly [client: Socket, server: Socket]>();
  const held: Record<'requests' | 'answers', (() => unknown)[] | undefined> = {
    requests: undefined,
    answers: undefined,
  };
  let trigger: string | undefined;
  let tear: { readonly text: string; readonly resolve: () => void } | undefined;
  const hold = (): void => {
    held.requests ??= [];
    held.answers ??= [];
  };
  const carry = (from: Socket, to: Socket, what: keyof typeof held): void => {
    const pass = (action: () => unknown): unknown => {
      const send = latencyMilliseconds === 0 ? action : () => setTimeout(action, latencyMilliseconds / 2);
      return held[what]?.push(send) ?? send();
    };
    from.on('data', (bytes: Buffer) => {
      const at = tear !== undefined && what === 'requests' ? bytes.lastIndexOf(tear.text) + 1 : 0;
      if (at > 0) {
        pass(() => to.write(bytes.subarray(0, at)));
        hold();
        tear?.resolve();
        tear = undefined;
      }
      pass(() => to.write(bytes.subarray(at)));
    });
    from.on('close', () => pass(() => to.end()));
    from.on('error', () => {});
  };
  const listener = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: target.hostname, port: Number(target.port || 5432), noDelay: true });
    const link = [client, server] as const;
    links.add(link);
    client.on('data', (bytes) => {
      if (trigger !== undefined && bytes.includes(trigger)) held.answers ??= [];
    });
    carry(client, server, 'requests');
    carry(server, client, 'answers');
  });
  await new Promise<void>((resolve) => listener.listen(0, '127.0.0.1', resolve));
  const url = new URL(databaseUrl);
  url.host = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const cut: Relay['cut'] = (where) => {
    for (const link of links) for (const socket of link.slice(where === 'server' ? 1 : 0)) socket.destroy();
    if (where === undefined) links.clear();
  };
  return {
    url: url.href,
    cut,
    hold,
    holdWithin: (text) => new Promise((resolve) => (tear = { text, resolve })),
    holdAnswersAfter: (text) => void (trigger = text),
    mend() {
      const actions = [...(held.requests ?? []), ...(held.answers ?? [])];
      held.requests = held.answers = trigger = tear = undefined;
      for (const action of actions) action();
    },
    close() {
      cut();
      return new Promise((resolve) => listener.close(() => resolve()));
    },
  };
}
