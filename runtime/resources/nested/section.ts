import type { Attempt } from '../../kernel/resource.ts';

/** A nested resource, as the sections that use it see it. */
export interface Party {
  /** The section is blocked until this resource has an answer, or is free. */
  isAwaitedBy(section: Section): boolean;
  /** Aborts the section's transaction, if it has one. */
  letGo(section: Section): void;
}

const firstLeaseMilliseconds = 100;
/** A variable that changes without a pause must not starve a section. */
const mostRestarts = 8;

let lastMoment = 0;

/** Orders the beginnings of sections and the requests of all nested resources. */
export function nextMoment(): number {
  return (lastMoment += 1);
}

const sections = new WeakMap<object, Section>();

/**
 * One section of one context, from its first access to a nested resource until it commits. It spans many attempts.
 * Transactions belong to it, so they end with it, and those of several resources stay open together.
 */
export class Section {
  readonly began = nextMoment();
  /** A section takes a resource from one with a higher rank, and waits for one with a lower. So no waits form a cycle. */
  rank: number;
  /** The resources' verdicts on the accesses of the attempt that wants to commit. */
  replays: Promise<boolean>[] = [];
  /** The commits that failed since the last lease ended, because an answer had changed. */
  surprises = 0;
  refusals = 0;
  /** The time at which it first blocked on an answer. */
  blockedSinceMilliseconds: number | undefined = undefined;
  /** It writes another value at each attempt, such as the time, and then reads. */
  isRestless = false;
  private readonly parties = new Set<Party>();
  private leaseMilliseconds = firstLeaseMilliseconds;
  private restarts = 0;

  /** @param rank Infinity makes it give way to all others, always. */
  constructor(rank?: number) {
    this.rank = rank ?? this.began;
  }

  /** Undefined if the attempt is no context's, and so cannot say when its section ends. */
  static of(attempt: Attempt): Section | undefined {
    const known = sections.get(attempt);
    if (known !== undefined || attempt.afterSection === undefined) return known;
    const section = new Section();
    sections.set(attempt, section);
    attempt.afterSection(() => {
      sections.delete(attempt);
      section.letGo();
    });
    return section;
  }

  /** The section of a context that parks. */
  static behind(waiter: object): Section | undefined {
    return sections.get(waiter);
  }

  /** The time for which a transaction stays open while the section does not use it. */
  get lease(): number {
    return this.leaseMilliseconds;
  }

  get mayRestart(): boolean {
    return this.restarts < mostRestarts;
  }

  join(party: Party): void {
    this.parties.add(party);
  }

  restarted(): void {
    this.restarts += 1;
  }

  /** All choices have blocked. The transactions end, unless the section is likely to continue them. */
  parked(): void {
    // Answers that differ each time must be kept while the section waits for a slow read, such as of a file.
    if (!this.isWaiting() && this.surprises < 2) this.letGo();
  }

  /** Sooner or later, a lease outlasts whatever the section waits for. */
  lengthenLease(): void {
    this.leaseMilliseconds = Math.min(2 * this.leaseMilliseconds, Number.MAX_SAFE_INTEGER);
  }

  leaseEnded(party: Party): void {
    if (this.surprises > 0) this.lengthenLease();
    this.surprises = 0;
    if (this.isWaiting()) party.letGo(this);
    else this.letGo();
  }

  private isWaiting(): boolean {
    for (const party of this.parties) if (party.isAwaitedBy(this)) return true;
    return false;
  }

  /** Ends the transactions, and goes behind all other sections. */
  letGo(): void {
    this.rank = Math.max(this.rank, nextMoment());
    for (const party of this.parties) party.letGo(this);
  }
}
