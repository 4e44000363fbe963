import { useMemo, useRef, useState } from 'preact/hooks';
import type { Row } from './rows.ts';

/** The height of a row with one line. */
export const rowHeight = 28;

export interface RowHeights {
  /** The top of a row in pixels. For the index after the last row, it is the total height. */
  topOf(row: number): number;
  /** The row at a height. */
  rowAt(y: number): number;
  /** Takes the heights of the drawn rows. If any is new, it draws again, and returns the growth above `anchor`. */
  measure(elements: Iterable<HTMLElement>, first: number, anchor: number): number | undefined;
}

/** Rows wrap, so their heights are known only once they were drawn. Until then, a row counts as one line. */
export function useRowHeights(rows: readonly Row[]): RowHeights {
  // By box, so that they outlast a filter, and the growth of a live run.
  const heights = useRef<number[]>([]).current;
  const [version, setVersion] = useState(0);
  const tops = useMemo(() => {
    const sums = new Float64Array(rows.length + 1);
    rows.forEach(({ box }, at) => (sums[at + 1] = (sums[at] as number) + (heights[box] ?? rowHeight)));
    return sums;
  }, [rows, version]);
  const topOf = (row: number): number => tops[Math.max(0, Math.min(row, rows.length))] as number;
  return {
    topOf,
    rowAt: (y) => {
      let low = 0;
      let high = rows.length;
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if (topOf(middle) <= y) low = middle;
        else high = middle;
      }
      return low;
    },
    measure: (elements, first, anchor) => {
      let growth: number | undefined;
      [...elements].forEach(({ offsetHeight }, offset) => {
        const row = first + offset;
        const change = offsetHeight - (topOf(row + 1) - topOf(row));
        // A hidden row has no height.
        if (offsetHeight === 0 || change === 0) return;
        heights[(rows[row] as Row).box] = offsetHeight;
        growth = (growth ?? 0) + (topOf(row) < anchor ? change : 0);
      });
      if (growth !== undefined) setVersion((old) => old + 1);
      return growth;
    },
  };
}
