import type { Storage } from '../../kernel/environment.ts';
import type { Carrier } from '../../kernel/contract/carrier.ts';
import type { Plain, Value } from '../../tla/index.ts';
import { LocalSharedVariable } from '../variables/local-shared-variable.ts';
import { storesOf } from './durable-record.ts';
import type { DurableDomain } from './durable-record.ts';

/** A shared variable that is stored under a key of its domain. Subclasses decide how. */
export abstract class DurableVariable extends LocalSharedVariable {
  /** The value on disk once the current batch is synced. */
  protected stored: Value | undefined;
  override readonly wasOnDisk: boolean;
  private readonly domain: DurableDomain;
  private readonly releaseKey: () => void;

  constructor(initial: Plain, stored: Value | undefined, domain: DurableDomain, releaseKey: () => void) {
    super(initial);
    if (stored !== undefined) this.current = this.committed = stored;
    this.stored = stored;
    this.wasOnDisk = stored !== undefined;
    this.domain = domain;
    this.dependsOnStores = storesOf(domain);
    this.releaseKey = releaseKey;
  }

  /** Its `preCommit` only encodes. */
  override get mayVeto(): boolean {
    return false;
  }

  override storedValue(): Value {
    return this.committed;
  }

  override get durableStorage(): Storage {
    return this.domain.storage;
  }

  override sharedCarriers(): readonly Carrier[] {
    return storesOf(this.domain) ?? [];
  }

  override close(): Promise<void> {
    this.releaseKey();
    return Promise.resolve();
  }
}
