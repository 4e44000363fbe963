import { compare } from 'mpcal-ts/runtime';
import { showValue } from '../../shared/text.ts';
import type { RaftkvsClient } from '../client/connect.ts';
import { prefixRange, requireResult } from '../client/pairs.ts';
import { RaftkvsError } from '../errors.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { Problem } from '../gateway/problems.ts';
import { firstKey } from '../protocol/listing.ts';
import type { ListOptions } from '../protocol/listing.ts';
import { plainPut, wholeRange } from '../protocol/operations.ts';
import type { KeyOperation, Operations } from '../protocol/operations.ts';
import { checkRequest, isKeyed, onceOf } from '../protocol/requests.ts';
import type { Write, WriteOptions } from '../protocol/requests.ts';
import { absent, passes } from './preconditions.ts';
import type { Condition } from './preconditions.ts';

/** The key and the value are in their stored form, so they need not be text. */
export interface FoundPair {
  readonly key: string;
  readonly value: string;
  /** Undefined while the cluster has no revisions. */
  readonly modified?: number;
}

export interface FoundPage {
  readonly pairs: readonly FoundPair[];
  readonly more: boolean;
}

export interface Written {
  /** False if a delete found no value, or a compare-and-set found another one. */
  readonly ok: boolean;
  /** The store's revision after the write, if it had one. */
  readonly revision?: number | undefined;
}

/** A refusal waits for members that are down. The pause after it keeps that wait a small part of the time. */
const [pauseFactor, longestPauseMilliseconds] = [10, 2_000];

/**
 * Reads and writes keys with their revisions. Until a cluster is upgraded, requests that can do without revisions use the
 * older commands. All methods reject like those of a client.
 */
export class Keyspace {
  private readonly withStore: Gateway['run'];
  private pausedUntil = 0;

  constructor(withStore: Gateway['run']) {
    this.withStore = withStore;
  }

  get(key: string, needsRevisions: boolean): Promise<FoundPair | undefined> {
    return this.run<FoundPair | undefined>(
      needsRevisions,
      async (operations) => requireResult(await operations.execute({ op: 'get', key }), 'pairs').pairs[0],
      (store) => store.get(key).then((value) => (value === undefined ? undefined : { key, value })),
    );
  }

  /** Reads one page atomically. `after` may be any stored key. */
  page(options: ListOptions & { readonly limit: number }, needsRevisions: boolean): Promise<FoundPage> {
    const [{ key: prefix, end }, first] = [prefixRange(options.prefix ?? ''), firstKey(options)];
    const range = wholeRange({ key: compare(first, prefix) > 0 ? first : prefix, end });
    return this.run<FoundPage>(
      needsRevisions,
      async (operations) =>
        requireResult(await operations.execute({ ...range, shows: 'page', limit: options.limit }), 'pairs'),
      async (store) => {
        const { from, after, limit } = options;
        const { pairs, next } = await store.listPage({ prefix, from, after, limit });
        return { pairs: pairs.map(([key, value]) => ({ key, value })), more: next !== undefined };
      },
    );
  }

  /** A put or a delete may have a condition, and rejects with RAFTKVS_PRECONDITION_FAILED if that fails. */
  write(write: Write & WriteOptions, condition?: Condition): Promise<Written> {
    checkRequest(write);
    return this.run(
      condition !== undefined,
      (operations) =>
        condition === undefined ? perform(operations, write) : performIf(operations, write, condition),
      (store) => performWithoutRevisions(store, write).then((ok) => ({ ok })),
    );
  }

  /** A request that is refused with RAFTKVS_NOT_UPGRADED never takes effect, so it is safe to send the older one. */
  private run<T>(
    needsRevisions: boolean,
    current: (operations: Operations) => Promise<T>,
    older: (store: RaftkvsClient) => Promise<T>,
  ): Promise<T> {
    return this.withStore(async (store, operations) => {
      const start = performance.now();
      if (start < this.pausedUntil && !needsRevisions) return older(store);
      try {
        const result = await current(operations);
        this.pausedUntil = 0;
        return result;
      } catch (error) {
        if (!(error instanceof RaftkvsError && error.code === 'RAFTKVS_NOT_UPGRADED')) throw error;
        if (needsRevisions)
          throw new Problem(
            error.code,
            `If-Match, If-None-Match and revisions=true need revisions: ${error.message}`,
          );
        const now = performance.now();
        this.pausedUntil = now + Math.min(pauseFactor * (now - start), longestPauseMilliseconds);
        return older(store);
      }
    });
  }
}

function operationOf(write: Write): KeyOperation {
  const { key } = write;
  if (write.type === 'delete') return { op: 'delete', key, end: [], withPairs: false };
  const put = plainPut(key, write.value);
  if (write.type === 'put') return put;
  const test =
    write.expected === undefined
      ? ({ field: 'modified', operand: absent } as const)
      : ({ field: 'value', operand: write.expected } as const);
  return { op: 'txn', compare: [{ key, end: [], relation: '=', ...test }], success: [put], failure: [] };
}

/** The receipt of an operation equals that of the older command, so either can repeat the other. */
async function perform(operations: Operations, write: Write & WriteOptions): Promise<Written> {
  const answer = await operations.execute(operationOf(write), isKeyed(write) ? onceOf(write) : undefined);
  const result = requireResult(answer, 'done', 'pairs', 'txn', 'repeated');
  const ok = result.kind === 'pairs' ? result.count > 0 : result.kind === 'done' || result.ok;
  // A write from the time before revisions is repeated with revision 0.
  return { ok, revision: result.revision || undefined };
}

async function performIf(
  operations: Operations,
  write: Write & WriteOptions,
  condition: Condition,
): Promise<Written> {
  const { type, key } = write;
  const { isComplement, listed } = condition;
  const mayBeAbsent = passes(condition, absent);
  // A receipt tells two outcomes apart, but such a delete has three.
  if (type === 'delete' && isKeyed(write) && mayBeAbsent && isComplement) {
    const message = 'a DELETE with an Idempotency-Key needs If-Match, if its If-None-Match lists ETags';
    throw new Problem('RAFTKVS_BAD_REQUEST', message);
  }
  // All comparisons of a transaction must hold. So it finds out that the key has none of the listed revisions.
  const unlisted = listed.map(
    (operand) => ({ key, end: [], field: 'modified', relation: '!=', operand }) as const,
  );
  const [success, failure] = isComplement ? [[operationOf(write)], []] : [[], [operationOf(write)]];
  const once = isKeyed(write) ? onceOf(write, [isComplement, ...listed]) : undefined;
  const answer = await operations.execute({ op: 'txn', compare: unlisted, success, failure }, once);
  const result = requireResult(answer, 'txn', 'repeated');
  if (result.ok !== isComplement) {
    const message = `the key ${showValue(key)} fails If-Match or If-None-Match; read it again`;
    throw new Problem('RAFTKVS_PRECONDITION_FAILED', message);
  }
  const [inner] = result.kind === 'txn' ? result.results : [];
  const hadValue = inner?.kind === 'pairs' ? inner.count > 0 : !mayBeAbsent;
  return { ok: type !== 'delete' || hadValue, revision: result.revision };
}

function performWithoutRevisions(store: RaftkvsClient, write: Write & WriteOptions): Promise<boolean> {
  const { key, idempotencyKey } = write;
  if (write.type === 'delete') return store.delete(key, { idempotencyKey });
  if (write.type === 'cas') return store.compareAndSet(key, write.expected, write.value, { idempotencyKey });
  return store.put(key, write.value, { idempotencyKey }).then(() => true);
}
