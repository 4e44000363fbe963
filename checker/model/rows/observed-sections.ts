import type { ModelLayout, ModelSection } from '../../../compiler/internals.ts';
import { DID_NOT_RUN } from '../branches.ts';
import { SectionRunner, failureOf } from '../machine/section-runner.ts';
import type { ProcessPlace } from '../machine/machine.ts';
import type { Program } from '../machine/program.ts';
import type { WaitSettings } from '../machine/waits.ts';
import type { ObservedMachine, RowChange } from './observed-machine.ts';

/** Takes steps on a machine that observes them. */
export interface ObservedStepping {
  /** Visits the outcome of each combination of choices. Call the machine's `beginStep` first. Throws StepFailure. */
  observe(step: number, visit: (outcome: RowChange) => void): void;
}

/** Runs sections on a machine that observes them. */
export class ObservedSections extends SectionRunner implements ObservedStepping {
  private readonly observed: ObservedMachine;

  constructor(
    machine: ObservedMachine,
    program: Program,
    layout: ModelLayout,
    sections: readonly ModelSection[],
    places: readonly ProcessPlace[],
    waiting: WaitSettings,
  ) {
    super(machine, program, layout, sections, places, waiting);
    this.observed = machine;
  }

  observe(step: number, visit: (outcome: RowChange) => void): void {
    const { observed, waits } = this;
    const { process, own } = this.parts(step);
    if (process === undefined || own === undefined) return;
    this.enter(process);
    observed.choices.reset();
    waits?.begin();
    let outcome: RowChange | undefined;
    do {
      observed.beginRun();
      outcome = undefined;
      try {
        if (this.runBody(process, own)) outcome = observed.outcome();
      } catch (error) {
        throw failureOf(step, error);
      }
      if (outcome !== undefined) visit(outcome);
    } while (waits?.advance(outcome !== undefined, own.writes) ?? observed.choices.advance());
    if (waits === undefined) return;
    observed.beginRun();
    for (const wait of this.waitsOf(process, own)) {
      wait();
      visit({ ...observed.outcome(), branches: DID_NOT_RUN });
      observed.beginRun();
    }
  }
}
