import type { Attempt, Resource } from '../../kernel/resource.ts';

/** A nested resource, as the sections that use it see it. */
export interface Party {
  /** The section is blocked until this resource has an answer, or is free. */
  isAwaitedBy(section: Section): boolean;
  /** The section is blocked until another one's commit unlocks this resource. */
  isLockedFor(section: Section): boolean;
  /** Aborts the section's transaction, if it has one. */
  letGo(section: Section): void;
}

const firstLeaseMilliseconds = 100;
/** A variable that changes without a pause must not starve a section. */
const mostRestarts = 8;
/** A variable may change now and then without harm. */
const mostHarmlessChanges = 3;

let lastMoment = 0;

/** Orders the beginnings of sections and the requests of all nested resources. */
export function nextMoment(): number {
  return (lastMoment += 1);
}

const sections = new WeakMap<object, Section>();

/**
 * One section of one context, from its first access to a nested resource until it commits. It spans many attempts.
 * Transactions belong to it, so they end with it, and those of several resources stay open together.
 *
 * While it waits for one resource, it keeps each of the others for one *lease*. Two rules let every section commit:
 * - A wait that outlasts a lease and then ends makes the lease longer. So the oldest section gets all its answers in the end.
 * - As long as such a wait goes on, the section gives way at its other resources. So a read that hangs stops no other user.
 */
export class Section {
  readonly began = nextMoment();
  /** The resources' verdicts on the accesses of the attempt that wants to commit. */
  replays: Promise<boolean>[] = [];
  /** The commits that failed since the last lease ended, because an answer had changed. */
  surprises = 0;
  refusals = 0;
  /**
   * The answers that it has never used, since false guards last blocked it. Using others resets nothing, because a section
   * that needs several answers may get all but the last, again and again.
   */
  vainReads = 0;
  /** The time at which it first blocked on an answer. */
  blockedSinceMilliseconds: number | undefined = undefined;
  /** It writes another value at each attempt, such as the time, and then reads. */
  isRestless = false;
  private readonly parties = new Set<Party>();
  /** For each variable that a hold has left unlocked, its value then, and how often that has changed. */
  private readonly spared = new Map<Resource, { readonly value: unknown; readonly changes: number }>();
  private leaseMilliseconds = firstLeaseMilliseconds;
  private restarts = 0;
  private readonly context: Attempt | undefined;
  /** The context's last evaluation that had to wait for a nested resource. */
  private delayedEvaluation: number | undefined = undefined;
  private rank: number;
  /**
   * The resources for which it has waited longer than a lease, and still waits. They may never answer, so the section gets
   * the lapses that it had then only when they do.
   */
  private readonly stalled = new Map<Party, number>();
  /** Its rank at the other resources, if it has given them up because of a stalled one. */
  private rankWhileStalled: number | undefined = undefined;
  /** The waits that have outlasted a lease and ended, including those for the processor. Each lengthens the lease. */
  private lapses = 0;

  /** A section without a context gives way to all others, always. */
  constructor(context?: Attempt) {
    this.context = context;
    this.rank = context === undefined ? Infinity : this.began;
  }

  /** Undefined if the attempt is no context's, and so cannot say when its section ends. */
  static of(attempt: Attempt): Section | undefined {
    const known = sections.get(attempt);
    if (known !== undefined || attempt.afterSection === undefined) return known;
    const section = new Section(attempt);
    sections.set(attempt, section);
    attempt.afterSection(() => {
      sections.delete(attempt);
      section.letGo();
    });
    return section;
  }

  /** The section of a context, if it has reached a nested resource. */
  static behind(waiter: object): Section | undefined {
    return sections.get(waiter);
  }

  /** The time for which a transaction stays open while the section does not use it. */
  get lease(): number {
    return this.leaseMilliseconds + this.lapses * firstLeaseMilliseconds;
  }

  get mayRestart(): boolean {
    return this.restarts < mostRestarts;
  }

