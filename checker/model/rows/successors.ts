import type { Branches } from '../branches.ts';
import { RAN } from '../branches.ts';
import { highShare, lowShare } from '../fingerprint.ts';
import type { SuccessorSink } from '../model.ts';
import { highHash, lowHash } from '../words/hashes.ts';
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
  /** Pairs of a part and its new word, up to `end`. */
  private readonly changes: number[] = [];
  private end = 0;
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
    this.end = 0;
    this.isGiving = false;
  }

  /** For initial states, which set every part. Nothing is undone, so each costs only its difference from the last. */
  beginInitial(sink: SuccessorSink): void {
    this.begin(this.scratch, sink);
  }

  /** V8 copies this method into all packed code, so the work is left to `give`. */
  put(part: number, word: Word): void {
    const { changes, end } = this;
    changes[end] = part;
    changes[end + 1] = word;
    this.end = end + 2;
  }

  get hasChanges(): boolean {
    const { from, changes, end } = this;
    for (let at = 0; at < end; at += 2) if (changes[at + 1] !== from[changes[at] as number]) return true;
    return false;
  }

  putSlot(slot: number, word: Word): void {
    this.rows.spread(slot, word, this);
  }

  give(branches: Branches = RAN): void {
    const { scratch, from, changes, end, watchers } = this;
    const { size, heap } = this.rows;
    let low = from[size] as number;
    let high = from[size + 1] as number;
    let touched = 0;
    for (let at = 0; at < end; at += 2) {
      const part = changes[at] as number;
      const word = changes[at + 1] as Word;
      const old = scratch[part] as Word;
      if (word === old) continue;
      scratch[part] = word;
      touched |= watchers[part] as number;
      low = (low + lowShare(part, lowHash(heap, word)) - lowShare(part, lowHash(heap, old))) | 0;
      high = (high + highShare(part, highHash(heap, word)) - highShare(part, highHash(heap, old))) | 0;
    }
    scratch[size] = low;
    scratch[size + 1] = high;
    this.touched = touched;
    this.given += 1;
    this.isGiving = true;
    this.sink(scratch, this.step, branches);
    this.isGiving = false;
    this.undo();
  }

  undo(): void {
    const { scratch, from, changes, end } = this;
    for (let at = 0; at < end; at += 2) {
      const part = changes[at] as number;
      scratch[part] = from[part] as Word;
    }
    this.end = 0;
  }
}
