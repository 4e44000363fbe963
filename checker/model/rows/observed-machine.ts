import type { Site, Value } from '../../../runtime/tla/index.ts';
import { applyFunction, exceptPath } from '../../../runtime/tla/index.ts';
import type { Branches } from '../branches.ts';
import type { PartialState } from '../machine/next-state.ts';
import type { MachineSpec } from '../machine/machine.ts';
import { Machine, force } from '../machine/machine.ts';
import type { StepOracle } from '../machine/step-oracle.ts';
import { ObservedFunction, Settler } from './observed-function.ts';
import type { RowLayout } from './row-layout.ts';
import type { Row } from './row.ts';
import { pack, unpack } from '../words/packing.ts';
import type { Word } from '../words/word.ts';
import { ABSENT } from '../words/word.ts';

/** Parts of a row with their words, in order. */
interface PartList {
  readonly parts: number[];
  readonly words: Word[];
}

/** The parts that one successor changes. */
export interface RowChange extends PartList {
  readonly branches?: Branches | undefined;
}
/** The parts that code has read. Those of a second row are numbered from the size of a row on. */
export type Footprint = PartList;

/**
 * A machine that records which parts of a row the generated code reads. Its states are arrays of accessors, and a split
 * function is an `ObservedFunction`, which reads an element only on demand.
 *
 *     section:  await f[n] > 0;        part:   0    1        2     3
 *               f[n] := 0;             holds:  n    f        f[1]  f[2]
 *                                      row:    2    ABSENT   7     5
 *
 * The footprint is part 0 = 2, then part 3 = 5, and the outcome is part 3 := 0. `Decisions` stores this as the path
 * `part 0 -2-> part 3 -5-> outcome`. Every row with n = 2 and f[2] = 5 now follows that path and runs no code.
 *
 * The machine needs its own copy of the program, because the accessors make V8 compile array reads more slowly.
 */
export class ObservedMachine extends Machine {
  private seen: Footprint = { parts: [], words: [] };
  /** False if the result may depend on more than the footprint. */
  private isRepeatable = true;
  /** The split slots that were used since the last `begin`. Those of the second row are numbered from the row's size on. */
  private readonly entered = new Set<number>();
  private readonly rows: RowLayout;
  private readonly settler = new Settler();
  private readonly wasSeen: Uint8Array;
  private before: Row;
  private after: Row;
  private readonly writtenSlots = new Map<number, Value>();
  private readonly writtenParts = new Map<number, Value>();
  private readonly beforeView: Value[];
  private readonly afterView: Value[];
  private readonly stepView: Value[];

  constructor(spec: MachineSpec, oracle: () => StepOracle, rows: RowLayout) {
    super(spec, oracle);
    this.rows = rows;
    this.before = this.after = rows.newRow();
    this.wasSeen = new Uint8Array(rows.size * 2);
    const view = (get: (slot: number) => Value, set?: (slot: number, value: Value) => void): Value[] =>
      viewOf(rows.slotCount, get, set);
    this.beforeView = view((slot) => this.look(slot, this.before, 0));
    this.afterView = view((slot) => this.look(slot, this.after, this.rows.size));
    this.stepView = view(
      (slot) => this.written(slot),
      (slot, value) => {
        this.writeSlot(slot, value);
      },
    );
  }

  /** Starts to observe a formula. */
  beginFormula(before: Row, after: Row): void {
    this.begin(before, after);
    this.state = this.beforeView;
    this.next = this.afterView;
  }

  /** Starts to observe a step from `before`. */
  beginStep(before: Row): void {
    this.begin(before, before);
    this.state = this.beforeView;
    this.next = this.stepView;
  }

  /** Ends an observation, and pins the words read. Returns undefined if the result must not be remembered. */
  footprint(): Footprint | undefined {
    if (!this.isRepeatable) return undefined;
    const { rows, wasSeen } = this;
    // The code relied on these slots being split. An element that it read proves that. Otherwise the whole must.
    for (const entered of this.entered) {
      const offset = entered < rows.size ? 0 : rows.size;
      const first = rows.firstPart(entered - offset) + offset;
      const end = first + rows.partCount(entered - offset);
      if (!wasSeen.subarray(first, end).includes(1)) this.note(first, ABSENT);
    }
    for (const word of this.seen.words) rows.heap.pin(word);
    return this.seen;
  }

  /** Call this before each run of a section. */
  beginRun(): void {
    this.writtenSlots.clear();
    this.writtenParts.clear();
  }

  /** The changes of a run that was not blocked. Evaluating their lazy parts may throw TlaEvaluationError. */
  outcome(): RowChange {
    const outcome: RowChange = { parts: [], words: [], branches: this.branches };
    const wordOf = (value: Value): Word => pack(this.rows.heap, this.settled(value));
    const put = (part: number, word: Word): void => {
      // A write can be dropped only if the footprint shows that it changes nothing.
      if (this.wasSeen[part] === 1 && this.before[part] === word) return;
      outcome.parts.push(part);
      outcome.words.push(word);
    };
    for (const [slot, value] of this.writtenSlots) {
      if (value instanceof ObservedFunction && value.slot === slot)
        for (const [part, element] of value.written) put(part, wordOf(element));
      else this.rows.spread(slot, wordOf(value), { put });
    }
    for (const [part, value] of this.writtenParts) put(part, wordOf(value));
    return outcome;
  }

