/** Turns a counterexample whose states were merged by SYMMETRY or VIEW into a behaviour of the spec. */
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Formula, Model, State } from '../model/index.ts';
import {
  classKeyOf,
  haveSameView,
  isInsideConstraints,
  leavesOf,
  retracing,
  sameState,
  withHooks,
} from '../model/index.ts';
import { holdsOn, isFair, lassoOf, starvedBy } from './lasso.ts';
import { possibleMoves } from './moves.ts';
import type { Move } from './moves.ts';
import type { Path } from './trace.ts';

/** A loop may permute the model values, and then closes only after several rounds. Under a VIEW it may never close. */
const MOST_ROUNDS = 60;

/** A real step from a stored state. The behaviour may be in another state of that class, and needs a step like it. */
interface Example {
  readonly before: State;
  readonly step: number;
  readonly after: State;
}

/**
 * Follows real steps through the classes of `merged`. `successors` has the real successor of each of its steps. Returns
 * undefined unless that gives a fair behaviour which violates the formula.
 *
 * A VIEW may hide a counter that grows in each round. If the loop is a counterexample when its view first recurs, and
 * still is one after MOST_ROUNDS, the result ends at that first time, with `reached`. The later rounds may leave the
 * constraints, which bound the search and not the spec.
 */
export function realBehaviour(
  model: Model,
  merged: Path,
  successors: readonly State[],
  formula: Formula,
): Path | undefined {
  return unlessItFails(model, () => {
    const walk = new Walk(model, merged, leavesOf([formula, ...model.assumedFormulas], 'action'));
    const examples = examplesOf(merged, successors);
    const { end } = merged;
    const confirmed = (path: Path): Path | undefined =>
      isCounterexample(model, path, formula) ? path : undefined;
    if (!walk.follows(end?.kind === 'lasso' ? examples.slice(0, end.backTo) : examples)) return undefined;
    if (end?.kind !== 'lasso') return confirmed({ states: walk.states, steps: walk.steps, end });

    const loop = examples.slice(end.backTo);
    const startOf = (round: number): number => end.backTo + round * loop.length;
    let first: Path | undefined;
    let last: Path | undefined;
    for (let round = 1; round <= MOST_ROUNDS && (last === undefined || isOpen(last)); round += 1) {
      if (!walk.follows(loop, first !== undefined)) return undefined;
      const reached = walk.states[startOf(round)] as State;
      const starts = Array.from({ length: round }, (_, earlier) => startOf(earlier));
      const backTo =
        starts.find((start) => sameState(walk.states[start] as State, reached)) ??
        starts.findLast((start) => haveSameView(model, walk.states[start] as State, reached));
      if (backTo === undefined) continue;
      last = walk.lasso(backTo, startOf(round));
      first ??= last;
    }
    if (first === undefined || last === undefined || confirmed(last) === undefined) return undefined;
    if (!isOpen(last) && walk.isInside) return last;
    return confirmed(first);
  });
}

/** Follows real steps through the classes of a finite path. Undefined if there are none. */
export function realPrefix(model: Model, merged: Path, successors: readonly State[]): Path | undefined {
  return unlessItFails(model, () => {
    const walk = new Walk(model, merged, []);
    return walk.follows(examplesOf(merged, successors))
      ? { states: walk.states, steps: walk.steps, end: merged.end }
      : undefined;
  });
}

/** True if a path violates the formula, and is fair or finite. May throw TlaEvaluationError. */
export function isCounterexample(model: Model, path: Path, formula: Formula): boolean {
  const lasso = lassoOf(path);
  const isAllowed =
    path.end === undefined ||
    (model.fairness.every((fairness) => isFair(model, fairness, lasso)) &&
      !starvedBy(model, path).some((alternative) => alternative.isFair) &&
      model.assumedFormulas.every((assumed) => holdsOn(assumed, lasso)));
  return isAllowed && !holdsOn(formula, lasso);
}

function isOpen({ end }: Path): boolean {
  return end?.kind === 'lasso' && end.reached !== undefined;
}

function unlessItFails(model: Model, find: () => Path | undefined): Path | undefined {
  try {
    return withHooks(model, { output: () => undefined }, find);
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}

function examplesOf({ states, steps, end }: Path, successors: readonly State[]): readonly Example[] {
  return [...steps, ...(end?.kind === 'lasso' ? [end.step] : [])].map((step, at) => ({
    before: states[at] as State,
    step,
    after: successors[at] as State,
  }));
}

/** A growing behaviour of the spec, from the first state of a path. */
class Walk {
  readonly states: State[];
  readonly steps: number[] = [];
  /** True while all steps satisfy the constraints. */
  isInside = true;
  private readonly model: Model;
  /** The actions that the formulas ask about. */
  private readonly actions: readonly Extract<Formula, { kind: 'action' }>[];

  constructor(model: Model, { states }: Path, actions: readonly Extract<Formula, { kind: 'action' }>[]) {
    this.model = model;
    this.states = states.slice(0, 1);
    this.actions = actions;
  }

  /** Takes a step like each example. Returns false if there is none. With `mayLeave`, constraints give way if they must. */
  follows(examples: readonly Example[], mayLeave = false): boolean {
    const { model, states, steps } = this;
    for (const example of examples) {
      const from = states.at(-1) as State;
      const move = retracing(model, states.length, () => {
        const goal = classKeyOf(model, example.after);
        const moves = possibleMoves(model, from).filter(
          ({ state }) => !sameState(from, state) && classKeyOf(model, state) === goal,
        );
        const inside = moves.filter(({ state }) => isInsideConstraints(model, from, state));
        this.isInside &&= inside.length > 0;
        return this.mostLike(example, from, inside.length === 0 && mayLeave ? moves : inside);
      });
      if (move === undefined) return false;
      states.push(move.state);
      steps.push(move.step);
    }
    return true;
  }

  /** The behaviour that repeats the steps between two positions. */
  lasso(backTo: number, to: number): Path {
    const { states, steps } = this;
    const reached = states[to] as State;
    const isClosed = sameState(reached, states[backTo] as State);
    return {
      states: states.slice(0, to),
      steps: steps.slice(0, to - 1),
      end: { kind: 'lasso', backTo, step: steps[to - 1] as number, ...(isClosed ? {} : { reached }) },
    };
  }

  private mostLike({ before, step, after }: Example, from: State, moves: readonly Move[]): Move | undefined {
    const { actions } = this;
    if (moves.length < 2) return moves[0];
    const likeness = (move: Move): number =>
      4 * actions.filter((action) => action.holds(from, move.state) === action.holds(before, after)).length +
      2 * Number(move.step === step) +
      Number(sameState(move.state, after));
    const scores = moves.map(likeness);
    return moves[scores.indexOf(scores.reduce((one, other) => Math.max(one, other)))];
  }
}
