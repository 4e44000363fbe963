import type {
  CommitScope,
  DurableParticipant,
  Storage,
  StorageOperation,
  WriteBatch,
} from '../kernel/index.ts';

/**
 * A durability domain whose batches are synced only by `sync`: effects queue behind the durable changes registered before them.
 */
export class TestDomain implements CommitScope {
  readonly storage: Storage | undefined;
  private dirty = new Set<DurableParticipant>();
  private effects: (() => void)[] = [];

  constructor(storage?: Storage) {
    this.storage = storage;
  }

  durable(participant: DurableParticipant): void {
    this.dirty.add(participant);
  }

  release(effect: () => void): void {
    if (this.dirty.size === 0 && this.effects.length === 0) effect();
    else this.effects.push(effect);
  }

  get dirtyParticipants(): number {
    return this.dirty.size;
  }

  /** Returns the next batch without writing it. The participants treat it as written. */
  collect(): StorageOperation[] {
    const operations: StorageOperation[] = [];
    const batch: WriteBatch = {
      put: (key, value) => operations.push({ kind: 'put', key, value }),
      delete: (key) => operations.push({ kind: 'delete', key }),
    };
    const participants = this.dirty;
    this.dirty = new Set();
    for (const participant of participants) {
      const rest = participant.collect(batch);
      while (rest !== undefined && rest.next().done !== true);
    }
    return operations;
  }

  /** Writes all dirty state in one batch, then releases the effects that were waiting for it. */
  async sync(): Promise<readonly StorageOperation[]> {
    const effects = this.effects;
    this.effects = [];
    const operations = this.collect();
    if (operations.length > 0) {
      if (this.storage === undefined)
        throw new Error('There are durable changes to sync. Pass `storage` to the Harness.');
      await this.storage.write(operations);
    }
    for (const effect of effects) effect();
    return operations;
  }
}
