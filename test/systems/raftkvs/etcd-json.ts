/** Calls a JSON gateway over HTTP/1. */
import { once } from 'node:events';
import { request } from 'node:http';
import type { IncomingMessage, RequestOptions } from 'node:http';
import { text } from 'node:stream/consumers';

export const base64 = (plain: string): string => Buffer.from(plain).toString('base64');

export async function open(
  address: string,
  path: string,
  body: object | string,
  options?: RequestOptions,
): Promise<IncomingMessage> {
  const sent = request(`http://${address}${path}`, { method: 'POST', ...options });
  sent.end(typeof body === 'string' ? body : JSON.stringify(body));
  return (await once(sent, 'response'))[0] as IncomingMessage;
}

/** Returns the HTTP status, and each line of the response. */
export async function post(
  ...parts: Parameters<typeof open>
): Promise<[number, ...Record<string, unknown>[]]> {
  const response = await open(...parts);
  const lines = (await text(response)).split('\n').filter((line) => line !== '');
  return [response.statusCode ?? 0, ...lines.map((line) => JSON.parse(line) as Record<string, unknown>)];
}

const nested = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels);

const spellingsByField: Readonly<Record<string, Readonly<Record<number, readonly string[]>>>> = {
  limit: {
    200: ['-0', '"-0"', '" 1 "', '"null"', '-9223372036854775808', '"9223372036854775807"'],
    400: String.raw`1e0 1E2 1.0 -0.0 01 +1 "1e0" "1.0" "01" "+1" "\u0031" "\u00001" "" "0x1" true [1] -9223372036854775809`.split(
      ' ',
    ),
  },
  sort_order: {
    200: ['1', '-0', '-1', 'null'],
    400: ['1.0', '1e0', '"1"', '2147483648', String.raw`"\u0041SCEND"`],
  },
  range_end: { 200: ['[98]', '[null]'], 400: ['[98.0]', '[9.8e1]', '[-0]', '["98"]', '[256]', '1e10'] },
  unknown: { 200: ['1e999', nested(9_999)], 400: ['1.e1', '{1e3:1}', nested(10_000)] },
};

/** Values for the fields of a Range, with the HTTP status that etcd gives. `make test-etcd` confirms each. */
export const spellings = Object.entries(spellingsByField).flatMap(([field, byStatus]) =>
  Object.entries(byStatus).flatMap(([status, texts]) =>
    texts.map((spelling) => ({ field, spelling, status: Number(status) })),
  ),
);
