/**
 * A full queue of calls blocks a step, so that its instance can wait on disk. But the step may have another choice:
 *
 *     \* @fair
 *     pick: either { goto sleep } or { work := self };
 *
 * It would then never wait, and never call, although the spec enables both. So the node remembers such a call, also while the
 * instance is out of memory. At its next try there, the instance joins the queue.
 */
import { leadsAlong } from '../../kernel/evaluation/chooser.ts';

/** An attempt that calls a task of this group. */
export interface AttemptedCall {
  readonly label: string;
  readonly group: string;
  /** Those that the attempt has made so far. */
  readonly choices: readonly number[];
}

function siteOf({ label, group }: AttemptedCall): string {
  return `${label} ${group}`;
}

export class OvertakenCalls {
  /** By the id of the instance and the site, the choices that have led to the call. */
  private readonly byId = new Map<string, Map<string, readonly number[]>>();

  /** True if some call of that label and group is owed a turn. */
  has(id: string, call: AttemptedCall): boolean {
    return this.byId.get(id)?.has(siteOf(call)) === true;
  }

  add(id: string, call: AttemptedCall): void {
    const sites = this.byId.get(id) ?? new Map<string, readonly number[]>();
    if (!sites.has(siteOf(call))) this.byId.set(id, sites.set(siteOf(call), call.choices));
  }

  /** A call in another branch does not use up the turn. */
  noteMade(id: string, call: AttemptedCall): void {
    const sites = this.byId.get(id);
    const owed = sites?.get(siteOf(call));
    if (sites === undefined || owed === undefined || !leadsAlong(owed, call.choices)) return;
    sites.delete(siteOf(call));
    if (sites.size === 0) this.forget(id);
  }

  forget(id: string): void {
    this.byId.delete(id);
  }

  forgetAll(isGone: (id: string) => boolean): void {
    for (const id of this.byId.keys()) if (isGone(id)) this.forget(id);
  }
}
