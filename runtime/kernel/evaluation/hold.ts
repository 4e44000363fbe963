/**
 * Keeps what a section has read from changing while it waits for a slow answer:
 *
 *     read: text := files[ToString(count)]
 *
 * If `count` changes during each load, no load serves the section. A *hold* locks `count` until the next evaluation, which
 * also reads the same time as the last one. `StarvationGuard` decides when a hold begins, and limits its length.
 */
import type { Attempt, Resource } from '../resource.ts';

/** Rationed holds lock a resource for about one part in this many of the time. */
const partsOfTime = 4;

const heldResources = new WeakSet<Resource>();

/** For each resource, the time at which its rationed holds so far amount to no more than their share. */
const balancedAtMilliseconds = new WeakMap<Resource, number>();

/** True if the resource is locked by a hold, and not by a commit. */
export function isHeld(resource: Resource): boolean {
  return heldResources.has(resource);
}

/** Begins with the constructor. */
export class Hold {
  private readonly locked: readonly Resource[];
  /** Each gives one clock its earlier reading back. */
  private readonly timeRestorers: readonly (() => void)[];

  constructor(context: Attempt, touched: readonly Resource[], mayLock: (resource: Resource) => boolean) {
    this.timeRestorers = touched.flatMap((resource) => resource.keepTime?.(context) ?? []);
    this.locked = touched.filter(
      (resource) => resource.owner === undefined && mayLock(resource) && resource.toLock() === resource,
    );
    for (const resource of this.locked) {
      resource.owner = context;
      heldResources.add(resource);
    }
  }

  restoreTimes(): void {
    for (const restore of this.timeRestorers) restore();
  }

  /**
   * Counts the hold against the share of its resources, and returns the time before which its label gets no other. The
   * rests of rivals follow each other, so the share does not grow with their number, and each gets its turn.
   */
  charge(sinceMilliseconds: number, untilMilliseconds: number): number {
    let latest = untilMilliseconds;
    for (const resource of this.locked) {
      const start = Math.max(balancedAtMilliseconds.get(resource) ?? -Infinity, sinceMilliseconds);
      const balanced = start + partsOfTime * (untilMilliseconds - sinceMilliseconds);
      balancedAtMilliseconds.set(resource, balanced);
      latest = Math.max(latest, balanced);
    }
    return latest;
  }

  end(): void {
    for (const resource of this.locked) {
      resource.owner = undefined;
      heldResources.delete(resource);
      resource.wake();
    }
  }
}
