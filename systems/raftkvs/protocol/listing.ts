import { RaftkvsError } from '../errors.ts';
import type { KeyValue } from './requests.ts';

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
