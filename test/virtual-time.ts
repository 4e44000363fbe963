import { createHook } from 'node:async_hooks';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { afterAll, beforeAll, vi } from 'vitest';

/** Shorter than any heartbeat, and than half of the 50 ms that a connection may take. */
const stepMilliseconds = 20;

/** A reading takes a little time, so that a scheduler's slice ends even if its sections never block. */
const readingMilliseconds = 1e-4;

/** Work that never pauses must not stop the time. For example, a client follows redirects to a dead leader in a loop. */
const eventsPerStep = 100;

// cspell:ignore FSREQ FILEHANDLECLOSE TCPWRAP TLSWRAP
/** The work that Node and LevelDB do on other threads. */
const jobTypes = /^(FSREQ|FILEHANDLECLOSE|GETADDRINFO|classic_level)/u;

const realTimers = { setTimeout, clearTimeout, setInterval, clearInterval };
const realPromises = { setTimeout: timerPromises.setTimeout, setInterval: timerPromises.setInterval };

/**
 * Runs a file or a suite with real sockets and disks, but with time that waits for the processor and the disk. So no
 * slow machine causes a timeout, and a wait takes a fraction of its length.
 *
 * It replaces the global timers and `performance`, but not `Date` or `node:timers`. It cannot see other processes. Wait
 * with `until`, because `expect.poll` and `vi.waitFor` move the time themselves. Concurrent tests would share the time.
 */
export function useVirtualTime(): void {
  let stop: () => void;
  beforeAll(() => {
    vi.useFakeTimers({
      toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'],
    });
    // Node loads its own modules at first use, and they would keep the fakes for all later tests.
    Object.assign(timers, realTimers);
    Object.assign(timerPromises, realPromises);
    const now = performance.now.bind(performance);
    let readings = 0;
    performance.now = () => now() + (readings += 1) * readingMilliseconds;
    stop = pace(() => vi.advanceTimersByTime(stepMilliseconds));
  });
  afterAll(() => {
    stop();
    vi.useRealTimers();
  });
}

/** While an `import()` waits for the loader's thread, one more port is active. */
const activePorts = (): number =>
  process.getActiveResourcesInfo().filter((type) => type === 'MessagePort').length;

/**
 * Calls `step` after each idle millisecond, and after many events without a pause, but never while another thread
 * has a job. Returns a function that ends this.
 */
function pace(step: () => void): () => void {
  const jobs = new Set<number>();
  const sockets = new Set<number>();
  const ports = activePorts();
  let callbacks = 0;
  let events = 0;
  let isStopped = false;
  const hook = createHook({
    init: (id, type) => {
      if (type === 'Immediate') events += 1;
      else if (type === 'TCPWRAP' || type === 'TLSWRAP') sockets.add(id);
      else if (type !== 'PROMISE' && jobTypes.test(type)) jobs.add(id);
    },
    before: (id) => {
      callbacks += 1;
      if (sockets.has(id)) events += 1;
      jobs.delete(id);
    },
  }).enable();
  const wait = (): void => {
    // This loop does not count itself.
    callbacks = -2;
    events -= 2;
    // Between a timer and an immediate, Node delivers the input that has arrived.
    realTimers.setTimeout(() => setImmediate(check), 1);
  };
  const check = (): void => {
    if (isStopped) return;
    try {
      if ((callbacks > 0 && events < eventsPerStep) || jobs.size > 0 || activePorts() > ports) return;
      events = 0;
      step();
    } finally {
      setImmediate(wait);
    }
  };
  wait();
  return () => {
    isStopped = true;
    hook.disable();
  };
}
