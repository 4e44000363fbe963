import { TlaEvaluationError, sameValue } from '../../../runtime/tla/index.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';
import type { SlotValuesSink, Stepping } from './section-runner.ts';
import type { Action } from './actions.ts';
import type { Machine } from './machine.ts';
import type { ModelStep, SlotValues } from '../model.ts';
import { NOBODY, StepFailure } from '../model.ts';
import type { PlannedAction } from '../plan/specification.ts';
import { siteOf } from '../sites.ts';
import { TERMINATED } from './step-oracle.ts';

interface Successor {
  readonly next: Value[];
  readonly step: number;
  readonly noted: Machine['noted'];
  readonly branches?: Branches | undefined;
}

/** Takes the steps of a specification whose actions are not just steps of the algorithm. */
export class OwnSteps {
  /** One for each action, for successors that no step of the algorithm makes. */
  readonly steps: readonly ModelStep[];
  private readonly actions: readonly PlannedAction[];
  private readonly code: readonly Action[];
  private readonly sites: readonly Site[];
  private readonly machine: Machine;
  private readonly first: number;

  /** `first` is the number of the first of these steps. The algorithm's steps come before it. */
  constructor(actions: readonly PlannedAction[], code: readonly Action[], machine: Machine, first: number) {
    this.actions = actions;
    this.code = code;
    this.sites = actions.map(({ span }) => siteOf(span));
    this.machine = machine;
    this.first = first;
    this.steps = actions.map(({ name, span, isOfAlgorithm }) => ({
      process: NOBODY,
      label: name,
      owner: name,
      span,
      isForFailures: isOfAlgorithm,
    }));
  }

  /** Adds these steps to the algorithm's. Each gives all successors of its action, also those that it attributes to others. */
  beside(algorithm: Stepping, size: number): Stepping {
    const { first } = this;
    const slots = [...new Array<unknown>(size).keys()];
    return {
      steps: [...algorithm.steps, ...this.steps],
      pcSlots: algorithm.pcSlots,
      stepAt: (process, label) => algorithm.stepAt(process, label),
      writesOf: (step) => (step < first ? algorithm.writesOf(step) : slots),
      mayMeetBound: (step) => step < first && algorithm.mayMeetBound?.(step) === true,
      initialStates: (visit) => algorithm.initialStates(visit),
      successorsOf: (state, step, sink) =>
        step < first ? algorithm.successorsOf(state, step, sink) : this.take(state, step, sink),
    };
  }

  /** The successors that are attributed to a step. Throws StepFailure. */
  successorsOf(state: SlotValues, wanted: number, sink: SlotValuesSink): void {
    for (let own = this.first; own < this.first + this.actions.length; own += 1)
      this.take(state, own, (next, step, branches) => {
        if (step === wanted) sink(next, step, branches);
      });
  }

  /** True if a terminated algorithm may stutter. The specification's Next must allow that through the algorithm's Next. */
  mayStutter(state: SlotValues): boolean {
    return this.actions.some((_, number) => {
      let stutters = false;
      this.find(state, this.first + number, (next, step) => {
        stutters ||= step === TERMINATED && isSame(state, next);
      });
      return stutters;
    });
  }

  /** Collects the successors before any is delivered, because the receiver may reuse the machine. A failure comes last. */
  private take(state: SlotValues, own: number, sink: SlotValuesSink): void {
    const found: Successor[] = [];
    try {
      this.find(state, own, (next, step, noted, branches) => {
        if (step !== TERMINATED) found.push({ next, step: step ?? own, noted, branches });
        // Variables outside a terminated algorithm may still change.
        else if (!isSame(state, next)) found.push({ next, step: own, noted });
      });
    } finally {
      for (const { next, step, noted, branches } of found) {
        this.machine.noted = noted;
        sink(next, step, branches);
      }
    }
  }

  private find(
    state: SlotValues,
    own: number,
    sink: (next: Value[], step: number | undefined, noted: Successor['noted'], branches?: Branches) => void,
  ): void {
    const { machine } = this;
    const code = this.code[(this.actions[own - this.first] as PlannedAction).index];
    if (code === undefined) throw new Error('model: an action that was not compiled');
    try {
      machine.evaluate(
        () => {
          machine.actions.successors(
            code,
            [],
            this.sites[own - this.first] as Site,
            ({ values, step, history, recorded, branches }) => {
              sink(
                state.map(
                  (value, slot) =>
                    values[slot] ?? (slot === machine.layout.historySlot ? history : undefined) ?? value,
                ),
                step,
                recorded.slice(),
                branches,
              );
            },
          );
        },
        state,
        state,
      );
    } catch (error) {
      throw error instanceof TlaEvaluationError ? new StepFailure(own, error) : error;
    }
  }
}

function isSame(a: SlotValues, b: SlotValues): boolean {
  return a.every((value, slot) => sameValue(value, b[slot] as Value));
}
