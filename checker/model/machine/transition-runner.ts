import { asEvaluationError } from '../../../runtime/tla/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Action } from './actions.ts';
import type { SlotValuesSink, Stepping } from './section-runner.ts';
import { failureOf } from './section-runner.ts';
import type { Machine } from './machine.ts';
import type { ModelStep, SlotValues } from '../model.ts';
import { NOBODY } from '../model.ts';
import type { NextState } from './next-state.ts';
import type { Program } from './program.ts';
import { siteOf } from '../sites.ts';
import type { PlannedInitial } from '../plan/specification.ts';
import type { TransitionInstance } from './transition-instances.ts';

/** Takes the steps of a specification without an algorithm. */
export class TransitionRunner implements Stepping {
  readonly steps: readonly ModelStep[];
  readonly pcSlots: readonly number[] = [];
  private readonly instances: readonly TransitionInstance[];
  private readonly machine: Machine;
  private readonly program: Program;
  private readonly initial: PlannedInitial | undefined;
  private readonly scratch: Value[];
  private readonly slots: readonly number[];

  constructor(
    machine: Machine,
    program: Program,
    instances: readonly TransitionInstance[],
    initial: PlannedInitial | undefined,
    size: number,
  ) {
    this.machine = machine;
    this.program = program;
    this.instances = instances;
    this.initial = initial;
    this.scratch = new Array<Value>(size).fill(false);
    this.slots = [...this.scratch.keys()];
    this.steps = instances.map(({ name, span }) => ({ process: NOBODY, label: name, owner: name, span }));
  }

  stepAt(): undefined {
    return undefined;
  }

  writesOf(): readonly number[] {
    return this.slots;
  }

  initialStates(visit: (state: SlotValues) => void): void {
    const { initial, program, machine, slots } = this;
    if (initial !== undefined) visitInitialStates(initial, program, machine, slots.length, visit);
  }

  successorsOf(state: SlotValues, step: number, sink: SlotValuesSink): void {
    const { machine, scratch } = this;
    machine.state = state;
    runTransition(machine, this.program, this.instances, step, ({ values, recorded }) => {
      for (let slot = 0; slot < scratch.length; slot += 1)
        scratch[slot] = values[slot] ?? (state[slot] as Value);
      machine.noted = recorded;
      sink(scratch, step);
    });
  }
}

/** Visits the successors of `machine.state` by one step. Throws StepFailure. Errors of `visit` pass unchanged. */
export function runTransition(
  machine: Machine,
  program: Program,
  instances: readonly TransitionInstance[],
  step: number,
  visit: (next: NextState) => void,
): void {
  const { index, ranges, site } = instances[step] as TransitionInstance;
  let isVisiting = false;
  try {
    machine.actions.successors(program.transitions[index] as Action, ranges, site, (next) => {
      isVisiting = true;
      visit(next);
      isVisiting = false;
    });
  } catch (error) {
    throw isVisiting ? error : failureOf(step, error);
  }
}

/** Visits the states of `size` slots that an initial predicate allows, possibly more than once. */
export function visitInitialStates(
  { index, span }: PlannedInitial,
  program: Program,
  machine: Machine,
  size: number,
  visit: (state: SlotValues) => void,
): void {
  try {
    machine.actions.initialStates(program.transitions[index] as Action, size, siteOf(span), visit);
  } catch (error) {
    throw asEvaluationError(error);
  }
}
