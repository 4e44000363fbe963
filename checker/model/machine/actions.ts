import type { ModelLayout } from '../../../compiler/internals.ts';
import { isSlotBeside } from '../../../compiler/internals.ts';
import type { Site, Value } from '../../../runtime/tla/index.ts';
import { fail } from '../../../runtime/tla/index.ts';
import { underSwitch } from '../../../runtime/tla/state-switches.ts';
import { NextState } from './next-state.ts';
import type { PartialState, StateReader } from './next-state.ts';
import type { Branches } from '../branches.ts';
import type { SlotValues } from '../model.ts';

/** The part of `Machine` that `Actions` uses. It also passes the machine on to generated code, which uses all of it. */
export interface ActionMachine extends StateReader {
  state: readonly Value[];
  next: Value[];
  evaluate<T>(code: () => T, state: readonly Value[], next: readonly Value[]): T;
}

/** A state after one step of the algorithm. */
export interface AlgorithmSuccessor {
  readonly state: SlotValues;
  /** The number of the step, or TERMINATED. */
  readonly step: number;
  readonly branches?: Branches | undefined;
}

/** Evaluates the names that pcal.trans defines, such as `Next` and `P(1)`. `StepOracle` implements and explains it. */
export interface AlgorithmSteps {
  holds(name: string, self: Value | undefined, before: SlotValues, after: SlotValues): boolean;
  successorsBy(name: string, self: Value | undefined, before: SlotValues): readonly AlgorithmSuccessor[];
  initialStates(): readonly SlotValues[];
}

/** Called for each branch of an action that holds. Returning true stops the enumeration. */
type Found = () => boolean;

/** The elements to try of the outermost ranges of an action. Further ranges are enumerated in full. */
export type Ranges = readonly (readonly Value[])[];

/** A compiled action: see the compiler's `TransitionEmitter`. */
export type Action = (machine: ActionMachine, next: NextState, found: Found, ranges: Ranges) => boolean;

const stop: Found = () => true;
const unrestricted: Ranges = [];

/** Runs compiled actions. ENABLED and composition nest, so there is a stack of successors under construction. */
export class Actions {
  private readonly machine: ActionMachine;
  private readonly layout: ModelLayout;
  private readonly oracle: () => AlgorithmSteps;
  /** The first `depth` are in use. The others are kept for reuse. */
  private readonly stack: NextState[] = [];
  private depth = 0;

  constructor(machine: ActionMachine, layout: ModelLayout, oracle: () => AlgorithmSteps) {
    this.machine = machine;
    this.layout = layout;
    this.oracle = oracle;
  }

  /** Visits every successor of `machine.state`, possibly more than once. `site` is the action. */
  successors(action: Action, ranges: Ranges, site: Site, visit: (next: NextState) => void): void {
    const next = this.push(this.machine.state.length);
    this.run(action, next, ranges, () => {
      next.requireComplete(site);
      visit(next);
      return false;
    });
  }

  /** Visits every state of `size` slots that an initial predicate allows. The array is scratch. */
  initialStates(action: Action, size: number, site: Site, visit: (state: readonly Value[]) => void): void {
    const next = this.push(size);
    next.from = next.values as Value[];
    this.run(action, next, unrestricted, () => {
      next.requireComplete(site);
      visit(next.from);
      return false;
    });
  }

  /** The value of a slot that is empty in a state under construction. Fails unless the slot is UNCHANGED. */
  resolve(state: PartialState, slot: number, site?: Site): Value {
    const next = this.builderOf(state);
    if (next === undefined)
      return fail('undetermined', 'A variable cannot be read outside a state', [], site);
    if (!next.isDetermined(slot)) return next.failUndetermined(slot, site);
    return next.from[slot] ?? this.resolve(next.from, slot, site);
  }

