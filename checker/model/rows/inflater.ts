import type { Value } from '../../../runtime/tla/index.ts';
import type { SlotValues } from '../model.ts';
import type { Word } from '../words/word.ts';
import type { RowLayout } from './row-layout.ts';
import type { MutableRow, Row } from './row.ts';

/** Unpacks a series of rows. It skips the slots in which a row equals the one before. */
export class Inflater {
  private readonly rows: RowLayout;
  private readonly last: MutableRow;
  private readonly values: Value[];

  constructor(rows: RowLayout) {
    this.rows = rows;
    this.last = rows.newRow();
    this.values = new Array<Value>(rows.slotCount).fill(false);
    rows.heap.markers.push(() => rows.mark(this.last));
  }

  /** The result is valid until the next call. */
  valuesOf(row: Row): SlotValues {
    const { rows, last, values } = this;
    for (let slot = 0; slot < values.length; slot += 1) {
      let differs = false;
      for (let part = rows.firstPart(slot), end = rows.firstPart(slot + 1); part < end; part += 1) {
        if (last[part] === row[part]) continue;
        last[part] = row[part] as Word;
        differs = true;
      }
      if (differs) values[slot] = rows.valueIn(row, slot);
    }
    return values;
  }
}
