import type { ModelLayout, ModelSection, Transition } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Stepping } from '../machine/section-runner.ts';
import { Evaluator } from '../machine/evaluator.ts';
import type { Machine } from '../machine/machine.ts';
import type { Purity } from '../plan/purity.ts';
import type { Population } from '../machine/processes.ts';
import type { Program } from '../machine/program.ts';
import type { StepOracle } from '../machine/step-oracle.ts';
import type { TransitionInstance } from '../machine/transition-instances.ts';
import { ObservedSections } from './observed-sections.ts';
import { ObservedMachine } from './observed-machine.ts';
import { ObservedTransitions } from './observed-transitions.ts';
import { RowEvaluator } from './row-evaluator.ts';
import { RowRunner } from './row-runner.ts';
import { RowLayout } from './row-layout.ts';
import { splitKeys } from './split-keys.ts';

/** What works on values. */
export interface RowParts {
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
  readonly constants: readonly Value[];
  readonly population: Population;
  readonly slotCount: number;
  readonly runner: Stepping;
  readonly evaluator: Evaluator;
  readonly transitions: readonly Transition[];
  /** A second copy of the program, to be observed. */
  readonly again: Program;
  readonly purity: Purity;
  readonly memo: Machine['memo'];
  readonly oracle: () => StepOracle;
  /** Where there is no algorithm, its steps. */
  readonly instances: readonly TransitionInstance[] | undefined;
}

/** The same on rows. */
export interface Rows {
  readonly layout: RowLayout;
  readonly runner: RowRunner;
  readonly evaluator: RowEvaluator;
}

export function rowsOf(parts: RowParts): Rows {
  const { layout, sections, population, slotCount, runner, evaluator, again, instances } = parts;
  const rows = new RowLayout(
    slotCount,
    splitKeys(layout, sections, parts.transitions, population.places, runner),
  );
  const machine = (): ObservedMachine => {
    const made = new ObservedMachine(layout, parts.constants, parts.oracle, rows, slotCount);
    made.populate(population.places, population.procSet);
    made.memo = parts.memo;
    return made;
  };
  const sectionMachine = machine();
  const formulaMachine = machine();
  return {
    layout: rows,
    runner: new RowRunner(
      rows,
      runner,
      {
        isPure: (step) => parts.purity.ofStep(instances?.[step]?.place),
        machine: sectionMachine,
        runner:
          instances === undefined
            ? new ObservedSections(sectionMachine, again, layout, sections, population.places)
            : new ObservedTransitions(sectionMachine, again, instances),
      },
      sections.map(({ section }) => section.label),
      slotCount,
    ),
    evaluator: new RowEvaluator(
      rows,
      evaluator,
      {
        isPure: parts.purity.ofExpression,
        machine: formulaMachine,
        evaluator: new Evaluator(formulaMachine, again),
      },
      slotCount,
    ),
  };
}
