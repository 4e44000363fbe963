import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { seededRandom } from '../../seeded-random.ts';
import type { Random } from '../../seeded-random.ts';
import { send, startWithApi } from './http-api.ts';
import { peakMegabytes } from './run-program.ts';

const seed = Number(process.env['SEED'] ?? 1);
const count = Number(process.env['COUNT'] ?? 10_000);

/** A leak of 100 bytes a request would exhaust this heap in a million requests. */
const nodeArguments = ['--max-old-space-size=128'];

const words = [
  'a',
  'b/c',
  '',
  '.',
  '..',
  '%2e',
  '%',
  '%00',
  '%ff',
  '%E2%82%AC',
  '\\',
  '__proto__',
  '0',
  '-1',
  '1e9',
  '#',
];
const texts = [
  '"v"',
  '""',
  '"\\ud800"',
  '"\\u0000"',
  '"\xff"',
  'null',
  '1e999',
  '[[]]',
  '{}',
  `"${'x'.repeat(5_000)}"`,
];
const lines = ['GET /v1/keys/', 'PUT /v1/keys/', 'DELETE /v1/keys/', 'POST /v1/cas/', 'GET /v1/keys?prefix='];
const paths = ['/v1/keys', '/v1/keys/', '/v1/cas/', '/v1/members/', '/', '//', 'http://localhost/v1/keys/'];
const headers = [
  'Origin: null',
  'Authorization: Bearer x',
  'Authorization: x',
  'Content-Type: x',
  'Idempotency-Key:',
];
const tags = [
  '*',
  '*',
  '"2"',
  'W/"3", "4"',
  '"0"',
  '',
  '7',
  '"a,\xff"',
  `"${'9'.repeat(30)}"`,
  '"1",'.repeat(70),
];
const options = [
  'encoding=base64',
  'revisions=true',
  'after=~bytes~ff00',
  `after=a~sha256~${'0'.repeat(64)}`,
];
const framing = [
  'Transfer-Encoding: chunked',
  'Expect: 100-continue',
  'Expect: x',
  'Upgrade: h2c\r\nConnection: upgrade',
  'Content-Length: 99999999999',
];

/** A request that the parser accepts, in Latin-1. No body has an address, so the server never dials one. */
function randomRequest(random: Random, extra: readonly string[] = headers): string {
  const pick = (choices: readonly string[]): string => choices[Math.floor(random() * choices.length)] ?? '';
  const sometimes = (text: string): string => (random() < 0.15 ? text : '');
  const method = pick(['GET', 'PUT', 'POST', 'DELETE', 'PATCH', 'OPTIONS', 'TRACE']);
  const line = (sometimes(`${method} ${pick(paths)}`) || pick(lines)) + pick(words) + sometimes(pick(words));
  const query =
    sometimes(`${pick(['?', '&'])}${pick(['key', 'limit', 'after', 'from', ...words])}=${pick(words)}`) ||
    sometimes(`${line.includes('?') ? '&' : '?'}${pick(options)}`);
  const value = (): string => sometimes(pick(texts)) || pick(['"1"', '"2"']);
  const fields = `"value":${value()}${line.startsWith('POST') ? `,"expected":${value()}` : ''}`;
  const body =
    sometimes(pick(texts)) || (line.startsWith('P') ? `{${fields}${sometimes(`,"${pick(words)}":1`)}}` : '');
  const more =
    sometimes(`If-Match: ${pick(tags)}\r\n`) +
    sometimes(`If-None-Match: ${pick(tags)}\r\n`) +
    sometimes(`${pick(extra)}\r\n`) +
    sometimes(`Idempotency-Key: ${Math.floor(random() * 50_000)}\r\n`);
  const host = random() < 0.02 ? pick(words) : 'localhost';
  return `${line}${query} HTTP/1.1\r\nHost: ${host}\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`;
}

/** A request with changed bytes or contradictory headers, which may also be cut short. */
function damagedRequest(random: Random): Buffer {
  const bytes = Buffer.from(randomRequest(random, framing), 'latin1');
  for (let changes = Math.floor(random() * 4); changes > 0; changes -= 1)
    bytes[Math.floor(random() * bytes.length)] = Math.floor(random() * 256);
  return random() < 0.3 ? bytes.subarray(0, Math.floor(random() * bytes.length)) : bytes;
}

