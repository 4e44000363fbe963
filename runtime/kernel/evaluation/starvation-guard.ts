/**
 * Keeps a choice that needs a slow access from starving.
 *
 *     poll: either { text := files["flag"]; } or { ticks := ticks + 1; goto poll; };
 *
 * The read starts its I/O and blocks, so the context takes the second branch. When the answer arrives, the section that
 * asked for it is over. The next one asks again, and the first branch, which the spec enables, is never taken.
 *
 * So once a label has committed another choice in place of a delayed one, it waits for such an access before it tries
 * the next choice. Three rules keep that wait from starving the other choices in turn:
 * - A wait has a time limit. It doubles until it is long enough only for a fair `either`, or with a `Hold`. See `WaitLimit`.
 * - Work that has outlasted one wait gets no second, so a resource that hangs delays the other choices only once.
 * - If the awaited choice is not taken after all, the label does not wait again for as long as it has just waited. So
 *   vain waits take at most half the time. See `Rest`.
 *
 * A branch without `@fair` can therefore still starve, if its access always takes longer than the first limit.
 */
import { setLongTimer } from '../../timers.ts';
import type { Clock, Timer } from '../environment.ts';
import type { Waiter } from '../contract/bookkeeping.ts';
import { SlowBranchWarning } from '../errors.ts';
import type { Attempt, Resource } from '../resource.ts';
import type { Scheduler } from '../scheduling/scheduler.ts';
import { unreported } from '../scheduling/unreported.ts';
import { leadsAlong, waysAlong } from './chooser.ts';
import { Hold, mayAwaitWithHold } from './hold.ts';
import { Rest } from './rest.ts';
import { firstLimitMilliseconds, WaitLimit } from './wait-limit.ts';

/** Says that an access is blocked only until some work ends, so its choice may be enabled. */
export interface Delay {
  /** Calls `wake()` when the work ends. */
  readonly resource: Resource;
  /** The same value for as long as the same work is under way. */
  readonly work: unknown;
  /** Kernel only: a hash of what the attempt asks, if some questions to this resource may take longer than others. */
  readonly question?: number | undefined;
  /** Kernel only: true for the resources that a `Hold` may lock, because the section's answers do not need them. */
  readonly mayHold?: ((resource: Resource) => boolean) | undefined;
  /**
   * Kernel only: set if the section asks something else at each attempt, so that it must wait with a `Hold`. For example,
   * `x := clock; assert x = clock;` writes a new time to a nested archetype each time.
   *
   * From its first rationed hold on, a wait counts against a share of the time. See `Hold.charge`. A free hold does not. It
   * covers just one answer of a nested archetype, and a program that sends it a counter or the time needs one at every step.
   */
  readonly hold?: 'free' | 'rationed' | undefined;
}

/** The delay of an attempt that has met a lock. */
export function delayAtLock(resource: Resource): Delay {
  return { resource, work: resource.owner?.evaluation };
}

interface DelayedAttempt {
  readonly label: number;
  /** Its number within the evaluation. */
  readonly position: number;
  readonly choices: readonly number[];
  /** The attempt has passed a fair `either`, so the limit doubles until it is long enough. */
  readonly isFair: boolean;
}

const mostDroppedHolds = 16;

/** A wait for a fair branch gets a warning if it lasts this long. */
const longWaitMilliseconds = 1_000;

/** The limits on the waits of one label. */
interface WaitLimits {
  /** The longest wait, where that may grow. */
  readonly limit: WaitLimit;
  /** During this, the label waits only with rationed holds. So a vain wait leaves other choices as much time as it took. */
  readonly rest: Rest;
  /** During this, the label gets rationed holds only for a rerun. */
  readonly rationRest: Rest;
}

/** The part of a guard that an instance carries from one stay in memory to the next. */
export interface CarriedWaits {
  /** For each resource, the work that has outlasted a wait. */
  readonly stalled: WeakMap<Resource, unknown>;
  /** Only for the labels whose limit has ever doubled. */
  readonly limitsByLabel: WaitLimits[];
}

