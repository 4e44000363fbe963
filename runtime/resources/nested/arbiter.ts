import type { Clock, Timer } from '../../kernel/environment.ts';
import type { Attempt } from '../../kernel/resource.ts';
import { setLongTimer } from '../../timers.ts';
import { Alarm } from '../channels/alarm.ts';
import type { InnerArchetypes } from './inner-archetypes.ts';
import { nextMoment } from './section.ts';
import type { Party, Section } from './section.ts';
import { Transaction } from './transaction.ts';
import type { Access, Outcome, Remembered } from './transaction.ts';

const immediateRetries = 3;
const shortestRetryMilliseconds = 2;
const longestRetryMilliseconds = 1_000;
/** A section that leaves this many answers in a row unused is restless. */
const mostUnusedAnswers = 2;

/**
 * Gives the one transaction of a nested resource to one section at a time, the *holder*, and runs its exchanges in order.
 * A section holds it from its first request until it commits, takes another branch, blocks on something else, or lets its
 * lease end.
 *
 * The protocol has no message for a change. So an answer on which a section blocks always expires after a delay. A sign of
 * a change only makes that sooner.
 */
export class Arbiter implements Party {
  readonly transaction: Transaction;
  /** Grows whenever the sections that were turned away may try again. */
  round = 0;
  private readonly inner: InnerArchetypes;
  private readonly clock: Clock;
  private readonly wakeSections: () => void;
  private holder: Section | undefined = undefined;
  /** The section for which a read is under way. It may have ended. */
  private reader: Section | undefined = undefined;
  /** The holder is between its vote and its commit or abort. */
  private isDeciding = false;
  private hasVoted = false;
  private readonly waiting = new Set<Section>();
  /** The sections that have met the lock of another one's commit. */
  private readonly lockedOut = new Set<Section>();
  private work: Promise<unknown> = Promise.resolve();
  /** Answers from before this moment have expired. */
  private expiry = 0;
  /** Its value when the holder came. The holder keeps its answers until it has tried all its choices. */
  private expiryOfHolder = 0;
  private readonly alarm: Alarm;
  /** The requests may themselves cause the signs of a change, so only a few count between two alarms. */
  private signs = 0;
  /** The holder's reads since it came, or since it has last used the answer to one. */
  private unusedAnswers = 0;
  /** The sections that have not used the answer to their last read. */
  private readonly unanswered = new WeakSet<Section>();
  private lease: Timer | undefined = undefined;

  constructor(inner: InnerArchetypes, clock: Clock, wakeSections: () => void) {
    this.inner = inner;
    this.clock = clock;
    this.wakeSections = wakeSections;
    this.transaction = new Transaction(inner);
    this.alarm = new Alarm(clock, () => {
      this.signs = 0;
      this.expire();
    });
    inner.ending.onFailure(() => {
      this.lease?.cancel();
      this.alarm.disarm();
      wakeSections();
    });
  }

  /** Called at the first access of an attempt. False means that it must block. */
  admits(section: Section): boolean {
    section.join(this);
    if (this.reader === section || this.isTakenFrom(section)) return this.turnAway(section);
    if (this.reader === undefined) this.restartIfOutdated(section);
    return true;
  }

  /** A write waits for a read that is under way. Otherwise a section that only writes could overtake it for ever. */
  admitsWrite(section: Section): boolean {
    if (this.reader === undefined) return true;
    this.claim(section);
    return this.turnAway(section);
  }

  /** Called instead of `admits` while the resource is locked. */
  lockOut(section: Section): void {
    section.join(this);
    section.delayed();
    this.lockedOut.add(section);
  }

  unlocked(): void {
    this.lockedOut.clear();
  }