  /**
   * A section takes a resource from one with a higher rank, and waits for one with a lower. So waits can form a cycle only
   * through a stalled section, and the end of a lease breaks that.
   */
  rankAt(party: Party): number {
    return this.stalled.has(party) ? this.rank : (this.rankWhileStalled ?? this.rank);
  }

  /** Called whenever an attempt reaches the resource. That is also the time to notice the end of a stall. */
  join(party: Party): void {
    const { stalled } = this;
    this.parties.add(party);
    for (const [late, earlier] of stalled) {
      if (this.waitsFor(late)) continue;
      stalled.delete(late);
      this.lapses = Math.max(this.lapses, earlier) + 1;
    }
    if (stalled.size === 0) this.rankWhileStalled = undefined;
  }

  delayed(): void {
    this.delayedEvaluation = this.context?.evaluation;
  }

  /** Called when a hold begins. True once the variable has changed between several holds. */
  seesKeepChanging(variable: Resource, value: unknown): boolean {
    const before = this.spared.get(variable) ?? { value, changes: 0 };
    const changes = before.changes + (before.value === value ? 0 : 1);
    this.spared.set(variable, { value, changes });
    return changes > mostHarmlessChanges;
  }

  askedInVain(): void {
    if (this.vainReads === 0) this.context?.afterEffort?.(() => (this.vainReads = 0));
    this.vainReads += 1;
  }

  restarted(): void {
    this.restarts += 1;
  }

  /**
   * All choices have blocked. The transactions end, unless the section is likely to continue them:
   *
   *     it waits for                                     its other transactions    its rank
   *     an answer or its turn                            stay                      stays
   *     a lock, after a slow answer                      stay                      stays
   *     any other lock                                   end                       stays
   *     only stalled resources                           end                       is the last, until they answer
   *     no nested resource                               end                       is the last
   */
  parked(): void {
    // Answers that differ each time must be kept while the section waits for a slow read, such as of a file.
    if (this.surprises >= 2) return;
    const expected = this.expected();
    if (expected.some((party) => party.isAwaitedBy(this))) return;
    if (expected.length > 0) {
      if (this.lapses === 0) this.endOtherTransactions();
    } else if (this.stalled.size > 0) {
      this.rankWhileStalled = nextMoment();
      this.lapses = 0;
      this.endOtherTransactions();
    } else this.letGo();
  }

  /** Sooner or later, a lease outlasts whatever the section waits for. */
  lengthenLease(): void {
    this.leaseMilliseconds = Math.min(2 * this.leaseMilliseconds, Number.MAX_SAFE_INTEGER);
  }

  leaseEnded(party: Party): void {
    if (this.surprises > 0) this.lengthenLease();
    this.surprises = 0;
    const expected = this.expected();
    for (const late of expected) this.stalled.set(late, this.lapses);
    if (expected.length === 0 && this.wasJustDelayed()) this.lapses += 1;
    if (this.stalled.size > 0 || this.wasJustDelayed()) party.letGo(this);
    else this.letGo();
  }

  /** Ends the transactions, and goes behind all other sections. */
  letGo(): void {
    this.rank = Math.max(this.rank, nextMoment());
    this.stalled.clear();
    this.rankWhileStalled = undefined;
    this.lapses = 0;
    for (const party of this.parties) party.letGo(this);
  }

  private endOtherTransactions(): void {
    for (const party of this.parties) if (!this.waitsFor(party)) party.letGo(this);
  }

  /** Stays true after the answer has come, while the context waits for the processor. */
  private wasJustDelayed(): boolean {
    return this.delayedEvaluation !== undefined && this.delayedEvaluation === this.context?.evaluation;
  }

  /** The resources that it waits for, apart from the stalled ones. */
  private expected(): readonly Party[] {
    return [...this.parties].filter((party) => this.waitsFor(party) && !this.stalled.has(party));
  }

  private waitsFor(party: Party): boolean {
    return party.isAwaitedBy(this) || party.isLockedFor(this);
  }
}
