import { TlaAssertionError, TlaEvaluationError } from '../../runtime/tla/index.ts';
import { Random, StepFailure, retracing, withHooks } from '../model/index.ts';
import type { Model, State } from '../model/index.ts';
import { safetyChecksOf } from '../search/index.ts';
import type { SafetyChecks } from '../search/index.ts';
import type { Path } from '../trace/index.ts';
import type { Route } from './protocol.ts';

/** A state together with the way to it. */
export interface Position {
  readonly state: State;
  /** The step that led here; -1 in an initial state. */
  readonly step: number;
  readonly before: Position | undefined;
  /** The index among the moves of `before`. */
  readonly index: number;
  /** The number of states on the way, including this one. */
  readonly level: number;
}

export interface Moves {
  readonly positions: readonly Position[];
  /** The error of each step that fails. */
  readonly failures: ReadonlyMap<number, string>;
}

/** A violated invariant or property, or the error of one that has no value. */
export interface Violation {
  readonly result: 'invariant' | 'property' | 'error';
  readonly violated: string;
  readonly message: string;
}

/** Takes the steps of a model one at a time. A search of that model invalidates its positions. */
export class Walker {
  readonly model: Model;
  private readonly checks: SafetyChecks;
  /** The positions of the latest route. Most requests are about a route that shares its beginning. */
  private known: readonly Position[] = [];

  constructor(model: Model) {
    this.model = model;
    this.checks = safetyChecksOf(model);
  }

  /** Evaluates as a search does when it leaves `position`. Random draws are repeatable, so that routes are too. */
  leaving<T>(position: Position | undefined, evaluate: () => T): T {
    const level = position?.level ?? 0;
    const random = new Random(level);
    return withHooks(this.model, { random: () => random.fraction() }, () =>
      retracing(this.model, level, evaluate),
    );
  }

  /** The distinct moves after a position, or the initial states. Throws TlaEvaluationError if those have no value. */
  movesAfter(before: Position | undefined): Moves {
    const { model } = this;
    const found = new Map<string, Position>();
    const failures = new Map<number, string>();
    const level = (before?.level ?? 0) + 1;
    const add = (next: State, step: number): void => {
      const key = `${step} ${next.join()}`;
      if (!found.has(key)) found.set(key, { state: next.slice(), step, before, index: found.size, level });
    };
    const attempt = (take: () => void): void => {
      try {
        this.leaving(before, take);
      } catch (error) {
        if (before === undefined || !(error instanceof StepFailure)) throw error;
        failures.set(error.step, error.message);
      }
    };
    attempt(() =>
      before ? model.successors(before.state, add) : model.initialStates((state) => add(state, -1)),
    );
    // A failure ends only the behaviours that take that step.
    if (before !== undefined && failures.size > 0)
      for (const step of model.steps.keys()) attempt(() => model.successorsOf(before.state, step, add));
    return { positions: [...found.values()], failures };
  }

  /** The positions of a route, as far as the spec has its moves. */
  follow(route: Route): readonly Position[] {
    const differs = this.known.findIndex(({ index }, at) => index !== route[at]);
    const positions = this.known.slice(0, differs < 0 ? undefined : differs);
    if (positions.length === route.length) return positions;
    for (const index of route.slice(positions.length)) {
      const next = this.movesAfter(positions.at(-1)).positions.find((move) => move.index === index);
      if (next === undefined) break;
      positions.push(next);
    }
    this.known = positions;
    return positions;
  }

  /** The route of a behaviour that begins in an initial state. It ends early at a step that the spec does not have. */
  routeOf({ states, steps }: Pick<Path, 'states' | 'steps'>): Route {
    let position: Position | undefined;
    for (const [at, state] of states.entries()) {
      const { positions } = this.movesAfter(position);
      const ofStep = positions.filter(({ step }) => step === (steps[at - 1] ?? -1));
      const key = state.join();
      const id = this.idOf({ state, before: position });
      // Under SYMMETRY or VIEW, a lasso may pass through a state that only stands for the successor.
      const next =
        ofStep.find((move) => move.state.join() === key) ??
        [...ofStep, ...positions].find((move) => this.idOf(move) === id);
      if (next === undefined) break;
      position = next;
    }
    return routeTo(position);
  }

  /** Equal for the states that a search counts as one. */
  idOf({ state, before }: Pick<Position, 'state' | 'before'>): string {
    const print = { low: 0, high: 0 };
    this.leaving(before, () => this.model.fingerprint(state, print));
    return `${print.low | 0} ${print.high | 0}`;
  }

  /** The name of the constraint that keeps a search from this position. */
  excludedBy(position: Position): string | undefined {
    const { actionConstraints, constraints } = this.model;
    return this.firstNotTrue(position, actionConstraints, constraints)?.name;
  }

  /** Judges the invariants, and the properties that one state or one step can violate. */
  violationAt(position: Position): Violation | undefined {
    const { always, initially, actions } = this.checks;
    const states = position.before === undefined ? [...always, ...initially] : always;
    const { name, kind = 'property', error } = this.firstNotTrue(position, actions, states) ?? {};
    if (name === undefined) return undefined;
    if (error !== undefined)
      return { result: 'error', violated: name, message: `The evaluation failed in ${name}: ${error}` };
    const message = `${kind === 'invariant' ? 'Invariant' : 'Property'} ${name} is violated`;
    return { result: kind, violated: name, message };
  }

  private firstNotTrue(
    { state, before }: Position,
    ofSteps: readonly Predicate[],
    ofStates: readonly Predicate[],
  ): (Omit<Predicate, 'holds'> & { readonly error?: string }) | undefined {
    for (const predicate of before === undefined ? ofStates : [...ofStates, ...ofSteps]) {
      const first = ofStates.includes(predicate) ? state : (before?.state as State);
      try {
        if (!this.leaving(before, () => predicate.holds(first, state))) return predicate;
      } catch (error) {
        if (!(error instanceof TlaEvaluationError || error instanceof TlaAssertionError)) throw error;
        return { ...predicate, error: error.message };
      }
    }
    return undefined;
  }
}

interface Predicate {
  readonly name: string;
  readonly kind?: 'invariant' | 'property';
  holds(state: State, after: State): boolean;
}

export function routeTo(last: Position | undefined): Route {
  const route: number[] = [];
  for (let position = last; position !== undefined; position = position.before) route.push(position.index);
  return route.reverse();
}

export function pathThrough(positions: readonly Position[]): Path {
  return {
    states: positions.map(({ state }) => state),
    steps: positions.slice(1).map(({ step }) => step),
    end: undefined,
  };
}
