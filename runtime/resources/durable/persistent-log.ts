import { Resource, UnsupportedOperation } from '../../kernel/resource.ts';
import type { Carrier } from '../../kernel/contract/carrier.ts';
import type { DurableParticipant, WriteBatch } from '../../kernel/durability/write-batch.ts';
import type { Attempt, CommitScope } from '../../kernel/resource.ts';
import type { Storage } from '../../kernel/environment.ts';
import { applyFunction, makeRecordFromObject } from '../../tla/index.ts';
import type { TlaTuple, Value } from '../../tla/index.ts';
import { escapedName, keyPrefixes, storedEntries, storesOf, withKey } from './durable-record.ts';
import type { DurableDomain } from './durable-record.ts';
import { ElementOf } from '../variables/element.ts';
import { readElementPath } from '../variables/function-value.ts';
import { checkCommands, defaultCommands, obey } from './log-commands.ts';
import type { LogCommands, LogState } from './log-commands.ts';
import { recoverLog } from './log-records.ts';
import type { LogRecords } from './log-records.ts';

/**
 * A durable sequence, such as Raft's log. A read returns the sequence or one entry. Writes are commands (see
 * LogCommands). Each batch stores only the changes, however long the log is.
 */
export class PersistentLog extends Resource implements DurableParticipant {
  override readonly wasOnDisk: boolean;
  private readonly commands: LogCommands;
  private readonly records: LogRecords;
  private readonly domain: DurableDomain;
  private readonly releaseKey: () => void;
  private current: LogState;
  private committed: LogState;

  constructor(
    commands: LogCommands,
    records: LogRecords,
    stored: LogState,
    domain: DurableDomain,
    releaseKey: () => void,
  ) {
    super();
    this.wasOnDisk = stored.entries.length + stored.dropped > 0;
    this.commands = commands;
    this.records = records;
    this.current = stored;
    this.committed = stored;
    this.domain = domain;
    this.dependsOnStores = storesOf(domain);
    this.releaseKey = releaseKey;
  }

  override satisfiedModels(): readonly string[] | undefined {
    return ['PersistentLog'];
  }

  /** The committed log, for host programs and tests. */
  get value(): TlaTuple {
    return this.committed.entries;
  }

  /** The committed count of entries dropped from the front. `value` starts with entry `dropped + 1`. */
  get dropped(): number {
    return this.committed.dropped;
  }

  override storedValue(): Value {
    return makeRecordFromObject({ entries: this.value, dropped: this.dropped });
  }

  override get durableStorage(): Storage {
    return this.domain.storage;
  }

  override sharedCarriers(): readonly Carrier[] {
    return storesOf(this.domain) ?? [];
  }

  override readAt(attempt: Attempt, index: Value): Value | undefined {
    const log = this.read(attempt);
    return log === undefined ? undefined : applyFunction(log, index);
  }

  override readPath(attempt: Attempt, indices: readonly Value[]): Value | undefined {
    const log = this.read(attempt);
    return log === undefined ? undefined : readElementPath(log, indices, 0);
  }

  override writeAt(_attempt: Attempt, _index: Value, _value: Value): never {
    throw new UnsupportedOperation(this, 'write');
  }

  override writePath(_attempt: Attempt, _indices: readonly Value[], _value: Value): never {
    throw new UnsupportedOperation(this, 'write');
  }

  override index(index: Value, _attempt: Attempt): Resource {
    return new ElementOf(this, index);
  }

  override commit(scope: CommitScope): void {
    if (this.current === this.committed) return;
    this.records.keep(this.current.unchanged);
    const { entries, dropped } = this.current;
    this.committed = this.current = { entries, dropped, unchanged: Infinity };
    this.dependsOnStores = scope.dependsOnStores;
    scope.durable(this);
    this.wake();
  }

  override abort(): void {
    this.current = this.committed;
  }

  collect(batch: WriteBatch): void {
    this.records.collect(this.committed, batch);
  }

  override close(): Promise<void> {
    this.releaseKey();
    return Promise.resolve();
  }

  protected override readValue(_attempt: Attempt): Value {
    return this.current.entries;
  }

  protected override writeValue(command: Value, _attempt: Attempt): boolean {
    this.current = obey(this.commands, command, this.current);
    return true;
  }
}

/**
 * Opens a persistent log and recovers its entries. Rejects with STORAGE_CORRUPT if the stored log is damaged.
 * @param name Any string that is unique among the domain's open logs.
 * @param commands Default: `log_concat` and `log_pop`.
 */
export async function newPersistentLog(
  name: string,
  domain: DurableDomain,
  commands: LogCommands = defaultCommands,
): Promise<PersistentLog> {
  checkCommands(commands);
  const prefix = `${keyPrefixes.log}${escapedName(name)}:`;
  return withKey(domain, prefix, `the persistent log ${name}`, async (releaseKey) => {
    const { log, records } = recoverLog(prefix, await storedEntries(domain, prefix));
    return new PersistentLog(commands, records, log, domain, releaseKey);
  });
}
