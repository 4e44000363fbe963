/** Reads a range of any size in pages, because a leader does nothing else while it reads one. */
import { keyBehind } from '../protocol/listing.ts';
import type { OperationOf, Result, StoredPair } from '../protocol/operations.ts';

/** The pairs of the first page and of a later one, and the memory that a page should take. */
export const firstPagePairs = 1_024;
export const mostPagePairs = 4_096;
const pageBytes = 1024 * 1024;

/** The memory of a pair without its characters. */
const pairBytes = 150;

/**
 * Passes the pages of a range to `take`, all at one revision. The range must be in key order, without filters. Returns
 * the result of the whole range without its pairs, or the refusal of a page.
 */
export async function readPages(
  execute: (page: OperationOf<'range'>) => Promise<Result>,
  range: OperationOf<'range'>,
  take: (pairs: readonly StoredPair[]) => void,
  firstSize = firstPagePairs,
): Promise<Result> {
  const shows = range.shows === 'pairs' ? 'page' : range.shows;
  let rest = range;
  let size = firstSize;
  let wanted = range.limit === 0 ? Infinity : range.limit;
  let first: { readonly revision: number; readonly count: number } | undefined;
  for (;;) {
    const limit = Math.min(size, wanted);
    const page = await execute({ ...rest, limit, shows });
    // A page of pairs ends early by itself, but one of long keys does not.
    if (isRefusal(page, 'too large') && limit > 1) {
      size = Math.ceil(limit / 16);
      continue;
    }
    if (page.kind !== 'pairs') return page;
    first ??= { revision: page.revision, count: page.count };
    take(page.pairs);
    wanted -= page.pairs.length;
    const last = page.pairs.at(-1);
    if (!page.more || last === undefined || wanted === 0) return { ...page, ...first, pairs: [] };
    size = Math.min(mostPagePairs, Math.ceil((page.pairs.length * pageBytes) / sizeOfPairs(page.pairs)));
    const bound = range.isDescending ? { end: [last.key] } : { key: keyBehind(last.key) };
    rest = { ...rest, ...bound, revision: range.revision === 0 ? first.revision : range.revision };
  }
}

export const mostAttempts = 3;

/**
 * Like `readPages`. A leader keeps the revision of a read, but its successor may lack it. A read of the present then
 * calls `discard` for the pages so far, and starts again.
 */
export async function readPagesWithRetries(
  execute: (page: OperationOf<'range'>) => Promise<Result>,
  range: OperationOf<'range'>,
  take: (pairs: readonly StoredPair[]) => void,
  discard: () => void,
): Promise<Result> {
  for (let attempt = 1; ; attempt += 1) {
    const result = await readPages(execute, range, take);
    if (range.revision !== 0 || !isRefusal(result, 'compacted') || attempt === mostAttempts) return result;
    discard();
  }
}

export function isRefusal(result: Result, cause: 'too large' | 'compacted' | 'future'): boolean {
  return result.kind === 'error' && result.error === cause;
}

export function sizeOfPairs(pairs: readonly StoredPair[]): number {
  return pairs.reduce((sum, { key, value }) => sum + pairBytes + key.length + value.length, 0);
}
