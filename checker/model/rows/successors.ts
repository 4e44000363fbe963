import type { SuccessorSink } from '../model.ts';
import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { MutableRow, Row } from './row.ts';

/** Builds the successors of a row in one scratch row: `put` the changes, then `give` it to the sink. The changes are then undone. */
export class Successors {
  /** The step that is being taken, and the number of successors that it has given. */
  step = 0;
  given = 0;
  /** True while the sink runs, and after it has thrown. */
  isGiving = false;
  private readonly rows: RowLayout;
  private readonly scratch: MutableRow;
  private from: Row;
  private sink: SuccessorSink = () => undefined;
  private readonly changed: number[] = [];
  private changes = 0;
  /** By part: one bit for each watch on it. */
  private readonly watchers: Int32Array;
  private readonly watches = new Map<string, number>();
  private touched = 0;

  constructor(rows: RowLayout) {
    this.rows = rows;
    this.scratch = rows.newRow();
    this.from = this.scratch;
    this.watchers = new Int32Array(rows.size);
  }

  /** Returns a test that is true while the sink has a successor in which these slots are unchanged. */
  watch(slots: readonly number[]): () => boolean {
    const { rows, watches, watchers } = this;
    // Beyond 32 watches, several share a bit. That only makes them fire more often.
    const bit = watches.get(slots.join()) ?? 1 << watches.size;
    watches.set(slots.join(), bit);
    for (const slot of slots)
      for (let part = rows.firstPart(slot); part < rows.firstPart(slot + 1); part += 1)
        (watchers[part] as number) |= bit;
    return () => this.isGiving && (this.touched & bit) === 0;
  }

  begin(from: Row, sink: SuccessorSink): void {
    const { scratch } = this;
    for (let part = 0; part < scratch.length; part += 1) scratch[part] = from[part] as Word;
    this.from = from;
    this.sink = sink;
    this.changes = this.touched = 0;
    this.isGiving = false;
  }

  /** For initial states, which set every part. Nothing is undone, so each costs only its difference from the last. */
  beginInitial(sink: SuccessorSink): void {
    this.begin(this.scratch, sink);
  }

  put(part: number, word: Word): void {
    if (this.scratch[part] === word) return;
    this.changed[this.changes++] = part;
    this.touched |= this.watchers[part] as number;
    this.rows.set(this.scratch, part, word);
  }

  get hasChanges(): boolean {
    return this.changes > 0;
  }

  putSlot(slot: number, word: Word): void {
    this.rows.spread(slot, word, this);
  }

  give(): void {
    this.given += 1;
    this.isGiving = true;
    this.sink(this.scratch, this.step);
    this.isGiving = false;
    this.undo();
  }

  undo(): void {
    const { scratch, from, changed } = this;
    for (let index = 0; index < this.changes; index += 1) {
      const part = changed[index] as number;
      scratch[part] = from[part] as Word;
    }
    const { size } = this.rows;
    scratch[size] = from[size] as number;
    scratch[size + 1] = from[size + 1] as number;
    this.changes = this.touched = 0;
  }
}
