import type { EvaluationContext } from '../../../runtime/tla/hooks.ts';
import type { Branches } from '../branches.ts';
import { RAN } from '../branches.ts';
import type { Formula } from '../formula.ts';
import { TERMINATED } from '../machine/step-oracle.ts';
import type { State, StepFairness } from '../model.ts';
import { StepFailure } from '../model.ts';
import { BAILOUT } from '../words/bailout.ts';
import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { RowRunner } from './row-runner.ts';
import type { MutableRow, Row } from './row.ts';
import { asRow } from './row.ts';
import type { Successors } from './successors.ts';

/** The steps that one name of pcal.trans stands for. */
export interface StepSet {
  /** By step. */
  readonly allowed: readonly boolean[];
  /** True if the action lets a terminated algorithm stutter. */
  readonly mayIdle: boolean;
}

/** The first `count` rows are successors. The others are kept for reuse. */
export class SuccessorList {
  count = 0;
  readonly rows: MutableRow[] = [];
  /** The step to each row, or TERMINATED. */
  readonly steps: number[] = [];
  readonly branches: Branches[] = [];

  readonly add = (state: State, step: number, branches: Branches = RAN): void => {
    const next = asRow(state);
    const row = (this.rows[this.count] ??= next.slice() as MutableRow);
    for (let part = 0; part < row.length; part += 1) row[part] = next[part] as Word;
    this.branches[this.count] = branches;
    this.steps[this.count++] = step;
  };
}

function refuse(): never {
  throw BAILOUT;
}

/**
 * Takes the algorithm's steps on rows for the actions and formulas that name them, such as `Next /\ h' = x` and
 * `ENABLED P(1)`. It has its own runner, because it is called while another runner is exploring.
 */
export class NamedSteps {
  private readonly rows: RowLayout;
  private readonly runner: RowRunner;
  private readonly context: EvaluationContext;
  /** The parts that hold the algorithm's variables. */
  private readonly parts: readonly number[];
  private isBusy = false;

  constructor(rows: RowLayout, runner: RowRunner, context: EvaluationContext, slots: readonly number[]) {
    this.rows = rows;
    this.runner = runner;
    this.context = context;
    this.parts = slots.flatMap((slot) => rows.partsOf(slot));
  }

  /** Lists the successors of a row for packed code. Bails out if a step fails or prints, or names steps itself. */
  list(row: Row, { allowed, mayIdle }: StepSet, into: SuccessorList): void {
    if (this.isBusy) throw BAILOUT;
    const { heap } = this.rows;
    const { hooks } = this.context;
    const { output } = hooks;
    // A step that bails out empties the stack, on which the caller may be building a value.
    const held = heap.top === 0 ? undefined : heap.stack.slice(0, heap.top);
    into.count = 0;
    this.isBusy = true;
    hooks.output = refuse;
    try {
      this.runner.successors(row, into.add, allowed);
    } catch (error) {
      throw error instanceof StepFailure ? BAILOUT : error;
    } finally {
      this.isBusy = false;
      hooks.output = output;
    }
    if (mayIdle && this.runner.isTerminated(row)) into.add(row, TERMINATED);
    if (held === undefined) return;
    heap.stack.set(held);
    heap.top = held.length;
  }

  /** True if two rows agree on the variables of the algorithm. */
  agree(a: Row, b: Row): boolean {
    const { parts } = this;
    for (let index = 0; index < parts.length; index += 1)
      if (a[parts[index] as number] !== b[parts[index] as number]) return false;
    return true;
  }

  /** Puts the changes from `row` to its successor `next`. */
  put(row: Row, next: Row, out: Successors): void {
    for (let part = 0, { size } = this.rows; part < size; part += 1)
      if (next[part] !== row[part]) out.put(part, next[part] as Word);
  }

  /** Expands a fairness condition on steps into a formula. `text` names the steps. */
  asFormula({ strong, steps }: StepFairness, text: string): Formula {
    const leads = (before: State, after?: State): boolean => {
      let found = false;
      const test = (next: State): void => {
        found ||=
          !this.agree(asRow(before), asRow(next)) &&
          (after === undefined || this.agree(asRow(next), asRow(after)));
      };
      this.isBusy = true;
      try {
        for (const step of steps) if (!found) this.runner.successorsOf(asRow(before), step, test);
      } finally {
        this.isBusy = false;
      }
      return found;
    };
    const taken: Formula = { kind: 'action', text: `<<${text}>>_vars`, holds: leads };
    const disabled: Formula = {
      kind: 'state',
      text: `~ENABLED <<${text}>>_vars`,
      holds: (state) => !leads(state),
    };
    const always = (operand: Formula): Formula => ({ kind: 'always', operand });
    const eventually = (operand: Formula): Formula => ({ kind: 'eventually', operand });
    const never = strong ? eventually(always(disabled)) : always(eventually(disabled));
    return { kind: 'or', operands: [always(eventually(taken)), never] };
  }
}
