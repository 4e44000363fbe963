/** The fraction of the heap that one list of values may use. */
const shareOfOneList = 0.5;
let heapBytes = Infinity;

/** Sets the memory available for values, so that an oversized set throws an error instead of crashing the process. */
export function setHeapLimit(bytes: number): void {
  heapBytes = bytes;
}

/** The limit in bytes for one list of values. */
export function memoryForValues(): number {
  return heapBytes * shareOfOneList;
}
