/** The workload's operations as calls of etcd's API, so that the library's locks and watches can run on top of it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeEnvironment } from 'mpcal-ts/runtime';
import type { RaftkvsClient } from '../../../../systems/raftkvs/client/connect.ts';
import { Feed } from '../../../../systems/raftkvs/client/feed.ts';
import { LockLines } from '../../../../systems/raftkvs/client/lock-lines.ts';
import { storeOf } from '../../../../systems/raftkvs/client/store.ts';
import { unlessAborted } from '../../../../systems/raftkvs/client/waiting.ts';
import { RaftkvsError } from '../../../../systems/raftkvs/errors.ts';
import { compareResults, compareTargets, sortTargets } from '../../../../systems/raftkvs/etcd/messages.ts';
import type { RequestOp, ResponseOp, WatchResponse } from '../../../../systems/raftkvs/etcd/messages.ts';
import type { Draft } from '../../../../systems/raftkvs/etcd/protobuf.ts';
import { codes } from '../../../../systems/raftkvs/etcd/statuses.ts';
import type {
  KeyOperation,
  KeyRange,
  Operation,
  Operations,
  Result,
  ResultOf,
  StoredPair,
} from '../../../../systems/raftkvs/protocol/operations.ts';
import { EtcdClient } from '../etcd-api.ts';
import { unknownRevision } from './ledger.ts';
import { absent } from './reference-store.ts';
import type { Access } from './workload.ts';

const rangeOf = ({ key, end: [end] }: KeyRange) => ({ key: key || '\0', rangeEnd: end === '' ? '\0' : end });

function requestOf(operation: KeyOperation): Draft<RequestOp> {
  if (operation.op === 'get') return { requestRange: { key: operation.key } };
  if (operation.op === 'put') return { requestPut: { ...operation, prevKv: operation.withPairs } };
  if (operation.op === 'delete')
    return { requestDeleteRange: { ...rangeOf(operation), prevKv: operation.withPairs } };
  if (operation.op === 'range') {
    const { revision, limit, shows, order, isDescending, filters } = operation;
    const sorting = { sortTarget: sortTargets.indexOf(order), sortOrder: isDescending ? 2 : 0 };
    // Only the lock has a filter: the keys that were created before its own.
    const maxCreateRevision = (filters[0]?.operand ?? 1) - 1;
    const only = { keysOnly: shows === 'keys', countOnly: shows === 'count' };
    return {
      requestRange: { ...rangeOf(operation), revision, limit, maxCreateRevision, ...sorting, ...only },
    };
  }
  const names = {
    created: 'createRevision',
    modified: 'modRevision',
    version: 'version',
    value: 'value',
    lease: 'lease',
  };
  const compare = operation.compare.map((test) => ({
    ...rangeOf(test),
    result: compareResults.indexOf(test.relation),
    target: compareTargets.indexOf(test.field),
    [names[test.field]]: test.operand,
  }));
  const success = operation.success.map(requestOf);
  const failure = operation.failure.map(requestOf);
  return { requestTxn: { compare, success, failure } };
}

function resultOf(operation: KeyOperation, response: Partial<ResponseOp>): Result {
  const { responseRange: range, responsePut: put, responseDeleteRange: gone, responseTxn: txn } = response;
  const revision = (range ?? put ?? gone ?? txn)?.header?.revision ?? 0;
  const found = (pairs: readonly StoredPair[], count = pairs.length, more = false): Result => ({
    kind: 'pairs',
    revision,
    count,
    more,
    pairs: pairs.map((pair) => ({ ...pair })),
  });
  if (range !== undefined) return found(range.kvs, range.count, range.more);
  if (gone !== undefined) return found(gone.prevKvs, gone.deleted);
  if (operation.op === 'put' && operation.withPairs)
    return found(put?.prevKv === undefined ? [] : [put.prevKv]);
  if (operation.op !== 'txn' || txn === undefined) return { kind: 'done', revision };
  const chosen = txn.succeeded ? operation.success : operation.failure;
  const results = txn.responses.map((inner, position) => resultOf(chosen[position] as KeyOperation, inner));
  return { kind: 'txn', revision, ok: txn.succeeded, results } as Result;
}

async function perform(client: EtcdClient, operation: Operation): Promise<Result> {
  const revisionOf = ({ header }: Pick<WatchResponse, 'header'>): number => header?.revision ?? 0;
  const lease = (revision: number, ttl: number, keys: readonly string[] = []): Result =>
    ttl > 0 ? { kind: 'lease', revision, ttl, at: 0, keys } : { kind: 'error', revision, error: 'no lease' };
  switch (operation.op) {
    case 'history':
      return { kind: 'history', revision: revisionOf(await client.call('Range', { key: 'none' })), first: 0 };
    case 'compact':
      return { kind: 'done', revision: revisionOf(await client.call('Compact', operation)) };
    case 'revoke':
      return { kind: 'done', revision: revisionOf(await client.call('LeaseRevoke', operation)) };
    case 'grant':
      return client.call('LeaseGrant', operation).then((one) => lease(revisionOf(one), one.ttl));
    case 'lease': {
      const response = await client.call('LeaseTimeToLive', { id: operation.id, keys: operation.withKeys });
      return lease(revisionOf(response), response.grantedTtl, response.keys);
    }
    case 'renew': {
      const stream = client.stream('LeaseKeepAlive').end({ id: operation.id });
      const [response] = (await stream.toArray()) as [Pick<WatchResponse, 'header'> & { ttl: number }];
      return lease(revisionOf(response), response.ttl);
    }
    case 'leases':
      throw new Error('the workload lists leases only through the library');
    default: {
      const { requestRange, requestPut, requestDeleteRange, requestTxn = {} } = requestOf(operation);
      if (requestRange)
        return resultOf(operation, { responseRange: await client.call('Range', requestRange) });
      if (requestPut) return resultOf(operation, { responsePut: await client.call('Put', requestPut) });
      if (!requestDeleteRange)
        return resultOf(operation, { responseTxn: await client.call('Txn', requestTxn) });
      return resultOf(operation, {
        responseDeleteRange: await client.call('DeleteRange', requestDeleteRange),
      });
    }
  }
}

const refusals = {
  'lease not found': 'no lease',
  'been compacted': 'compacted',
  'future revision': 'future',
} as const;

function isOutage(error: unknown): boolean {
  const { code, details = '' } = error as { code?: number; details?: string };
  // The library of gRPC gives these codes to a connection that breaks during a call.
  const isBroken = (code === codes.INTERNAL || code === codes.CANCELLED) && !details.startsWith('raftkvs');
  return code === codes.UNAVAILABLE || isBroken;
}

interface WatchStream {
  readonly responses: AsyncIterator<WatchResponse, undefined>;
  askForProgress(): void;
}

/** Sends each call to the next server. A watch stays on its stream until that fails. */
class EtcdOperations {
  private readonly clients: readonly EtcdClient[];
  private readonly ended: AbortSignal;
  /** The streams that nobody reads, by their range and their next revision. */
  private readonly parked = new Map<string, WatchStream>();
  private turn = 0;

