import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The megabytes of objects and buffers that survive a full collection. */
export function retainedMegabytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // The first collection only schedules the release of buffers.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return Math.round((heapUsed + arrayBuffers) / 2 ** 20);
}
