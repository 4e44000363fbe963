/**
 * A timer of the model may expire at any read, so a step that awaits it is always enabled, and fairness forces that step. A
 * real timer never expires while something keeps restarting it. Another process may do so, or the step itself:
 *
 *     watch: either { await timer; goto elect } or { await isAlive; timer := FALSE; goto watch }
 *
 * Fairness ignores the second branch, because restarting a timer that has not expired changes nothing in the model.
 *
 * So if a step can change something only after such a timer has expired, it gets a wait in which the timer expires and the
 * step does not notice. The next restart undoes that. The two form a loop that the search can see.
 *
 * The holder of a lease restarts it only until it has expired, as in `while (~lease) { lease := FALSE }`. It could not undo
 * that wait. So such a timer also has a wait that only adds a field, which the next restart removes.
 */
import { fieldOf, makeRecordFromObject, sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isTimer } from '../plan/timer-uses.ts';
import type { SharedTimers } from '../plan/timer-uses.ts';
import type { Machine } from './machine.ts';
import type { MappedElement } from './reference.ts';
import { overlaps } from './reference.ts';

const expiredTimer = makeRecordFromObject({ expired: true });
/** For a restart that happens only while a timer reads FALSE. That restart removes the further field. */
const markedTimer = makeRecordFromObject({ expired: false, restarted: true });

interface TimerAccess extends MappedElement {
  readonly fields: Readonly<Record<'kind' | 'value' | 'before', Value>>;
}

/** A run that restarts timers, and so changes nothing in the model. */
interface RestartingRun {
  /** Its writes to running timers. A timer that is restarted after its expiry holds nothing off. */
  readonly restarts: readonly TimerAccess[];
  /** Its reads of FALSE. The run is possible only while those timers are running. */
  readonly earlyReads: readonly TimerAccess[];
}

/** Collects the complete runs of one step. */
export class TimerRestarts {
  private readonly shared: SharedTimers | undefined;
  private readonly restartingRuns: RestartingRun[] = [];
  /** For each run that changes something, the reads at which a timer expires. */
  private readonly expiries: (readonly TimerAccess[])[] = [];

  constructor(shared: SharedTimers | undefined) {
    this.shared = shared;
  }

  addRun(accesses: readonly TimerAccess[], changesState: boolean): void {
    const ofTimers = accesses.filter(({ reference }) => isTimer(reference.builtIn));
    if (changesState) {
      this.expiries.push(ofTimers.filter(isExpiry));
      return;
    }
    const restarts = ofTimers.filter((access) => access.fields.kind === 'write' && isRunning(access));
    const earlyReads = ofTimers.filter(({ fields }) => isEarlyRead(fields));
    if (restarts.length > 0) this.restartingRuns.push({ restarts, earlyReads });
  }

  /** Empty unless restarts can hold off every run that changes something. */
  waits(machine: Machine): readonly (() => void)[] {
    const runs = this.repeatableRuns();
    const heldOff = this.expiries.map((run) => run.filter((expiry) => this.mayBeRestarted(expiry, runs)));
    if (heldOff.length === 0 || heldOff.some((run) => run.length === 0)) return [];

    const timers = heldOff.flat();
    // Nothing has restarted this timer since the last wait, so it may be the one that expires.
    if (timers.some(isMarked)) return [];

    // A wait changes all of the timers, so that the loop needs a restart of each.
    const waitWith = (valueOf: (timer: TimerAccess) => Value) => (): void => {
      for (const timer of timers)
        timer.reference.asReader(machine, timer.indices, (part) => part.set(machine, valueOf(timer)));
    };
    const expiring = waitWith(() => expiredTimer);
    const marking = waitWith((timer) => (this.mayBeRenewed(timer, runs) ? markedTimer : expiredTimer));
    return timers.some((timer) => this.mayBeRenewed(timer, runs)) ? [expiring, marking] : [expiring];
  }

  /** Leaves out the runs that depend on a timer which nothing restarts, because that one will expire. */
  private repeatableRuns(): readonly RestartingRun[] {
    let runs: readonly RestartingRun[] = this.restartingRuns;
    for (;;) {
      const all = runs;
      runs = all.filter(({ earlyReads }) => earlyReads.every((read) => this.mayBeRestarted(read, all)));
      if (runs.length === all.length) return runs;
    }
  }

  private mayBeRestarted(timer: TimerAccess, runs: readonly RestartingRun[]): boolean {
    return this.shared?.all.has(timer.reference.name) === true || isRestartedIn(runs, timer);
  }

  /** True if some restart of the timer may need it to read FALSE. */
  private mayBeRenewed(timer: TimerAccess, runs: readonly RestartingRun[]): boolean {
    if (this.shared?.renewed.has(timer.reference.name) === true) return true;
    const isRead = runs.some(({ earlyReads }) => earlyReads.some((read) => overlaps(read, timer)));
    return isRead && isRestartedIn(runs, timer);
  }
}

function isRestartedIn(runs: readonly RestartingRun[], timer: TimerAccess): boolean {
  return runs.some(({ restarts }) => restarts.some((restart) => overlaps(restart, timer)));
}

function isMarked({ fields }: TimerAccess): boolean {
  return sameValue(fields.before, markedTimer);
}

function isRunning({ fields }: TimerAccess): boolean {
  return fieldOf(fields.before, 'expired') === false;
}

function isExpiry(access: TimerAccess): boolean {
  return access.fields.kind === 'read' && access.fields.value === true && isRunning(access);
}

function isEarlyRead({ kind, value }: TimerAccess['fields']): boolean {
  return kind === 'read' && value === false;
}
