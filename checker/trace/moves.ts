import { StepFailure, sameState, unlessStepFails } from '../model/index.ts';
import type { Model, State } from '../model/index.ts';
import type { PathEnd } from './trace.ts';

/** A successor with the step that leads there. */
export interface Move {
  readonly step: number;
  readonly state: State;
}

export function initialStatesOf(model: Model): readonly State[] {
  const states: State[] = [];
  model.initialStates((state) => states.push([...state]));
  return states;
}

/** The successors of all steps. Throws StepFailure. */
export function movesFrom(model: Model, state: State): readonly Move[] {
  const moves: Move[] = [];
  model.successors(state, (next, step) => moves.push({ step, state: [...next] }));
  return moves;
}

/** The successors of one step. Throws StepFailure. */
export function movesBy(model: Model, state: State, step: number): readonly State[] {
  const states: State[] = [];
  model.successorsOf(state, step, (next) => states.push([...next]));
  return states;
}

/** The successors that each step gives before it fails. A search may have reported one of them. */
export function possibleMoves(model: Model, state: State): readonly Move[] {
  const moves: Move[] = [];
  for (const step of model.steps.keys())
    unlessStepFails(undefined, () =>
      model.successorsOf(state, step, (next) => moves.push({ step, state: [...next] })),
    );
  return moves;
}

/** True if none of the moves is a step of the spec. A possible crash does not end a deadlock. */
export function areAllFaults({ steps }: Model, moves: readonly Move[]): boolean {
  return moves.every(({ step }) => steps[step]?.fault !== undefined);
}

/** The end of a behaviour whose step fails in `state`. Undefined if the step does not fail. */
export function failureBy(model: Model, state: State, step: number): PathEnd | undefined {
  try {
    model.successorsOf(state, step, () => undefined);
    return undefined;
  } catch (error) {
    if (!(error instanceof StepFailure)) throw error;
    return { kind: 'failure', step, message: error.message };
  }
}

/** True if a step of the spec could change the state. */
export function canMove(model: Model, from: State): boolean {
  return !areAllFaults(
    model,
    possibleMoves(model, from).filter(({ state }) => !sameState(from, state)),
  );
}