/** One wait, which may span several evaluations of a section. */
interface Wait {
  readonly sinceMilliseconds: number;
  /** The number, within its evaluation, of the attempt that was last waited for. */
  position: number;
  /** The choices of the attempts that it has waited for, by their text. */
  readonly ways: Map<string, readonly number[]>;
  /** The longest limit that any of those has had, if the limit may grow. */
  limitMilliseconds: number;
  /** True if one of them has passed a fair `either`. */
  isFair: boolean;
  /** True if one of them has then been passed over, at stalled work or for lack of a ration, so that the wait shows too little. */
  isCutShort: boolean;
  hasRunOut: boolean;
  /** True once a rest has made an exception for it. A rationed hold still needs its ration. */
  isException: boolean;
  /** The slow accesses that it has awaited with a hold. */
  readonly heldFor: Map<Resource, Delay>;
  /** The latest attempt that has got a rationed hold. After the first, all holds of the wait are rationed. */
  rationed: { readonly choices: readonly number[]; readonly touched: readonly Resource[] } | undefined;
}

function newWait(sinceMilliseconds: number): Wait {
  return {
    sinceMilliseconds,
    position: 0,
    ways: new Map(),
    limitMilliseconds: 0,
    isFair: false,
    isCutShort: false,
    hasRunOut: false,
    isException: false,
    heldFor: new Map(),
    rationed: undefined,
  };
}

/**
 * Returns the resources of the wait's last rationed hold, if these choices lead along the same way. An earlier answer may
 * have expired since then, so the attempt can block before it touches those resources.
 */
function heldSoFar({ rationed }: Wait, choices: readonly number[]): readonly Resource[] {
  const isSameWay = rationed !== undefined && leadsAlong(choices, rationed.choices);
  return isSameWay ? rationed.touched : [];
}

/** Decides for one context whether an evaluation waits for a delayed access, and resumes the context afterwards. */
export class StarvationGuard implements Waiter {
  private readonly context: Attempt;
  private readonly scheduler: Scheduler;
  private readonly clock: Clock;
  private readonly resume: () => void;
  private readonly carried: CarriedWaits | undefined;
  /** A label without an entry has never passed over a delayed choice, and does not wait. */
  private readonly limitsByLabel: WaitLimits[] = [];
  /** For each resource, the work that has outlasted a wait. */
  private readonly stalled: WeakMap<Resource, unknown>;
  private wait: Wait | undefined = undefined;
  /**
   * The ways on which the current wait has found only false guards. It does not wait for them again, since it would
   * then reach a later branch only if no earlier one were delayed at that moment.
   */
  private readonly refuted = new Set<string>();
  /**
   * True once an attempt has reached its end, so that a further evaluation follows a veto. It needs no ration, because a
   * resource may need several vetoes in a row, and other nodes may be waiting.
   */
  private isRerun = false;
  /** The section's attempts that got an answer with a free hold and were delayed again, since one found a false guard. */
  private droppedHolds = 0;
  /** True if this evaluation has gone on to other choices after a delayed attempt. */
  private hasPassedOver = false;
  /** The resource that the guard is parked on. It is set exactly while `timer` is. */
  private awaited: Resource | undefined = undefined;
  private timer: Timer | undefined = undefined;
  /** Lasts until `release`. */
  private hold: Hold | undefined = undefined;
  /** Set while that hold is rationed. */
  private ration: { readonly limits: WaitLimits; readonly sinceMilliseconds: number } | undefined = undefined;

  /** @param carried Given for an instance that has returned to memory. */
  constructor(context: Attempt, scheduler: Scheduler, resume: () => void, carried?: CarriedWaits) {
    this.context = context;
    this.scheduler = scheduler;
    this.clock = scheduler.environment.clock;
    this.resume = resume;
    this.carried = carried;
    this.stalled = carried?.stalled ?? new WeakMap<Resource, unknown>();
  }

