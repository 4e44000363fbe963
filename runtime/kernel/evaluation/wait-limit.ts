/**
 * The longest wait of a label for a slow access. It doubles until it suffices, and falls again when an answer comes sooner,
 * so that a resource which hangs later does not delay the other choices for long.
 *
 * But a label may get quick and slow answers in turn, as this loop does with the files of two disks:
 *
 *     look: while (i <= Len(Paths)) either { await files[Paths[i]] = "ready"; goto Done } or { i := i + 1 }
 *
 * Each quick answer would undo the doubling. So whatever may tell a late attempt from the others gets a limit of its own: its
 * way, its question, and each resource that it has touched. A wait lowers only the limits of its own attempts.
 */
import type { Resource } from '../resource.ts';

export const firstLimitMilliseconds = 100;

/** A question may never come again, for example if it has the id of a call. So only the latest keep their limits. */
const mostNames = 256;

/** An attempt that a slow access or a lock has blocked. */
export interface LateAttempt {
  /** Its choices, as text. */
  readonly way: string;
  /** See `Delay.question`. */
  readonly question: number | undefined;
  /** The one of the `touched` resources that has blocked it. */
  readonly awaited: Resource;
  readonly touched: readonly Resource[];
}

/** Something that a late attempt may have in common with the next one: a resource, or the name of a way or a question. */
type Trait = Resource | string;

function traitsOf({ way, question, touched }: LateAttempt): readonly Trait[] {
  return [...touched, way, ...(question === undefined ? [] : [`${way}?${question}`])];
}

interface LockLimit {
  milliseconds: number;
  readonly way: string;
}

export class WaitLimit {
  private ofLabel = firstLimitMilliseconds;
  private readonly ofResources = new WeakMap<Resource, number>();
  /** The oldest comes first. */
  private readonly ofNames = new Map<string, number>();
  /** A lock that is usually free may never be awaited again, so these limits also end when it is seen free. */
  private readonly ofLocks = new Map<Resource, LockLimit>();
  private lastLate: Resource | undefined = undefined;
  /** Of the attempts that the current section has waited for, the traits that have a limit. */
  private readonly awaited = new Set<Trait>();
  /** Of the finished waits of the current section. Infinity if one has ended without its answers. */
  private longestWaitMilliseconds: number | undefined = undefined;

  /** True from the first `noteWait` of a section until `endSection`. */
  get hasWaited(): boolean {
    return this.longestWaitMilliseconds !== undefined;
  }

  /** Notes that the section waits for the attempt, and returns the limit for that. */
  admit(attempt: LateAttempt): number {
    let limit = this.ofLabel;
    for (const trait of traitsOf(attempt)) {
      const own = this.limitOf(trait);
      if (own > 0) this.awaited.add(trait);
      limit = Math.max(limit, own);
    }
    return limit;
  }

  noteRunOut(attempt: LateAttempt): void {
    const { way, awaited } = attempt;
    const doubledFor = (trait: Trait): number => 2 * Math.max(this.ofLabel, this.limitOf(trait));
    if (awaited.owner !== undefined) this.ofLocks.set(awaited, { milliseconds: doubledFor(awaited), way });
    else for (const trait of traitsOf(attempt)) this.setLimit(trait, doubledFor(trait));
    this.ofLabel *= 2;
    this.lastLate = awaited;
  }

  /** True if the latest wait that has run out was waiting for this resource. */
  wasLastLate(resource: Resource): boolean {
    return resource === this.lastLate;
  }

  /** A vetoed section waits again. If its short first wait set the limits, a long second one would run out each time. */
  noteWait(milliseconds: number): void {
    this.longestWaitMilliseconds = Math.max(this.longestWaitMilliseconds ?? 0, milliseconds);
  }

  /** If all waits of the section have sufficed, their limits become twice the longest. */
  endSection(): void {
    const needed = Math.max(firstLimitMilliseconds, 2 * (this.longestWaitMilliseconds as number));
    if (needed < Infinity) {
      this.ofLabel = needed;
      for (const trait of this.awaited) this.fall(trait, needed);
      this.forgetFreeLocks();
    }
    this.longestWaitMilliseconds = undefined;
    this.awaited.clear();
  }

  /** Called when the label of an instance has met no delay. Otherwise each commit that hangs would double its limit for good. */
  fallIfUnlocked(): void {
    if (this.ofLocks.size === 0) return;
    this.forgetFreeLocks();
    if (this.ofLocks.size === 0) this.ofLabel = firstLimitMilliseconds;
  }

  /** 0 if it has none. */
  private limitOf(trait: Trait): number {
    if (typeof trait === 'string') return this.ofNames.get(trait) ?? 0;
    return Math.max(this.ofResources.get(trait) ?? 0, this.ofLocks.get(trait)?.milliseconds ?? 0);
  }

  private setLimit(trait: Trait, milliseconds: number): void {
    if (typeof trait !== 'string') {
      this.ofResources.set(trait, milliseconds);
      return;
    }
    this.ofNames.delete(trait);
    this.ofNames.set(trait, milliseconds);
    const [oldest] = this.ofNames.keys();
    if (this.ofNames.size > mostNames) this.ofNames.delete(oldest as string);
  }

  private fall(trait: Trait, milliseconds: number): void {
    const lock = typeof trait === 'string' ? undefined : this.ofLocks.get(trait);
    if (lock !== undefined) lock.milliseconds = milliseconds;
    if (typeof trait === 'string' || this.ofResources.has(trait)) this.setLimit(trait, milliseconds);
  }

  /** One free lock shows too little, since a way may need several at once. */
  private forgetFreeLocks(): void {
    const locks = [...this.ofLocks];
    const lockedWays = new Set(locks.filter(([{ owner }]) => owner !== undefined).map(([, { way }]) => way));
    for (const [resource, { way }] of locks) if (!lockedWays.has(way)) this.ofLocks.delete(resource);
  }
}
