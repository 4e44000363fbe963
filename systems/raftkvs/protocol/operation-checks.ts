/** The checks of an operation that need no state. Clients run them before they send it, and servers when it arrives. */
import { compare } from 'mpcal-ts/runtime';
import { RaftkvsError } from '../errors.ts';
import { byteLengthOf, isStoredForm, showStored } from './bytes.ts';
import { noLease } from './operations.ts';
import type { Comparison, KeyOperation, KeyRange, Operation, Transaction } from './operations.ts';
import { requestLimitBytes } from './requests.ts';

export interface OperationFault {
  readonly cause: 'too many operations' | 'too deep' | 'too large' | 'duplicate key' | 'ttl' | 'malformed';
  readonly message: string;
}

/** etcd's budget. A transaction uses the length of its longest list, and leaves the rest to each nested one. */
export const mostOperations = 128;

/** RaftTypes.tla describes no deeper transactions. */
export const deepestNesting = 8;

/** Nested transactions could otherwise multiply to billions of operations and comparisons within the budget. */
const mostParts = 4_096;

/** etcd has a lower and an upper bound for each of two revisions. */
const mostFilters = 4;

/** etcd's limit, about 285 years. */
export const longestTtlSeconds = 9_000_000_000;

/** Has room for a comparison and a put of the largest pairs of text, and fits into `clientFrameLimitBytes`. */
export const operationLimitBytes = 2 * requestLimitBytes + 128 * 1024;

/** Covers the names and numbers of an operation or a comparison. */
export const partBytes = 160;

/** Throws RAFTKVS_BAD_REQUEST if the operation has a fault. */
export function checkOperation(operation: Operation): void {
  const fault = faultOf(operation);
  if (fault !== undefined) throw new RaftkvsError('RAFTKVS_BAD_REQUEST', fault.message);
}

/** Returns the first fault of an operation that has the right type. Empty keys are allowed. */
export function faultOf(operation: Operation): OperationFault | undefined {
  if (operation.op !== 'txn') return faultOfParts([operation]);
  const fault = faultOfShape(operation, mostOperations, 1);
  if (fault !== undefined) return fault;
  const parts = partsOf(operation);
  return faultOfParts(parts) ?? faultOfWrites(operation, parts);
}

/** Estimates the bytes of an operation in a message. */
export function sizeOfOperation(operation: Operation): number {
  return sizeOfParts(partsOf(operation));
}

type Part = Operation | Comparison;

function partsOf(operation: Operation): Part[] {
  if (operation.op !== 'txn') return [operation];
  return [operation, ...operation.compare, ...[...operation.success, ...operation.failure].flatMap(partsOf)];
}

