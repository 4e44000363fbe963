import {
  TlaAssertionError,
  TlaEvaluationError,
  isExitRequested,
  withStatistics,
  setRandomSource,
  setStatisticsSource,
} from '../../runtime/tla/index.ts';
import type { Figures, Model, State } from '../model/index.ts';
import { Random, figureOf, seedOfWalk } from '../model/index.ts';
import { StepFailure } from '../model/model.ts';
import type { SafetyChecks, StateCheck, StepCoverage, Verdict } from '../search/index.ts';
import { allHold, safetyChecksOf } from '../search/index.ts';

export interface SimulationOptions {
  /** How many walks; Infinity: until a violation or a stop. */
  readonly walks: number;
  /** The most states of a walk, the initial one included. At least 1. */
  readonly depth: number;
  /** 32 bits. The same seed gives the same walks. */
  readonly seed: number;
  /** Of several simulations that share the walks of one seed: this one makes those that leave `remainder` when divided by `divisor`. */
  readonly share?: { readonly remainder: number; readonly divisor: number };
}

export interface SimulationStatistics {
  /** Walks that came to an end: the bound, termination, no way on inside the constraints, or the violation. */
  readonly walks: number;
  /** States visited, initial ones included. */
  readonly states: number;
  /** The longest walk, in states. */
  readonly longest: number;
  /** By place in `Model.steps`; `newStates` is 0, since nobody remembers the states. */
  readonly coverage: readonly StepCoverage[];
  /** Places in `Model.possible` that some state has satisfied. */
  readonly reached: readonly number[];
}

export interface SimulationOutcome {
  /** `ok`: no walk found a violation, which proves nothing. */
  readonly verdict: Verdict;
  /** The walk that found it, counted from 0. */
  readonly violatingWalk: number | undefined;
  readonly seed: number;
  readonly statistics: SimulationStatistics;
}

/** Ends a walk: what it violates, with the states and steps of the walk so far put in later. */
type Violation = Verdict extends infer V ? (V extends { path: unknown } ? Omit<V, 'path'> : never) : never;

/** Where a walk goes on, or what it violates; neither where it ends. */
interface Move {
  readonly state?: State | undefined;
  readonly violation?: Violation | undefined;
}

/**
 * Random walks through a model from random initial states. In every state the steps are tried in a random order; one of the successors by the
 * first that has any inside the constraints is taken, each equally likely. So a step with many outcomes is not taken more often than others.
 * Successors outside the constraints are checked too. A walk ends where no step leads to a state inside.
 */