  /** The answer, if it was given while the section ran and has not expired. */
  validFor(section: Section, known: Remembered | undefined): Remembered | undefined {
    const expiry = section === this.holder ? this.expiryOfHolder : this.expiry;
    if (known === undefined || known.askedAt < Math.max(section.began, expiry)) return undefined;
    if (known.askedAt === this.transaction.lastAskedAt) {
      this.unusedAnswers = 0;
      this.unanswered.delete(section);
    }
    return known;
  }

  /**
   * An attempt has used an answer and not committed. The delay is the time that the section has waited so far.
   * @param isDelayed It waits for a further read, which the answer must sooner or later outlast.
   */
  askAgainLater(section: Section, isDelayed: boolean): void {
    if (this.inner.ending.failure !== undefined) return;
    const now = this.clock.nowMilliseconds();
    const waited = now - (section.blockedSinceMilliseconds ??= now);
    const delay = isDelayed ? Math.max(waited, section.lease) : Math.min(waited, longestRetryMilliseconds);
    this.alarm.arm(now + Math.max(delay, shortestRetryMilliseconds));
  }

  /** Sends the accesses, and wakes the section when the answers are there. */
  read(section: Section, accesses: readonly Access[]): void {
    this.claim(section);
    this.turnAway(section);
    if (this.reader !== undefined) return;
    this.reader = section;
    if (this.unusedAnswers++ >= mostUnusedAnswers && accesses.length > 1) section.isRestless = true;
    if (this.unanswered.has(section)) section.askedInVain();
    this.unanswered.add(section);
    this.inBackground(async () => {
      await this.send(section, accesses);
      this.reader = undefined;
      this.startLease();
      this.wake();
    });
  }

  /** Resolves to true if all nested resources of the attempt have answered its accesses as it saw them. */
  async confirm(section: Section, accesses: readonly Access[], attempt: Attempt): Promise<boolean> {
    this.claim(section);
    this.isDeciding = true;
    this.hasVoted = false;
    const { replays } = section;
    replays.push(this.replay(section, accesses, attempt));
    // The other resources add theirs in the same turn. None votes before all agree, because a vote ends a transaction.
    await Promise.resolve();
    section.replays = [];
    return (await Promise.all(replays)).every(Boolean) && !this.restartIfOutdated(section);
  }

  vote(): Promise<boolean> {
    this.hasVoted = true;
    return this.inTurn(() => this.transaction.vote());
  }

  commit(): Promise<void> {
    return this.inTurn(async () => {
      await this.transaction.commit();
      this.holder = undefined;
      this.isDeciding = false;
      this.signs = 0;
      this.expire();
    });
  }

  /** The attempt that `confirm` was called for will not commit. The next one may continue the transaction. */
  vetoed(): void {
    this.isDeciding = false;
    // The section has had its turn, and may be refused until another one has committed.
    if (this.hasVoted) this.holder?.letGo();
    this.inBackground(async () => {
      if (this.transaction.isEnding) await this.transaction.abort();
      this.startLease();
    });
  }

  /** See `ChangeDetector`. During a transaction, most signs are its own. */
  changed(isCertain: boolean): void {
    const { transaction } = this;
    transaction.isOutdated ||= isCertain;
    if (transaction.lastAskedAt < this.expiry || (transaction.isOpen && !isCertain)) return;
    if ((isCertain && !transaction.isOpen) || (this.signs += 1) <= immediateRetries) this.expire();
  }

  isAwaitedBy(section: Section): boolean {
    return this.waiting.has(section);
  }

  isLockedFor(section: Section): boolean {
    return this.lockedOut.has(section);
  }

  letGo(section: Section): void {
    this.waiting.delete(section);
    this.lockedOut.delete(section);
    if (this.holder !== section || this.isDeciding) return;
    this.holder = undefined;
    this.lease?.cancel();
    this.inBackground(async () => {
      if (this.holder === undefined) await this.transaction.abort();
    });
    if (this.waiting.size > 0 || this.expiry > this.expiryOfHolder) this.wake();
  }

