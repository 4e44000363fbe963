/** Ways to wait that do not depend on the machine's speed. */
import { setImmediate } from 'node:timers/promises';
import { onTestFinished, vi } from 'vitest';

/** Only something that hangs takes this long. */
export const hangMilliseconds = 60_000;

/** Waits until `find` returns something truthy, and returns that. */
export function eventually<T>(find: () => T | Promise<T>): Promise<NonNullable<T>> {
  return vi.waitUntil(find, { interval: 2, timeout: hangMilliseconds }) as Promise<NonNullable<T>>;
}

/** Like `eventually`, but it first looks after each turn of the event loop. The runtime's `until` gives up too soon. */
export async function until(condition: () => boolean): Promise<void> {
  for (let turn = 0; turn < 100; turn += 1) {
    if (condition()) return;
    await setImmediate();
  }
  await eventually(condition);
}

let settling: Promise<void> | undefined;

/**
 * Lets everything happen that needs no timer, socket or disk. Slices end by the real clock, so no number of turns would
 * do. Schedulers and stores continue with `setImmediate`, so all are idle when none is pending.
 */
export function settle(): Promise<void> {
  // Two loops would keep each other busy.
  return (settling ??= (async () => {
    do await setImmediate();
    while (process.getActiveResourcesInfo().includes('Immediate'));
    settling = undefined;
  })());
}

/** Stops `performance.now` until the test ends, so that no budget of time runs out. Returns a way to advance it. */
export function stopTheClock(): (milliseconds: number) => void {
  let now = performance.now();
  const spy = vi.spyOn(performance, 'now').mockImplementation(() => now);
  onTestFinished(() => spy.mockRestore());
  return (milliseconds) => void (now += milliseconds);
}