export class Simulation {
  readonly #model: Model;
  readonly #options: SimulationOptions;
  readonly #checks: SafetyChecks;
  readonly #taken: Float64Array;
  readonly #order: Uint32Array;
  readonly #reached = new Set<number>();
  readonly #begin = performance.now();
  #random = new Random(0);
  #nextWalk: number;
  #walks = 0;
  #states = 0;
  #longest = 0;
  /** Of the state that the walk is about to leave. */
  #level = 0;
  #verdict: Verdict | undefined;
  #violatingWalk: number | undefined;
  #isFinished = false;
  #evaluating: string | undefined;
  readonly #isConstrained: boolean;
  /** Of the state that was looked at last: whether it is inside the constraints. */
  #isAdmitted = true;
  readonly #noteEvaluating = (name: string): void => {
    this.#evaluating = name;
  };
  #walkStates: State[] = [];
  #walkSteps: number[] = [];

  /** Evaluates the assumptions. */
  constructor(model: Model, options: SimulationOptions) {
    this.#model = model;
    this.#options = options;
    this.#checks = safetyChecksOf(model);
    this.#taken = new Float64Array(model.steps.length);
    this.#order = Uint32Array.from(model.steps.keys());
    this.#isConstrained = model.constraints.length + model.actionConstraints.length > 0;
    this.#nextWalk = options.share?.remainder ?? 0;
    const assumption = withStatistics(
      (name) => figureOf(model, this.#figures(), name),
      () => model.violatedAssumption(),
    );
    if (assumption !== undefined) this.#end({ kind: 'assumption', ...assumption });
  }

  /** The walk that comes next, counted from 0. */
  get nextWalk(): number {
    return this.#nextWalk;
  }

  get statistics(): SimulationStatistics {
    return {
      walks: this.#walks,
      states: this.#states,
      longest: this.#longest,
      coverage: Array.from(this.#taken, (taken) => ({ taken, newStates: 0 })),
      reached: [...this.#reached],
    };
  }

  /** Makes up to `count` walks. True when the simulation is finished. */
  advance(count: number): boolean {
    for (let i = 0; i < count && !this.#isFinished; i++) {
      if (this.#nextWalk >= this.#options.walks || isExitRequested()) this.#end({ kind: 'ok' });
      else this.#walk();
    }
    return this.#isFinished;
  }

  stop(): void {
    if (!this.#isFinished) this.#end({ kind: 'incomplete', reason: 'stopped' });
  }

  outcome(): SimulationOutcome {
    if (this.#verdict === undefined) throw new Error('the simulation is not finished');
    const { seed } = this.#options;
    return {
      verdict: this.#verdict,
      violatingWalk: this.#violatingWalk,
      seed,
      statistics: this.statistics,
    };
  }

  #end(verdict: Verdict): void {
    this.#verdict = verdict;
    this.#isFinished = true;
  }

  #walk(): void {
    const walk = this.#nextWalk;
    this.#nextWalk += this.#options.share?.divisor ?? 1;
    this.#random = new Random(seedOfWalk(this.#options.seed, walk));
    this.#walkStates = [];
    this.#walkSteps = [];
    this.#level = 0;
    let violation: Violation | undefined;
    // What a specification draws at random is part of the walk: the same seed draws the same.
    const draw = (): number => this.#random.fraction();
    setRandomSource(draw);
    setStatisticsSource((name) => figureOf(this.#model, this.#figures(), name));
    try {
      violation = this.#violationOnWalk(draw);
    } catch (error) {
      violation = this.#violationOf(error);
    } finally {
      setRandomSource(undefined);
      setStatisticsSource(undefined);
    }
    this.#walks++;
    this.#longest = Math.max(this.#longest, this.#walkStates.length);
    if (violation === undefined) return;
    this.#violatingWalk = walk;
    this.#end({ ...violation, path: { states: this.#walkStates, steps: this.#walkSteps } });
  }

  /** What TLCGet tells; of walks by other threads nothing is known. */
  #figures(): Figures {
    return {
      mode: 'simulate',
      settings: this.#options,
      distinct: 0,
      generated: this.#states,
      queue: 0,
      diameter: this.#longest,
      seconds: (performance.now() - this.#begin) / 1000,
      workers: 1,
      traces: this.#walks,
      level: this.#level,
    };
  }

  #violationOnWalk(draw: () => number): Violation | undefined {
    this.#evaluating = undefined;
    const initial = this.#randomInitialState(draw);
    if (initial.state === undefined) return initial.violation;
    let { state } = initial;
    this.#enter(state);
    const violation =
      this.#failedCheck(this.#checks.always, state) ?? this.#failedCheck(this.#checks.initially, state);
    if (violation !== undefined) return violation;
    this.#noteReached(state);
    while (this.#walkStates.length < this.#options.depth) {
      const next = this.#moveFrom(state);
      if (next.state === undefined) return next.violation;
      state = next.state;
      this.#noteReached(state);
    }
    return undefined;
  }

  #noteReached(state: State): void {
    const { possible = [] } = this.#model;
    if (this.#reached.size === possible.length) return;
    for (const [place, predicate] of possible.entries()) {
      if (this.#reached.has(place)) continue;
      this.#evaluating = predicate.name;
      if (predicate.holds(state)) this.#reached.add(place);
    }
  }

  /** One step on: the state it leads to, or what it violates, or neither where the walk ends. */
  #moveFrom(before: State): Move {
    const order = this.#order;
    this.#level = this.#walkStates.length;
    // Equal seeds must give equal walks, whatever was walked before.
    for (let place = 0; place < order.length; place++) order[place] = place;
    let isStuck = true;
    for (let left = order.length; left > 0; left--) {
      const place = this.#random.below(left);
      const step = order[place] as number;
      order[place] = order[left - 1] as number;
      this.#evaluating = undefined;
      const { state, violation, isEnabled } = this.#randomSuccessor(before, step);
      if (isEnabled) isStuck = false;
      if (state === undefined && violation === undefined) continue;
      (this.#taken[step] as number) += 1;
      if (state === undefined) return { violation };
      this.#walkSteps.push(step);
      this.#enter(state);
      const failed = this.#failedCheck(this.#checks.always, state) ?? this.#failedAction(before, state);
      return failed === undefined ? { state } : { violation: failed };
    }
    const isEnd = !isStuck || this.#model.isTerminated(before) || !this.#model.checksDeadlock;
    return isEnd ? {} : { violation: { kind: 'deadlock' } };
  }

  #enter(state: State): void {
    this.#walkStates.push(state);
    this.#states++;
  }

  #isInside(state: State): boolean {
    return allHold(this.#model.constraints, state, this.#noteEvaluating);
  }

  #isAllowed(before: State, after: State): boolean {
    for (const constraint of this.#model.actionConstraints) {
      this.#evaluating = constraint.name;
      if (!constraint.holds(before, after)) return false;
    }
    return true;
  }

  #failedCheck(checks: readonly StateCheck[], state: State): Violation | undefined {
    for (const check of checks) {
      this.#evaluating = check.name;
      if (!check.holds(state)) return { kind: check.kind, name: check.name };
    }
    return undefined;
  }

  #failedAction(before: State, after: State): Violation | undefined {
    for (const action of this.#checks.actions) {
      this.#evaluating = action.name;
      if (!action.holds(before, after)) return { kind: 'property', name: action.name };
    }
    return undefined;
  }

  #violationOf(error: unknown): Violation {
    const step = error instanceof StepFailure ? error.step : undefined;
    const cause = error instanceof StepFailure ? error.cause : error;
    if (!(cause instanceof TlaEvaluationError)) throw error;
    const kind = cause instanceof TlaAssertionError ? 'assert' : 'error';
    return { kind, cause, step, evaluating: step === undefined ? this.#evaluating : undefined };
  }

  /** One of the initial states inside the constraints, each equally likely; one pass, and no list of them. */
  #randomInitialState(draw: () => number): Move {
    let chosen: State | undefined;
    let violation: Violation | undefined;
    let isAny = false;
    let count = 0;
    this.#model.initialStates((state) => {
      isAny = true;
      if (violation !== undefined) return;
      violation = this.#violationOutside(state, undefined);
      if (violation !== undefined || !this.#isAdmitted) return;
      count++;
      if (this.#random.below(count) === 0) chosen = state.slice();
    }, draw);
    if (violation !== undefined) return { violation };
    if (chosen !== undefined) return { state: chosen };
    if (!isAny) this.#end({ kind: 'incomplete', reason: 'no-initial-state' });
    return {};
  }

  /** One of the successors by a step that are inside the constraints, each equally likely. */
  #randomSuccessor(before: State, step: number): Move & { readonly isEnabled: boolean } {
    let chosen: State | undefined;
    let violation: Violation | undefined;
    let isEnabled = false;
    let count = 0;
    this.#model.successorsOf(before, step, (next) => {
      isEnabled = true;
      if (violation !== undefined) return;
      violation = this.#violationOutside(next, { before, step });
      if (violation !== undefined || !this.#isAdmitted) return;
      count++;
      if (this.#random.below(count) === 0) chosen = next.slice();
    });
    return violation === undefined ? { state: chosen, isEnabled } : { violation, isEnabled };
  }

  /**
   * Notes whether a state is inside the constraints. One outside is checked, as a search does, although no walk goes on there; if it violates
   * something it is put at the end of the walk.
   */
  #violationOutside(
    next: State,
    by: { readonly before: State; readonly step: number } | undefined,
  ): Violation | undefined {
    this.#isAdmitted = true;
    if (!this.#isConstrained) return undefined;
    let violation: Violation | undefined;
    try {
      this.#isAdmitted = (by === undefined || this.#isAllowed(by.before, next)) && this.#isInside(next);
      if (!this.#isAdmitted) {
        violation = this.#failedCheck(this.#checks.always, next);
        violation ??=
          by === undefined
            ? this.#failedCheck(this.#checks.initially, next)
            : this.#failedAction(by.before, next);
      }
    } catch (error) {
      violation = this.#violationOf(error);
    }
    if (violation === undefined) return undefined;
    this.#enter(next.slice());
    if (by !== undefined) this.#walkSteps.push(by.step);
    return violation;
  }
}

/** All the walks at once. */
export function simulate(model: Model, options: SimulationOptions): SimulationOutcome {
  const simulation = new Simulation(model, options);
  while (!simulation.advance(Infinity));
  return simulation.outcome();
}
