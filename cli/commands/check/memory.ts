import { tmpdir } from 'node:os';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { BlockStore, CheckOptions, Spill } from '../../../checker/index.ts';

/** The usable share of the heap limit. Beyond it, the garbage collector thrashes. */
const heapShare = 0.6;
/** The share of `--memory` available to heaps. The set of visited states lives outside them. */
const grantedToHeap = 0.7;
const megabyte = 2 ** 20;

/**
 * Spills the frontier to disk when the heap or the granted memory (in bytes) is nearly full. Spill files are created on
 * demand in the temporary folder and disappear with the process.
 */
export async function stateMemory(
  granted: number | undefined,
  workers: number,
): Promise<Pick<CheckOptions, 'spill' | 'workerSpill'>> {
  const [{ FileBlockStore }, { setHeapLimit }] = await Promise.all([
    import('../../../checker/index.ts'),
    import('../../../runtime/tla/index.ts'),
  ]);
  if (granted !== undefined) {
    const megabytes = Math.max(256, Math.floor((granted * grantedToHeap) / megabyte));
    setFlagsFromString(`--max-old-space-size=${megabytes}`);
  }
  const directory = tmpdir();
  let made: BlockStore | undefined;
  const store = (): BlockStore => (made ??= new FileBlockStore(directory, 'states'));
  const spill: Spill = {
    store: { write: (bytes) => store().write(bytes), take: (handle) => store().take(handle) },
    memoryIsShort: () => {
      const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
      return used > limit * heapShare || (granted !== undefined && process.memoryUsage.rss() > granted);
    },
  };
  const { heap_size_limit: limit } = getHeapStatistics();
  setHeapLimit(limit);
  const forHeaps = granted === undefined ? limit * heapShare : granted * grantedToHeap;
  return { spill, workerSpill: { directory, heapBytesPerWorker: forHeaps / workers } };
}
