/**
 * An instance gets a new context whenever it returns to memory, and may pass a fair `either` only once in each. By itself, it
 * would never learn how long a slow branch needs. So the instances of one archetype share what their waits have shown.
 */
import type { MPCalJumpTable } from '../archetype.ts';
import type { Resource } from '../resource.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';

/** The part of a `StarvationGuard` that outlives its context. */
export interface SharedWaits {
  /** For each resource, the work that has outlasted a wait. */
  readonly stalled: WeakMap<Resource, unknown>;
  /** For each label, the highest limit so far. It never falls, or quick instances could starve a slow one. */
  readonly limitsMilliseconds: number[];
}

const known = new WeakMap<Scheduler, Map<MPCalJumpTable, SharedWaits>>();

export function sharedWaitsOf(scheduler: Scheduler, sections: MPCalJumpTable): SharedWaits {
  const byArchetype = known.get(scheduler) ?? new Map<MPCalJumpTable, SharedWaits>();
  const waits = byArchetype.get(sections) ?? { stalled: new WeakMap(), limitsMilliseconds: [] };
  known.set(scheduler, byArchetype.set(sections, waits));
  return waits;
}
