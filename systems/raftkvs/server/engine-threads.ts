import { readdirSync, readFileSync } from 'node:fs';
import { constants, getPriority, setPriority } from 'node:os';

/** Together, the four threads then weigh less than the main one. They still run on a busy machine. */
const addedNiceness = 10;

/**
 * V8 compiles and collects garbage on four further threads, however few cores there are. At equal priority, each request
 * queues behind them, in this process and in its neighbours. Only Linux has a priority for each thread.
 */
export function lowerEngineThreads(): void {
  if (process.platform !== 'linux') return;
  try {
    const priority = Math.min(getPriority() + addedNiceness, constants.priority.PRIORITY_LOW);
    for (const thread of engineThreads()) setPriority(thread, priority);
  } catch (error) {
    // A sandbox may hide the threads or refuse the call. That costs only latency.
    if (!(error instanceof Error && 'syscall' in error)) throw error;
  }
}

function engineThreads(): readonly number[] {
  return readdirSync('/proc/self/task')
    .filter((id) => readFileSync(`/proc/self/task/${id}/comm`, 'utf8').includes('V8Worker'))
    .map(Number);
}