  /** The state with a value in every slot that the algorithm has. */
  filled(state: readonly Value[]): readonly Value[] {
    const next = this.builderOf(state);
    if (next === undefined) return state;
    return state.map((_, slot) =>
      isSlotBeside(this.layout, slot) && !next.isDetermined(slot) ? false : this.machine.slotIn(state, slot),
    );
  }

  // --- called by generated code ---

  /** ENABLED. A variable that the action does not determine may have any next value. */
  enabled(action: Action): boolean {
    return this.runNested(action, this.push(this.machine.state.length), stop);
  }

  /** True if the action leads from `machine.state` to `machine.next`. A composition needs this, since its intermediate state must be searched for. */
  holds(action: Action): boolean {
    const after = this.machine.next.map((_, slot, state) => this.machine.slotIn(state, slot));
    const next = this.push(after.length);
    after.forEach((value, slot) => next.unify(slot, value));
    return this.run(action, next, unrestricted, stop);
  }

  /** `first \cdot second` */
  compose(next: NextState, first: Action, second: Action, found: Found): boolean {
    const { machine } = this;
    const { state } = machine;
    const { mark } = next;
    const middle = this.push(state.length);
    const after = next.values as Value[];
    const finish = (): boolean => machine.evaluate(found, state, after);
    return this.runNested(first, middle, () => {
      next.undo(mark);
      for (const { number, value } of middle.recorded) next.record(number, value);
      return machine.evaluate(
        () => second(machine, next, finish, unrestricted),
        middle.values as Value[],
        after,
      );
    });
  }

  /** A step of the algorithm, by the name that pcal.trans gives it. */
  step(next: NextState, name: string, self: Value | undefined, found: Found): boolean {
    const { step: outer, branches: outerBranches, history } = next;
    const { historySlot = -1 } = this.layout;
    for (const { state, step, branches } of this.oracle().successorsBy(
      name,
      self,
      this.filled(this.machine.state),
    )) {
      next.step = step;
      next.branches = branches;
      next.history = state[historySlot];
      if (this.adopt(next, state, found)) return true;
    }
    next.step = outer;
    next.branches = outerBranches;
    next.history = history;
    return false;
  }

  /** `Init'`, with the Init of the algorithm. */
  begin(next: NextState, found: Found): boolean {
    return this.oracle()
      .initialStates()
      .some((state) => this.adopt(next, state, found));
  }

  /** Continues with the algorithm's variables as in `state`, unless they have other values already. */
  private adopt(next: NextState, state: readonly Value[], found: Found): boolean {
    const { mark } = next;
    const fits = state.every((value, slot) => isSlotBeside(this.layout, slot) || next.unify(slot, value));
    if (fits && found()) return true;
    next.undo(mark);
    return false;
  }

  // --- the stack ---

  private builderOf(state: PartialState): NextState | undefined {
    return this.stack.find(({ values }) => values === state);
  }

  private push(size: number): NextState {
    let next = this.stack[this.depth];
    if (next?.values.length !== size) {
      next = new NextState(this.machine, this.layout, size);
      this.stack[this.depth] = next;
    }
    this.depth += 1;
    next.undo(0);
    next.from = this.machine.state;
    next.step = next.branches = next.history = undefined;
    return next;
  }

  /** Runs an action inside an expression, whose lazy values must keep reading the present states. */
  private runNested(action: Action, next: NextState, found: Found): boolean {
    const { machine } = this;
    const { state, next: outer } = machine;
    return underSwitch(
      () => this.run(action, next, unrestricted, found),
      (outside) => machine.evaluate(outside, state, outer),
    );
  }

  /** Runs an action on the state that was pushed last, and pops it. */
  private run(action: Action, next: NextState, ranges: Ranges, found: Found): boolean {
    const { machine, depth } = this;
    const { state, next: outer } = machine;
    machine.state = next.from;
    machine.next = next.values as Value[];
    try {
      return action(machine, next, found, ranges);
    } finally {
      this.depth = depth - 1;
      machine.state = state;
      machine.next = outer;
    }
  }
}