  /**
   * Called after a delayed attempt has aborted. Returns true if the evaluation must end there. The guard then calls
   * `resume` when the work has ended or the time is up, which may be before it returns.
   */
  waitsFor(
    delay: Delay,
    { label, position, choices, isFair }: DelayedAttempt,
    touched: readonly Resource[],
  ): boolean {
    const { resource, work, question, hold } = delay;
    // An instance may have passed over its fair branch in an earlier stay.
    const waitsAtOnce = hold !== undefined || (isFair && this.carried !== undefined);
    const limits = waitsAtOnce ? this.limitsOf(label) : this.limitsByLabel[label];
    const now = this.clock.nowMilliseconds();
    const isStalled = this.stalled.has(resource) && this.stalled.get(resource) === work;
    if (limits === undefined) return this.passOver();
    if (isStalled) {
      // Work that was late long ago may never end, and must not keep the limits of other resources from falling.
      if (limits.limit.wasLastLate(resource)) this.cutShort(choices);
      return this.passOver();
    }
    const rest = this.restAt(limits, delay, now);
    if (rest !== undefined && !(isFair && rest.makesException())) {
      this.cutShort(choices);
      return this.passOver();
    }
    const wait = (this.wait ??= newWait(now));
    wait.isException ||= rest !== undefined;
    if (wait.hasRunOut) return false;
    const way = choices.join();
    if (this.refuted.has(way)) return false;
    // A false attempt has also refuted each beginning of its way. This one shows that they have another continuation.
    for (const beginning of waysAlong(choices)) this.refuted.delete(beginning);
    wait.position = position;
    wait.ways.set(way, choices);
    wait.isFair ||= isFair;
    if (hold !== undefined) this.beginHold(wait, delay, choices, touched, limits);
    const mayGrow = isFair || hold !== undefined;
    const late = { way, question, awaited: resource, touched };
    if (mayGrow) wait.limitMilliseconds = Math.max(wait.limitMilliseconds, limits.limit.admit(late));
    const limit = mayGrow ? wait.limitMilliseconds : firstLimitMilliseconds;
    const runOut = (): void => {
      wait.hasRunOut = true;
      this.stalled.set(resource, work);
      if (mayGrow && this.hold?.mayBeDeadlocked(limit) !== true) {
        limits.limit.noteRunOut(late);
        if (this.carried !== undefined) this.carried.limitsByLabel[label] = limits;
      }
      this.wake();
    };
    const left = wait.sinceMilliseconds + limit - now;
    if (left <= 0) runOut();
    else {
      this.timer = setLongTimer(this.clock, left, runOut);
      this.awaited = resource;
      resource.park(this);
    }
    return true;
  }

  /**
   * Returns the delay of a blocked attempt. If the attempt has got an answer only with a rationed hold, it gets one at each
   * later lock or slow access too. Otherwise that answer, and the ration, would be wasted. A free hold goes on only after
   * many were dropped, since most sections get through without that.
   */
  continueHold(
    delay: Delay | undefined,
    choices: readonly number[],
    touched: readonly Resource[],
  ): Delay | undefined {
    const { wait } = this;
    if (wait === undefined || wait.hasRunOut || delay?.hold !== undefined) return delay;
    const answered = [...heldSoFar(wait, choices), ...touched]
      .flatMap((resource) => wait.heldFor.get(resource) ?? [])
      .at(-1);
    if (answered === undefined) return delay;
    const lock = touched.find(({ owner }) => owner !== undefined);
    if (wait.rationed === undefined) {
      const isGuardFalse = lock === undefined && delay === undefined;
      this.droppedHolds = isGuardFalse ? 0 : this.droppedHolds + 1;
      if (this.droppedHolds <= mostDroppedHolds) return delay;
    }
    if (lock === undefined) return delay?.mayHold === undefined ? delay : { ...delay, hold: 'rationed' };
    if (!mayAwaitWithHold(lock)) return delay;
    return { ...delayAtLock(lock), mayHold: answered.mayHold, hold: 'rationed' };
  }

  /** True if the next evaluation must read the same time as the last one. See `Hold`. */
  get keepsTime(): boolean {
    return this.hold !== undefined && this.wait?.hasRunOut === false;
  }

  get isWaiting(): boolean {
    return this.wait !== undefined;
  }

  /** Called during a wait, for an attempt that has blocked without a lock or a delay. */
  refute(choices: readonly number[]): void {
    for (const way of waysAlong(choices)) this.refuted.add(way);
  }

  wake(): void {
    this.stopListening();
    this.resume();
  }

  /** Stops waiting, restores the kept times, and unlocks. Call it before each evaluation, and when the context ends. */
  release(): void {
    this.stopListening();
    const { hold, ration } = this;
    if (this.keepsTime) hold?.restoreTimes();
    this.hasPassedOver = false;
    this.hold = undefined;
    this.ration = undefined;
    if (hold !== undefined && ration !== undefined) {
      const next = hold.charge(ration.sinceMilliseconds, this.clock.nowMilliseconds());
      ration.limits.rationRest.extend(ration.sinceMilliseconds, next);
    }
    hold?.end();
  }

