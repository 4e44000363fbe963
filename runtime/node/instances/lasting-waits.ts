/**
 * An instance may pass a fair `either` only once in each stay. If every stay began with the first limit of a wait, a branch
 * that needs longer would starve. So a limit that has doubled outlasts the stay, until a wait has sufficed. An instance whose
 * waits all suffice costs no memory here.
 */
import type { CarriedWaits } from '../../kernel/evaluation/starvation-guard.ts';
import type { Resource } from '../../kernel/index.ts';

export class LastingWaits {
  /** All instances share this, since they may all be waiting for one commit. */
  private readonly stalled = new WeakMap<Resource, unknown>();
  private readonly doubledById = new Map<string, CarriedWaits['doubled']>();

  /** The waits for a new stay, which changes them in place. */
  of(id: string): CarriedWaits {
    return { stalled: this.stalled, doubled: this.doubledById.get(id) ?? new Map() };
  }

  /** Keeps the waits of a stay that has ended for the next one. */
  keep(id: string, { doubled }: CarriedWaits): void {
    if (doubled.size === 0) this.forget(id);
    else this.doubledById.set(id, doubled);
  }

  forget(id: string): void {
    this.doubledById.delete(id);
  }

  forgetAll(isGone: (id: string) => boolean): void {
    for (const id of this.doubledById.keys()) if (isGone(id)) this.forget(id);
  }
}
