/** Turns a counterexample whose states were merged by SYMMETRY or VIEW into a behaviour of the spec. */
import { TlaEvaluationError } from '../../runtime/tla/index.ts';
import type { Fingerprint, Formula, Model, State } from '../model/index.ts';
import { holdsOn, isFair, starvedBy } from './lasso.ts';
import { possibleMoves } from './moves.ts';
import type { Move } from './moves.ts';
import { sameState } from './states.ts';
import type { Path } from './trace.ts';

/** A loop may permute the model values, and then closes only after several rounds. Under a VIEW it may never close. */
const MOST_ROUNDS = 60;

/**
 * Follows real steps through states with the same fingerprints. Returns undefined unless that gives a fair behaviour
 * which violates the formula.
 */
export function realBehaviour(model: Model, merged: Path, formula: Formula): Path | undefined {
  try {
    const path = unrolled(model, merged);
    if (path === undefined) return undefined;
    const { states, end } = path;
    const lasso = { states, backTo: end?.kind === 'lasso' ? end.backTo : states.length - 1 };
    const isAllowed =
      end === undefined ||
      (model.fairness.every((fairness) => isFair(model, fairness, lasso)) &&
        !starvedBy(model, path).some((alternative) => alternative.isFair) &&
        model.assumedFormulas.every((assumed) => holdsOn(assumed, lasso)));
    return isAllowed && !holdsOn(formula, lasso) ? path : undefined;
  } catch (error) {
    if (error instanceof TlaEvaluationError) return undefined;
    throw error;
  }
}

function unrolled(model: Model, merged: Path): Path | undefined {
  const moves = merged.steps.map((step, at): Move => ({ step, state: merged.states[at + 1] as State }));
  const states = merged.states.slice(0, 1);
  const steps: number[] = [];
  const follow = (wanted: Move): boolean => {
    const move = moveLike(model, states.at(-1) as State, wanted);
    if (move === undefined) return false;
    states.push(move.state);
    steps.push(move.step);
    return true;
  };
  const { end } = merged;
  if (end?.kind !== 'lasso') return moves.every(follow) ? { states, steps, end } : undefined;
  if (!moves.slice(0, end.backTo).every(follow)) return undefined;
  const loop = [...moves.slice(end.backTo), { step: end.step, state: merged.states[end.backTo] as State }];
  for (let round = 0; round < MOST_ROUNDS && loop.every(follow); round += 1) {
    const last = states.at(-1) as State;
    const backTo = states.findIndex(
      (state, at) => at >= end.backTo && (at - end.backTo) % loop.length === 0 && sameState(state, last),
    );
    if (backTo < states.length - 1)
      return {
        states: states.slice(0, -1),
        steps: steps.slice(0, -1),
        end: { kind: 'lasso', backTo, step: steps.at(-1) as number },
      };
  }
  return undefined;
}

/** A move inside the constraints to a state that is merged with the wanted one. It prefers that very state and step. */
function moveLike(model: Model, from: State, wanted: Move): Move | undefined {
  const [goal, found]: [Fingerprint, Fingerprint] = [
    { low: 0, high: 0 },
    { low: 0, high: 0 },
  ];
  model.fingerprint(wanted.state, goal);
  const alike = possibleMoves(model, from).filter(({ state }) => {
    model.fingerprint(state, found);
    if (found.low !== goal.low || found.high !== goal.high) return false;
    return (
      model.constraints.every((each) => each.holds(state)) &&
      model.actionConstraints.every((each) => each.holds(from, state))
    );
  });
  const likeness = ({ state, step }: Move): number =>
    2 * Number(sameState(state, wanted.state)) + Number(step === wanted.step);
  return alike.toSorted((one, other) => likeness(other) - likeness(one))[0];
}
