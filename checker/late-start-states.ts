/**
 * Finds the states in which a process has just started late: others have taken steps, and only then has it computed its
 * initial values. Nothing in a state says whether a process has started, so this search keeps a list beside each state.
 */
import type { ExecutableModel } from './model/executable-model.ts';
import { isInsideConstraints } from './model/index.ts';
import type { ModelStep, SlotValues, State } from './model/index.ts';
import { afterFreshStart } from './model/machine/fresh-starts.ts';
import { isFailureOfSpec } from './model/reduction/visibility.ts';
import { inSilence } from './report/outside-search.ts';

const MOST_GENERATED = 5000;

export interface LateStarts {
  readonly states: readonly SlotValues[];
  /** False if there may be more. */
  readonly isWhole: boolean;
}

/** A state, and the processes that have done nothing on the way to it. */
interface Position {
  readonly state: State;
  readonly waiting: readonly number[];
}

/**
 * Searches breadth-first, up to a fixed number of states.
 * @param processes Those that may start late.
 * @param onChange Hears of each step and each late start on the way to the states.
 */
export function lateStartsOf(
  model: ExecutableModel,
  processes: readonly number[],
  onChange: (before: State, after: State) => void,
): LateStarts {
  const machine = model.spec.newMachine(model.parts);
  const starter = { machine, runner: model.spec.newRunner(model.parts, machine) };
  const positions = new Map<string, Position>();
  const found = new Map<string, SlotValues>();
  let generated = 0;

  const reach = (state: State, waiting: readonly number[]): void => {
    generated += 1;
    const key = `${state.join()} ${waiting.join()}`;
    if (waiting.length > 0 && !positions.has(key)) positions.set(key, { state, waiting });
  };

  const startOne = ({ state, waiting }: Position, process: number): void => {
    const others = waiting.filter((one) => one !== process);
    for (const values of afterFreshStart(starter, [process], model.valuesOf(state).slice())) {
      const next = model.stateOf(values).slice();
      if (next.join() === state.join() || !model.constraints.every((each) => each.holds(next))) continue;
      onChange(state, next);
      found.set(next.join(), values);
      reach(next, others);
    }
  };

  const takeSteps = ({ state, waiting }: Position): void => {
    const successors: (readonly [State, ModelStep])[] = [];
    model.successors(state, (next, step) => successors.push([next.slice(), model.steps[step] as ModelStep]));
    for (const [next, step] of successors) {
      const stillWaiting = waiting.filter((process) => !involves(step, process));
      if (stillWaiting.length === 0 || !isInsideConstraints(model, state, next)) continue;
      onChange(state, next);
      reach(next, stillWaiting);
    }
  };

  const search = (): boolean => {
    const initial: State[] = [];
    model.initialStates((state) => {
      if (initial.length < MOST_GENERATED) initial.push(state.slice());
    });
    for (const state of initial)
      if (model.constraints.every((each) => each.holds(state))) reach(state, processes);
    // Iterating over a Map also visits the entries added on the way.
    for (const position of positions.values()) {
      if (generated >= MOST_GENERATED) return false;
      for (const process of position.waiting) startOne(position, process);
      takeSteps(position);
    }
    return initial.length < MOST_GENERATED;
  };

  let isWhole = false;
  try {
    isWhole = inSilence(model, search);
  } catch (error) {
    // A step may fail after a late start. The search from the states that were found then meets it too.
    if (!isFailureOfSpec(error)) throw error;
  }
  return { states: [...found.values()], isWhole };
}

/** A process that has crashed had started, too. */
function involves({ process, fault }: ModelStep, wanted: number): boolean {
  return process === wanted || fault?.processes.some((one) => one.process === wanted) === true;
}
