/**
 * Tells a resource when a section no longer tries to commit with it. A replica may keep other nodes waiting until then.
 *
 *     either { await count = 10; count := 0 } or { text := files["slow"] }
 *
 * If the guard is false, the effort with `count` is over, although the section still waits for the file.
 */
import type { Resource } from '../resource.ts';
import { leadsAlong } from './chooser.ts';

interface Effort {
  /** Undefined if it lasts as long as any attempt is delayed. */
  readonly resource: Resource | undefined;
  /** Those of the attempt with which it began. */
  readonly choices: readonly number[];
  readonly listener: () => void;
  /** In this evaluation, an attempt that may lead to the resource has met a lock or a slow access. */
  isDelayed: boolean;
}

/** The efforts of one section. */
export class Efforts {
  private readonly open = new Set<Effort>();

  add(resource: Resource | undefined, choices: readonly number[], listener: () => void): void {
    this.open.add({ resource, choices, listener, isDelayed: false });
  }

  beginEvaluation(): void {
    for (const effort of this.open) effort.isDelayed = false;
  }

  /** An attempt may be delayed before it touches the resource, or reach it by other choices than before. */
  noteDelay(touched: readonly Resource[], choices: readonly number[]): void {
    for (const effort of this.open)
      effort.isDelayed ||=
        effort.resource === undefined ||
        touched.includes(effort.resource) ||
        leadsAlong(choices, effort.choices);
  }

  /** Called when all choices have blocked. */
  endUnlessDelayed(): void {
    for (const effort of this.open) if (!effort.isDelayed) this.end(effort);
  }

  endAll(): void {
    for (const effort of this.open) this.end(effort);
  }

  private end(effort: Effort): void {
    this.open.delete(effort);
    effort.listener();
  }
}
