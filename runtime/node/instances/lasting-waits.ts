/**
 * An instance may pass a fair `either` only once in each stay. If every stay began with the first limit of a wait, a branch
 * that needs longer would starve. So once a limit has doubled, it lasts as long as the instance lives on this node. An instance
 * whose waits all suffice costs no memory here.
 *
 * Instances share nothing, or the short waits of one could keep another from its long ones.
 */
import type { CarriedWaits } from '../../kernel/evaluation/starvation-guard.ts';

export class LastingWaits {
  private readonly byId = new Map<string, CarriedWaits>();

  /** The waits for a new stay, which changes them in place. */
  of(id: string): CarriedWaits {
    return this.byId.get(id) ?? { stalled: new WeakMap(), limitsByLabel: [] };
  }

  /** Keeps the waits of a stay that has ended for the next one. */
  keep(id: string, waits: CarriedWaits): void {
    if (waits.limitsByLabel.length > 0) this.byId.set(id, waits);
  }

  forget(id: string): void {
    this.byId.delete(id);
  }

  forgetAll(isGone: (id: string) => boolean): void {
    for (const id of this.byId.keys()) if (isGone(id)) this.forget(id);
  }
}
