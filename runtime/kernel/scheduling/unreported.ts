/** Thousands of instances may have the same cause for a warning. They share their node's scheduler, so it is given once for each. */
import type { Scheduler } from './scheduler.ts';

const reported = new WeakMap<Scheduler, Set<string>>();

/** Returns the subjects of which a node has yet to warn, and counts them as reported. */
export function unreported(scheduler: Scheduler, subjects: readonly string[]): readonly string[] {
  const known = reported.get(scheduler);
  const fresh = subjects.filter((subject) => known?.has(subject) !== true);
  if (fresh.length > 0) reported.set(scheduler, new Set([...(known ?? []), ...fresh]));
  return fresh;
}
