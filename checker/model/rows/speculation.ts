import type { Value } from '../../../runtime/tla/index.ts';
import { TlaEvaluationError } from '../../../runtime/tla/index.ts';
import type { Profiler } from '../profiler.ts';
import { BAILOUT } from '../words/bailout.ts';
import type { Heap } from '../words/heap.ts';
import type { Word } from '../words/word.ts';
import type { Row } from './row.ts';
import type { Successors } from './successors.ts';

export type StepCode = (row: Row, out: Successors, args: readonly Word[]) => void;
export type FormulaCode = (row: Row, after: Row, args: readonly Word[]) => Word;

/** The fast path of a model: see ../packed. Each method returns undefined if there is no packed code. */
export interface PackedCode {
  initialStates(): Speculation<StepCode> | undefined;
  step(step: number): Speculation<StepCode> | undefined;
  formula(index: number, bound: readonly Value[]): Speculation<FormulaCode> | undefined;
}

/** A bailout costs about as much as this many successful runs save. */
const RUNS_PER_BAILOUT = 16;
const FREE_BAILOUTS = 16;

/** Packed code with its arguments, and a record of how often it bails out. */
export class Speculation<Code> {
  readonly run: Code;
  readonly args: readonly Word[];
  /** The caller counts its runs. */
  runs = 0;
  private bailouts = 0;
  private readonly heap: Heap;
  private readonly profiler: Profiler | undefined;

  constructor(heap: Heap, run: Code, args: readonly Word[], profiler: Profiler | undefined) {
    this.profiler = profiler;
    this.heap = heap;
    this.run = run;
    this.args = args;
  }

  /** Cleans up after the code has thrown, and rethrows bugs. Returns false if the code is no longer worth trying. */
  recover(error: unknown): boolean {
    if (error !== BAILOUT && !(error instanceof TlaEvaluationError || error instanceof RangeError))
      throw error;
    this.profiler?.noteBailout(
      error === BAILOUT ? undefined : error instanceof RangeError ? 'recursion' : 'error',
    );
    this.heap.top = 0;
    this.bailouts += 1;
    return (this.bailouts - FREE_BAILOUTS) * RUNS_PER_BAILOUT < this.runs;
  }
}
