/** The methods of a client that need revisions. */
import { setMaxListeners } from 'node:events';
import type { WriteOptions } from '../protocol/requests.ts';
import type { RaftkvsClient } from './connect.ts';
import { grantLease } from './leases.ts';
import type { Lease } from './leases.ts';
import { acquireLock } from './locks.ts';
import type { Lock, LockHost, LockOptions } from './locks.ts';
import { badRequest } from './pairs.ts';
import type { Keys } from './pairs.ts';
import { read } from './reading.ts';
import type { ReadOptions, ReadResult } from './reading.ts';
import { transact } from './transactions.ts';
import type { Transaction, TransactionResult } from './transactions.ts';
import { startWatch } from './watch.ts';
import type { Watch, WatchOptions } from './watch.ts';

export interface PutOptions extends WriteOptions {
  /** A lease, or its id. The key is deleted when the lease ends. A put without a lease detaches the key from its lease. */
  readonly lease?: Pick<Lease, 'id'> | string | undefined;
}

/**
 * The client that `connect` returns. The methods that it adds to `RaftkvsClient` need revisions, and reject with
 * RAFTKVS_NOT_UPGRADED while a member is too old for them.
 */
export interface RaftkvsStore extends RaftkvsClient {
  /** With a lease, it rejects with RAFTKVS_LEASE_ENDED if the cluster no longer has that. */
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /**
   * Reads pairs with their revisions. All are from one revision, however many requests they take. Rejects with
   * RAFTKVS_COMPACTED if the history no longer has it.
   */
  read(keys: Keys, options?: ReadOptions): Promise<ReadResult>;
  /** Tests conditions and runs one of two lists of steps, atomically. A transaction that is refused changes nothing. */
  transaction(transaction: Transaction, options?: WriteOptions): Promise<TransactionResult>;
  /**
   * Watches a key or a range. It resolves once the watch is established, so the watch reports every later write. The call
   * or the iterator rejects with RAFTKVS_COMPACTED if the history lacks a revision that it needs.
   */
  watch(keys: Keys, options?: WatchOptions): Promise<Watch>;
  /** Grants a lease, and renews it until it is revoked or the connection closes. The time is in whole seconds. */
  lease(ttlSeconds: number): Promise<Lease>;
  /**
   * Waits for a lock, which contenders get in the order of their arrival. Rejects with the reason of `options.signal`, or
   * with RAFTKVS_LOCK_LOST if its place in the queue is lost.
   */
  lock(name: string, options?: LockOptions): Promise<Lock>;
}

export function storeOf(client: RaftkvsClient, host: LockHost): RaftkvsStore {
  const { operations, feed } = host;
  // Each lease listens.
  setMaxListeners(0, host.ended);
  return {
    ...client,
    put: async (key, value, options) => {
      const { lease, idempotencyKey } = options ?? {};
      if (lease !== undefined)
        await transact(operations, { then: [{ put: key, value, lease }] }, { idempotencyKey });
      // Released programs may pass other fields, so only the mistake that would keep a key for ever is refused.
      else if (options !== undefined && 'ttlSeconds' in Object(options))
        throw badRequest('put takes its lease as { lease }: get one from lease(ttlSeconds)');
      else await client.put(key, value, options);
    },
    read: (keys, options) => read(operations, keys, options),
    transaction: (transaction, options) => transact(operations, transaction, options),
    watch: (keys, options) => startWatch(feed, keys, options),
    lease: (ttlSeconds) => grantLease(host, ttlSeconds),
    lock: (name, options) => acquireLock(host, name, options),
  };
}
