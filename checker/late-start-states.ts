/**
 * Finds the states in which a process has just started late: others have taken steps, and only then has it computed its
 * initial values. Nothing in a state says whether a process has started, so this search keeps a list beside each state.
 */
import { sameValue } from '../runtime/tla/index.ts';
import type { Value } from '../runtime/tla/index.ts';
import type { ExecutableModel } from './model/executable-model.ts';
import { isInsideConstraints } from './model/index.ts';
import type { Formula, ModelStep, SlotValues, State } from './model/index.ts';
import { afterFreshStart } from './model/machine/fresh-starts.ts';
import { Progression } from './model/progression.ts';
import { isFailureOfSpec } from './model/reduction/visibility.ts';
import { inSilence } from './report/outside-search.ts';

export interface LateStart {
  readonly values: SlotValues;
  /** For each formula, what remains to hold after the way to this state. Another way may leave other debts. */
  readonly debts: readonly Formula[];
}

export interface LateProcesses {
  readonly processes: readonly number[];
  /** The variables whose initial values depend on the time. */
  readonly dependents: ReadonlySet<string>;
}

interface Position {
  readonly state: State;
  /** The processes that have done nothing on the way to it. */
  readonly waiting: readonly number[];
  readonly debts: readonly Formula[];
}

/**
 * Searches breadth-first, until it has generated `mostGenerated` states. `isWhole` is false if there may be more starts.
 * @param formulas They must hold from the initial states.
 */
export function lateStartsOf(
  model: ExecutableModel,
  { processes, dependents }: LateProcesses,
  formulas: readonly Formula[],
  mostGenerated: number,
): { readonly starts: readonly LateStart[]; readonly isWhole: boolean } {
  const machine = model.spec.newMachine(model.parts);
  const starter = { machine, runner: model.spec.newRunner(model.parts, machine) };
  const { declarations, bySymbol } = model.spec.layout;
  const locals = new Set(
    declarations.flatMap(({ body }) => body.variables.map(({ symbol }) => bySymbol.get(symbol)?.name)),
  );
  const progression = new Progression();
  const positions = new Map<string, Position>();
  const found = new Map<string, LateStart>();
  let generated = 0;

  const keyOf = ({ state, debts }: Position): string =>
    `${state.join()} ${debts.map((debt) => progression.numberOf(debt)).join()}`;

  const moved = ({ state, debts }: Position, next: State, waiting: readonly number[]): Position => ({
    state: next,
    waiting,
    debts: debts.map((debt) => progression.after(debt, state, next)),
  });

  const reach = (position: Position): void => {
    generated += 1;
    const key = `${keyOf(position)} ${position.waiting.join()}`;
    if (position.waiting.length > 0 && !positions.has(key)) positions.set(key, position);
  };

  /** A property may have relied on `vote \in {"yes", "no"}` already, so a late start must choose the same again. */
  const keepsChoices = (before: SlotValues, after: SlotValues): boolean =>
    model.slots.every(
      ({ variable }, slot) =>
        !locals.has(variable) ||
        dependents.has(variable) ||
        sameValue(before[slot] as Value, after[slot] as Value),
    );

  const startOne = (position: Position, process: number): void => {
    const { state, waiting } = position;
    const others = waiting.filter((one) => one !== process);
    const before = model.valuesOf(state).slice();
    const fresh = afterFreshStart(starter, [process], before);
    const kept = fresh.filter((values) => keepsChoices(before, values));
    generated += fresh.length - kept.length;
    for (const values of kept) {
      const next = model.stateOf(values).slice();
      if (next.join() === state.join() || !model.constraints.every((each) => each.holds(next))) continue;
      const started = moved(position, next, others);
      found.set(keyOf(started), { values, debts: started.debts });
      reach(started);
    }
  };

  const takeSteps = (position: Position): void => {
    const { state, waiting } = position;
    const successors: (readonly [State, ModelStep])[] = [];
    model.successors(state, (next, step) => successors.push([next.slice(), model.steps[step] as ModelStep]));
    for (const [next, step] of successors) {
      const stillWaiting = waiting.filter((process) => !involves(step, process));
      if (stillWaiting.length > 0 && isInsideConstraints(model, state, next))
        reach(moved(position, next, stillWaiting));
    }
  };

  const search = (): boolean => {
    const initial: State[] = [];
    model.initialStates((state) => {
      if (initial.length < mostGenerated) initial.push(state.slice());
    });
    for (const state of initial)
      if (model.constraints.every((each) => each.holds(state)))
        reach({ state, waiting: processes, debts: formulas });
    // Iterating over a Map also visits the entries added on the way.
    for (const position of positions.values()) {
      if (generated >= mostGenerated) return false;
      for (const process of position.waiting) startOne(position, process);
      takeSteps(position);
    }
    return initial.length < mostGenerated;
  };

  let isWhole = false;
  try {
    isWhole = inSilence(model, search);
  } catch (error) {
    // A step may fail after a late start. The search from the states that were found then meets it too.
    if (!isFailureOfSpec(error)) throw error;
  }
  return { starts: [...found.values()], isWhole };
}

/** A process that has crashed had started, too. */
function involves({ process, fault }: ModelStep, wanted: number): boolean {
  return process === wanted || fault?.processes.some((one) => one.process === wanted) === true;
}
