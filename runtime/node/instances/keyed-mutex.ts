/**
 * Two requests for one instance must not both read its row and start a stay. But a lock for each stored instance would
 * take memory for millions. This mutex has an entry only for the ids that are in use, and serves each id's actions in the
 * order of their arrival. It is not reentrant: an action that awaits another for its own id never ends.
 */

export class KeyedMutex {
  /** For each id in use, the end of its latest action. These promises never reject. */
  private readonly last = new Map<string, Promise<void>>();

  /** Runs `action` after the earlier ones for `id`, or at once if there are none. */
  run<Result>(id: string, action: () => Promise<Result>): Promise<Result> {
    const result = this.last.get(id)?.then(action) ?? action();
    const forget = (): void => {
      if (this.last.get(id) === ended) this.last.delete(id);
    };
    const ended = result.then(forget, forget);
    this.last.set(id, ended);
    return result;
  }

  /** Resolves when the actions that have arrived so far for the chosen ids have ended. */
  async drained(isChosen: (id: string) => boolean): Promise<void> {
    await Promise.all([...this.last].flatMap(([id, ended]) => (isChosen(id) ? [ended] : [])));
  }
}
