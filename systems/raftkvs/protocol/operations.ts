/**
 * The operations of RaftOperations.tla and their results, as plain data. Keys and values are in their stored form; see
 * bytes.ts. Every API that has revisions is built on these.
 */
import type * as spec from '../../../generated/raftkvs/raftkvs.ts';

export type { Change, Comparison, StoredPair } from '../../../generated/raftkvs/raftkvs.ts';

/** `[]` is the key alone, `['']` has all keys from it on, and `[end]` has those before `end`. */
export interface KeyRange {
  readonly key: string;
  readonly end: readonly string[];
}

export interface Transaction {
  readonly op: 'txn';
  readonly compare: readonly spec.Comparison[];
  readonly success: readonly KeyOperation[];
  readonly failure: readonly KeyOperation[];
}

/** An operation that a transaction may contain. */
export type KeyOperation = spec.KeyOperation | Transaction;

export type Operation = Exclude<spec.AnyOperation, { op: 'txn' }> | Transaction;

export type OperationOf<Name extends Operation['op']> = Extract<Operation, { op: Name }>;

export interface TransactionResult {
  readonly kind: 'txn';
  readonly revision: number;
  readonly ok: boolean;
  readonly results: readonly (spec.KeyResult | TransactionResult)[];
}

export type Result = spec.KeyResult | TransactionResult | spec.OtherResult;

export type ResultOf<Kind extends Result['kind']> = Extract<Result, { kind: Kind }>;

/** The hashes of an idempotency key and of its request. */
export type Once = spec.Once;

export type Write =
  | { readonly type: 'put'; readonly key: string; readonly value: string }
  | { readonly type: 'delete'; readonly key: string }
  /** Stores `value` if the current value is `expected`, where undefined means absent. */
  | {
      readonly type: 'cas';
      readonly key: string;
      readonly expected: string | undefined;
      readonly value: string;
    };

/** A request from before revisions, for which there is an operation too. */
export type OlderCommand =
  | { readonly type: 'get'; readonly key: string }
  | Write
  /** Lists up to `limit` keys with the prefix `key`, starting at `from`. */
  | { readonly type: 'list'; readonly key: string; readonly from: string; readonly limit: number };

/** Lets a connection withdraw an operation whose caller has gone. A leader that has it already still executes it. */
export interface Interest {
  readonly caller: { readonly isOver: boolean };
  /** Keeps the operation out of packs, which are withdrawn only when all their callers have gone. */
  readonly goesAlone: boolean;
}

/** A connection's access to revisions. Both methods reject like the methods of a client. */
export interface Operations {
  /**
   * An operation that the store refuses resolves to a result of the kind `error`.
   * @param older Sent instead while the cluster is not upgraded. The revisions in its result are 0.
   */
  execute(operation: Operation, once?: Once, older?: OlderCommand, interest?: Interest): Promise<Result>;
  /**
   * Waits for the changes of a range from the revision `start` on. The result has all of them up to its own revision,
   * and may have none. It is of the kind `history` if the first ones are gone. Rejects with the reason of `signal`.
   * Each call occupies a client of the cluster, so watchers should use the connection's feed.
   * @param isUrgent Waits only until the store has reached `start`.
   * @param isLean The changes need not have their previous pairs.
   */
  changes(
    range: KeyRange,
    start: number,
    signal: AbortSignal,
    isUrgent?: boolean,
    isLean?: boolean,
  ): Promise<ResultOf<'changes' | 'history'>>;
}

/** A lease's id is a 64-bit number as 16 hexadecimal digits. This is the id of none. */
export const noLease = '';

export function plainPut(key: string, value: string, lease = noLease): OperationOf<'put'> {
  return { op: 'put', key, value, lease, keepsValue: false, keepsLease: false, withPairs: false };
}

/** All pairs of a range, in key order. */
export function wholeRange({ key, end }: KeyRange): OperationOf<'range'> {
  const plain = { revision: 0, limit: 0, shows: 'pairs', order: 'key', isDescending: false } as const;
  return { op: 'range', key, end, ...plain, filters: [] };
}

/** True for the spec's `ReadOperation`, which needs no log entry and only the role `read`. */
export function isReadOnly(operation: Operation): boolean {
  if (operation.op !== 'txn') return readNames.has(operation.op);
  const isKeyRead = ({ op }: KeyOperation): boolean => op === 'get' || op === 'range';
  return operation.success.every(isKeyRead) && operation.failure.every(isKeyRead);
}

const readNames: ReadonlySet<Operation['op']> = new Set(['get', 'range', 'lease', 'leases', 'history']);
