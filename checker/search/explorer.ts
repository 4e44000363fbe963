import { TlaAssertionError, TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Branches } from '../model/branches.ts';
import { DID_NOT_RUN, RAN } from '../model/branches.ts';
import type {
  ActionPredicate,
  MergeListener,
  Model,
  Possibility,
  State,
  SuccessorSink,
} from '../model/index.ts';
import { awaitsCrash, sameState } from '../model/index.ts';
import { StepFailure, ownStepCount } from '../model/model.ts';
import type { Ancestry, NumberList } from './ancestry.ts';
import type { FingerprintSet } from './fingerprint-set.ts';
import type { GraphRecorder } from './graph-builder.ts';
import type { SafetyChecks, StateCheck } from './safety.ts';
import { allHold } from './safety.ts';
import { NO_PARENT, OUTSIDE } from './state-graph.ts';
import { Counters } from './statistics.ts';

/** A violation without its path. */
export type FindingKind =
  | { readonly kind: 'invariant' | 'property'; readonly name: string }
  | { readonly kind: 'deadlock' }
  | {
      readonly kind: 'assert' | 'error';
      readonly cause: Error;
      readonly step: number | undefined;
      readonly evaluating: string | undefined;
    };

/** A violation. Its counterexample is the path to `base` followed by `next`; either may be absent. */
export interface Finding {
  readonly what: FindingKind;
  /** The state that was being expanded. Undefined while initial states are visited. */
  readonly base: { readonly id: number; readonly state: State } | undefined;
  /** The violating successor or initial state. `step` is -1 for an initial state. */
  readonly next: { readonly state: State; readonly step: number } | undefined;
}

/** Holds the states that have been found but not yet expanded. */
export interface Frontier {
  /** Keeps a copy of the state. */
  push(state: State, id: number): void;
}

export interface ExplorerParts {
  readonly visited: FingerprintSet;
  readonly ancestry: Ancestry;
  readonly frontier: Frontier;
  readonly checks: SafetyChecks;
  readonly graph?: GraphRecorder | undefined;
  /** The length of the path by which each state was reached. */
  readonly depths?: NumberList | undefined;
  /** Expands a state again when a shorter path reaches it. Needs `depths` and a numbered set. */
  readonly revisits?: boolean;
  /** A state's id is its ancestry index times `stride` plus `offset`, which keeps ids unique across workers. */
  readonly numbering?: { readonly stride: number; readonly offset: number };
}

/**
 * The body of the search loop. The caller (`Search`, or `Searcher` in a parallel search) owns the `while`, and so
 * decides the order:
 *
 *     for each initial state: visit(state)                        begin()
 *     while the frontier is not empty:
 *       take a state from the frontier
 *       for each successor: visit(next), check action properties  expand()
 *       if there was none and the spec has not terminated: deadlock
 *
 *     visit(state):
 *       if a constraint excludes it: check invariants, return
 *       if its fingerprint is in the visited set: return
 *       add the fingerprint and record the parent                 #admit()
 *       push the state onto the frontier, check invariants
 *
 * The first violation ends the search and is stored in `finding`.
 */
export class Explorer {
  readonly counters: Counters;
  /** Set once. */
  finding: Finding | undefined;

  readonly #model: Model;
  readonly #parts: ExplorerParts;
  readonly #visited: FingerprintSet;
  readonly #stride: number;
  readonly #offset: number;
  readonly #fingerprint = { low: 0, high: 0 };
  readonly #stateChecks: readonly StateCheck[];
  readonly #possible: readonly Possibility[];
  readonly #sink: SuccessorSink;
  readonly #numbered: boolean;
  /**
   * Under SYMMETRY or VIEW, a constraint may distinguish states with the same fingerprint, so it must run before the
   * lookup.
   */
  readonly #constraintsFirst: boolean;
  readonly #constrained: boolean;
  readonly #ownSteps: number;