  /**
   * Called when an evaluation has come to a result. It adapts the label's limits to how the wait went.
   * @param position The number of the attempt that will commit or fail, or undefined if all have blocked.
   */
  evaluated(label: number, position: number | undefined): void {
    const { wait } = this;
    // Another choice has overtaken a delayed one. Giving the label its limits makes it wait from now on.
    if (this.hasPassedOver && position !== undefined) this.limitsOf(label);
    if (position !== undefined || wait !== undefined) this.isRerun = position !== undefined;
    if (wait === undefined && !this.hasPassedOver) this.carried?.limitsByLabel[label]?.limit.fallIfUnlocked();
    if (wait === undefined) return;
    this.wait = undefined;
    this.refuted.clear();
    const limits = this.limitsOf(label);
    const now = this.clock.nowMilliseconds();
    const waited = now - wait.sinceMilliseconds;
    // Any time beyond the limit is the fault of a busy event loop.
    if (wait.isFair && position !== undefined) this.warnIfLong(Math.min(waited, wait.limitMilliseconds));
    if (!limits.limit.hasWaited) this.context.afterSection?.(() => limits.limit.endSection());
    limits.limit.noteWait(wait.hasRunOut || wait.isCutShort ? Infinity : waited);
    if (position === wait.position) return;
    // An exception has interrupted a rest, and the remainder of that is still owed.
    const owed = wait.isException ? Math.max(0, limits.rest.untilMilliseconds - wait.sinceMilliseconds) : 0;
    limits.rest.extend(wait.sinceMilliseconds, now + waited + owed);
    if (wait.rationed !== undefined) limits.rationRest.extend(wait.sinceMilliseconds, now + waited);
  }

  /** Called when the section has ended, or has been vetoed so often that other choices go first. */
  startAfresh(): void {
    this.isRerun = false;
    this.droppedHolds = 0;
  }

  /** Called for an attempt that is passed over. If the current wait was for its way, that way has no answer yet. */
  private cutShort(choices: readonly number[]): void {
    const { wait } = this;
    const isSameWay = (way: readonly number[]): boolean =>
      leadsAlong(choices, way) || leadsAlong(way, choices);
    if (wait?.ways.values().some(isSameWay) === true) wait.isCutShort = true;
  }

  private passOver(): false {
    this.hasPassedOver = true;
    return false;
  }

  /** Fairness needs even the long waits, but only the user knows whether the other branches can bear them. */
  private warnIfLong(waitedMilliseconds: number): void {
    if (waitedMilliseconds < longWaitMilliseconds) return;
    const { currentLabel = 'a step', currentPlace } = this.context;
    const step = currentPlace === undefined ? currentLabel : `${currentLabel} (${currentPlace})`;
    if (unreported(this.scheduler, [`${step} waits`]).length > 0)
      this.scheduler.environment.warn?.(new SlowBranchWarning(step, waitedMilliseconds));
  }

  private beginHold(
    wait: Wait,
    delay: Delay,
    choices: readonly number[],
    touchedNow: readonly Resource[],
    limits: WaitLimits,
  ): void {
    const touched = [...new Set([...heldSoFar(wait, choices), ...touchedNow])];
    const { resource, mayHold } = delay;
    this.hold = new Hold(this.context, touched, resource, (other) => mayHold?.(other) === true);
    if (resource.owner === undefined) wait.heldFor.set(resource, delay);
    if (wait.rationed === undefined && delay.hold !== 'rationed') return;
    wait.rationed = { choices, touched };
    this.ration = { limits, sinceMilliseconds: this.clock.nowMilliseconds() };
  }

  /** Undefined if no rest applies to the delay now. */
  private restAt(limits: WaitLimits, { hold }: Delay, nowMilliseconds: number): Rest | undefined {
    if (this.wait?.isException === true && hold !== 'rationed') return undefined;
    // Otherwise a vain wait for an earlier answer could deny the hold each time, until that answer has expired.
    const rest = hold === 'rationed' ? limits.rationRest : limits.rest;
    // One ration lasts for a whole wait, since a section needs all its answers at once.
    const hasRation = hold === 'rationed' && (this.wait?.rationed !== undefined || this.isRerun);
    return !hasRation && nowMilliseconds < rest.untilMilliseconds ? rest : undefined;
  }

  private limitsOf(label: number): WaitLimits {
    return (this.limitsByLabel[label] ??= this.carried?.limitsByLabel[label] ?? {
      limit: new WaitLimit(),
      rest: new Rest(this.scheduler.environment),
      rationRest: new Rest(this.scheduler.environment),
    });
  }

  private stopListening(): void {
    this.timer?.cancel();
    this.awaited?.unpark(this);
    this.timer = undefined;
    this.awaited = undefined;
  }
}
