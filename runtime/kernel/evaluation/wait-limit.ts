import type { Resource } from '../resource.ts';

export const firstLimitMilliseconds = 100;

/** What the finished waits of one section have shown. A vetoed section waits again, and only its longest wait counts. */
interface Findings {
  /** Infinity if a wait has ended without all its answers. */
  longestMilliseconds: number;
  /** False if a wait was for a quicker way than the one for which the limit has doubled. */
  isForSlowestWay: boolean;
}

/**
 * The longest wait of a label for a slow access. It doubles until it suffices, and falls again when an answer comes sooner,
 * so that a resource which hangs later does not delay the other choices for long.
 *
 * One branch may need quick and slow answers in turn, as in a loop over the files of two disks. Each quick one then undoes the
 * doubling. So the resources of an attempt whose wait has run out also get limits of their own. A wait lowers such a limit only
 * if its attempt uses that resource.
 */
export class WaitLimit {
  private limitMilliseconds = firstLimitMilliseconds;
  /** The way for which the limit has last doubled. Only its waits lower the limit, or a quicker way would undo the doubling. */
  private slowestWay: string | undefined = undefined;
  private readonly ofAnswers = new WeakMap<Resource, number>();
  /** A lock that is usually free may never be awaited again, so these limits also end when it is seen free. */
  private readonly ofLocks = new Map<Resource, number>();
  /** The resources with a limit of their own that the waiting attempts of the current section have touched. */
  private readonly awaited = new Set<Resource>();
  private findings: Findings | undefined = undefined;

  /** Never below `firstLimitMilliseconds`. */
  get milliseconds(): number {
    return this.limitMilliseconds;
  }

  /** True from the first `noteWait` of a section until `endSection`. */
  get hasFindings(): boolean {
    return this.findings !== undefined;
  }

  /** The limit of a fair attempt that has touched these resources. */
  millisecondsFor(touched: readonly Resource[]): number {
    return touched.reduce((most, one) => Math.max(most, this.ownLimitOf(one)), this.limitMilliseconds);
  }

  noteAwaited(touched: readonly Resource[]): void {
    for (const resource of touched) if (this.ownLimitOf(resource) > 0) this.awaited.add(resource);
  }

  /** @param awaited The one of the `touched` resources that was late. */
  noteRunOut(way: string, awaited: Resource, touched: readonly Resource[]): void {
    const doubledFor = (resource: Resource): number => 2 * this.millisecondsFor([resource]);
    if (awaited.owner !== undefined) this.ofLocks.set(awaited, doubledFor(awaited));
    // The next try may ask for another file, as in `files[ToString(count)]`. Only `count` then shows that it is the slow one.
    else for (const resource of touched) this.ofAnswers.set(resource, doubledFor(resource));
    this.limitMilliseconds *= 2;
    this.slowestWay = way;
  }

  /** @param milliseconds Infinity if the wait has ended without all its answers. */
  noteWait(way: string, milliseconds: number): void {
    const findings = (this.findings ??= { longestMilliseconds: 0, isForSlowestWay: true });
    findings.longestMilliseconds = Math.max(findings.longestMilliseconds, milliseconds);
    findings.isForSlowestWay &&= way === (this.slowestWay ?? way);
  }

  /** If all waits of the section have sufficed, their limits become twice the longest. */
  endSection(): void {
    const { longestMilliseconds, isForSlowestWay } = this.findings as Findings;
    if (longestMilliseconds < Infinity) {
      const needed = Math.max(firstLimitMilliseconds, 2 * longestMilliseconds);
      if (isForSlowestWay) this.limitMilliseconds = needed;
      for (const limits of [this.ofAnswers, this.ofLocks])
        for (const resource of this.awaited) if (limits.has(resource)) limits.set(resource, needed);
      this.forgetFreeLocks();
    }
    this.findings = undefined;
    this.awaited.clear();
  }

  /**
   * Called when the label of an instance has met no delay. Without this, each commit that hangs would double the limit for good.
   * One free lock shows too little, since the branch may need several at once.
   */
  fallIfUnlocked(): void {
    if (this.ofLocks.size === 0) return;
    this.forgetFreeLocks();
    if (this.ofLocks.size === 0) this.limitMilliseconds = firstLimitMilliseconds;
  }

  private forgetFreeLocks(): void {
    for (const resource of this.ofLocks.keys())
      if (resource.owner === undefined) this.ofLocks.delete(resource);
  }

  /** 0 if it has none. */
  private ownLimitOf(resource: Resource): number {
    return Math.max(this.ofAnswers.get(resource) ?? 0, this.ofLocks.get(resource) ?? 0);
  }
}
