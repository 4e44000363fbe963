/**
 * A full queue of calls blocks a step, so that its instance can wait on disk. But the step may have another choice:
 *
 *     \* @fair
 *     pick: either { goto sleep } or { work := self };
 *
 * It would then never wait, and never call, although the spec enables both. So the node remembers such a call, also while the
 * instance is out of memory. At its next try there, the instance joins the queue.
 */

/** A step that calls a task of this group. */
export interface CallSite {
  readonly label: string;
  readonly group: string;
}

function keyOf({ label, group }: CallSite): string {
  return `${label} ${group}`;
}

export class OvertakenCalls {
  private readonly sitesById = new Map<string, Set<string>>();

  has(id: string, site: CallSite): boolean {
    return this.sitesById.get(id)?.has(keyOf(site)) === true;
  }

  add(id: string, site: CallSite): void {
    this.sitesById.set(id, (this.sitesById.get(id) ?? new Set<string>()).add(keyOf(site)));
  }

  delete(id: string, site: CallSite): void {
    const sites = this.sitesById.get(id);
    if (sites?.delete(keyOf(site)) === true && sites.size === 0) this.forget(id);
  }

  forget(id: string): void {
    this.sitesById.delete(id);
  }

  forgetAll(isGone: (id: string) => boolean): void {
    for (const id of this.sitesById.keys()) if (isGone(id)) this.forget(id);
  }
}
