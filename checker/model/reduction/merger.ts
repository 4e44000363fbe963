import type { Branches } from '../branches.ts';
import { RAN } from '../branches.ts';
import type { ExecutableModel } from '../executable-model.ts';
import type { MergeListener, State, SuccessorSink } from '../model.ts';
import type { RowLayout, RowRunner } from '../rows/index.ts';
import type { RowChange } from '../rows/observed-machine.ts';
import type { MutableRow, Row } from '../rows/row.ts';
import type { Word } from '../words/word.ts';
import { FALSE } from '../words/word.ts';
import type { Resets } from './resets.ts';
import type { Shortcut, Shortcuts } from './shortcuts.ts';

/** After this many states in one turn, the rest are stored as they are. */
const MOST_MERGED = 64;
/** The shortcuts of all turns together are limited too, since each takes room on the stack. */
const LONGEST_TRAIL = 512;
const noChange: RowChange = { parts: [], words: [] };

/** The successor with this index among those of a step. Step -1 stands for the initial states. */
export interface Move {
  readonly step: number;
  readonly ordinal: number;
}

export interface MergerTools {
  readonly model: ExecutableModel;
  readonly resets: Resets;
  /** Undefined if no steps may be merged. */
  readonly shortcuts: Shortcuts | undefined;
  /** The processes that use mailboxes, and so may get a shortcut from the step of another. */
  readonly listeners: readonly number[];
}

/** A state among the shortcuts of one turn. It is `open` while its successors are visited. */
interface Junction {
  readonly low: number;
  readonly high: number;
  status: 'new' | 'open' | 'closed';
}

/**
 * Resets the dead variables of a state and takes its shortcuts. It changes the row in place, and then restores it.
 *
 * After a step, its process has a *turn*. At the start and after a crash, all have one, in order. Listeners may move in
 * the last turn too.
 */
export class Merger {
  /** During a visit: the shortcuts that led to the state. */
  readonly trail: Move[] = [];
  private readonly tools: MergerTools;
  private readonly rows: RowLayout;
  private readonly runner: RowRunner;
  /** The part that is FALSE once no crash can come. */
  private readonly history: number | undefined;
  /** Pairs of a part and its earlier word. */
  private readonly undoing: number[] = [];
  private step = 0;
  private branches: Branches = RAN;
  private lastTurn = 0;
  private sink: SuccessorSink = () => undefined;
  private onMerged: MergeListener | undefined;

  constructor(tools: MergerTools) {
    const { engine, crashes } = tools.model;
    this.tools = tools;
    this.rows = engine.rows;
    this.runner = engine.runner;
    this.history = crashes && engine.rows.firstPart(crashes.historySlot);
  }

  /** Visits the states in which the shortcuts after a step end. */
  settle(
    state: State,
    step: number,
    sink: SuccessorSink,
    onMerged?: MergeListener,
    branches: Branches = RAN,
  ): void {
    const { steps, processes } = this.tools.model;
    const taken = step < 0 ? undefined : steps[step];
    const mover = taken?.fault === undefined ? taken?.process : undefined;
    this.lastTurn = mover ?? processes.length - 1;
    this.step = step;
    this.branches = branches;
    this.sink = sink;
    this.onMerged = onMerged;
    this.proceed(state as MutableRow, mover ?? 0, mover ?? 0, noChange, undefined);
  }

  /** Applies the `change` that a process has made, and continues the turn. `junctions` are its states so far. */
  private proceed(
    row: MutableRow,
    turn: number,
    process: number,
    change: RowChange,
    junctions: Junction[] | undefined,
  ): void {
    const { undoing } = this;
    const { size } = this.rows;
    const undone = undoing.length;
    const low = row[size] as number;
    const high = row[size + 1] as number;
    this.apply(row, change);
    const step = this.runner.stepAt(process, row);
    this.apply(row, this.tools.resets.at(process, step, row));
    const shortcut =
      this.shortcutAt(step, row) ?? (turn === this.lastTurn ? this.ofListener(row) : undefined);
    if (shortcut === undefined && junctions === undefined) this.endTurn(row, turn);
    else this.branch(row, turn, shortcut, junctions ?? []);
    while (undoing.length > undone) {
      const word = undoing.pop() as Word;
      row[undoing.pop() as number] = word;
    }
    row[size] = low;
    row[size + 1] = high;
  }

  /** Takes the shortcut from a new state. The turn ends where there is none, and where a loop closes. */
  private branch(row: MutableRow, turn: number, shortcut: Shortcut | undefined, junctions: Junction[]): void {
    const hasRoom = junctions.length < MOST_MERGED && this.trail.length < LONGEST_TRAIL;
    const here = this.junctionAt(row, junctions);
    if (here.status === 'new' && shortcut !== undefined && hasRoom) {
      here.status = 'open';
      this.take(row, turn, shortcut, junctions);
    } else if (here.status !== 'closed') this.endTurn(row, turn);
    here.status = 'closed';
  }

  private take(row: MutableRow, turn: number, shortcut: Shortcut, junctions: Junction[]): void {
    const { step, process, outcomes } = shortcut;
    for (let ordinal = 0; ordinal < outcomes.length; ordinal += 1) {
      this.onMerged?.(step, outcomes[ordinal]?.branches ?? RAN, row);
      this.trail.push({ step, ordinal });
      this.proceed(row, turn, process, outcomes[ordinal] as RowChange, junctions);
      this.trail.pop();
    }
  }

  private endTurn(row: MutableRow, turn: number): void {
    if (turn === this.lastTurn) this.sink(row, this.step, this.branches);
    else this.proceed(row, turn + 1, turn + 1, noChange, undefined);
  }

  private shortcutAt(step: number, row: Row): Shortcut | undefined {
    const shortcut = step < 0 ? undefined : this.tools.shortcuts?.of(step, row);
    if (shortcut === undefined || shortcut.survivesCrashes) return shortcut;
    return row[this.history as number] === FALSE ? shortcut : undefined;
  }

  private ofListener(row: Row): Shortcut | undefined {
    const { listeners } = this.tools;
    for (let index = 0; index < listeners.length; index += 1) {
      const shortcut = this.shortcutAt(this.runner.stepAt(listeners[index] as number, row), row);
      if (shortcut?.usesMailbox === true) return shortcut;
    }
    return undefined;
  }

  private junctionAt(row: Row, junctions: Junction[]): Junction {
    const low = row[this.rows.size] as number;
    const high = row[this.rows.size + 1] as number;
    for (const each of junctions) if (each.low === low && each.high === high) return each;
    const junction: Junction = { low, high, status: 'new' };
    junctions.push(junction);
    return junction;
  }

  private apply(row: MutableRow, { parts, words }: RowChange): void {
    for (let index = 0; index < parts.length; index += 1) {
      const part = parts[index] as number;
      if (row[part] === words[index]) continue;
      this.undoing.push(part, row[part] as Word);
      this.rows.set(row, part, words[index] as Word);
    }
  }
}
