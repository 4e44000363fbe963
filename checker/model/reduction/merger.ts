import type { MergeListener, ModelStep, State, SuccessorSink } from '../model.ts';
import type { RowLayout, RowRunner } from '../rows/index.ts';
import type { Outcome } from '../rows/observed-machine.ts';
import type { MutableRow, Row } from '../rows/row.ts';
import type { Word } from '../words/word.ts';
import type { Shortcuts } from './shortcuts.ts';

/** After this many states in the shortcuts of one process, the rest are stored as they are. */
const MOST_MERGED = 64;
/** The shortcuts of all processes together are limited too, since each takes room on the stack. */
const LONGEST_TRAIL = 512;
const noChange: Outcome = { parts: [], words: [] };

/** The successor with this index among those of a step. Step -1 stands for the initial states. */
export interface Move {
  readonly step: number;
  readonly ordinal: number;
}

export interface MergerTools {
  readonly rows: RowLayout;
  readonly runner: RowRunner;
  /** Undefined if no steps may be merged. */
  readonly shortcuts: Shortcuts | undefined;
  readonly steps: readonly ModelStep[];
  /** By step: true if the specification allows it. Undefined if it allows all. */
  readonly allowed: readonly boolean[] | undefined;
  /** By step: the resets of the variables that are dead at its label. */
  readonly resets: readonly Outcome[];
  /** By process. */
  readonly resetsWhenDone: readonly Outcome[];
  mayCrash(row: Row): boolean;
}

/** A state among the shortcuts of one process. */
interface Junction {
  readonly low: number;
  readonly high: number;
  isOnTrail: boolean;
  /** True once the process has stayed here. */
  isEnd: boolean;
}

/** Resets the dead variables of a state and takes its shortcuts. It changes the row in place, and then restores it. */
export class Merger {
  /** During a visit: the shortcuts that led to the state. */
  readonly trail: Move[] = [];
  private readonly tools: MergerTools;
  /** Pairs of a part and its earlier word. */
  private readonly undoing: number[] = [];
  private step = 0;
  private lastProcess = 0;
  private sink: SuccessorSink = () => undefined;
  private onMerged: MergeListener | undefined;

  constructor(tools: MergerTools) {
    this.tools = tools;
  }

  /** Visits the states in which the shortcuts after a step end. */
  settle(state: State, step: number, sink: SuccessorSink, onMerged?: MergeListener): void {
    const taken = step < 0 ? undefined : this.tools.steps[step];
    // Only the process that has just moved can have a new shortcut, unless there was a crash.
    const mover = taken?.fault === undefined ? taken?.process : undefined;
    this.lastProcess = mover ?? this.tools.resetsWhenDone.length - 1;
    this.step = step;
    this.sink = sink;
    this.onMerged = onMerged;
    this.proceed(state as MutableRow, mover ?? 0, noChange, undefined);
  }

  /** Applies `change`, and continues with the process. `junctions` are those that it has passed so far. */
  private proceed(
    row: MutableRow,
    process: number,
    change: Outcome,
    junctions: Junction[] | undefined,
  ): void {
    const { tools, undoing } = this;
    const { size } = tools.rows;
    const undone = undoing.length;
    const low = row[size] as number;
    const high = row[size + 1] as number;
    this.apply(row, change);
    const step = tools.runner.stepAt(process, row);
    this.apply(row, (step < 0 ? tools.resetsWhenDone[process] : tools.resets[step]) as Outcome);
    const shortcut = step < 0 || tools.allowed?.[step] === false ? undefined : tools.shortcuts?.of(step, row);
    const isAllowed = shortcut !== undefined && (shortcut.survivesCrashes || !tools.mayCrash(row));
    const outcomes = isAllowed ? shortcut.outcomes : undefined;
    if ((outcomes ?? junctions) === undefined || !this.take(row, process, step, outcomes, junctions ?? [])) {
      if (process === this.lastProcess) this.sink(row, this.step);
      else this.proceed(row, process + 1, noChange, undefined);
    }
    while (undoing.length > undone) {
      const word = undoing.pop() as Word;
      row[undoing.pop() as number] = word;
    }
    row[size] = low;
    row[size + 1] = high;
  }

  /**
   * Takes the outcomes of a shortcut, unless the state has been dealt with. Returns false if the process must stay here:
   * it has no shortcut, the state closes a loop, or there have been too many.
   */
  private take(
    row: MutableRow,
    process: number,
    step: number,
    outcomes: readonly Outcome[] | undefined,
    junctions: Junction[],
  ): boolean {
    const { size } = this.tools.rows;
    const earlier = junctions.find(({ low, high }) => low === row[size] && high === row[size + 1]);
    if (earlier !== undefined && (earlier.isEnd || !earlier.isOnTrail)) return true;
    const here = earlier ?? {
      low: row[size] as number,
      high: row[size + 1] as number,
      isOnTrail: true,
      isEnd: false,
    };
    const hasRoom = junctions.length < MOST_MERGED && this.trail.length < LONGEST_TRAIL;
    if (earlier === undefined) junctions.push(here);
    if (outcomes === undefined || earlier !== undefined || !hasRoom) {
      here.isEnd = true;
      return false;
    }
    for (let ordinal = 0; ordinal < outcomes.length; ordinal += 1) {
      this.onMerged?.(step);
      this.trail.push({ step, ordinal });
      this.proceed(row, process, outcomes[ordinal] as Outcome, junctions);
      this.trail.pop();
    }
    here.isOnTrail = false;
    return true;
  }

  private apply(row: MutableRow, { parts, words }: Outcome): void {
    for (let index = 0; index < parts.length; index += 1) {
      const part = parts[index] as number;
      if (row[part] === words[index]) continue;
      this.undoing.push(part, row[part] as Word);
      this.tools.rows.set(row, part, words[index] as Word);
    }
  }
}
