import type { Writing } from '../../kernel/durability/background-writes.ts';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import type { DurableParticipant, WriteBatch } from '../../kernel/durability/write-batch.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import { encodeValue, sameValue, toValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { ResourceError } from '../errors.ts';
import { escapedName, keyPrefixes, settledStorage, storesOf, withKey } from './durable-record.ts';
import type { DurableDomain } from './durable-record.ts';
import { DurableVariable } from './durable-variable.ts';
import { loadStructure } from './stored-structure.ts';
import type { StoredStructure } from './stored-structure.ts';
import { StructureChanges } from './structure-changes.ts';
import type { RecordSizes } from './structure-records.ts';

/** Converts between a value and the form in which it is stored. */
export interface DiskForm {
  toDisk(value: Value): Value;
  fromDisk(stored: Value): Value;
}

const unchanged: DiskForm = { toDisk: (value) => value, fromDisk: (stored) => stored };

/**
 * Like PersistentValue, for a large value that changes a little at a time, such as a database snapshot. Each batch
 * stores only the changed elements, at any depth of functions and records.
 */
export class PersistentStructure extends DurableVariable implements DurableParticipant {
  protected readonly records: StoredStructure;
  private readonly form: DiskForm;

  constructor(
    records: StoredStructure,
    initial: Plain,
    stored: Value | undefined,
    domain: DurableDomain,
    releaseKey: () => void,
    form = unchanged,
  ) {
    super(initial, stored === undefined ? undefined : form.fromDisk(stored), domain, releaseKey);
    this.stored = stored;
    this.form = form;
    this.records = records;
  }

  override preCommit(_attempt: Attempt): boolean {
    if (this.current === this.committed) return true;
    const changes = StructureChanges.between(this.committed, this.current);
    let edit = changes.next();
    if (edit === undefined) this.current = this.committed;
    for (; edit !== undefined; edit = changes.next()) {
      // An unencodable value must fail the section that wrote it. Primitives need no check.
      if (typeof edit.key === 'object') encodeValue(edit.key);
      if (typeof edit.value === 'object') encodeValue(edit.value);
    }
    return true;
  }

  override commit(scope: CommitScope): void {
    if (this.current === this.committed) return;
    scope.durable(this);
    super.commit(scope);
  }

  collect(batch: WriteBatch): Iterator<void, void> {
    const before = this.stored;
    this.stored = this.form.toDisk(this.committed);
    return this.records.collect(before, this.stored, batch);
  }
}

class TrustingStructure extends PersistentStructure {
  override preCommit(): boolean {
    return true;
  }
}

/** Unless a round writes less than this share of the last, the background is not catching up. */
const leastProgress = 0.75;

/**
 * Blocks one process's large writes, and stores their values in the background. Its section then runs again, perhaps with
 * a newer value, and commits once little is left, as in the live migration of a machine. So the change is as atomic as any
 * other, but no batch is large.
 */
export class BackgroundStructure extends TrustingStructure {
  private readonly store: DurableStore;
  private readonly writer: Value;
  private job: Writing | undefined = undefined;
  private lastRoundBytes = Infinity;
  private isCatchingUp = true;

  constructor(
    store: DurableStore,
    writer: Value,
    ...parts: ConstructorParameters<typeof PersistentStructure>
  ) {
    super(...parts);
    this.store = store;
    this.writer = writer;
  }

  override write(attempt: Attempt, value: Value): boolean {
    return this.admits(attempt, () => super.write(attempt, value));
  }

  override writeAt(attempt: Attempt, index: Value, value: Value): boolean {
    return this.admits(attempt, () => super.writeAt(attempt, index, value));
  }

  override writePath(attempt: Attempt, indices: readonly Value[], value: Value): boolean {
    return this.admits(attempt, () => super.writePath(attempt, indices, value));
  }

  override commit(scope: CommitScope): void {
    if (this.current !== this.committed) {
      this.lastRoundBytes = Infinity;
      this.isCatchingUp = true;
    }
    super.commit(scope);
  }

  override close(): Promise<void> {
    this.job = undefined;
    return super.close();
  }

  private admits(attempt: Attempt, write: () => boolean): boolean {
    const before = this.current;
    if (!write()) return false;
    if (this.current === before || !sameValue(attempt.self, this.writer)) return true;
    if (this.job === undefined) {
      if (!this.isCatchingUp || !this.records.needsStaging(this.stored, this.current)) return true;
      this.store.writeInBackground((this.job = this.round(this.current)));
    }
    this.current = before;
    return false;
  }

  private *round(value: Value): Writing {
    const steps = this.records.stage(value);
    let bytes = 0;
    // Leaving a `for of` would end the steps, which a last batch may have to finish.
    while (this.job !== undefined) {
      const step = steps.next();
      if (step.done === true) break;
      if (step.value?.kind === 'put') bytes += step.value.value.length;
      yield step.value;
    }
    this.isCatchingUp = bytes < leastProgress * this.lastRoundBytes;
    this.lastRoundBytes = bytes;
    this.job = undefined;
    this.wake();
  }
}

interface StructureOptions {
  /**
   * If false, a write takes no time in its section, however much it changes. A value that cannot be encoded then fails the
   * whole store instead of that section.
   */
  readonly checksWrites?: boolean;
  /**
   * The `self` of a process whose large writes block until they are stored in the background, so that no other output
   * waits for them. Implies `checksWrites: false`.
   */
  readonly backgroundWriter?: Plain;
  /** Asked before a large value moves to pages, which releases before 0.3.0 cannot read. The background needs them. */
  readonly allowsPages?: (value: Value) => boolean;
}

/**
 * Opens a persistent structure with its last durable value, or `initial` if there is none. Rejects with STORAGE_CORRUPT
 * if the stored value is damaged.
 * @param name Any string that is unique among the domain's open structures.
 */
export function newPersistentStructure(
  name: string,
  domain: DurableDomain,
  initial: Plain,
  options: StructureOptions = {},
): Promise<PersistentStructure> {
  const { checksWrites, backgroundWriter, allowsPages } = options;
  return openStructure(name, domain, initial, (...parts) => {
    if (allowsPages !== undefined) parts[0].allowsPages = allowsPages;
    if (backgroundWriter === undefined)
      return new (checksWrites === false ? TrustingStructure : PersistentStructure)(...parts);
    const store = storesOf(domain)?.[0];
    if (store !== undefined)
      return new BackgroundStructure(store, toValue(backgroundWriter, 'backgroundWriter'), ...parts);
    throw new ResourceError(
      'RESOURCE_BAD_OPTION',
      `the persistent structure ${name} has a backgroundWriter, which needs a store; pass new DurableStore(storage, scheduler)`,
    );
  });
}

/** Reads the stored value, and passes `create` the arguments of the constructor. */
export async function openStructure<Structure>(
  name: string,
  domain: DurableDomain,
  initial: Plain,
  create: (...parts: [StoredStructure, Plain, Value | undefined, DurableDomain, () => void]) => Structure,
  sizes?: RecordSizes,
): Promise<Structure> {
  const prefix = `${keyPrefixes.structure}${escapedName(name)}:`;
  return withKey(domain, prefix, `the persistent structure ${name}`, async (releaseKey) => {
    const storage = await settledStorage(domain);
    const { value, records } = await loadStructure(prefix, storage, sizes);
    const deletions = records.takeGarbage();
    if (deletions.length > 0) await storage.write(deletions);
    return create(records, initial, value, domain, releaseKey);
  });
}
