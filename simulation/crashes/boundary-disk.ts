import { nodeEnvironment } from '../../runtime/kernel/index.ts';
import type { IdentifiedStorage } from '../../runtime/resources/index.ts';
import { MemoryStorage } from '../../runtime/resources/index.ts';

const syncMilliseconds = 5;

/** The disk of the node that crashes. Each batch of its first life has a boundary on either side of its sync. */
export class BoundaryDisk {
  private readonly passes: (boundary: string) => boolean;
  private data = new Map<string, Uint8Array>();
  private origin: IdentifiedStorage['origin'] = 'empty';
  private lives = 0;

  /** @param passes Returns false if the node crashes at a boundary. */
  constructor(passes: (boundary: string) => boolean) {
    this.passes = passes;
  }

  /** Call it on the simulated node, at each start. */
  open(): IdentifiedStorage {
    const { clock } = nodeEnvironment();
    const memory = new MemoryStorage(this.data, `${this.origin} disk`);
    const passes = (this.lives += 1) === 1 ? this.passes : () => true;
    let batches = 0;
    return {
      incarnation: memory.incarnation,
      origin: this.origin,
      entries: (prefix) => memory.entries(prefix),
      close: () => memory.close(),
      write: (batch) =>
        new Promise((resolve) => {
          const number = (batches += 1);
          clock.setTimer(syncMilliseconds, () => {
            if (!passes(`before the sync of batch ${number}`)) return;
            const synced = memory.write(batch);
            if (passes(`between the sync of batch ${number} and the release of its effects`)) resolve(synced);
          });
        }),
    };
  }

  /** Returns a function that restores the present contents. */
  backUp(): () => void {
    const copy = new Map(this.data);
    return () => {
      this.data = copy;
      this.origin = 'copy';
    };
  }
}