  #state: State = [];
  #id = NO_PARENT;
  #ordinal = 0;
  #newStates = 0;
  /** The number of successors by faults, which do not end a deadlock. */
  #faults = 0;
  /** True once the current successor has been looked up in the visited set. `#wasKnown` holds the result. */
  #isLocated = false;
  #wasKnown = false;
  /** The name of the formula being evaluated, for error messages. */
  #evaluating: string | undefined;
  readonly #noteEvaluating = (name: string): void => {
    this.#evaluating = name;
  };

  readonly #onMerged: MergeListener = (step, branches, from) => {
    const { counters } = this;
    counters.generated++;
    (counters.taken[step] as number) += 1;
    if (!counters.hasBranches(step, branches) && this.#isExpandable(from))
      counters.addBranches(step, branches);
  };

  constructor(model: Model, parts: ExplorerParts) {
    this.#model = model;
    this.#parts = parts;
    this.#visited = parts.visited;
    this.#stride = parts.numbering?.stride ?? 1;
    this.#offset = parts.numbering?.offset ?? 0;
    this.#stateChecks = parts.checks.always;
    this.#possible = model.possible ?? [];
    this.#numbered = parts.graph !== undefined || parts.revisits === true;
    this.#ownSteps = ownStepCount(model);
    this.#constrained = model.constraints.length > 0;
    this.#constraintsFirst = this.#constrained && (model.hasSymmetry || model.hasView);
    this.counters = new Counters(model.steps.length, parts.checks.skipped, model.lateReads);
    this.#sink = (next, step, branches = RAN) => {
      if (this.finding === undefined) this.#visitSuccessor(next, step, branches);
    };
  }

  /** Visits the initial states. Returns true if there are any, even outside the constraints. */
  begin(): boolean {
    this.#id = NO_PARENT;
    this.#ordinal = 0;
    try {
      const visit = (state: State): void => {
        if (this.finding === undefined) this.#visitInitial(state);
      };
      this.#model.initialStates(visit, undefined, this.#onMerged);
    } catch (error) {
      this.#fail(error, undefined, undefined);
    }
    return this.#ordinal > 0;
  }

  /** Visits the successors of a state. */
  expand(state: State, id: number): void {
    this.#state = state;
    this.#id = id;
    this.#ordinal = 0;
    this.#newStates = 0;
    this.#faults = 0;
    const graph = this.#parts.graph;
    try {
      this.#model.successors(state, this.#sink, this.#onMerged);
    } catch (error) {
      if (this.finding === undefined) this.#failStep(error);
    }
    if (this.finding !== undefined) return;
    if (this.#ordinal === this.#faults) {
      if (this.#model.isTerminated(state)) this.counters.generated++;
      else if (this.#model.checksDeadlock && !awaitsCrash(this.#model, state))
        this.#find({ kind: 'deadlock' }, undefined, -1);
    }
    graph?.endState(id);
    this.counters.countOutDegree(this.#newStates);
  }

  #visitInitial(state: State): void {
    const { counters } = this;
    const ordinal = this.#ordinal++;
    this.#isLocated = false;
    counters.generated++;
    try {
      this.#evaluating = undefined;
      const inside = this.#isInsideConstraints(state);
      if (inside && !this.#admit(state, -1, ordinal)) return;
      if (inside) counters.initial++;
      if (this.finding !== undefined) return;
      if (!inside) this.#check(this.#stateChecks, state, -1);
      if (this.finding === undefined) this.#check(this.#parts.checks.initially, state, -1);
    } catch (error) {
      this.#fail(error, state, -1);
    }
  }

  #visitSuccessor(next: State, step: number, branches: Branches): void {
    const { counters } = this;
    const ordinal = this.#ordinal++;
    this.#isLocated = false;
    counters.generated++;
    if (branches !== DID_NOT_RUN) (counters.taken[step] as number) += 1;
    counters.addBranches(step, branches);
    if (step >= this.#ownSteps) this.#faults++;
    try {
      if (this.#isInside(next)) {
        if (this.#admit(next, step, ordinal)) {
          (counters.newStates[step] as number) += 1;
          this.#newStates++;
        }
        if (counters.reached.size < this.#possible.length) this.#noteReached(next, true);
      } else {
        // Every behaviour may stutter, so no constraint cuts off a step that changes nothing.
        this.#parts.graph?.addEdge(sameState(this.#state, next) ? this.#id : OUTSIDE, step);
        this.#check(this.#stateChecks, next, step);
      }
      if (this.finding === undefined) this.#checkActions(next, step);
    } catch (error) {
      this.#fail(error, next, step);
    }
  }

  /**
   * True if the step to `next` satisfies all constraints. Visited states skip the state constraints, unless
   * `#constraintsFirst`.
   */
  #isInside(next: State): boolean {
    const { actionConstraints } = this.#model;
    for (let index = 0; index < actionConstraints.length; index += 1) {
      const constraint = actionConstraints[index] as ActionPredicate;
      this.#evaluating = constraint.name;
      if (!constraint.holds(this.#state, next)) return false;
    }
    if (!this.#constrained) return true;
    if (!this.#constraintsFirst && this.#isKnown(next)) return true;
    return this.#isInsideConstraints(next);
  }

  /** A reduced model merges steps before the constraints are tested. The full search would stop at an excluded state. */
  #isExpandable(state: State): boolean {
    const { constraints, actionConstraints } = this.#model;
    try {
      const isAllowed =
        this.#id === NO_PARENT || actionConstraints.every((each) => each.holds(this.#state, state));
      return isAllowed && constraints.every((each) => each.holds(state));
    } catch (error) {
      // The visit of the successor reports it.
      if (error instanceof TlaEvaluationError) return false;
      throw error;
    }
  }

  #isKnown(state: State): boolean {
    this.#evaluating = 'VIEW';
    this.#model.fingerprint(state, this.#fingerprint);
    this.#wasKnown = this.#visited.locate(this.#fingerprint.low, this.#fingerprint.high);
    this.#isLocated = true;
    return this.#wasKnown;
  }

  #isInsideConstraints(state: State): boolean {
    return allHold(this.#model.constraints, state, this.#noteEvaluating);
  }

  /** Adds and checks a state unless it was already visited. Returns true if it is new. */
  #admit(next: State, step: number, ordinal: number): boolean {
    const visited = this.#visited;
    const { ancestry, graph, depths } = this.#parts;
    const id = ancestry.size * this.#stride + this.#offset;
    // Another thread may add the state between the look-up and the insertion.
    if ((this.#isLocated ? this.#wasKnown : this.#isKnown(next)) || !visited.insert(id)) {
      if (this.#numbered) this.#meetAgain(visited.numberFound(), next, step, ordinal);
      return false;
    }
    ancestry.add(this.#id, ordinal);
    depths?.push(this.#depthOfNext());
    if (graph !== undefined) {
      graph.addState(next, this.#id === NO_PARENT);
      if (step >= 0) graph.addEdge(id, step);
    }
    this.#parts.frontier.push(next, id);
    this.#check(this.#stateChecks, next, step);
    if (this.counters.reached.size < this.#possible.length) this.#noteReached(next, false);
    return true;
  }

  #noteReached(state: State, ofStep: boolean): void {
    for (const [index, predicate] of this.#possible.entries()) {
      if ((predicate.isAction === true) !== ofStep) continue;
      // An untouched predicate has the same value as in the parent, which was already checked.
      if (this.counters.reached.has(index) || predicate.isUntouched?.() === true) continue;
      this.#evaluating = predicate.name;
      if (predicate.holds(ofStep ? this.#state : state, state)) this.counters.reached.add(index);
    }
  }

  #depthOfNext(): number {
    return this.#id === NO_PARENT ? 1 : (this.#parts.depths?.get(this.#id) ?? 0) + 1;
  }

  #meetAgain(id: number, next: State, step: number, ordinal: number): void {
    const { ancestry, graph, depths, frontier } = this.#parts;
    if (step >= 0) graph?.addEdge(id, step);
    if (this.#parts.revisits !== true || depths === undefined || this.#depthOfNext() >= depths.get(id))
      return;
    depths.set(id, this.#depthOfNext());
    ancestry.replace(id, this.#id, ordinal);
    frontier.push(next, id);
  }

  #check(checks: readonly StateCheck[], state: State, step: number): void {
    for (let index = 0; index < checks.length; index += 1) {
      const check = checks[index] as StateCheck;
      if (check.isUntouched?.() === true) continue;
      this.#evaluating = check.name;
      if (check.holds(state)) continue;
      this.#find({ kind: check.kind, name: check.name }, state, step);
      return;
    }
  }

  #checkActions(next: State, step: number): void {
    const { actions } = this.#parts.checks;
    for (let index = 0; index < actions.length; index += 1) {
      const action = actions[index] as ActionPredicate;
      if (action.isUntouched?.() === true) continue;
      this.#evaluating = action.name;
      if (action.holds(this.#state, next)) continue;
      this.#find({ kind: 'property', name: action.name }, next, step);
      return;
    }
  }

  #find(what: FindingKind, next: State | undefined, step: number): void {
    this.finding = {
      what,
      base: this.#id === NO_PARENT ? undefined : { id: this.#id, state: this.#state.slice() },
      next: next && { state: next.slice(), step },
    };
  }

  /**
   * Records an evaluation error in `next`, or in the initial predicate if there is no state. Any other error is a bug
   * and is rethrown.
   */
  #fail(error: unknown, next: State | undefined, step: number | undefined): void {
    if (!(error instanceof TlaEvaluationError || error instanceof TlaAssertionError)) {
      if (!(error instanceof StepFailure)) throw error;
      this.#failStep(error);
      return;
    }
    const kind = error instanceof TlaAssertionError ? 'assert' : 'error';
    this.#find(
      { kind, cause: error, step: undefined, evaluating: next && this.#evaluating },
      next,
      step ?? -1,
    );
  }

  #failStep(error: unknown): void {
    if (!(error instanceof StepFailure)) {
      this.#fail(error, undefined, undefined);
      return;
    }
    const cause = error.cause instanceof Error ? error.cause : error;
    const kind = cause instanceof TlaAssertionError ? 'assert' : 'error';
    this.#find({ kind, cause, step: error.step, evaluating: undefined }, undefined, -1);
  }
}
