/** The heaviest things that the limits allow one client. It touches only keys under `heavy/`. */
import assert from 'node:assert/strict';
import type { Connection } from '../../../systems/raftkvs/client/connect.ts';
import { prefixRange, requireResult } from '../../../systems/raftkvs/client/pairs.ts';
import { mostOperations } from '../../../systems/raftkvs/protocol/operation-checks.ts';
import { noLease, plainPut, wholeRange } from '../../../systems/raftkvs/protocol/operations.ts';
import { requestLimitBytes } from '../../../systems/raftkvs/protocol/requests.ts';
import { codeOf } from '../../../systems/shared/text.ts';

export interface HeavyClient extends Connection {
  /** The number of small pairs in a deed. Their changes outweigh the history. */
  readonly size: number;
  readonly random: () => number;
  readonly sleep: (milliseconds: number) => Promise<void>;
}

const small = prefixRange('heavy/small/');
const everything = { prefix: 'heavy/' };
const leaseId = (number: number): string => `1${String(number).padStart(15, '0')}`;

function times<T>(count: number, call: (number: number) => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, (_, number) => call(number)));
}

/** Writes small pairs in transactions of the greatest length, one after the other. */
export async function fill(
  { operations }: Connection,
  size: number,
  leaseOf: (number: number) => string = () => noLease,
): Promise<void> {
  for (let first = 0; first < size; first += mostOperations) {
    const numbers = Array.from({ length: Math.min(mostOperations, size - first) }, (_, at) => first + at);
    const success = numbers.map((number) =>
      plainPut(`${small.key}${number}`, `${number % 977}`, leaseOf(number)),
    );
    requireResult(await operations.execute({ op: 'txn', compare: [], success, failure: [] }), 'txn');
  }
}

async function writeLargest({ store }: HeavyClient): Promise<void> {
  await times(8, (number) => store.put(`heavy/large/${number}`, `${number}`.padEnd(requestLimitBytes - 13)));
}

async function grant({ operations }: HeavyClient, count: number, ttl: number): Promise<void> {
  await times(count, (number) => operations.execute({ op: 'grant', id: leaseId(number), ttl, at: 0 }));
}

async function countOf({ operations }: HeavyClient, range = small): Promise<number> {
  return requireResult(await operations.execute({ ...wholeRange(range), shows: 'count' }), 'pairs').count;
}

export type Deed = (client: HeavyClient) => Promise<void>;

/** Each leaves no key behind. */
export const deeds: Readonly<Record<string, Deed>> = {
  'the largest values, a read under them, and their deletion': async (client) => {
    await writeLargest(client);
    const [{ pairs }] = await Promise.all([client.store.read(everything), writeLargest(client)]);
    assert.equal(pairs.length, 8);
    await client.store.transaction({ then: [{ delete: everything }] });
  },
  'old pages, sorted ranges, and a delete of many keys': async (client) => {
    const { store, operations, size, random } = client;
    await fill(client, size);
    const { revision } = await operations.execute({ op: 'history' });
    await fill(client, 10_000);
    await times(100, () =>
      store.read(everything, { revision, limit: 10, from: `${small.key}${Math.floor(random() * size)}` }),
    );
    await times(20, () => operations.execute({ ...wholeRange(small), order: 'value', limit: 1 }));
    await store.transaction({ then: [{ delete: everything }] });
  },
  'the revocation of a lease with many keys': async (client) => {
    await grant(client, 1, 3_600);
    await fill(client, client.size, () => leaseId(0));
    assert.ok(await client.store.revoke(leaseId(0)));
  },
  'many leases that expire together': async (client) => {
    const count = 150 + Math.floor(100 * client.random());
    await grant(client, count, 20);
    await fill(client, client.size, (number) => leaseId(number % count)).catch((error: unknown) => {
      // A slow machine attaches fewer keys in that time.
      if (codeOf(error) !== 'RAFTKVS_LEASE_ENDED') throw error;
    });
    while ((await countOf(client)) > 0) await client.sleep(200);
  },
  'a long queue for a lock': async (client) => {
    const { store } = client;
    const count = Math.floor(client.size / 20);
    const long = { ttlSeconds: 3_600 };
    await store.lock('heavy/lock', long);
    const waits = times(count, () => store.lock('heavy/lock', long).catch(codeOf));
    while ((await countOf(client, prefixRange('heavy/lock/'))) <= count) await client.sleep(100);
    await store.transaction({ then: [{ delete: everything }] });
    assert.deepEqual(new Set(await waits), new Set(['RAFTKVS_LOCK_LOST']));
  },
};
