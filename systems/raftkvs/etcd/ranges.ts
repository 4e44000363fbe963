/** Translates a Range request into one operation, and its result into the response. */
import { compare } from 'mpcal-ts/runtime';
import type { OperationOf, Result, StoredPair } from '../protocol/operations.ts';
import { sortOrders, sortTargets } from './messages.ts';
import type { RangeRequest, RangeResponse, ResponseHeader } from './messages.ts';
import type { Draft } from './protobuf.ts';
import { accepted, keyRangeOf, requireKey } from './service.ts';
import { etcdError } from './statuses.ts';

export type Range = OperationOf<'range'>;

/** Each bound is inclusive, and 0 means none. */
const bounds = [
  ['minModRevision', 'modified', '>'],
  ['maxModRevision', 'modified', '<'],
  ['minCreateRevision', 'created', '>'],
  ['maxCreateRevision', 'created', '<'],
] as const;

export function rangeOperation(request: RangeRequest): Range | OperationOf<'get'> {
  requireKey(request);
  const direction = sortOrders[request.sortOrder];
  const target = sortTargets[request.sortTarget];
  if (target === undefined) throw etcdError('invalidSort');
  const filters = filtersOf(request);
  const shows = request.countOnly ? 'count' : request.keysOnly ? 'keys' : 'pairs';
  const revision = Math.max(0, request.revision);
  const limit = Math.max(0, request.limit);
  if (request.rangeEnd === '' && revision === 0 && shows === 'pairs' && filters.length === 0)
    return { op: 'get', key: request.key };
  const order = direction === undefined ? 'key' : target;
  const isDescending = direction === 'descend';
  const range: Range = {
    op: 'range',
    ...keyRangeOf(request),
    revision,
    limit,
    shows,
    order,
    isDescending,
    filters,
  };
  if (!sortsLate(request)) return range;
  const first = Math.min(limit + 1, Number.MAX_SAFE_INTEGER);
  return { ...range, order: 'key', limit: first, shows: target === 'value' ? 'pairs' : shows };
}

export function rangeResponse(
  request: RangeRequest,
  result: Result,
  header: Draft<ResponseHeader>,
): Draft<RangeResponse> {
  const { count, pairs, more } = accepted<'pairs'>(result);
  if (!sortsLate(request)) return { header, kvs: pairs, more, count };
  const sorted = pairs.toSorted(orderOf(sortTargets[request.sortTarget] ?? 'key', false));
  return { header, kvs: shown(request, sorted.slice(0, request.limit)), more: count > request.limit, count };
}

/** With a limit and a target but no direction, etcd takes the first keys, one more than the limit, and sorts only those. */
export function sortsLate(request: RangeRequest): boolean {
  const { sortOrder, sortTarget, limit, countOnly } = request;
  return sortOrder === 0 && sortTarget !== 0 && limit > 0 && !countOnly && filtersOf(request).length === 0;
}

export function orderOf(
  field: Range['order'],
  isDescending: boolean,
): (a: StoredPair, b: StoredPair) => number {
  return (a, b) => (isDescending ? compare(b[field], a[field]) : compare(a[field], b[field]));
}

export function shown({ keysOnly }: RangeRequest, pairs: readonly StoredPair[]): readonly StoredPair[] {
  return keysOnly ? pairs.map((pair) => ({ ...pair, value: '' })) : pairs;
}

function filtersOf(request: RangeRequest): Range['filters'] {
  const greatest = Number.MAX_SAFE_INTEGER;
  return bounds
    .filter(([name]) => request[name] !== 0)
    .map(([name, field, relation]) => {
      const operand = request[name] + (relation === '<' ? 1 : -1);
      return { field, relation, operand: Math.max(-greatest, Math.min(operand, greatest)) };
    });
}
