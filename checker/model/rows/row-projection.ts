import { FALSE } from '../words/word.ts';
import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { MutableRow, Row } from './row.ts';

/** A VIEW that only lists variables. It needs no value of its own: the other slots of the row are set to FALSE. */
export class RowProjection {
  private readonly rows: RowLayout;
  private readonly kept: readonly number[];
  private readonly scratch: MutableRow;

  constructor(rows: RowLayout, slots: ReadonlySet<number>) {
    this.rows = rows;
    this.kept = [...slots].flatMap((slot) => rows.partsOf(slot));
    this.scratch = rows.newRow();
    for (let slot = 0; slot < rows.slotCount; slot += 1)
      if (!slots.has(slot)) rows.set(this.scratch, rows.firstPart(slot), FALSE);
    rows.heap.markers.push(() => this.kept.forEach((part) => rows.heap.mark(this.scratch[part] as Word)));
  }

  /** The result is valid until the next call. Successive rows differ in few parts. */
  of(row: Row): Row {
    const { kept, scratch } = this;
    for (let index = 0; index < kept.length; index += 1) {
      const part = kept[index] as number;
      if (row[part] !== scratch[part]) this.rows.set(scratch, part, row[part] as Word);
    }
    return scratch;
  }
}
