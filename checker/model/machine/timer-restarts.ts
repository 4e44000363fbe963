/**
 * Restarting a timer that has not expired changes nothing in the model. Fairness ignores a run that changes nothing, so it
 * would force this loop into its first branch, while the program restarts the timer for ever:
 *
 *     watch: either { await timer; goto elect } or { await isAlive; timer := FALSE; goto watch }
 *
 * So if a step can only change something after a timer has expired, and can restart that timer instead, it gets a wait
 * that marks the timer. The next restart removes the mark. The two form a loop that the search can see.
 */
import { fieldOf, makeRecordFromObject, sameValue } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { MappedReference } from './reference.ts';

/** The state of a timer that a wait has restarted. */
export const restartedTimer = makeRecordFromObject({ expired: false, restarted: true });

export interface TimerAccess {
  readonly reference: MappedReference;
  readonly indices: readonly Value[];
  readonly fields: Readonly<Record<'kind' | 'value' | 'before', Value>>;
}

export function isTimer({ builtIn }: MappedReference): boolean {
  return builtIn === 'Timer' || builtIn === 'ElectionTimer';
}

/** Collects the complete runs of one step. */
export class TimerRestarts {
  /** The writes of the runs that change nothing. */
  private readonly restarts: TimerAccess[] = [];
  /** For each run that changes something, the reads at which a timer expires. */
  private readonly expiries: (readonly TimerAccess[])[] = [];

  addRun(accesses: readonly TimerAccess[], changesState: boolean): void {
    const ofTimers = accesses.filter(({ reference }) => isTimer(reference));
    if (changesState) this.expiries.push(ofTimers.filter(isExpiry));
    else this.restarts.push(...ofTimers.filter(({ fields }) => fields.kind === 'write'));
  }

  /** One of the restarts, if they can hold off every run that changes something. */
  endlessRestart(): TimerAccess | undefined {
    const isHeldOff = (expiry: TimerAccess): boolean =>
      this.restarts.some((restart) => isSameTimer(restart, expiry));
    const areAllHeldOff = this.expiries.length > 0 && this.expiries.every((run) => run.some(isHeldOff));
    return areAllHeldOff ? this.restarts[0] : undefined;
  }
}

function isExpiry({ fields: { kind, value, before } }: TimerAccess): boolean {
  return kind === 'read' && value === true && fieldOf(before, 'expired') === false;
}

function isSameTimer(one: TimerAccess, other: TimerAccess): boolean {
  return (
    one.reference.slot === other.reference.slot &&
    one.indices.every((index, at) => sameValue(index, other.indices[at] ?? index))
  );
}
