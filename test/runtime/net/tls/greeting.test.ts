import { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { expect, it } from 'vitest';
import { TlsConnection } from '../../../../runtime/net/tls/connection.ts';

const input = Buffer.from('\0\u0005tokenmessage');

it.each([
  ['an admitted peer', undefined, 'message'],
  ['a refused peer', 'no entry', ''],
])('the greeting of %s may be cut anywhere, and decides on the bytes behind it', (_, refusal, delivered) => {
  for (let cut = 1; cut < input.length; cut += 1) {
    const greetings: unknown[] = [];
    const parts: Uint8Array[] = [];
    const connection: TlsConnection = new TlsConnection(new Socket() as TLSSocket, (text) => {
      greetings.push(text);
      connection.refusal = refusal;
    });
    connection.receive(input.subarray(0, cut));
    connection.start({ onOpen() {}, onDrain() {}, onClose() {}, onData: (bytes) => void parts.push(bytes) });
    connection.receive(input.subarray(cut));
    expect([cut, greetings, Buffer.concat(parts).toString()]).toEqual([cut, ['token'], delivered]);
  }
});
