/** A summary of deletes in bounded memory. It may report a delete that never happened, but it misses none. */
import { compare } from 'mpcal-ts/runtime';
import { endOf, isBefore, laterEnd, shortened } from '../client/feed-index.ts';
import { firstPosition } from '../protocol/key-order.ts';
import type { KeyRange } from '../protocol/operations.ts';

export const mostDeletedRanges = 2_048;

/** The crowd of two neighbours has this many further ranges on each side. */
const crowdRadius = 8;

/** Keys from `key` to before `end` may have been deleted, none of them after `revision`. An empty `end` means no end. */
export interface DeletedRange {
  readonly key: string;
  readonly end: string;
  readonly revision: number;
  /** The range is one key, and its only change in `revision` that no pair shows is a delete. */
  readonly isExact: boolean;
}

/** In key order, and without overlaps. */
export type DeletedRanges = readonly DeletedRange[];

export function deletedRange(range: KeyRange, revision: number, isExact: boolean): DeletedRange {
  const short = shortened(range);
  return { key: short.key, end: endOf(short), revision, isExact: isExact && short === range };
}

/** The deletes that may have hit a range in the revision `start`, or later. */
export function deletesSince(ranges: DeletedRanges, range: KeyRange, start: number): DeletedRanges {
  const end = endOf(range);
  const at = (position: number): DeletedRange => ranges[position] as DeletedRange;
  const from = firstPosition(ranges.length, (position) => isBefore(range.key, at(position).end));
  const to = firstPosition(ranges.length, (position) => !isBefore(at(position).key, end));
  return ranges.slice(from, to).filter(({ revision }) => revision >= start);
}

/**
 * Adds deletes. Beyond `most` ranges, it merges neighbours in the crowds with the longest common prefix. So a flood of
 * deletes below `jobs/` blurs those keys, and leaves the few below `config/` exact.
 */
export function withDeletes(
  ranges: DeletedRanges,
  added: readonly DeletedRange[],
  most = mostDeletedRanges,
): DeletedRanges {
  if (added.length === 0) return ranges;
  const sorted = [...ranges, ...added].sort((a, b) => compare(a.key, b.key));
  const apart = merged(sorted, (previous, next) => isBefore(next.key, previous.end));
  if (apart.length <= most) return apart;
  const keyAt = (position: number): string =>
    (apart[Math.max(0, Math.min(position, apart.length - 1))] as DeletedRange).key;
  const pairs = apart.slice(1).map((next, previous) => ({
    next,
    crowd: commonPrefixLength(keyAt(previous - crowdRadius), keyAt(previous + 1 + crowdRadius)),
    shared: commonPrefixLength(keyAt(previous), next.key),
  }));
  const closest = pairs
    .sort((a, b) => b.crowd - a.crowd || b.shared - a.shared)
    .slice(0, apart.length - most);
  const absorbed = new Set(closest.map(({ next }) => next));
  return merged(apart, (_previous, next) => absorbed.has(next));
}

function merged(
  sorted: readonly DeletedRange[],
  shouldMerge: (previous: DeletedRange, next: DeletedRange) => boolean,
): DeletedRanges {
  const result: DeletedRange[] = [];
  for (const next of sorted) {
    const previous = result.at(-1);
    if (previous === undefined || !shouldMerge(previous, next)) result.push(next);
    else result[result.length - 1] = unionOf(previous, next);
  }
  return result;
}

/** The range `a` must not begin after `b`. */
function unionOf(a: DeletedRange, b: DeletedRange): DeletedRange {
  const later = a.revision > b.revision ? a : b;
  const isSameKey = a.key === b.key && a.end === b.end;
  const isExact = isSameKey && a.revision !== b.revision && later.isExact;
  return { key: a.key, end: laterEnd(a.end, b.end), revision: later.revision, isExact };
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length += 1;
  return length;
}
