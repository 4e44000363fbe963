import { opendirSync, readFileSync } from 'node:fs';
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
  // Linux lists them in the order of their creation. `readdirSync` would sort them as text, and put 1000 before 999.
  const all: number[] = [];
  const folder = opendirSync('/proc/self/task');
  for (let entry = folder.readSync(); entry !== null; entry = folder.readSync()) all.push(Number(entry.name));
  folder.closeSync();
  const named = all.filter((id) => readFileSync(`/proc/self/task/${id}/comm`, 'utf8') === 'V8Worker\n');
  if (named.length > 0) return named;
  // Node 22 and earlier give them no name. They follow the main thread and that of V8's timers, unless a flag changes that.
  const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ');
  return /--v8[-_]pool[-_]size|--trace[-_]event/u.test(flags) ? [] : all.slice(2, 6);
}
