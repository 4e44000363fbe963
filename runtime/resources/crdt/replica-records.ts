import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import { reasonOf, StoredStateError } from '../../kernel/errors.ts';
import type { DurableParticipant, WriteBatch } from '../../kernel/durability/write-batch.ts';
import { applyFunction, asFunction, asInteger, asTuple, emptyTuple, fieldOf } from '../../tla/index.ts';
import { fromValue, makeRecordFromObject, mergeFunctions, singletonFunction } from '../../tla/index.ts';
import { makeTuple, makeTupleFrom, sameValue, toValue, withoutKey } from '../../tla/index.ts';
import type { Value } from '../../tla/index.ts';
import { incarnationOf } from '../durable/identified-storage.ts';
import { openStructure } from '../durable/persistent-structure.ts';
import type { StoredStructure } from '../durable/stored-structure.ts';
import { packed } from './replica.ts';
import type { Position, Replica } from './replica.ts';

/** A peer that knows only an older life gets the whole state. */
const mostEarlierLives = 8;
/** Most batches have one small change, so the structure's copying takes small steps too. */
const sizes = {
  fullRecordBytes: 1 << 15,
  copyAfterBytes: 1 << 13,
  copyStepBytes: 1 << 9,
  deletedPerBatch: 4,
};

/**
 * Keeps a replica on disk, in the records of a persistent structure. The log is a function of the negated numbers of its
 * changes, because one on 1..n would be a sequence, and those are compared element by element.
 */
export class ReplicaRecords implements DurableParticipant {
  readonly store: DurableStore;
  readonly releaseKey: () => void;
  readonly wasOnDisk: boolean;
  private readonly replica: Replica;
  private readonly records: StoredStructure;
  /** What the disk has once the current batch is synced. */
  private stored: Value | undefined;
  private log = asFunction(emptyTuple);
  private number = 0;

  /** Restores the replica. Rejects with STORAGE_CORRUPT, or with a StoredStateError if the data have another type. */
  static open(
    name: string,
    store: DurableStore,
    replica: Replica,
    peers: readonly Value[],
  ): Promise<ReplicaRecords> {
    const create = (
      records: StoredStructure,
      _: unknown,
      stored: Value | undefined,
      __: unknown,
      releaseKey: () => void,
    ) => {
      try {
        return new ReplicaRecords(replica, peers, { store, records, stored, releaseKey });
      } catch (cause) {
        const remedy = 'Nothing was changed. Open it with its own type, or give this CRDT another name.';
        throw new StoredStateError(`The stored CRDT ${name} has another type:`, [reasonOf(cause)], remedy, {
          cause,
        });
      }
    };
    return openStructure(`crdt:${name}`, store, emptyTuple, create, sizes);
  }

  private constructor(
    replica: Replica,
    peers: readonly Value[],
    opened: Pick<ReplicaRecords, 'store' | 'releaseKey'> & {
      records: StoredStructure;
      stored: Value | undefined;
    },
  ) {
    this.replica = replica;
    ({ store: this.store, records: this.records, stored: this.stored, releaseKey: this.releaseKey } = opened);
    this.wasOnDisk = opened.stored !== undefined;
    if (opened.stored !== undefined) this.restore(opened.stored, peers);
  }

  collect(batch: WriteBatch): Iterator<void, void> {
    const { replica, stored: before } = this;
    const { dropped, current, life, earlierLives } = replica;
    const lastDropped = Math.min(dropped, this.number);
    for (let number = this.number - this.log.size + 1; number <= lastDropped; number += 1)
      this.log = withoutKey(this.log, -number);
    for (let number = Math.max(dropped, this.number) + 1; number <= current.number; number += 1)
      this.log = asFunction(
        mergeFunctions(singletonFunction(-number, replica.entry(number).change), this.log),
      );
    this.number = current.number;
    this.stored = makeRecordFromObject({
      version: packed(current),
      number: this.number,
      log: this.log,
      life,
      earlierLives: toValue(earlierLives),
      writer: makeTuple(replica.writer, incarnationOf(this.store.storage) ?? ''),
      formerPeers: makeTupleFrom([...replica.formerPeers]),
      positions: toValue([...replica.positions.values()]),
    });
    return this.records.collect(before, this.stored, batch);
  }

  private restore(stored: Value, peers: readonly Value[]): void {
    const { replica } = this;
    const log = (this.log = asFunction(fieldOf(stored, 'log')));
    const number = (this.number = asInteger(fieldOf(stored, 'number')));
    const changes = Array.from({ length: log.size }, (_, index) =>
      applyFunction(log, log.size - number - 1 - index),
    );
    replica.restore(fieldOf(stored, 'version'), number, changes);
    // Data of the former form have neither field, and their peers were former ones too.
    const [former, writer] = ['formerPeers', 'writer'].map((name) => asFunction(stored).get(name));
    const formerPeers = former === undefined ? peers : asTuple(former).toArray();
    replica.setFormerPeers(peers.filter((peer) => formerPeers.some((id) => sameValue(id, peer))));
    const [id, incarnation] = (writer === undefined ? [] : fromValue(writer)) as [string?, string?];
    if (id !== undefined && incarnation === incarnationOf(this.store.storage)) replica.inherit(id, peers);
    const [life, earlier] = ['life', 'earlierLives'].map((name) => fromValue(fieldOf(stored, name))) as [
      string,
      Position[],
    ];
    replica.earlierLives = [[life, number] as const, ...earlier].slice(0, mostEarlierLives);
    for (const pair of asTuple(fieldOf(stored, 'positions')).toArray()) {
      const [peer, position] = asTuple(pair).toArray() as [Value, Value];
      replica.positions.set(peer, [peer, fromValue(position) as Position]);
    }
  }
}
