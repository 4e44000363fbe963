/**
 * A client resumes a watch at the last revision that it has heard of. etcd keeps that until someone compacts, but our
 * history drops old changes by itself. So a quiet watch must hear of a later revision in time.
 */
import type { HistoryExtent } from '../protocol/server-variables.ts';

const reviewMilliseconds = 250;

/** Follows the revision below which a watch could soon not be resumed. */
export class Horizon {
  revision = 0;
  readonly extent: () => HistoryExtent | undefined;
  private readonly listeners = new Set<() => void>();
  private mark: HistoryExtent | undefined = undefined;
  private timer: NodeJS.Timeout | undefined = undefined;

  constructor(extent: () => HistoryExtent | undefined) {
    this.extent = extent;
  }

  /** Calls `onAdvance` until the caller calls the result. */
  follow(onAdvance: () => void): () => void {
    if (this.listeners.size === 0) {
      this.mark = this.extent();
      this.timer = setInterval(() => this.review(), reviewMilliseconds);
    }
    this.listeners.add(onAdvance);
    return () => {
      this.listeners.delete(onAdvance);
      if (this.listeners.size === 0) clearInterval(this.timer);
    };
  }

  /** It advances with each third of the history's room, and stays one step behind unless that was a leap. */
  review(): void {
    const now = this.extent();
    if (now === undefined) return;
    const mark = (this.mark ??= now);
    // One large revision may empty the history.
    const filled = now.oldest > mark.revision + 1 ? 1 : (now.size - mark.size) / now.room;
    if (filled < 1 / 3) return;
    this.revision = filled < 1 / 2 ? mark.revision + 1 : now.revision;
    this.mark = now;
    for (const listener of this.listeners) listener();
  }
}
