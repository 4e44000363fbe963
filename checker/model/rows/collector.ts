import type { LiveStates, StateCollector } from '../model.ts';
import type { RowLayout } from './row-layout.ts';
import { asRow } from './row.ts';

/** Implements `Model.newCollector`. Values that others may hold are pinned: those from before, and those made between slices. */
export function rowCollector(rows: RowLayout, liveStates: LiveStates): StateCollector {
  const { heap, size } = rows;
  let isShared = false;
  const collect = (): void => {
    if (isShared) heap.pinAll();
    isShared = false;
    let roots = 0;
    liveStates((state) => {
      rows.mark(asRow(state));
      roots += size;
    });
    heap.collect(roots);
  };
  heap.pinAll();
  heap.lastUser = collect;
  return (slice) => {
    isShared ||= heap.lastUser !== collect;
    if (heap.needsCollection) collect();
    const result = slice();
    heap.lastUser = collect;
    return result;
  };
}
