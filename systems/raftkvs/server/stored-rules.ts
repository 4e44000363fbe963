import type { DurableStore } from 'mpcal-ts/runtime';

/** Releases up to 0.3.0 neither read nor write this key. */
const key = 'raftkvs:rules';

/** The name of the rules that have made the data of a directory. */
export class StoredRules {
  private readonly store: DurableStore;
  private stored: string | undefined;

  private constructor(store: DurableStore, stored: string | undefined) {
    this.store = store;
    this.stored = stored;
  }

  static async read(store: DurableStore): Promise<StoredRules> {
    const [entry] = await store.storage.entries(key);
    return new StoredRules(store, entry && Buffer.from(entry[1]).toString());
  }

  /** Undefined in a new directory, and in one of an earlier release. */
  get name(): string | undefined {
    return this.stored;
  }

  /** The name reaches the disk in one batch with the changes of the current section, or before them. */
  set(name: string): void {
    if (name === this.stored) return;
    this.stored = name;
    this.store.markDirty({ collect: (batch) => batch.put(key, Buffer.from(name)) });
  }
}
