import type { Attempt, CommitScope, DurableParticipant, WriteBatch } from '../../kernel/resource.ts';
import { encodeValue } from '../../tla/index.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { claimKey, escapedName, keyPrefixes, storedEntries } from './durable-record.ts';
import type { DurableDomain } from './durable-record.ts';
import { DurableVariable } from './durable-variable.ts';
import { StructureChanges } from './structure-changes.ts';
import { recoverStructure } from './structure-records.ts';
import type { StructureRecords } from './structure-records.ts';

/**
 * Like PersistentValue, for a large value that changes a little at a time, such as a database snapshot. Each batch
 * stores only the changed elements, at any depth of functions and records.
 */
export class PersistentStructure extends DurableVariable implements DurableParticipant {
  private readonly records: StructureRecords;

  constructor(
    records: StructureRecords,
    initial: Plain,
    stored: Value | undefined,
    domain: DurableDomain,
    releaseKey: () => void,
  ) {
    super(initial, stored, domain, releaseKey);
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
    this.stored = this.committed;
    return this.records.collect(before, this.committed, batch);
  }
}

/**
 * Opens a persistent structure with its last durable value, or `initial` if there is none. Rejects with STORAGE_CORRUPT
 * if the stored value is damaged.
 * @param name Any string that is unique among the domain's open structures.
 */
export async function newPersistentStructure(
  name: string,
  domain: DurableDomain,
  initial: Plain,
): Promise<PersistentStructure> {
  const prefix = `${keyPrefixes.structure}${escapedName(name)}:`;
  const releaseKey = claimKey(domain.storage, prefix, `the persistent structure ${name}`);
  try {
    const { value, records } = recoverStructure(prefix, await storedEntries(domain, prefix));
    return new PersistentStructure(records, initial, value, domain, releaseKey);
  } catch (error) {
    releaseKey();
    throw error;
  }
}
