/**
 * Keeps what a section has read from changing while it waits for a slow answer:
 *
 *     read: text := files[ToString(count)]
 *
 * If `count` changes during each load, no load serves the section. A *hold* locks `count` until the next evaluation, which
 * also reads the same time as the last one. `StarvationGuard` decides when a hold begins, and limits its length.
 * Nested archetypes may still read a held variable. See passed-locks.ts.
 */
import type { Attempt, Resource } from '../resource.ts';

/** Rationed holds lock a resource for about one part in this many of the time. */
const partsOfTime = 4;

/** Slower commits are left to `Precedence`. */
const longestLockWaitMilliseconds = 5_000;

const holdsByResource = new WeakMap<Resource, Hold>();

/** For each resource, the time at which its rationed holds so far amount to no more than their share. */
const balancedAtMilliseconds = new WeakMap<Resource, number>();

/** False if the lock belongs to a hold that awaits another. Without that rule, two holds could await each other's locks. */
export function mayAwaitWithHold(lock: Resource): boolean {
  return holdsByResource.get(lock)?.awaitsHold !== true;
}

export function isHeld(resource: Resource): boolean {
  return holdsByResource.has(resource);
}

/** Notes that the resource's lock has blocked a nested archetype. */
export function noteNestedLockout(resource: Resource): void {
  const hold = holdsByResource.get(resource);
  if (hold !== undefined) hold.blocksNested = true;
}

/** Begins with the constructor. */
export class Hold {
  /** True if its section waits for a resource that another hold has locked. */
  readonly awaitsHold: boolean;
  blocksNested = false;
  private readonly awaitsLock: boolean;
  private readonly locked: readonly Resource[];
  /** Each gives one clock its earlier reading back. */
  private readonly timeRestorers: readonly (() => void)[];

  constructor(
    context: Attempt,
    touched: readonly Resource[],
    awaited: Resource,
    mayLock: (resource: Resource) => boolean,
  ) {
    this.awaitsLock = awaited.owner !== undefined;
    this.awaitsHold = holdsByResource.has(awaited);
    this.timeRestorers = touched.flatMap((resource) => resource.keepTime?.(context) ?? []);
    this.locked = touched.filter(
      (resource) =>
        resource !== awaited &&
        resource.owner === undefined &&
        mayLock(resource) &&
        resource.toLock() === resource,
    );
    for (const resource of this.locked) {
      resource.owner = context;
      holdsByResource.set(resource, this);
    }
  }

  /**
   * True if a longer hold might only prolong a deadlock. The owner of the awaited lock may need an answer from an archetype
   * that this hold blocks. If it asks through a resource of the host, only the length of the wait shows that.
   */
  mayBeDeadlocked(waitedMilliseconds: number): boolean {
    return this.awaitsLock && (this.blocksNested || waitedMilliseconds >= longestLockWaitMilliseconds);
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
      holdsByResource.delete(resource);
      resource.wake();
    }
  }
}
