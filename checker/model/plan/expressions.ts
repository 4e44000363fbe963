import type { BoundNameSymbol, Core, ModelExpression, Transition } from '../../../compiler/internals.ts';

/** Collects the expressions that a model evaluates, so that they are compiled together. */
export class Expressions {
  readonly all: ModelExpression[] = [];
  /** Actions and initial predicates whose states are enumerated. */
  readonly transitions: Transition[] = [];

  /** Returns the expression's index in the program. */
  add(core: Core, bound: readonly BoundNameSymbol[] = []): number {
    return this.all.push({ core, bound }) - 1;
  }

  /** Like `add`, for an expression that is evaluated once, before or after the search. */
  addOnce(core: Core): number {
    return this.all.push({ core, bound: [], isOnce: true }) - 1;
  }

  /** Returns the action's index in the program's transitions. */
  addTransition(transition: Transition): number {
    return this.transitions.push(transition) - 1;
  }
}