function faultOfShape(transaction: Transaction, budget: number, depth: number): OperationFault | undefined {
  if (depth > deepestNesting)
    return { cause: 'too deep', message: `transactions nest at most ${deepestNesting} deep` };
  const { compare: comparisons, success, failure } = transaction;
  const used = Math.max(comparisons.length, success.length, failure.length);
  if (used > budget) {
    const message = `a list of this transaction may have ${budget} items, but has ${used}: split the transaction`;
    return { cause: 'too many operations', message };
  }
  for (const inner of [...success, ...failure]) {
    const fault = inner.op === 'txn' ? faultOfShape(inner, budget - used, depth + 1) : undefined;
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function faultOfParts(parts: readonly Part[]): OperationFault | undefined {
  if (parts.length > mostParts) {
    const message = `nested transactions may have ${mostParts} operations and comparisons in all, but have ${parts.length}`;
    return { cause: 'too many operations', message };
  }
  const bytes = sizeOfParts(parts);
  if (bytes > operationLimitBytes) {
    const message = `the request has about ${bytes} bytes; at most ${operationLimitBytes} can be sent`;
    return { cause: 'too large', message };
  }
  for (const part of parts) {
    const fault = faultOfPart(part);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function sizeOfParts(parts: readonly Part[]): number {
  let bytes = partBytes * parts.length;
  // Messages carry a string that is not text in UTF-16.
  for (const part of parts)
    for (const text of stringsOf(part))
      bytes += text.isWellFormed() ? Buffer.byteLength(text) : 2 * text.length;
  return bytes;
}

/** The keys and values of a part, in their stored form. */
function stringsOf(part: Part): readonly string[] {
  if ('value' in part) return [part.key, part.value];
  if ('field' in part && part.field === 'value') return [part.key, ...part.end, part.operand];
  if ('end' in part) return [part.key, ...part.end];
  return 'key' in part ? [part.key] : [];
}

function faultOfPart(part: Part): OperationFault | undefined {
  if (!stringsOf(part).every(isStoredForm)) return malformed('a key or value is not in its stored form');
  if ('field' in part) {
    if (typeof part.operand === 'number') return faultOfNumber(part.operand, -Infinity);
    return part.field === 'lease' ? faultOfLease(part.operand) : undefined;
  }
  switch (part.op) {
    case 'put': {
      const bytes = byteLengthOf(part.key) + byteLengthOf(part.value);
      if (bytes <= requestLimitBytes) return faultOfLease(part.lease);
      const message = `key and value have ${bytes} bytes; at most ${requestLimitBytes} can be stored`;
      return { cause: 'too large', message };
    }
    case 'range':
      if (part.filters.length > mostFilters) return malformed(`a range has at most ${mostFilters} filters`);
      return (
        faultOfNumber(part.revision, 0) ??
        faultOfNumber(part.limit, 0) ??
        part.filters.map(({ operand }) => faultOfNumber(operand, -Infinity)).find(Boolean)
      );
    case 'grant':
      if (/^0*$/.test(part.id)) return malformed('a lease needs an id other than 0');
      return faultOfLease(part.id) ?? faultOfTtl(part.ttl) ?? faultOfNumber(part.at, 0);
    case 'renew':
      return faultOfLease(part.id) ?? faultOfNumber(part.at, 0);
    case 'revoke':
    case 'lease':
      return faultOfLease(part.id);
    case 'compact':
      return faultOfNumber(part.revision, -Infinity);
    case 'get':
    case 'delete':
    case 'txn':
    case 'leases':
    case 'history':
      return undefined;
  }
}

function malformed(message: string): OperationFault {
  return { cause: 'malformed', message };
}

function faultOfNumber(number: number, least: number): OperationFault | undefined {
  if (Number.isSafeInteger(number) && number >= least) return undefined;
  return malformed(`expected a whole number${least === 0 ? ' that is not negative' : ''}, but got ${number}`);
}

function faultOfLease(id: string): OperationFault | undefined {
  if (id === noLease || /^[\da-f]{16}$/.test(id)) return undefined;
  return malformed(`a lease id has 16 lower-case hexadecimal digits, but got ${showStored(id)}`);
}

function faultOfTtl(seconds: number): OperationFault | undefined {
  if (Number.isInteger(seconds) && seconds >= 1 && seconds <= longestTtlSeconds) return undefined;
  const message = `a lease's time to live is a whole number of seconds from 1 to ${longestTtlSeconds}, but got ${seconds}`;
  return { cause: 'ttl', message };
}

/** The keys that a list may put, and the ranges that it may delete. */
interface Writes {
  readonly puts: Set<string>;
  readonly deletes: KeyRange[];
}

/**
 * Finds a key that one run of a transaction could put twice, or put and delete. Like etcd, it overlooks a delete without
 * an upper bound, and a nested delete that follows a nested put. The store runs those in their order.
 */
function faultOfWrites(transaction: Transaction, parts: readonly Part[]): OperationFault | undefined {
  // Every put meets every delete, so they compare positions instead of long keys.
  const bounds = parts.flatMap((part) =>
    'key' in part ? [part.key, ...('end' in part ? part.end : [])] : [],
  );
  const positions = new Map(bounds.sort(compare).map((key, position) => [key, position]));
  const at = (key: string): number => positions.get(key) as number;
  let duplicate: string | undefined;

  const writesOf = (list: readonly KeyOperation[]): Writes => {
    const writes: Writes = { puts: new Set(), deletes: list.filter((inner) => inner.op === 'delete') };
    const add = (keys: Iterable<string>): void => {
      const spans = writes.deletes.map(({ key, end: [end] }) => [
        at(key),
        end === undefined ? at(key) + 1 : at(end),
      ]);
      for (const key of keys) {
        const position = at(key);
        const isDeleted = spans.some(([from = 0, before = 0]) => from <= position && position < before);
        if (isDeleted || writes.puts.has(key)) duplicate ??= key;
        writes.puts.add(key);
      }
    };
    for (const inner of list) {
      if (inner.op !== 'txn') continue;
      // Only one of the two lists runs.
      const success = writesOf(inner.success);
      const failure = writesOf(inner.failure);
      add(new Set([...success.puts, ...failure.puts]));
      writes.deletes.push(...success.deletes, ...failure.deletes);
    }
    add(list.flatMap((inner) => (inner.op === 'put' ? [inner.key] : [])));
    return writes;
  };

  writesOf(transaction.success);
  writesOf(transaction.failure);
  if (duplicate === undefined) return undefined;
  const message = `the transaction puts the key ${showStored(duplicate)}, and also puts or deletes it again: write each key once`;
  return { cause: 'duplicate key', message };
}
