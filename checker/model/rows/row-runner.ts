import type { Stepping } from '../machine/section-runner.ts';
import type { SlotValues, SuccessorSink } from '../model.ts';
import { NOBODY } from '../model.ts';
import { pack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { BASE } from '../words/word.ts';
import type { StepObservation } from './remembered-steps.ts';
import { RememberedSteps } from './remembered-steps.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';
import { asRow } from './row.ts';
import type { PackedCode, Speculation, StepCode } from './speculation.ts';
import { Successors } from './successors.ts';

/** The part that holds a process's pc, and its step for each label, indexed by `labelIndex`. */
interface ProgramCounter {
  readonly part: number;
  readonly steps: Int32Array;
}

/** Labels are among the first objects of a heap, and no two objects start within four cells. */
const labelIndex = (label: Word): number => (label - BASE) >> 2;
const NO_STEP = -1;

/** Takes the steps of a model on rows: with packed code where there is some, and with the generated code otherwise. */
export class RowRunner {
  private readonly rows: RowLayout;
  private readonly runner: Stepping;
  private readonly packed: PackedCode | undefined;
  private readonly out: Successors;
  private readonly remembered: RememberedSteps;
  /** By step: undefined until its first use, and null if it has no packed code. */
  private readonly speculations: (Speculation<StepCode> | null | undefined)[];
  private readonly pcs: readonly ProgramCounter[];
  /** The steps that belong to no process. They are tried in every state. */
  private readonly free: readonly number[];
  private readonly done: Word;

  /** `labels` are those of all sections. */
  constructor(
    rows: RowLayout,
    runner: Stepping,
    packed: PackedCode | undefined,
    observation: StepObservation,
    labels: readonly string[],
  ) {
    const wordOf = (label: string): Word => rows.heap.pin(pack(rows.heap, label));
    this.rows = rows;
    this.runner = runner;
    this.packed = packed;
    this.out = new Successors(rows);
    this.remembered = new RememberedSteps(rows, runner, observation, this.out);
    this.speculations = runner.steps.map(() => undefined);
    this.done = wordOf('Done');
    const length = labelIndex(Math.max(this.done, ...labels.map(wordOf))) + 1;
    this.pcs = runner.pcSlots.map((slot, process) => {
      const steps = new Int32Array(length).fill(NO_STEP);
      for (const label of labels) steps[labelIndex(wordOf(label))] = runner.stepAt(process, label) ?? NO_STEP;
      return { part: rows.firstPart(slot), steps };
    });
    this.free = runner.steps.flatMap(({ process }, step) => (process === NOBODY ? [step] : []));
  }

  /** See `Successors.watch`. */
  watch(slots: readonly number[]): () => boolean {
    return this.out.watch(slots);
  }

  /** Visits every initial state, possibly more than once. `generate` lists the same states with the generated code. */
  initialStates(generate: (visit: (values: SlotValues) => void) => void, visit: (row: Row) => void): void {
    const { rows } = this;
    const speculation = this.packed?.initialStates();
    const out = new Successors(rows);
    this.out.isGiving = false;
    if (speculation !== undefined) {
      out.beginInitial((row) => visit(asRow(row)));
      try {
        return speculation.run(rows.newRow(), out, speculation.args);
      } catch (error) {
        if (out.isGiving) throw error;
        speculation.recover(error);
      }
    }
    let toSkip = out.given;
    generate((values) => {
      if (toSkip-- <= 0) visit(rows.rowOf(values));
    });
  }

  successors(row: Row, sink: SuccessorSink, allowed?: readonly boolean[]): void {
    const { pcs, free } = this;
    this.out.begin(row, sink);
    for (let process = 0; process < pcs.length; process += 1) {
      const step = stepAt(pcs[process] as ProgramCounter, row);
      if (step !== NO_STEP && allowed?.[step] !== false) this.take(step, row);
    }
    for (let index = 0; index < free.length; index += 1) {
      const step = free[index] as number;
      if (allowed?.[step] !== false) this.take(step, row);
    }
  }

  successorsOf(row: Row, step: number, sink: SuccessorSink): void {
    const process = this.runner.steps[step]?.process;
    if (process === undefined) return;
    if (process !== NOBODY && stepAt(this.pcs[process] as ProgramCounter, row) !== step) return;
    this.out.begin(row, sink);
    this.take(step, row);
  }

  /** Passes on a successor of `row` that was computed on values. `before` are the values of `row`. */
  give(row: Row, before: SlotValues, after: SlotValues, step: number, sink: SuccessorSink): void {
    const { out, rows } = this;
    out.begin(row, sink);
    out.step = step;
    after.forEach((value, slot) => {
      if (value !== before[slot]) out.putSlot(slot, pack(rows.heap, value));
    });
    out.give();
  }

  /** The step at the label of a process. Negative if there is none. */
  stepAt(process: number, row: Row): number {
    return stepAt(this.pcs[process] as ProgramCounter, row);
  }

  isTerminated(row: Row): boolean {
    return this.pcs.every(({ part }) => row[part] === this.done);
  }

  protected take(step: number, row: Row): void {
    const { out } = this;
    out.step = step;
    out.given = 0;
    let speculation = this.speculations[step];
    if (speculation === undefined) speculation = this.speculations[step] = this.packed?.step(step) ?? null;
    if (speculation === null) return this.remembered.take(step, row);
    speculation.runs += 1;
    try {
      speculation.run(row, out, speculation.args);
    } catch (error) {
      if (out.isGiving) throw error;
      if (!speculation.recover(error)) this.speculations[step] = null;
      out.undo();
      this.remembered.finish(step, row);
    }
  }
}

function stepAt({ part, steps }: ProgramCounter, row: Row): number {
  return steps[labelIndex(row[part] as Word)] ?? NO_STEP;
}