/** Sends requests without waiting, reads their answers, and ends with a damaged one. Returns the statuses. */
async function converse(port: number, random: Random, length: number): Promise<string[]> {
  const socket = connect(port, '127.0.0.1').setEncoding('latin1');
  socket.write(Array.from({ length: length - 1 }, () => randomRequest(random)).join(''), 'latin1');
  const last = damagedRequest(random);
  const statuses = [] as string[];
  let rest = '';
  socket.on('data', (chunk: string) => {
    // Every answer ends with a line of JSON, unless it is a 304.
    const answers = (rest + chunk).replace(/(HTTP\/1.1 304 [^]*?)\r\n\r\n/gu, '$1}\n').split('}\n');
    rest = answers.pop() ?? '';
    statuses.push(...answers.map((answer) => /HTTP\/1.1 ([2-5]\d\d)/u.exec(answer)?.[1] ?? answer));
    if (statuses.length === length - 1 && socket.writable) socket.end(last);
  });
  await new Promise((resolve) => socket.on('error', () => undefined).on('close', resolve));
  expect(statuses.length).toBeGreaterThanOrEqual(length - 1);
  return statuses;
}

it(
  `${count} random requests crash nothing, in bounded memory (seed ${seed})`,
  { timeout: 3_600_000 },
  async () => {
    const { cluster, ports } = await startWithApi(1, { nodeArguments, flags: ['--http-timeout', '1m'] });
    const [port = 0] = ports;
    const length = 25;
    const seen = new Map<string, number>();
    let next = 0;
    const user = async (): Promise<void> => {
      while (next * length < count)
        for (const status of await converse(port, seededRandom(seed * 1e6 + next++), length))
          seen.set(status, (seen.get(status) ?? 0) + 1);
    };
    await Promise.all(Array.from({ length: 8 }, user));
    const peak = peakMegabytes(cluster.pid(1));
    console.log(
      `answers by status: ${JSON.stringify(Object.fromEntries(seen))}; at most ${peak.toFixed(0)} MB`,
    );
    expect([...seen.keys()]).toEqual(
      expect.arrayContaining(['200', '304', '400', '401', '403', '404', '405', '409', '412']),
    );
    expect([...seen.keys()].filter((status) => !/^(200|304|4\d\d)$/u.test(status))).toEqual([]);
    expect(peak).toBeLessThan(350);
    expect((await send(port, 'PUT /v1/keys/after', { value: 'all' })).status).toBe(200);
  },
);

it('clients that stall hold bounded memory, which is free again when they leave', async () => {
  const { cluster, ports } = await startWithApi(1, { nodeArguments });
  const [port = 0] = ports;
  const value = 'x'.repeat(1_500_000);
  await send(port, 'PUT /v1/keys/large', { value });
  const uploads = `PUT /v1/keys/k HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9000000\r\n\r\n${value.slice(0, 1e6)}`;
  const unreadAnswers = 'GET /v1/keys/large HTTP/1.1\r\nHost: localhost\r\n\r\n'.repeat(6);
  for (const text of [uploads, unreadAnswers]) {
    const bytes = Buffer.from(text);
    const sockets = Array.from({ length: 30 }, (): Socket =>
      connect(port, '127.0.0.1').on('error', () => undefined),
    );
    await Promise.all(sockets.map((socket) => once(socket, 'connect').then(() => socket.write(bytes))));
    for (let count = 0; count < 50; count += 1)
      expect((await send(port, 'PUT /v1/keys/small', { value: '1' })).status).toBe(200);
    for (const socket of sockets) socket.destroy();
    expect((await send(port, 'GET /v1/keys/large')).status).toBe(200);
  }
  const replies = await Promise.all(
    Array.from({ length: 10 }, () => send(port, 'PUT /v1/keys/large', { value })),
  );
  expect(replies.map(({ status }) => status)).toEqual(Array(10).fill(200));
  expect(peakMegabytes(cluster.pid(1))).toBeLessThan(600);
});
