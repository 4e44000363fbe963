import type { BoundNameSymbol, Core, ModelExpression, Transition } from '../../../compiler/internals.ts';

/** Collects what a model has to evaluate, so that all of it is compiled at once. */
export class Expressions {
  readonly all: ModelExpression[] = [];
  /** Actions and initial predicates whose states are enumerated. */
  readonly transitions: Transition[] = [];

  /** Answers the place of the expression among the program's. */
  add(core: Core, bound: readonly BoundNameSymbol[] = []): number {
    return this.push({ core, bound });
  }

  /** The same for one that is evaluated once, before or after all is explored. */
  addOnce(core: Core): number {
    return this.push({ core, bound: [], isOnce: true });
  }

  private push(expression: ModelExpression): number {
    this.all.push(expression);
    return this.all.length - 1;
  }

  /** Answers the place of the action among the program's transitions. */
  addTransition(transition: Transition): number {
    return this.transitions.push(transition) - 1;
  }
}
