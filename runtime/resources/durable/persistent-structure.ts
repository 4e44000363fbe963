import type { Attempt, CommitScope, DurableParticipant, WriteBatch } from '../../kernel/resource.ts';
import { encodeValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { escapedName, keyPrefixes, settledStorage, withKey } from './durable-record.ts';
import type { DurableDomain } from './durable-record.ts';
import { DurableVariable } from './durable-variable.ts';
import { StructureChanges } from './structure-changes.ts';
import { recoverStructure } from './structure-records.ts';
import type { RecordSizes, StructureRecords } from './structure-records.ts';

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
  private readonly records: StructureRecords;
  private readonly form: DiskForm;

  constructor(
    records: StructureRecords,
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

/**
 * Opens a persistent structure with its last durable value, or `initial` if there is none. Rejects with STORAGE_CORRUPT
 * if the stored value is damaged.
 * @param name Any string that is unique among the domain's open structures.
 * @param options With `checksWrites: false`, a write takes no time in its section, however much it changes. A value that
 * cannot be encoded then fails the whole store instead of that section.
 */
export function newPersistentStructure(
  name: string,
  domain: DurableDomain,
  initial: Plain,
  options: { readonly checksWrites?: boolean } = {},
): Promise<PersistentStructure> {
  const Structure = options.checksWrites === false ? TrustingStructure : PersistentStructure;
  return openStructure(name, domain, initial, (...parts) => new Structure(...parts));
}

/** Reads the stored value, and passes `create` the arguments of the constructor. */
export async function openStructure<Structure>(
  name: string,
  domain: DurableDomain,
  initial: Plain,
  create: (...parts: [StructureRecords, Plain, Value | undefined, DurableDomain, () => void]) => Structure,
  sizes?: RecordSizes,
): Promise<Structure> {
  const prefix = `${keyPrefixes.structure}${escapedName(name)}:`;
  return withKey(domain, prefix, `the persistent structure ${name}`, async (releaseKey) => {
    const { value, records } = await recoverStructure(prefix, await settledStorage(domain), sizes);
    return create(records, initial, value, domain, releaseKey);
  });
}
