import type { Value } from '../../../runtime/tla/index.ts';
import { fieldOf, sameValue } from '../../../runtime/tla/index.ts';
import { DID_NOT_RUN } from '../branches.ts';
import type { SlotValues } from '../model.ts';
import { StepFailure } from '../model.ts';
import { MappedReference } from './reference.ts';
import type { Target } from './reference.ts';
import { SectionRunner, failureOf } from './section-runner.ts';
import type { RunnerProcess, RunnerStep, SlotValuesSink } from './section-runner.ts';

interface Bound {
  readonly part: Target;
  readonly reached: Value;
  readonly passed: Value;
}

/**
 * Lets a process that waits for something beyond a bound of the model, such as the end of a clock, move the variable to
 * that bound. A temporal property can then excuse the wait. A process that waits for anything else takes no such step,
 * or every property with that excuse would hold.
 */
export class BoundedRunner extends SectionRunner {
  mayMeetBound(step: number): boolean {
    const { process, own } = this.parts(step);
    return (process?.references ?? []).some(
      (reference) => reference instanceof MappedReference && reference.hasBoundIn(own?.writes ?? []),
    );
  }

  protected override take(
    process: RunnerProcess,
    step: RunnerStep,
    state: SlotValues,
    sink: SlotValuesSink,
  ): void {
    const { machine } = this;
    const accessed = new Map<string, () => readonly [Target, Value]>();
    let isBlocked = true as boolean;
    machine.bounds = accessed;
    try {
      super.take(process, step, state, (next, number, branches) => {
        isBlocked = false;
        sink(next, number, branches);
      });
    } finally {
      machine.bounds = undefined;
    }
    if (!isBlocked || accessed.size === 0) return;
    const bounds = this.boundsOf(step, [...accessed.values()]);
    if (bounds.every(({ part, reached }) => sameValue(part.get(machine), reached))) return;
    const goesOn = this.isEnabledIn(process, step, this.stateWith(state, bounds, 'passed'));
    if (goesOn) sink(this.stateWith(state, bounds, 'reached'), step.number, DID_NOT_RUN);
    this.begin(state);
  }

  private boundsOf(step: RunnerStep, accessed: readonly (() => readonly [Target, Value])[]): Bound[] {
    try {
      return accessed.map((evaluate) => {
        const [part, bound] = evaluate();
        return { part, reached: fieldOf(bound, 'reached'), passed: fieldOf(bound, 'passed') };
      });
    } catch (error) {
      throw failureOf(step.number, error);
    }
  }

  private stateWith(state: SlotValues, bounds: readonly Bound[], side: 'reached' | 'passed'): SlotValues {
    this.begin(state);
    for (const bound of bounds) bound.part.set(this.machine, bound[side]);
    return this.machine.next.slice();
  }

  private isEnabledIn(process: RunnerProcess, step: RunnerStep, state: SlotValues): boolean {
    const { machine } = this;
    const { onAccess, onWait, onBlocked } = machine;
    // No explanation may show this run, whose values are outside the model.
    machine.onAccess = machine.onWait = machine.onBlocked = undefined;
    let isEnabled = false;
    this.begin(state);
    try {
      super.take(process, step, state, () => (isEnabled = true));
      return isEnabled;
    } catch (error) {
      // The step no longer blocks. That it fails on a value outside the model says nothing about the spec.
      if (error instanceof StepFailure) return true;
      throw error;
    } finally {
      Object.assign(machine, { onAccess, onWait, onBlocked, noted: [] });
    }
  }
}
