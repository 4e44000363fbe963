import type { ModelLayout, ModelSection, Transition } from '../../../compiler/index.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import type { Stepping } from '../explorer.ts';
import { Evaluator } from '../expressions.ts';
import type { Machine } from '../machine.ts';
import type { Purity } from '../purity.ts';
import type { Population } from '../processes.ts';
import type { Program } from '../program.ts';
import type { StepOracle } from '../step-oracle.ts';
import type { TransitionInstance } from '../transition-instances.ts';
import { ObservedExplorer } from './observed-explorer.ts';
import { ObservedMachine } from './observed-machine.ts';
import { ObservedTransitions } from './observed-transitions.ts';
import { RowEvaluator } from './row-evaluator.ts';
import { RowExplorer } from './row-explorer.ts';
import { RowLayout } from './row-layout.ts';
import { splitKeys } from './split-keys.ts';

/** What works on values. */
export interface RowParts {
  readonly layout: ModelLayout;
  readonly sections: readonly ModelSection[];
  readonly constants: readonly Value[];
  readonly population: Population;
  readonly slotCount: number;
  readonly explorer: Stepping;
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
  readonly explorer: RowExplorer;
  readonly evaluator: RowEvaluator;
}

export function rowsOf(parts: RowParts): Rows {
  const { layout, sections, population, slotCount, explorer, evaluator, again, instances } = parts;
  const rows = new RowLayout(
    slotCount,
    splitKeys(layout, sections, parts.transitions, population.places, explorer),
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
    explorer: new RowExplorer(
      rows,
      explorer,
      {
        isPure: (step) => parts.purity.ofStep(instances?.[step]?.place),
        machine: sectionMachine,
        explorer:
          instances === undefined
            ? new ObservedExplorer(sectionMachine, again, layout, sections, population.places)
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
