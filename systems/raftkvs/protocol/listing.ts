import { RaftkvsError } from '../errors.ts';
import { textOf } from './bytes.ts';
import { checkRequest } from './requests.ts';
import type { Answer, KeyValue, Request } from './requests.ts';

/** Filters for a listing. By default it includes all keys. */
export interface ListOptions {
  /** Only keys with this prefix. */
  readonly prefix?: string | undefined;
  /** An inclusive lower bound. The key need not exist. */
  readonly from?: string | undefined;
  /** An exclusive lower bound. Pass the last key of a page to get the next page. Cannot be combined with `from`. */
  readonly after?: string | undefined;
  /** The maximum number of keys. */
  readonly limit?: number | undefined;
}

/** Consecutive pairs that were read atomically. */
export interface Page {
  readonly pairs: KeyValue[];
  /** Pass it as `after` to get the next page. Undefined on the last page. */
  readonly next: string | undefined;
}

/** A response ends with the pair that reaches either the pair limit or the character limit. */
export const pairsPerAnswer = 10_000;
export const longAnswerCharacters = 1024 * 1024;

export const notTextRemedy = 'use `read` of the library, or etcdctl, which return bytes';

/** Lists pairs in key order, using as many requests as needed. Throws RAFTKVS_BAD_REQUEST for invalid options. */
export async function list(
  options: ListOptions,
  ask: (request: Request) => Promise<Answer>,
): Promise<KeyValue[]> {
  const { prefix, limit = Infinity } = options;
  let page = await listPage(options, ask);
  const { pairs } = page;
  while (page.next !== undefined && pairs.length < limit) {
    page = await listPage({ prefix, after: page.next, limit: limit - pairs.length }, ask);
    for (const pair of page.pairs) pairs.push(pair);
  }
  return pairs;
}

/** Lists the pairs that fit into one response. Throws RAFTKVS_BAD_REQUEST for invalid options. */
export async function listPage(
  options: ListOptions,
  ask: (request: Request) => Promise<Answer>,
): Promise<Page> {
  const { prefix = '', limit = Infinity } = options;
  const from = firstKey(options);
  checkRequest({ type: 'list', key: prefix, from: options.after ?? from, limit: 0 });
  if (limit === 0) return { pairs: [], next: undefined };
  // One more pair shows whether another page follows.
  const wanted = Math.min(pairsPerAnswer, limit + 1);
  const { found } = await ask({ type: 'list', key: prefix, from, limit: wanted });
  const pairs = found.slice(0, limit);
  for (const [key, value] of pairs) {
    for (const name of ['key', 'value'] as const) textOf({ key, value }, name, notTextRemedy);
  }
  const isLast = found.length < wanted && lengthOf(found) < longAnswerCharacters;
  return { pairs, next: isLast ? undefined : pairs.at(-1)?.[0] };
}

/** The least key that `from` or `after` allows. Throws RAFTKVS_BAD_REQUEST for a bad limit, or for both bounds. */
export function firstKey({ from, after, limit = Infinity }: ListOptions): string {
  if (limit !== Infinity && !(Number.isSafeInteger(limit) && limit >= 0)) {
    throw new RaftkvsError(
      'RAFTKVS_BAD_REQUEST',
      `the limit must be a non-negative integer, but got ${String(limit)}`,
    );
  }
  if (from !== undefined && after !== undefined) {
    throw new RaftkvsError('RAFTKVS_BAD_REQUEST', 'a list begins `from` a key or `after` one, not both');
  }
  return after === undefined ? (from ?? '') : keyBehind(after);
}

/** Returns the smallest string greater than `key`. */
export function keyBehind(key: string): string {
  return `${key}\0`;
}

function lengthOf(pairs: readonly KeyValue[]): number {
  return pairs.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
}
