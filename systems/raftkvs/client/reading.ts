import { compare } from 'mpcal-ts/runtime';
import { keyBehind, pairsPerAnswer } from '../protocol/listing.ts';
import { checkOperation } from '../protocol/operation-checks.ts';
import { wholeRange } from '../protocol/operations.ts';
import type { KeyRange, Operations } from '../protocol/operations.ts';
import { requireFields, checkLimit, checkRevision } from './options.ts';
import { pairOf, rangeOf, requireResult, storedOf } from './pairs.ts';
import type { Bytes, Keys, Pair } from './pairs.ts';

export interface ReadOptions {
  /** Reads the pairs as they were at this revision. Defaults to the present. */
  readonly revision?: number | undefined;
  /** The maximum number of pairs, at least 1. */
  readonly limit?: number | undefined;
  /** Skips the keys before this one. */
  readonly from?: Bytes | undefined;
  /** Skips the keys up to this one. Pass the last key of a page, and its `revision`, to get the next page. */
  readonly after?: Bytes | undefined;
}

export interface ReadResult {
  /** In key order. */
  readonly pairs: Pair[];
  /** The revision at which all pairs were read. */
  readonly revision: number;
  /** True if the limit has left out pairs. */
  readonly more: boolean;
}

/** Reads pairs at one revision, in as many requests as their size needs. */
export async function read(
  operations: Operations,
  keys: Keys,
  options: ReadOptions = {},
): Promise<ReadResult> {
  requireFields('the options of read', options, { revision: true, limit: true, from: true, after: true });
  const { limit = Infinity, from, after } = options;
  checkRevision('revision', options.revision);
  checkLimit(limit, 1);
  let range = rangeOf(keys);
  if (from !== undefined) range = rangeFrom(range, storedOf('key `from`', from));
  if (after !== undefined) range = rangeFrom(range, keyBehind(storedOf('key `after`', after)));
  let revision = options.revision ?? 0;
  const pairs: Pair[] = [];
  for (;;) {
    const wanted = Math.min(pairsPerAnswer, limit - pairs.length);
    const operation = { ...wholeRange(range), revision, limit: wanted, shows: 'page' } as const;
    checkOperation(operation);
    const page = requireResult(await operations.execute(operation), 'pairs');
    revision ||= page.revision;
    pairs.push(...page.pairs.map(pairOf));
    const last = page.pairs.at(-1);
    if (!page.more || last === undefined || pairs.length === limit)
      return { pairs, revision, more: page.more };
    range = rangeFrom(range, keyBehind(last.key));
  }
}

function rangeFrom(range: KeyRange, key: string): KeyRange {
  if (compare(key, range.key) <= 0) return range;
  return { key, end: [range.end[0] ?? keyBehind(range.key)] };
}