  constructor(addresses: readonly string[], ended: AbortSignal) {
    const options = { 'grpc.initial_reconnect_backoff_ms': 100, 'grpc.max_reconnect_backoff_ms': 300 };
    this.clients = addresses.map((address) => new EtcdClient(address, undefined, options));
    this.ended = ended;
    ended.addEventListener('abort', () => this.clients.forEach((client) => client.close()));
  }

  async execute(operation: Operation): Promise<Result> {
    try {
      return await unlessAborted(this.ended, perform(this.nextClient(), operation));
    } catch (cause) {
      if (isOutage(cause)) throw new RaftkvsError('RAFTKVS_NO_ANSWER', 'the call has failed', { cause });
      const error = Object.entries(refusals).find(([text]) => String(cause).includes(text))?.[1];
      if (error === undefined) throw cause;
      return { kind: 'error', revision: unknownRevision, error };
    }
  }

  async changes(
    range: KeyRange,
    start: number,
    signal: AbortSignal,
    isUrgent = false,
  ): Promise<ResultOf<'changes'>> {
    const nameAt = (next: number): string => JSON.stringify([range, next]);
    for (; ; await sleep(50)) {
      signal.throwIfAborted();
      const stream = this.parked.get(nameAt(start)) ?? this.watch(range, start);
      this.parked.delete(nameAt(start));
      try {
        const result = await unlessAborted(signal, this.read(stream, isUrgent));
        this.parked.set(nameAt(Math.max(start, result.revision + 1)), stream);
        return result;
      } catch (error) {
        if (!isOutage(error)) throw error;
      }
    }
  }

  private async read(stream: WatchStream, isUrgent: boolean): Promise<ResultOf<'changes'>> {
    if (isUrgent) stream.askForProgress();
    for (;;) {
      const { value: response } = await stream.responses.next();
      if (response === undefined) throw new Error('a server has ended a watch without an error');
      if (response.compactRevision > 0)
        throw new RaftkvsError('RAFTKVS_COMPACTED', 'the watch was cancelled');
      if (response.canceled) throw new Error(`a server has cancelled a watch: ${response.cancelReason}`);
      if (response.created) continue;
      const changes = response.events.map(({ kv = absent, prevKv = absent }) => ({
        offset: 0,
        revision: kv.modified,
        before: { ...prevKv },
        pair: { ...kv },
      }));
      return {
        kind: 'changes',
        revision: changes.at(-1)?.revision ?? response.header?.revision ?? 0,
        changes,
      };
    }
  }

  private watch(range: KeyRange, startRevision: number): WatchStream {
    const stream = this.nextClient().stream('Watch');
    stream
      .on('error', () => undefined)
      .write({ createRequest: { ...rangeOf(range), startRevision, prevKv: true } });
    this.ended.addEventListener('abort', () => stream.cancel());
    return {
      responses: stream[Symbol.asyncIterator](),
      askForProgress: () => void stream.write({ progressRequest: {} }),
    };
  }

  private nextClient(): EtcdClient {
    this.ended.throwIfAborted();
    return this.clients[(this.turn += 1) % this.clients.length] as EtcdClient;
  }
}

export function connectOverEtcd(addresses: readonly string[]): Access {
  const ending = new AbortController();
  const { signal: ended } = ending;
  const etcd = new EtcdOperations(addresses, ended);
  const operations: Operations = { execute: etcd.execute.bind(etcd), changes: etcd.changes.bind(etcd) };
  const close = (): Promise<void> =>
    Promise.resolve(ending.abort(new RaftkvsError('RAFTKVS_CLOSED', 'closed')));
  const host = { operations, feed: new Feed(operations, ended), environment: nodeEnvironment(), ended };
  return {
    operations,
    store: storeOf({ close } as RaftkvsClient, { ...host, lines: new LockLines(), waiters: new Set() }),
  };
}
