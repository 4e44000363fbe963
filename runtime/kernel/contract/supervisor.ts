/**
 * Lets a node control the tasks of one of its instances, which may have to leave memory or move to another node. The
 * node sets it on the context, and a task finds it in `Attempt.supervisor`. The kernel only passes it along.
 */
export interface Supervisor {
  /** The name that the host gave to `node.instances`. */
  readonly name: string;
  /** Set once no further call should start. */
  readonly leaving: Promise<void> | undefined;
  /**
   * Returns true to block a section that would join a full queue of calls. The instance then waits on disk for room.
   */
  waitsFor(whenRoom: (bringBack: () => Promise<void>) => void, group: string): boolean;
  /** Called when a section commits a call that counts towards the limit of this group. */
  noteQueued(group: string, isQueueFull: boolean): void;
  /** Calls the function of a task. */
  perform<Result>(
    work: () => Result | PromiseLike<Result>,
    signal: AbortSignal,
  ): Result | PromiseLike<Result>;
}
