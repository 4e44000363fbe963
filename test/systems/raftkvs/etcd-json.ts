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
