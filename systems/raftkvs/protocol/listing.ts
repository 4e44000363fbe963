import { RaftkvsError } from '../errors.ts';
import { checkRequest } from './requests.ts';
import type { Answer, KeyValue, Request } from './requests.ts';

/** Which keys a list has: all, unless something is given. */
export interface ListOptions {
  /** Keys that begin with this. */
  readonly prefix?: string | undefined;
  /** Keys from this one on, whether it exists or not. */
  readonly from?: string | undefined;
  /** Keys behind this one: given the last key of a page, the list is the next page. Not together with `from`. */
  readonly after?: string | undefined;
  /** At most so many keys. */
  readonly limit?: number | undefined;
}

/** An answer of the cluster ends after so many pairs, or with the pair that brings it to so many characters. */
export const pairsPerAnswer = 10_000;
export const longAnswerCharacters = 1024 * 1024;

/** Lists pairs in the order of the keys, with as many requests as it takes. Throws RAFTKVS_BAD_REQUEST for options that make no sense. */
export async function list(
  options: ListOptions,
  ask: (request: Request) => Promise<Answer>,
): Promise<KeyValue[]> {
  const { prefix = '', limit = Infinity } = options;
  const pairs: KeyValue[] = [];
  let from = firstKey(options);
  while (pairs.length < limit) {
    const wanted = Math.min(pairsPerAnswer, limit - pairs.length);
    const { found } = await ask({ type: 'list', key: prefix, from, limit: wanted });
    for (const pair of found) pairs.push(pair);
    const last = found.at(-1);
    if (last === undefined || (found.length < wanted && lengthOf(found) < longAnswerCharacters)) break;
    from = keyBehind(last[0]);
  }
  return pairs;
}

function firstKey({ prefix = '', from, after, limit = Infinity }: ListOptions): string {
  if (limit !== Infinity && !(Number.isSafeInteger(limit) && limit >= 0)) {
    throw new RaftkvsError(
      'RAFTKVS_BAD_REQUEST',
      `the limit is no whole number from 0, but ${String(limit)}`,
    );
  }
  if (from !== undefined && after !== undefined) {
    throw new RaftkvsError('RAFTKVS_BAD_REQUEST', 'a list begins `from` a key or `after` one, not both');
  }
  checkRequest({ type: 'list', key: prefix, from: after ?? from ?? '', limit: 0 });
  return after === undefined ? (from ?? '') : keyBehind(after);
}

/** The first text behind another one. */
function keyBehind(key: string): string {
  return `${key}\0`;
}

function lengthOf(pairs: readonly KeyValue[]): number {
  return pairs.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
}
