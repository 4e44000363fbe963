/**
 * A timer of the model may expire at any read, so a step that awaits it is always enabled, and fairness forces that step. A
 * real timer never expires while something keeps restarting it. Another process may do so, or the step itself:
 *
 *     watch: either { await timer; goto elect } or { await isAlive; timer := FALSE; goto watch }
 *
 * Fairness ignores the second branch, because restarting a timer that has not expired changes nothing in the model.
 *
 * So if a step can change something only after such a timer has expired, it gets a wait, which marks the timer. The next
 * restart removes the mark, and only then can the step wait again. The two form a loop that the search can see, and that
 * exists only if the restarts go on for ever. timer-marks.ts hides the mark from the spec.
 *
 * A restart after the expiry holds off only a step that needs several timers at once. With two election timers, this step may
 * use up each expiry alone:
 *
 *     poll: with (a = fast, b = slow) { if (a /\ b) { done := TRUE } }
 *
 * It gets a wait in which one of them expires, so that the run which uses that up changes the state.
 */
import { fieldOf, sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isTimer } from '../plan/timer-uses.ts';
import type { Timers } from '../plan/timer-uses.ts';
import type { Machine } from './machine.ts';
import type { MappedElement } from './reference.ts';
import { overlaps } from './reference.ts';
import { expiredTimer, markedTimer } from './timer-marks.ts';

interface TimerAccess extends MappedElement {
  readonly fields: Readonly<Record<'kind' | 'value' | 'before', Value>>;
}

/** Collects the complete runs of one step. */
export class TimerRestarts {
  private readonly timers: Timers;
  /** The writes to running timers in the runs that change nothing. A restart after the expiry holds nothing off. */
  private readonly ownRestarts: TimerAccess[] = [];
  /** For each run that changes something, the reads at which a timer expires. */
  private readonly expiries: (readonly TimerAccess[])[] = [];
  /** The same for each run that changes nothing, and so restarts those timers. */
  private readonly vainExpiries: (readonly TimerAccess[])[] = [];

  constructor(timers: Timers) {
    this.timers = timers;
  }

  addRun(accesses: readonly TimerAccess[], changesState: boolean): void {
    const running = accesses.filter((access) => isTimer(access.reference.builtIn) && isRunning(access));
    if (changesState) {
      this.expiries.push(running.filter(isExpiry));
      return;
    }
    this.vainExpiries.push(running.filter(isExpiry));
    this.ownRestarts.push(...running.filter(({ fields }) => fields.kind === 'write'));
  }

  /**
   * `await ~lease; lease := FALSE` has no run that changes something. It has only the wait in which `lease` expires and
   * the guard refuses that. Fairness would force this wait, although the step's own restarts hold it off.
   */
  addRefusals(refused: readonly TimerAccess[]): void {
    if (this.expiries.length > 0) return;
    for (const access of refused)
      if (isTimer(access.reference.builtIn) && isExpiry(access)) this.addRun([access], true);
  }

  /**
   * One wait for each way in which restarts can hold off every run that changes something. `await a /\ b` gets two waits,
   * since either timer holds it off. `await a \/ b` gets one, which marks both, so that its loop needs a restart of each.
   */
  waits(machine: Machine): readonly (() => void)[] {
    if (this.expiries.length === 0) return [];
    let ways: readonly (readonly TimerAccess[])[] = [[]];
    for (const needed of this.expiries) {
      const candidates = needed.filter((timer) => this.canBeMarked(timer));
      ways = ways.flatMap((marked) =>
        needed.some((timer) => isAmong(timer, marked))
          ? [marked]
          : candidates.map((timer) => [...marked, timer]),
      );
    }
    const setting = (timers: readonly TimerAccess[], value: Value) => (): void => {
      for (const { reference, indices } of timers)
        reference.asReader(machine, indices, (part) => part.set(machine, value));
    };
    return [
      ...ways.map((timers) => setting(timers, markedTimer)),
      ...this.neverExpiredTogether().map((timer) => setting([timer], expiredTimer)),
    ];
  }

  /** The timers that the runs with a change need, if each of those runs needs several that may be used up one by one. */
  private neverExpiredTogether(): readonly TimerAccess[] {
    const isUsedUpAlone = (timer: TimerAccess, needed: readonly TimerAccess[]): boolean =>
      this.vainExpiries.some((used) => isAmong(timer, used) && !needed.every((one) => isAmong(one, used)));
    const mayMiss = (needed: readonly TimerAccess[]): boolean =>
      needed.length > 1 && needed.every((timer) => isUsedUpAlone(timer, needed));
    return this.expiries.every(mayMiss) ? this.expiries.flat() : [];
  }

  private canBeMarked(timer: TimerAccess): boolean {
    // Nothing has restarted a marked timer since the last wait, so it may be the one that expires.
    if (sameValue(timer.fields.before, markedTimer)) return false;
    const { name } = timer.reference;
    if (this.timers.exposed.has(name)) return false;
    return this.timers.shared.has(name) || isAmong(timer, this.ownRestarts);
  }
}

function isAmong(timer: TimerAccess, others: readonly TimerAccess[]): boolean {
  return others.some((other) => overlaps(other, timer));
}

function isRunning({ fields }: TimerAccess): boolean {
  return fieldOf(fields.before, 'expired') === false;
}

function isExpiry({ fields }: TimerAccess): boolean {
  return fields.kind === 'read' && fields.value === true;
}
