/** With SLOWDOWN=n, a worker's clock and timers run n times as fast. Its tests then see a machine that is n times as slow. */
import { afterAll, vi } from 'vitest';

const factor = Number(process.env['SLOWDOWN'] ?? 1);

if (factor !== 1) {
  const real = { setTimeout, now: performance.now };
  performance.now = () => factor * real.now.call(performance);
  const hurried = (action: () => void, delay = 0, ...values: []) =>
    real.setTimeout(action, delay / factor, ...values);
  globalThis.setTimeout = hurried as typeof setTimeout;
  afterAll(() => {
    // vitest does this after the file, when a spy on the clock would bring back the hurried one.
    vi.restoreAllMocks();
    performance.now = real.now;
    globalThis.setTimeout = real.setTimeout;
  });
}
