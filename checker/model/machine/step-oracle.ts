import type { ModelLayout } from '../../../compiler/internals.ts';
import { isSlotBeside } from '../../../compiler/internals.ts';
import type { Value } from '../../../runtime/tla/index.ts';
import { sameValue } from '../../../runtime/tla/index.ts';
import type { AlgorithmSteps, AlgorithmSuccessor } from './actions.ts';
import type { SectionRunner } from './section-runner.ts';
import type { SlotValues } from '../model.ts';
import type { ProcessPlace } from './machine.ts';

/** The stuttering step of a terminated algorithm. */
export const TERMINATED = -1;

/**
 * Evaluates the actions that pcal.trans defines: `Next`, process names and labels. It has its own runner, because it is
 * called while another runner is exploring.
 */
export class StepOracle implements AlgorithmSteps {
  private readonly runner: SectionRunner;
  private readonly layout: ModelLayout;
  private readonly places: readonly ProcessPlace[];
  private initial: readonly SlotValues[] | undefined;

  constructor(runner: SectionRunner, layout: ModelLayout, places: readonly ProcessPlace[]) {
    this.runner = runner;
    this.layout = layout;
    this.places = places;
  }

  /** The steps with this pcal.trans name, restricted to process `self` if it is given. */
  stepsNamed(name: string, self: Value | undefined): readonly number[] {
    const { steps } = this.runner;
    const { declarations, procedures } = this.layout;
    return steps.flatMap((step, number) => {
      const place = this.places[step.process] as ProcessPlace;
      const declaration = declarations[place.declaration];
      const isOwn = self === undefined || (place.self !== undefined && sameValue(place.self, self));
      const isProcedure = procedures.some((procedure) => procedure.name === step.owner);
      const isNamed =
        name === 'Next' ||
        step.label === name ||
        step.owner === name ||
        (declaration?.name === name && !isProcedure);
      return isOwn && isNamed ? [number] : [];
    });
  }

  /** True if the action `name` lets a terminated algorithm stutter. */
  mayIdle(name: string): boolean {
    return this.layout.stuttersWhenDone && (name === 'Next' || name === 'Terminating');
  }

  private idles(name: string, values: SlotValues): boolean {
    return this.mayIdle(name) && this.runner.isTerminated(values);
  }

  /** True if a pair of states satisfies the formula that pcal.trans calls `name`. */
  holds(name: string, self: Value | undefined, before: SlotValues, after: SlotValues): boolean {
    const values = before.slice();
    if (name === 'Init') return this.isInitial(values);
    if (this.idles(name, values) && this.same(values, after)) return true;
    return this.stepsNamed(name, self).some((step) => {
      let found = false;
      this.runner.successorsOf(values, step, (next) => {
        found ||= this.same(next, after);
      });
      return found;
    });
  }

  /**
   * The successors under the action `name`, each with its step or TERMINATED. Variables outside the algorithm are
   * unchanged.
   */
  successorsBy(name: string, self: Value | undefined, before: SlotValues): readonly AlgorithmSuccessor[] {
    // `before` may be a view of a row, which the runner must not see.
    const values = before.slice();
    const found: AlgorithmSuccessor[] = [];
    for (const step of this.stepsNamed(name, self))
      this.runner.successorsOf(values, step, (next, _, branches) =>
        found.push({ state: next.slice(), step, branches }),
      );
    if (this.idles(name, values)) found.push({ state: values, step: TERMINATED });
    return found;
  }

  /**
   * The initial states of the algorithm, possibly with duplicates. Variables outside it have arbitrary values. Random
   * draws differ between calls.
   */
  initialStates(): readonly SlotValues[] {
    const found: SlotValues[] = [];
    this.runner.initialStates((initial) => found.push(initial.slice()));
    return found;
  }

  private isInitial(state: SlotValues): boolean {
    this.initial ??= this.initialStates();
    return this.initial.some((initial) => this.same(initial, state));
  }

  private same(a: SlotValues, b: SlotValues): boolean {
    return sameStates(a, b, this.layout);
  }
}

/** True if two states agree on the variables of the algorithm. */
export function sameStates(a: SlotValues, b: SlotValues, layout: ModelLayout): boolean {
  return a.every(
    (value, slot) => value === b[slot] || isSlotBeside(layout, slot) || sameValue(value, b[slot] as Value),
  );
}
