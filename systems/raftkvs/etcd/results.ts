/** Counts the store's results in the memory of their call. */
import { sizeOfPairs } from '../client/pager.ts';
import type { Operation, Result } from '../protocol/operations.ts';
import type { Call } from './service.ts';

/** The spec's `MaxResult`. */
const mostResultBytes = 16 * 1024 * 1024;

/** A write that returns no more pairs is a small call, like an update by Kubernetes or the attempt at a lock. */
const fewPairs = 8;

/** The memory of a string in a list, without its characters. */
const itemBytes = 32;

/** Runs a query that changes nothing, perhaps several times. It waits while the server has no room for the result. */
export function readWithRoom(call: Call, query: () => Promise<Result>): Promise<Result> {
  return call.claim.read(query, sizeOfResult);
}

/** A write cannot be repeated. So one that may return many pairs first waits for room for the largest result. */
export function writeWithRoom(
  call: Call,
  operation: Operation,
  write: () => Promise<Result>,
): Promise<Result> {
  return mostPairsOf(operation) <= fewPairs ? write() : call.claim.turnFor(mostResultBytes).then(write);
}

function sizeOfResult(result: Result): number {
  if (result.kind === 'pairs') return sizeOfPairs(result.pairs);
  if (result.kind === 'txn') return result.results.reduce((sum, inner) => sum + sizeOfResult(inner), 0);
  if (result.kind === 'lease') return sizeOfTexts(result.keys);
  return result.kind === 'leases' ? sizeOfTexts(result.ids) : 0;
}

function sizeOfTexts(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + itemBytes + text.length, 0);
}

function mostPairsOf(operation: Operation): number {
  const sumOf = (list: readonly Operation[]): number =>
    list.reduce((sum, inner) => sum + mostPairsOf(inner), 0);
  if (operation.op === 'txn') return Math.max(sumOf(operation.success), sumOf(operation.failure));
  if (operation.op === 'get') return 1;
  if (operation.op === 'put') return operation.withPairs ? 1 : 0;
  if (operation.op === 'delete' && operation.withPairs) return operation.end.length === 0 ? 1 : Infinity;
  if (operation.op !== 'range' || operation.shows === 'count') return 0;
  return operation.end.length === 0 ? 1 : operation.limit || Infinity;
}
