/** Counts the store's results in the memory of their call. */
import { sizeOfPairs } from '../client/pager.ts';
import { smallCallBytes } from '../gateway/claim.ts';
import { wholeRange } from '../protocol/operations.ts';
import type { KeyOperation, Operation, Result } from '../protocol/operations.ts';
import type { Backend, Call } from './service.ts';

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

/**
 * A write cannot be repeated, so it must wait for room before it takes effect. One that may return many pairs reads them
 * first to learn their size. Room for the largest result would let a connection run only two such writes at a time.
 */
export async function writeWithRoom(
  backend: Backend,
  call: Call,
  operation: KeyOperation,
  write: () => Promise<Result>,
): Promise<Result> {
  if (mostPairsOf(operation) <= fewPairs) return await write();
  const roomBytes = await roomFor(backend, call, operation);
  if (roomBytes > smallCallBytes) await call.claim.turnFor(roomBytes);
  const result = await write();
  // A result that has outgrown its room must find free memory, like that of any other write.
  if (sizeOfResult(result) > roomBytes) call.claim.releaseSpare();
  return result;
}

/** Twice the present size of a write's result, since other writes may come first. */
async function roomFor(backend: Backend, call: Call, operation: KeyOperation): Promise<number> {
  const result = await backend.execute(readOf(operation) as KeyOperation, call);
  return result.kind === 'error' ? mostResultBytes : Math.min(2 * sizeOfResult(result), mostResultBytes);
}

/** Reads the pairs that an operation would return, and changes nothing. Undefined for a write that returns none. */
function readOf(operation: KeyOperation): KeyOperation | undefined {
  if (operation.op === 'put') return operation.withPairs ? { op: 'get', key: operation.key } : undefined;
  if (operation.op === 'delete') return operation.withPairs ? wholeRange(operation) : undefined;
  if (operation.op !== 'txn') return operation;
  const readsOf = (list: readonly KeyOperation[]): KeyOperation[] =>
    list.flatMap((inner) => readOf(inner) ?? []);
  return { ...operation, success: readsOf(operation.success), failure: readsOf(operation.failure) };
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
