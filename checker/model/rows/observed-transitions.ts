import type { Program } from '../machine/program.ts';
import { runTransition } from '../machine/transition-runner.ts';
import type { TransitionInstance } from '../machine/transition-instances.ts';
import type { ObservedStepping } from './observed-sections.ts';
import type { ObservedMachine, RowChange } from './observed-machine.ts';

/** Runs transitions on a machine that observes them. */
export class ObservedTransitions implements ObservedStepping {
  private readonly machine: ObservedMachine;
  private readonly program: Program;
  private readonly instances: readonly TransitionInstance[];

  constructor(machine: ObservedMachine, program: Program, instances: readonly TransitionInstance[]) {
    this.machine = machine;
    this.program = program;
    this.instances = instances;
  }

  observe(step: number, visit: (outcome: RowChange) => void): void {
    const { machine } = this;
    runTransition(machine, this.program, this.instances, step, ({ values }) => {
      visit(machine.outcomeOf(values));
    });
  }
}
