/**
 * A full queue of calls blocks a step, so that its instance can wait on disk. But the step may have another choice:
 *
 *     pick: either { goto sleep } or { work := self };
 *
 * It would then never wait, and never call, although the spec enables both. So the node remembers such a label, also while the
 * instance is out of memory. At its next try there, the instance joins the queue.
 */
export class OvertakenCalls {
  private readonly labelsById = new Map<string, Set<string>>();

  has(id: string, label: string): boolean {
    return this.labelsById.get(id)?.has(label) === true;
  }

  add(id: string, label: string): void {
    this.labelsById.set(id, (this.labelsById.get(id) ?? new Set<string>()).add(label));
  }

  delete(id: string, label: string): void {
    const labels = this.labelsById.get(id);
    if (labels?.delete(label) === true && labels.size === 0) this.forget(id);
  }

  forget(id: string): void {
    this.labelsById.delete(id);
  }

  forgetAll(isGone: (id: string) => boolean): void {
    for (const id of this.labelsById.keys()) if (isGone(id)) this.forget(id);
  }
}
