import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';

export interface Relay {
  /** The database's URL, by way of the relay. */
  readonly url: string;
  /** Stops passing on anything, until `mend`. Neither side learns that the other has closed. */
  hold(): void;
  /** Holds the answers from the moment that a request contains `text`. */
  holdAnswersAfter(text: string): void;
  mend(): void;
  /** Ends the present connections: at both ends, or only at the server's. */
  cut(where?: 'server'): void;
  close(): Promise<void>;
}

/** A network between a process and its database, which the test can break. */
export async function startRelay(databaseUrl: string): Promise<Relay> {
  const target = new URL(databaseUrl);
  const links = new Set<readonly [client: Socket, server: Socket]>();
  const held: Record<'requests' | 'answers', (() => unknown)[] | undefined> = {
    requests: undefined,
    answers: undefined,
  };
  let trigger: string | undefined;
  const carry = (from: Socket, to: Socket, what: keyof typeof held): void => {
    const pass = (action: () => unknown): unknown => held[what]?.push(action) ?? action();
    from.on('data', (bytes) => pass(() => to.write(bytes)));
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
    hold() {
      held.requests ??= [];
      held.answers ??= [];
    },
    holdAnswersAfter: (text) => void (trigger = text),
    mend() {
      const actions = [...(held.requests ?? []), ...(held.answers ?? [])];
      held.requests = held.answers = trigger = undefined;
      for (const action of actions) action();
    },
    close() {
      cut();
      return new Promise((resolve) => listener.close(() => resolve()));
    },
  };
}
