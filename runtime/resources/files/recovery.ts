import { resolve } from 'node:path';
import type { DurableStore } from '../../kernel/durability/durable-store.ts';
import { errorOf } from '../../kernel/errors.ts';
import { FailureSignal } from '../../kernel/failure-signal.ts';
import type { Outlet } from '../../kernel/contract/outlet.ts';
import type { FileAccess } from './file-access.ts';
import { RedoLog } from './redo-log.ts';
import type { FileHome } from './redo-log.ts';

/** Redoes the logged writes of one file system, once for each store. Its files are not used until then. */
export class Recovery implements Outlet {
  readonly home: FileHome;
  private readonly access: FileAccess;
  private readonly onDone: () => void;
  private readonly stores = new Set<DurableStore>();
  private readonly underWay = new Set<Promise<void>>();
  private readonly broken = new FailureSignal();

  constructor(home: FileHome, access: FileAccess, onDone: () => void) {
    this.home = home;
    this.access = access;
    this.onDone = onDone;
  }

  /** Starts on the stores that are new. Throws if a write could not be redone. */
  isDone(stores: readonly DurableStore[] | undefined): boolean {
    if (this.broken.failure !== undefined) throw this.broken.failure;
    this.start(stores);
    return this.underWay.size === 0;
  }

  start(stores: readonly DurableStore[] = []): void {
    for (const store of stores) {
      if (this.stores.has(store)) continue;
      this.stores.add(store);
      const redoing = RedoLog.of(store)
        .redoIn(resolve(this.home.directory), this.access)
        .catch((error: unknown) => void this.broken.fail(errorOf(error)))
        .then(() => {
          this.underWay.delete(redoing);
          this.onDone();
        });
      this.underWay.add(redoing);
    }
  }

  async whenIdle(): Promise<void> {
    await Promise.all(this.underWay);
    if (this.broken.failure !== undefined) throw this.broken.failure;
  }

  onFailure(listener: (error: Error) => void): () => void {
    return this.broken.onFailure(listener);
  }
}
