import type { Value } from '../../runtime/tla/index.ts';
import { TlaAssertionError, TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { StateCollector, TlcStatistics, Model, State } from '../model/index.ts';
import {
  awaitsCrash,
  collectorOf,
  needsStep,
  ownStepCount,
  Random,
  statisticOf,
  isExitRequested,
  recordOfState,
  seedOfWalk,
  withHooks,
} from '../model/index.ts';
import { StepFailure } from '../model/model.ts';
import type { SafetyChecks, StateCheck, StepCoverage, Verdict } from '../search/index.ts';
import { allHold, safetyChecksOf } from '../search/index.ts';

/** The chance of a fault at each step, once a node has unsent writes. Invariants are not checked until it crashes. */
const awaitedCrashRate = 0.2;

export interface SimulationOptions {
  /** The number of walks. With Infinity, the simulation runs until it finds a violation or is stopped. */
  readonly walks: number;
  /** The maximum number of states in a walk, including the initial state. At least 1. */
  readonly depth: number;
  /** 32 bits. The same seed gives the same walks. */
  readonly seed: number;
  /** Runs only the walks whose index modulo `divisor` is `remainder`, so that threads can divide the walks of one seed. */
  readonly share?: { readonly remainder: number; readonly divisor: number };
}

export interface SimulationStatistics {
  /**
   * The number of finished walks. A walk ends at the depth limit, at a violation, or when no step stays inside the
   * constraints.
   */
  readonly walks: number;
  /** States visited, initial ones included. */
  readonly states: number;
  /** The longest walk, in states. */
  readonly longest: number;
  /** Indexed like `Model.steps`. `newStates` is always 0, because states are not stored. */
  readonly coverage: readonly StepCoverage[];
  /** Indices of the predicates in `Model.possible` that some state has satisfied. */
  readonly reached: readonly number[];
}

export interface SimulationOutcome {
  /** `ok`: no walk found a violation, which proves nothing. */
  readonly verdict: Verdict;
  /** The zero-based index of the walk that found the violation. */
  readonly violatingWalk: number | undefined;
  readonly seed: number;
  readonly statistics: SimulationStatistics;
}

/** A verdict without its path, which is added when the walk ends. */
type Violation = Verdict extends infer V ? (V extends { path: unknown } ? Omit<V, 'path'> : never) : never;

/** The next state of a walk, or a violation. With neither, the walk ends normally. */
interface Move {
  readonly state?: State | undefined;
  readonly violation?: Violation | undefined;
}

/**
 * Random walks from random initial states. In each state, the steps are tried in random order until one has a successor
 * inside the constraints. One such successor is chosen uniformly, so a step with many outcomes is not favoured.
 * Successors outside the constraints are checked but not entered. A walk ends if no step stays inside.
 *
 * Faults are always enabled, so as ordinary steps they would all happen at the start. Each walk instead draws a rate for
 * them, between one in `depth` steps and one in two. A walk that would end takes a fault if it can.
 */
export class Simulation {
  readonly #model: Model;
  readonly #stepper: Pick<Model, 'successorsOf'>;
  readonly #options: SimulationOptions;
  readonly #checks: SafetyChecks;
  readonly #collecting: StateCollector;
  readonly #taken: Float64Array;
  readonly #order: Uint32Array;
  readonly #ownSteps: number;
  #faultRate = 0;
  readonly #reached = new Set<number>();
  readonly #begin = performance.now();
  #random = new Random(0);
  #nextWalk: number;
  #walks = 0;
  #states = 0;
  #longest = 0;
  /** The depth of the current state. */
  #level = 0;
  #verdict: Verdict | undefined;
  #violatingWalk: number | undefined;
  #isFinished = false;
  #evaluating: string | undefined;
  readonly #isConstrained: boolean;
  /** True if the state last passed to `#violationOutside` satisfies the constraints. */
  #isAdmitted = true;
  /** A write that stays unsent commits its node to a crash, so it must be as rare as one. */
  #mostUnsent = 0;
  readonly #noteEvaluating = (name: string): void => {
    this.#evaluating = name;
  };
  #walkStates: State[] = [];
  #walkSteps: number[] = [];

  /** Evaluates the assumptions. */
  readonly #statistic = (name: string): Value | undefined => statisticOf(this.#model, this.#figures(), name);

  /** `stepper` may take the steps in the model's place. */
  constructor(model: Model, options: SimulationOptions, stepper: Pick<Model, 'successorsOf'> = model) {
    this.#model = model;
    this.#stepper = stepper;
    this.#options = options;
    this.#checks = safetyChecksOf(model);
    // No state outlives its walk, unless the walk ends the simulation.
    this.#collecting = collectorOf(model, () => undefined);
    this.#taken = new Float64Array(model.steps.length);
    this.#order = Uint32Array.from(model.steps.keys());
    this.#ownSteps = ownStepCount(model);
    this.#isConstrained = model.constraints.length + model.actionConstraints.length > 0;
    this.#nextWalk = options.share?.remainder ?? 0;
    const assumption = withHooks(model, { statistics: this.#statistic }, () => model.violatedAssumption());
    if (assumption !== undefined) this.#end({ kind: 'assumption', ...assumption });
  }

  /** The zero-based index of the next walk. */
  get nextWalk(): number {
    return this.#nextWalk;
  }

  /** The latest walk. Its states are valid until the next one begins. */
  get lastWalk(): { readonly states: readonly State[]; readonly steps: readonly number[] } {
    return { states: this.#walkStates, steps: this.#walkSteps };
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

  /** Runs up to `count` walks. Returns true when the simulation is finished. */
  advance(count: number): boolean {
    for (let i = 0; i < count && !this.#isFinished; i++) {
      if (this.#nextWalk >= this.#options.walks || isExitRequested(this.#model)) this.#end({ kind: 'ok' });
      else this.#collecting(() => this.#walk());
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
    if (this.#ownSteps < this.#order.length)
      this.#faultRate = 0.5 * (2 / Math.max(2, this.#options.depth)) ** this.#random.fraction();
    let violation: Violation | undefined;
    // The spec's random operators use the walk's generator, so the seed determines them too.
    const draw = (): number => this.#random.fraction();
    try {
      violation = withHooks(this.#model, { random: draw, statistics: this.#statistic }, () =>
        this.#violationOnWalk(draw),
      );
    } catch (error) {
      violation = this.#violationOf(error);
    }
    this.#walks++;
    this.#longest = Math.max(this.#longest, this.#walkStates.length);
    if (violation === undefined) return;
    this.#violatingWalk = walk;
    this.#end({ ...violation, path: { states: this.#walkStates, steps: this.#walkSteps } });
  }

  /** The statistics for TLCGet. They cover only this thread's walks. */
  #figures(): TlcStatistics {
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
      path: () => this.#walkStates.slice(0, this.#level).map((state) => recordOfState(this.#model, state)),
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
    this.#noteReached(undefined, state);
    while (this.#walkStates.length < this.#options.depth) {
      const next = this.#moveFrom(state);
      if (next.state === undefined) return next.violation;
      this.#noteReached(state, next.state);
      state = next.state;
    }
    return undefined;
  }

  #noteReached(before: State | undefined, state: State): void {
    const { possible = [] } = this.#model;
    if (this.#reached.size === possible.length) return;
    for (const [index, predicate] of possible.entries()) {
      const from = predicate.isAction === true ? before : state;
      if (this.#reached.has(index) || from === undefined) continue;
      this.#evaluating = predicate.name;
      if (predicate.holds(from, state)) this.#reached.add(index);
    }
  }

  /** Takes one random step. */
  #moveFrom(before: State): Move {
    this.#level = this.#walkStates.length;
    const rate = awaitsCrash(this.#model, before) ? awaitedCrashRate : this.#faultRate;
    const isFaultDue = rate > 0 && this.#random.fraction() < rate;
    this.#mostUnsent = this.#model.unsentIn?.(before).length ?? 0;
    if (this.#model.unsentIn !== undefined && this.#random.fraction() < 2 * rate) this.#mostUnsent = Infinity;
    const move = (isFaultDue ? this.#fault(before) : undefined) ?? this.#moveAmong(before, 0, this.#ownSteps);
    if (typeof move === 'object') return move;
    if (move === 'disabled' && this.#model.checksDeadlock && needsStep(this.#model, before))
      return { violation: { kind: 'deadlock' } };
    return this.#fault(before) ?? {};
  }

  #fault(before: State): Move | undefined {
    const move = this.#moveAmong(before, this.#ownSteps, this.#order.length);
    return typeof move === 'object' ? move : undefined;
  }

  /** Takes one of the steps in [from, to), or says why it cannot. */
  #moveAmong(before: State, from: number, to: number): Move | 'disabled' | 'constrained' {
    const order = this.#order;
    // Reset the order, so that a walk does not depend on earlier walks.
    for (let index = 0; index < to - from; index++) order[index] = from + index;
    let isStuck = true;
    for (let left = to - from; left > 0; left--) {
      const index = this.#random.below(left);
      const step = order[index] as number;
      order[index] = order[left - 1] as number;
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
    return isStuck ? 'disabled' : 'constrained';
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

  /** Chooses uniformly among the initial states inside the constraints, by reservoir sampling. */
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

  /** Chooses uniformly among a step's successors inside the constraints. */
  #randomSuccessor(before: State, step: number): Move & { readonly isEnabled: boolean } {
    let chosen: State | undefined;
    let violation: Violation | undefined;
    let isEnabled = false;
    let count = 0;
    this.#stepper.successorsOf(before, step, (next) => {
      isEnabled = true;
      if (violation !== undefined || (this.#model.unsentIn?.(next).length ?? 0) > this.#mostUnsent) return;
      violation = this.#violationOutside(next, { before, step });
      if (violation !== undefined || !this.#isAdmitted) return;
      count++;
      if (this.#random.below(count) === 0) chosen = next.slice();
    });
    return violation === undefined ? { state: chosen, isEnabled } : { violation, isEnabled };
  }

  /**
   * Evaluates the constraints and sets `#isAdmitted`. As in a search, an excluded state is still checked. If it has a
   * violation, it is appended to the walk.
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

/** Runs a simulation to completion without pausing. */
export function simulate(model: Model, options: SimulationOptions): SimulationOutcome {
  const simulation = new Simulation(model, options);
  while (!simulation.advance(Infinity));
  return simulation.outcome();
}
