/**
 * An instance can leave memory while its consumers still have outputs to take, for example at a `stop`. Its next stay has
 * new channels, whose outputs would overtake those. So these wait for the *backlog* of the same parameter.
 *
 * The next stay itself must not wait, and neither must its other parameters: a consumer may await a call to its own instance.
 */
import type { OutputChannel } from '../../resources/index.ts';
import type { Stay } from './stay.ts';

export class Backlogs {
  /** By the id of the instance, and then by the parameter. None of them rejects. */
  private readonly pending = new Map<string, Map<string, Promise<void>>>();

  /** The instances that have left memory, and whose consumers are still busy. */
  get ids(): readonly string[] {
    return [...this.pending.keys()];
  }

  /** Call it when a stay has ended, and all its outputs are released. */
  noteEnd(stay: Stay): void {
    for (const [parameter, outputs] of stay.ownOutputs())
      if (outputs.some(({ hasConsumer, isDrained }) => hasConsumer && !isDrained))
        this.add(stay.record.id, parameter, whenConsumed(outputs));
  }

  /** Call it before the first step of a stay. */
  noteStart(stay: Stay): void {
    for (const [parameter, backlog] of this.pending.get(stay.record.id) ?? [])
      stay.followOutputs(parameter, (output) => output.startAfter(backlog));
  }

  /** A new instance need not wait for a deleted one with the same id. */
  forget(id: string): void {
    this.pending.delete(id);
  }

  async whenOver(id: string): Promise<void> {
    await Promise.all([...(this.pending.get(id)?.values() ?? [])]);
  }

  private add(id: string, parameter: string, backlog: Promise<void>): void {
    const ofInstance = this.pending.get(id) ?? new Map<string, Promise<void>>();
    this.pending.set(id, ofInstance.set(parameter, backlog));
    void backlog.then(() => {
      if (ofInstance.get(parameter) === backlog) ofInstance.delete(parameter);
      if (this.pending.get(id)?.size === 0) this.pending.delete(id);
    });
  }
}

/** Resolves once each consumer has finished the outputs so far, or has failed. */
export async function whenConsumed(outputs: readonly OutputChannel[]): Promise<void> {
  await Promise.allSettled(outputs.map((output) => output.whenConsumed()));
}
