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
 */
import { fieldOf, makeRecordFromObject } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { isTimer } from '../plan/timer-uses.ts';
import type { Machine } from './machine.ts';
import type { MappedElement } from './reference.ts';
import { overlaps } from './reference.ts';

const expiredTimer = makeRecordFromObject({ expired: true });
/** For a restart that happens only while a timer reads FALSE. That restart removes the further field. */
const markedTimer = makeRecordFromObject({ expired: false, restarted: true });

interface TimerAccess extends MappedElement {
  readonly fields: Readonly<Record<'kind' | 'value' | 'before', Value>>;
}

/** Collects the complete runs of one step. */
export class TimerRestarts {
  private readonly sharedTimers: ReadonlySet<string>;
  /** The writes to running timers, in the runs that change nothing. */
  private readonly restarts: TimerAccess[] = [];
  private needsRunningTimer = false;
  /** For each run that changes something, the reads at which a timer expires. */
  private readonly expiries: (readonly TimerAccess[])[] = [];

  /** @param sharedTimers The names of the variables with timers that several processes use. */
  constructor(sharedTimers: ReadonlySet<string>) {
    this.sharedTimers = sharedTimers;
  }

  addRun(accesses: readonly TimerAccess[], changesState: boolean): void {
    const ofTimers = accesses.filter(({ reference }) => isTimer(reference.builtIn));
    if (changesState) {
      this.expiries.push(ofTimers.filter(isExpiry));
      return;
    }
    // A timer that is restarted after its expiry holds nothing off.
    const restarts = ofTimers.filter((access) => access.fields.kind === 'write' && isRunning(access));
    this.restarts.push(...restarts);
    this.needsRunningTimer ||= restarts.length > 0 && ofTimers.some(({ fields }) => isEarlyRead(fields));
  }

  /** The wait, if restarts can hold off every run that changes something. */
  wait(machine: Machine): (() => void) | undefined {
    const heldOff = this.expiries.map((run) => run.filter((expiry) => this.mayBeRestarted(expiry)));
    if (heldOff.length === 0 || heldOff.some((run) => run.length === 0)) return undefined;
    const timers = this.needsRunningTimer ? this.restarts : heldOff.flat();
    const after = this.needsRunningTimer ? markedTimer : expiredTimer;
    return () => {
      for (const { reference, indices } of timers)
        reference.asReader(machine, indices, (part) => part.set(machine, after));
    };
  }

  private mayBeRestarted(timer: TimerAccess): boolean {
    return (
      this.sharedTimers.has(timer.reference.name) || this.restarts.some((restart) => overlaps(restart, timer))
    );
  }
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
