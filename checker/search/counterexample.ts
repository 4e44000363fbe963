import { CheckerError } from '../errors.ts';
import type { Model, State } from '../model/index.ts';
import { retracing } from '../model/tlc-statistics.ts';
import { StepFailure } from '../model/model.ts';
import type { Finding } from './explorer.ts';
import type { StatePath, Verdict } from './outcome.ts';

/**
 * Evaluating the model again gave different states. Either the spec's operators are not deterministic, or the checker
 * has a bug.
 */
export class NondeterministicModel extends CheckerError {
  constructor(what: string) {
    super('NOT_REPRODUCIBLE', `the specification gave other states when it was evaluated again: ${what}`);
  }
}

function initialStateAt(model: Model, ordinal: number): State {
  let index = 0;
  let found: State | undefined;
  model.initialStates((state) => {
    if (index++ === ordinal) found = state.slice();
  });
  if (found === undefined) throw new NondeterministicModel(`there is no initial state ${ordinal}`);
  return found;
}

/** The successor with the zero-based index `ordinal`, and the step that leads to it. */
function successorAt(model: Model, state: State, ordinal: number): { state: State; step: number } {
  let index = 0;
  let found: { state: State; step: number } | undefined;
  try {
    model.successors(state, (next, step) => {
      if (index++ === ordinal) found = { state: next.slice(), step };
    });
  } catch (error) {
    if (!(error instanceof StepFailure) || found === undefined) throw error;
  }
  if (found === undefined) throw new NondeterministicModel(`there is no successor ${ordinal}`);
  return found;
}

/** Rebuilds a path from the ordinals of an Ancestry. The first selects an initial state, and each later one a successor. */
export function pathTo(model: Model, ordinals: readonly number[]): StatePath {
  const [first, ...others] = ordinals;
  if (first === undefined) throw new Error('a path has at least one state');
  const states = [retracing(model, 0, () => initialStateAt(model, first))];
  const steps: number[] = [];
  for (const ordinal of others) {
    const successor = retracing(model, states.length, () =>
      successorAt(model, states.at(-1) as State, ordinal),
    );
    states.push(successor.state);
    steps.push(successor.step);
  }
  return { states, steps };
}

/**
 * Rebuilds the path to a finding and returns the verdict. `ordinalsTo` must use the ancestry that numbered the states.
 * @throws NondeterministicModel if the path does not end in the state of the finding
 */
export function pathOfFinding(
  model: Model,
  { what, base, next }: Finding,
  ordinalsTo: (id: number) => readonly number[],
): Verdict {
  if (base === undefined)
    return { ...what, path: { states: next === undefined ? [] : [next.state], steps: [] } };
  const { states, steps } = pathTo(model, ordinalsTo(base.id));
  const reached = { low: 0, high: 0 };
  const expected = { low: 0, high: 0 };
  model.fingerprint(states[states.length - 1] as State, reached);
  model.fingerprint(base.state, expected);
  if (reached.low !== expected.low || reached.high !== expected.high)
    throw new NondeterministicModel('the last state of the counterexample differs');
  if (next === undefined) return { ...what, path: { states, steps } };
  return { ...what, path: { states: [...states, next.state], steps: [...steps, next.step] } };
}