  private async replay(section: Section, accesses: readonly Access[], attempt: Attempt): Promise<boolean> {
    // The kernel locks the section's resources once it has asked them all.
    await Promise.resolve();
    if (this.holder !== section) return false;
    const isCovered = this.reader === undefined && this.transaction.covers(section, accesses);
    const needsUnlocking = !isCovered && this.inner.changes.hasUsedAnyOf(attempt);
    const outcome = needsUnlocking ? undefined : await this.sendWithinLease(section, accesses);
    if (outcome === undefined && this.holder === section) this.read(section, accesses);
    if (outcome === 'different') section.surprises += 1;
    return outcome === 'as assumed';
  }

  /** Undefined if the answers are late. The archetypes may be waiting for a resource that the section has locked. */
  private sendWithinLease(section: Section, accesses: readonly Access[]): Promise<Outcome | undefined> {
    return new Promise((resolve, reject) => {
      const timer = setLongTimer(this.clock, section.lease, () => {
        section.lengthenLease();
        resolve(undefined);
      });
      this.inTurn(() => this.send(section, accesses))
        .finally(() => timer.cancel())
        .then(resolve, reject);
    });
  }

  private async send(section: Section, accesses: readonly Access[]): Promise<Outcome> {
    const outcome = await this.transaction.send(section, accesses);
    // Only another try can show how long a refusal lasts.
    if (outcome === 'refused' && (section.refusals += 1) <= immediateRetries) this.expire();
    return outcome;
  }

  private isTakenFrom(section: Section): boolean {
    return this.isDeciding || (this.holder !== undefined && this.holder.rankAt(this) < section.rankAt(this));
  }

  /** Drops the section's answers if a variable behind them has changed, as long as it may restart. True if it did. */
  private restartIfOutdated(section: Section): boolean {
    const { transaction } = this;
    if (!transaction.isOutdated || !transaction.isOpenFor(section) || !section.mayRestart) return false;
    section.restarted();
    transaction.forget();
    return true;
  }

  private claim(section: Section): void {
    if (this.holder !== section) {
      this.expiryOfHolder = this.expiry;
      this.unusedAnswers = 0;
      this.transaction.disown();
    }
    this.holder = section;
    this.lease?.cancel();
  }

  private turnAway(section: Section): false {
    section.delayed();
    this.waiting.add(section);
    return false;
  }

  private startLease(): void {
    const { holder } = this;
    if (holder === undefined || this.isDeciding || this.reader !== undefined) return;
    this.lease?.cancel();
    if (this.inner.ending.failure === undefined) this.awaitEndOfLease(holder, 0);
  }

  /** A lease can grow while it runs, because a section notices the end of a stall only at its next attempt. */
  private awaitEndOfLease(holder: Section, usedMilliseconds: number): void {
    const { lease } = holder;
    if (lease <= usedMilliseconds) return holder.leaseEnded(this);
    this.lease = setLongTimer(this.clock, lease - usedMilliseconds, () =>
      this.awaitEndOfLease(holder, lease),
    );
  }

  private expire(): void {
    this.expiry = nextMoment();
    this.alarm.disarm();
    if (this.holder === undefined && this.reader === undefined && !this.transaction.isOpen) {
      this.transaction.forget();
      this.inner.changes.reset();
    }
    this.wake();
  }

  /** The end of a read wakes the sections, and so does the kernel after a vote. */
  private wake(): void {
    if (this.reader !== undefined || this.isDeciding) return;
    this.round += 1;
    this.waiting.clear();
    this.wakeSections();
  }

  /** The next access reports a failure of the archetypes. */
  private inBackground(exchange: () => Promise<void>): void {
    this.work = this.work.then(exchange).catch(() => undefined);
  }

  private inTurn<Result>(exchange: () => Promise<Result>): Promise<Result> {
    const result = this.work.then(exchange).catch((error: unknown) => {
      this.inner.requireRunning();
      throw error;
    });
    this.work = result.catch(() => undefined);
    return result;
  }
}
