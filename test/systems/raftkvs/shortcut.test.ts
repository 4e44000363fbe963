import { expect, it } from 'vitest';
import { formatAddress, nodeEnvironment, parseAddress } from '../../../runtime/index.ts';
import type { Connection, TlsTransport, Transport } from '../../../runtime/index.ts';
import { Shortcut } from '../../../systems/raftkvs/server/shortcut.ts';
import { until } from './cluster.ts';

const own = parseAddress('127.0.0.1:1');
const other = parseAddress('127.0.0.1:2');

/** A shortcut between transports that open no socket, and only note what they should dial. */
async function setUp() {
  const dialled: string[] = [];
  const accepted: Connection[] = [];
  const network = (identity: string) =>
    ({
      identity,
      connect: (address: typeof own) => void dialled.push(formatAddress(address)),
      listen: () => Promise.resolve({ address: own, close: () => Promise.resolve() }),
    }) as unknown as TlsTransport;
  const shortcut = new Shortcut(formatAddress(own), nodeEnvironment());
  const server = shortcut.serving(network('server')) as Transport;
  const listener = await server.listen(own, (connection) => accepted.push(connection));
  return { dialled, accepted, listener, client: shortcut.dialling(network('client')) as Transport };
}

function eventsOf(connection: Connection): string[] {
  const events: string[] = [];
  connection.start({
    onOpen: () => events.push('open'),
    onData: (bytes) => events.push(Buffer.from(bytes).toString()),
    onDrain: () => undefined,
    onClose: (cause) => events.push(cause),
  });
  return events;
}

it("a gateway reaches its own server in memory, in order, and with the server's certificate", async () => {
  const { dialled, accepted, client } = await setUp();
  const near = client.connect(own);
  const answers = eventsOf(near);
  await until('the connection', () => accepted.length > 0);
  const far = accepted[0] as Connection;
  const requests = eventsOf(far);
  for (const text of ['a', 'b']) near.write(Buffer.from(text));
  far.write(Buffer.from('c'));
  await until('the answer', () => answers.length === 2);
  near.end();
  await until('the end', () => requests.length === 4);
  expect({ requests, answers, dialled, peer: far.peer }).toEqual({
    requests: ['open', 'a', 'b', 'ended'],
    answers: ['open', 'c'],
    dialled: [],
    peer: 'server',
  });
});

it('it dials other servers, and its own once that has stopped listening', async () => {
  const { dialled, listener, client } = await setUp();
  client.connect(other);
  await listener.close();
  client.connect(own);
  expect(dialled).toEqual([other, own].map(formatAddress));
});
