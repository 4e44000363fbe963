/**
 * An instance can leave memory while its consumers still have outputs to take, for example at a `stop`. Its next stay has
 * new channels, whose outputs would overtake those. So these wait for the *backlog* of the same parameter.
 *
 * The next stay itself must not wait, and neither must its other parameters: a consumer may await a call to its own instance.
 */
import type { OutputChannel } from '../../resources/index.ts';
import type { Stay } from './stay.ts';

interface Backlog {
  /** The parameter whose later outputs wait for it. Undefined once its instance is deleted. */
  parameter: string | undefined;
  /** Never rejects. */
  readonly over: Promise<void>;
}

export class Backlogs {
  /** By the id of the instance, and the oldest first. */
  private readonly pending = new Map<string, Set<Backlog>>();

  /** The instances that have left memory, and whose consumers are still busy. */
  get ids(): readonly string[] {
    return [...this.pending.keys()];
  }

  /** Call it when a stay has ended, and all its outputs are released. */
  noteEnd(stay: Stay): void {
    for (const [parameter, outputs] of stay.ownOutputs())
      if (outputs.some(({ hasConsumer, isDrained }) => hasConsumer && !isDrained))
        this.add(stay.record.id, { parameter, over: whenConsumed(outputs) });
  }

  /** Call it before the first step of a stay. */
  noteStart(stay: Stay): void {
    const latest = new Map(this.of(stay.record.id).map(({ parameter, over }) => [parameter, over]));
    for (const [parameter, over] of latest)
      if (parameter !== undefined) stay.followOutputs(parameter, (output) => output.startAfter(over));
  }

  /** A new instance need not wait for a deleted one with the same id. A grace period still does. */
  noteNewInstance(id: string): void {
    for (const backlog of this.of(id)) backlog.parameter = undefined;
  }

  async whenOver(id: string): Promise<void> {
    await Promise.all(this.of(id).map(({ over }) => over));
  }

  private of(id: string): readonly Backlog[] {
    return [...(this.pending.get(id) ?? [])];
  }

  private add(id: string, backlog: Backlog): void {
    const ofInstance = this.pending.get(id) ?? new Set<Backlog>();
    this.pending.set(id, ofInstance.add(backlog));
    void backlog.over.then(() => {
      ofInstance.delete(backlog);
      if (ofInstance.size === 0) this.pending.delete(id);
    });
  }
}

/** Resolves once each consumer has finished the outputs so far, or has failed. */
export async function whenConsumed(outputs: readonly OutputChannel[]): Promise<void> {
  await Promise.allSettled(outputs.map((output) => output.whenConsumed()));
}
