import { codeOf, messageOf, showValue } from '../../shared/text.ts';
import { answerOf, operationOf } from '../client/older-commands.ts';
import { readPages } from '../client/pager.ts';
import { requireResult } from '../client/pairs.ts';
import type { Gateway } from '../gateway/gateway.ts';
import { Problem } from '../gateway/problems.ts';
import { firstKey } from '../protocol/listing.ts';
import type { ListOptions } from '../protocol/listing.ts';
import { wholeRange } from '../protocol/operations.ts';
import type { OlderCommand, OperationOf, Operations, Result } from '../protocol/operations.ts';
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

/**
 * Reads and writes keys with their revisions. Until a cluster is upgraded, requests that can do without revisions use the
 * older commands. All methods reject like those of a client.
 */
export class Keyspace {
  private readonly withStore: Gateway['run'];

  constructor(withStore: Gateway['run']) {
    this.withStore = withStore;
  }

  async get(key: string, needsRevisions: boolean): Promise<FoundPair | undefined> {
    return (await this.read({ type: 'get', key }, needsRevisions)).pairs[0];
  }

  /** Reads one page atomically. `after` may be any stored key. */
  page(options: ListOptions & { readonly limit: number }, needsRevisions: boolean): Promise<FoundPage> {
    const { prefix = '', limit } = options;
    return this.read({ type: 'list', key: prefix, from: firstKey(options), limit }, needsRevisions);
  }

  /** Finds the first key with a prefix that passes a test. `isEmpty` says that no key has the prefix. */
  findKey(
    prefix: string,
    test: (key: string) => boolean,
  ): Promise<{ found: string | undefined; isEmpty: boolean }> {
    return this.withStore(async (_store, operations) => {
      let found: string | undefined;
      let isEmpty = true;
      const search = async ({ key: from, limit }: OperationOf<'range'>): Promise<Result> => {
        const command = { type: 'list', key: prefix, from, limit } as const;
        const page = requireResult(
          await operations.execute(operationOf(command), undefined, command),
          'pairs',
        );
        found = page.pairs.find(({ key }) => test(key))?.key;
        return { ...page, more: page.more && found === undefined };
      };
      await readPages(
        search,
        wholeRange({ key: prefix, end: [''] }),
        (pairs) => (isEmpty &&= pairs.length === 0),
      );
      return { found, isEmpty };
    });
  }

  /** A put or a delete may have a condition, and rejects with RAFTKVS_PRECONDITION_FAILED if that fails. */
  write(write: Write & WriteOptions, condition?: Condition): Promise<Written> {
    checkRequest(write);
    return this.withStore((_store, operations) =>
      condition === undefined
        ? perform(operations, write)
        : performIf(operations, write, condition).catch(explainNeed),
    );
  }

  private read(command: OlderCommand, needsRevisions: boolean): Promise<FoundPage> {
    return this.withStore(async (_store, operations) => {
      const answer = operations.execute(
        operationOf(command),
        undefined,
        needsRevisions ? undefined : command,
      );
      const { pairs, more, revision } = requireResult(await answer.catch(explainNeed), 'pairs');
      return { pairs: revision > 0 ? pairs : pairs.map(({ key, value }) => ({ key, value })), more };
    });
  }
}

function explainNeed(error: unknown): never {
  if (codeOf(error) !== 'RAFTKVS_NOT_UPGRADED') throw error;
  const message = `If-Match, If-None-Match and revisions=true need revisions: ${messageOf(error)}`;
  throw new Problem('RAFTKVS_NOT_UPGRADED', message);
}

async function perform(operations: Operations, write: Write & WriteOptions): Promise<Written> {
  const answer = await operations.execute(
    operationOf(write),
    isKeyed(write) ? onceOf(write) : undefined,
    write,
  );
  const result = requireResult(answer, 'done', 'pairs', 'txn', 'repeated');
  // A write from the time before revisions is also repeated with revision 0.
  return { ok: answerOf(result).ok, revision: result.revision || undefined };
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