  /** Evaluates a result of observed code, and replaces the observed functions in it. */
  settled(value: Value): Value {
    force(value);
    const settled = this.settler.settle(value);
    // A lazy value may read more parts later.
    if (settled === undefined) this.isRepeatable = false;
    return settled ?? value;
  }

  /** The outcome of an action that assigned these values, by slot. */
  outcomeOf(assigned: PartialState): RowChange {
    this.beginRun();
    assigned.forEach((value, slot) => {
      if (value !== undefined) this.writtenSlots.set(slot, value);
    });
    return this.outcome();
  }

  /** Evaluating an observed function would read all of its elements. */
  override finish(value: Value): void {
    if (value instanceof ObservedFunction) value.written.forEach(force);
    else force(value);
  }

  override part(slot: number, key: Value): Value {
    const part = this.writtenSlots.has(slot) ? -1 : this.partAt(slot, key);
    if (part < 0) return applyFunction(this.next[slot] as Value, key);
    const written = this.writtenParts.get(part);
    return written ?? this.lookAt(part, this.before, 0);
  }

  /** A step that prints must run every time. */
  override print(value: Value): void {
    this.isRepeatable = false;
    super.print(value);
  }

  override setPath(slot: number, path: readonly Value[], value: Value, site: Site | undefined): void {
    const [key, ...rest] = path;
    const part = key === undefined || this.writtenSlots.has(slot) ? -1 : this.partAt(slot, key);
    if (key === undefined || part < 0) super.setPath(slot, path, value, site);
    else {
      const content = rest.length === 0 ? value : exceptPath(this.part(slot, key), rest, () => value, site);
      this.writtenParts.set(part, content);
    }
  }

  private begin(before: Row, after: Row): void {
    for (const part of this.seen.parts) this.wasSeen[part] = 0;
    this.seen = { parts: [], words: [] };
    this.isRepeatable = true;
    this.entered.clear();
    this.before = before;
    this.after = after;
    this.beginRun();
  }

  /** The part of an element, or -1 if the slot is not split in this row. */
  private partAt(slot: number, key: Value): number {
    const part = this.rows.partAt(slot, key);
    if (part < 0) return part;
    if (!this.rows.isSplitIn(this.before, slot)) {
      this.isRepeatable = false;
      return -1;
    }
    this.entered.add(slot);
    return part;
  }

  /** The value of a slot of one of the rows. */
  private look(slot: number, row: Row, offset: number): Value {
    const first = this.rows.firstPart(slot);
    if (this.rows.isSplitIn(row, slot)) {
      this.entered.add(slot + offset);
      return this.observed(slot, row, offset, new Map());
    }
    // A function that has lost its domain is read in another order, which would contradict the diagram.
    if (this.rows.partCount(slot) > 1) this.isRepeatable = false;
    return this.lookAt(first, row, offset);
  }

  private observed(
    slot: number,
    row: Row,
    offset: number,
    written: ReadonlyMap<number, Value>,
  ): ObservedFunction {
    const { seen, rows } = this;
    const first = rows.firstPart(slot) + 1;
    const words = row.slice(first, rows.firstPart(slot + 1));
    // A lazy value may read an element much later, when its word has been collected and other rows are observed.
    const values = words.map((word) => unpack(rows.heap, word));
    return new ObservedFunction(rows, slot, written, (part) => {
      if (seen === this.seen) this.note(part + offset, words[part - first] as Word);
      return values[part - first] as Value;
    });
  }

  private lookAt(part: number, row: Row, offset: number): Value {
    this.note(part + offset, row[part] as Word);
    return unpack(this.rows.heap, row[part] as Word);
  }

  private note(part: number, word: Word): void {
    if (this.wasSeen[part] === 1) return;
    this.wasSeen[part] = 1;
    this.seen.parts.push(part);
    this.seen.words.push(word);
  }

  /** The value of a slot as the section has left it so far. */
  private written(slot: number): Value {
    const whole = this.writtenSlots.get(slot);
    if (whole !== undefined) return whole;
    const first = this.rows.firstPart(slot);
    const end = first + this.rows.partCount(slot);
    const written = [...this.writtenParts].filter(([part]) => part > first && part < end);
    return written.length === 0
      ? this.look(slot, this.before, 0)
      : this.observed(slot, this.before, 0, new Map(written));
  }

  private writeSlot(slot: number, value: Value): void {
    const first = this.rows.firstPart(slot) + 1;
    for (const [position] of this.rows.keysOf(slot).entries()) this.writtenParts.delete(first + position);
    this.writtenSlots.set(slot, value);
  }
}

/** An array of the values of a state whose elements are accessors. */
function viewOf(
  length: number,
  get: (slot: number) => Value,
  set: ((slot: number, value: Value) => void) | undefined,
): Value[] {
  const view: Value[] = [];
  for (let slot = 0; slot < length; slot += 1)
    Object.defineProperty(view, slot, {
      get: () => get(slot),
      ...(set && { set: (value: Value) => set(slot, value) }),
    });
  return view;
}
